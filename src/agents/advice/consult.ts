import { formatDuration } from "../../core/duration.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { FAILURES, type ModelRequest, type ToolDescription } from "../ai/model-protocol.ts";
import type { ModelSettings } from "../ai/settings.ts";
import type { AdvicePort } from "./advice-port.ts";
import type { AdviceRecord } from "./advice-record.ts";
import { type LoadedAdviser, timeoutOf } from "./adviser.ts";
import type { Outcome, Terms } from "./question.ts";

const NO_TOOLS: readonly ToolDescription[] = [];
const RETRIES_MAX = 5;
const RETRY_MS = 1_000;

interface Consultation {
  readonly adviser: LoadedAdviser;
  readonly model: ModelSettings;
  readonly terms: Terms;
  readonly port: AdvicePort;
  readonly record: AdviceRecord;
  /** False in a backtest, where an answer takes just its stated latency. */
  readonly isOnDesk: boolean;
  readonly isWanted: () => boolean;
  /** The first outcome counts. */
  readonly done: (outcome: Outcome) => void;
}

/** Asks a model, and again after an outage, for as long as the answer could still come in time. */
export function consult(consultation: Consultation): void {
  const { adviser, terms, port, isOnDesk, done } = consultation;
  const leftNs = terms.deadlineNs - port.nowNs();
  if (isOnDesk || (terms.latencyNs ?? 0) >= leftNs) {
    const waitNs = Math.round(leftNs / NS_PER_MILLISECOND) * NS_PER_MILLISECOND;
    const isCutShort = waitNs + NS_PER_MILLISECOND < timeoutOf(adviser);
    const message = `no answer within ${formatDuration(waitNs)}${isCutShort ? ", after which the next bar makes it stale" : ""}`;
    port.after(leftNs, () => done({ failure: { kind: "tooSlow", message } }));
  }
  attempt(consultation, 0);
}

function attempt(consultation: Consultation, retries: number): void {
  const { adviser, model, terms, port, record, isOnDesk, isWanted, done } = consultation;
  const askedNs = port.nowNs();
  // A backtest's clock stands still while the model thinks, so no bar can make its answer stale.
  const waitNs = isOnDesk ? terms.deadlineNs - askedNs : timeoutOf(adviser);
  const request: ModelRequest = {
    model,
    system: adviser.system,
    tools: NO_TOOLS,
    answerSchema: adviser.answerSchema,
    messages: [{ role: "user", text: terms.facts }],
    timeoutMs: Math.max(1, Math.round(waitNs / NS_PER_MILLISECOND)),
  };
  let release: (() => void) | undefined;
  const reserved = port.line.ask(request, terms.latencyNs, port.payer, (answer, bill) => {
    release?.();
    record.onRequest({ decision: terms.decision, adviser: adviser.name }, answer, bill, port.nowNs() - askedNs);
    if ("reply" in answer) {
      const reading = adviser.read(answer.reply.text);
      if (isOnDesk && "problem" in reading) port.line.forget(request);
      return done("answer" in reading ? reading : { failure: { kind: "brokenAnswer", message: reading.problem } });
    }
    const { failure } = answer;
    const pauseNs = Math.ceil(failure.retryAfterMs ?? RETRY_MS << retries) * NS_PER_MILLISECOND;
    const mayPass = FAILURES[failure.kind] === "transient" && retries < RETRIES_MAX;
    if (!mayPass || port.nowNs() + pauseNs >= terms.deadlineNs) return done({ failure });
    return port.after(pauseNs, () => {
      if (isWanted()) attempt(consultation, retries + 1);
    });
  });
  if (reserved !== undefined) release = port.countOpen?.(adviser.name, reserved);
}
