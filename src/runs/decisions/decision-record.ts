import type {
  Conclusion,
  DecisionBegun,
  DecisionEnded,
  DecisionEvent,
  DecisionScored,
  ModelAsked,
  OrderFilled,
  ToolCalled,
} from "../../agents/decision-event.ts";
import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";

type Timed<Step> = Step & { readonly atNs: Nanos };

/** A whole decision: what the agent saw, why it acted, what it did, what was denied, and what came of it. */
export interface DecisionRecord
  extends
    Timed<Omit<DecisionBegun, "kind">>,
    Conclusion,
    Pick<DecisionEnded, "failure" | "rung" | "lessons" | "answer"> {
  readonly id: string;
  readonly agent: string;
  /** Set for a strategy's question. Its facts are the `snapshot`, and its orders the `calls`. */
  readonly adviser?: string;
  /** `unfinished` if the run ended first. */
  status: "unfinished" | "concluded" | "abstained";
  latencyNs: Nanos | null;
  readonly requests: Timed<ModelAsked>[];
  readonly calls: Timed<ToolCalled>[];
  readonly fills: Timed<OrderFilled>[];
  /** Null until the horizon, and always for a question. */
  outcome: Timed<DecisionScored> | null;
}

/** Folds a step into the records, which are keyed by id. */
export function applyStep(
  records: Map<string, DecisionRecord>,
  { decision: id, agent, adviser, ...step }: DecisionEvent,
): void {
  if (step.kind === "begun") {
    const { kind: _, ...begun } = step;
    records.set(id, {
      id,
      agent,
      ...(adviser !== undefined && { adviser }),
      ...begun,
      status: "unfinished",
      observation: "",
      reason: "The run ended first.",
      expectations: [],
      failure: null,
      rung: "normal",
      latencyNs: null,
      requests: [],
      calls: [],
      fills: [],
      outcome: null,
    });
    return;
  }
  const record = records.get(id);
  assert(record !== undefined, "a decision begins before its other steps");
  switch (step.kind) {
    case "request":
      record.requests.push(step);
      break;
    case "call":
      record.calls.push(step);
      break;
    case "fill":
      record.fills.push(step);
      break;
    case "outcome":
      record.outcome = step;
      break;
    case "ended": {
      const { conclusion, failure, rung, lessons, answer, atNs } = step;
      Object.assign(record, { failure, rung }, lessons && { lessons }, conclusion ?? { reason: failure?.message });
      if (answer !== undefined) Object.assign(record, { answer });
      record.status = conclusion === null ? "abstained" : "concluded";
      record.latencyNs = atNs - record.atNs;
    }
  }
}

/** An adviser's prompt is recorded once after each start. This gives it to the later questions too. */
export class Prompts {
  readonly #byHash = new Map<string, string>();

  addedTo(step: DecisionEvent): DecisionEvent {
    if (step.kind !== "begun") return step;
    if (step.prompt !== undefined) this.#byHash.set(step.promptHash, step.prompt);
    const prompt = this.#byHash.get(step.promptHash);
    return prompt === undefined ? step : { ...step, prompt };
  }
}
