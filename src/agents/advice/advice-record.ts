import { exactJson } from "../../core/exact-json.ts";
import { RollingHash } from "../../core/hash.ts";
import { isoTimeAfter } from "../../core/iso-time.ts";
import { type Nanos, NS_PER_MILLISECOND } from "../../core/units.ts";
import { historyStamp } from "../ai/history.ts";
import type { Bill } from "../ai/model-budget.ts";
import { type ModelAnswer, recordedParts } from "../ai/model-protocol.ts";
import type { DecisionBegun, DecisionStep, Facts } from "../decision-event.ts";
import type { HostedAgent } from "../hosted-agent.ts";
import type { Market } from "../market.ts";
import type { OrderEvent } from "../port.ts";
import { priceOf, qtyOf } from "../strategy/plain-numbers.ts";
import type { HostedFill, OwnOrder } from "../strategy/working-orders.ts";
import type { AdvicePort } from "./advice-port.ts";
import type { AnswerValues, LoadedAdviser } from "./adviser.ts";
import { OWN_FUNCTION } from "./own-service.ts";
import { type Failure, isOfModel, isService, type Outcome, type Question, type Terms } from "./question.ts";

/** Before any market data. */
const EPOCH = "1600-01-01T00:00:00.000Z";
const EPOCH_MS = -11_676_096_000_000;

/** A question, as the record names it. */
export interface Subject {
  readonly decision: string;
  readonly adviser: string;
}

type Introduction = Pick<DecisionBegun, "model" | "isStandIn" | "history" | "promptHash" | "prompt">;

const OF_SERVICE: Introduction = { model: OWN_FUNCTION, isStandIn: false, promptHash: "" };

interface SentOrder {
  readonly subject: Subject;
  /** 0 if the host sizes it, and once it has been accepted. */
  readonly askedLots: number;
}

/** Writes an agent's questions into the record of decisions, with their answers, orders and fills. */
export class AdviceRecord {
  readonly #agent: HostedAgent;
  readonly #port: AdvicePort;
  readonly #promptHashes = new Map<LoadedAdviser, string>();
  /** By id: the working orders that an `onAnswer` has sent. */
  readonly #orders = new Map<number, SentOrder>();
  /** The question that has last traded in a market. The fills of exits go to it. */
  readonly #positions = new Map<Market, Subject>();

  constructor(agent: HostedAgent, port: AdvicePort) {
    this.#agent = agent;
    this.#port = port;
  }

  get nowMs(): number {
    return this.#agent.host.port.originMs + Math.round(this.#port.nowNs() / NS_PER_MILLISECOND);
  }

  onAsked({ adviser, tag }: Question, { decision, cause, model, facts: text }: Terms): void {
    const facts: unknown = JSON.parse(text);
    const isObject = text.startsWith("{");
    this.#add(
      { decision, adviser: adviser.name },
      {
        kind: "begun",
        time: isoTimeAfter(EPOCH, this.nowMs - EPOCH_MS).replace(".000Z", "Z"),
        ...(isService(adviser) ? OF_SERVICE : this.#introductionOf(adviser, model)),
        wokenBy: [cause],
        ...(tag !== undefined && { tag }),
        snapshot: isObject ? (facts as Facts) : { facts },
      },
    );
  }

  #introductionOf(adviser: LoadedAdviser, model: Terms["model"]): Introduction {
    const { history } = this.#port;
    const isFirst = !this.#promptHashes.has(adviser);
    return {
      model: model?.name ?? "no model",
      isStandIn: model === undefined,
      ...(model && history && { history: historyStamp(model, history) }),
      promptHash: this.#hashOf(adviser),
      ...(isFirst && { prompt: adviser.system }),
    };
  }

  onServiceAnswer(subject: Subject, outcome: Outcome, { microUsd }: Bill, latencyNs: Nanos): void {
    const failure = "failure" in outcome ? outcome.failure : undefined;
    this.#add(subject, {
      kind: "request",
      latencyNs,
      tokens: 0,
      costMicroUsd: microUsd ?? 0,
      ...(microUsd === undefined && { isPriceUnknown: true }),
      text: "returned" in outcome ? exactJson(outcome.returned ?? null) : (failure?.message ?? ""),
      failure: failure?.kind ?? null,
    });
  }

  onRequest(subject: Subject, answer: ModelAnswer, { tokens, microUsd }: Bill, latencyNs: Nanos): void {
    this.#add(subject, {
      kind: "request",
      latencyNs,
      tokens,
      costMicroUsd: microUsd ?? 0,
      ...(microUsd === undefined && tokens > 0 && { isPriceUnknown: true }),
      ...(answer.usage === null && tokens > 0 && { isWorstCase: true }),
      ...recordedParts(answer),
    });
  }

  onAnswered(subject: Subject, answer: AnswerValues, failure: Failure | undefined): void {
    const reason = answerText(answer);
    this.#add(subject, {
      kind: "ended",
      conclusion: failure === undefined ? { observation: "", reason, expectations: [] } : null,
      failure: failure === undefined ? null : { kind: failure.kind, message: failure.message },
      rung: failure !== undefined && isOfModel(failure) ? "abstain" : "normal",
      answer,
    });
  }

  onSent(subject: Subject, { id, market, order, leavesLots }: OwnOrder): void {
    const input = {
      symbol: market.symbol,
      side: order.side,
      orderType: order.orderType ?? "limit",
      ...(leavesLots > 0 && { qty: qtyOf(market, leavesLots) }),
      ...((order.priceTicks ?? 0) !== 0 && { price: priceOf(market, order.priceTicks ?? 0) }),
      ...(order.tag !== undefined && { tag: order.tag }),
    };
    this.#orders.set(id, { subject, askedLots: leavesLots });
    this.#add(subject, { kind: "call", tool: "order", input, result: { status: "sent", orderId: id } });
  }

  /** Call it once the strategy's orders have taken the report. */
  onOrder({ orderId, market, side, status, reason, qtyLots }: OrderEvent): void {
    const askedLots = this.#orders.get(orderId)?.askedLots ?? 0;
    const subject = this.#subjectOf(orderId);
    if (subject === undefined) return;
    const call = { kind: "call", tool: "order", input: { symbol: market.symbol, side } } as const;
    const hasEnded = !this.#orders.has(orderId);
    if (hasEnded) return this.#add(subject, { ...call, result: { status, orderId, reason } });
    if (status !== "accepted") return;
    this.#orders.set(orderId, { subject, askedLots: 0 });
    if (qtyLots < askedLots)
      this.#add(subject, { ...call, result: { status: "cut", orderId, qty: qtyOf(market, qtyLots) } });
  }

  onFill({ orderId, market, side, qtyLots, priceTicks, exit }: HostedFill): void {
    const subject = exit === undefined ? this.#subjectOf(orderId) : this.#positions.get(market);
    if (subject === undefined) return void this.#positions.delete(market);
    this.#positions.set(market, subject);
    this.#add(subject, {
      kind: "fill",
      symbol: market.symbol,
      side,
      quantity: String(qtyOf(market, qtyLots)),
      price: String(priceOf(market, priceTicks)),
      isExit: exit !== undefined,
      ...(exit !== undefined && { exit }),
    });
  }

  /** An order that has ended is forgotten. */
  #subjectOf(orderId: number): Subject | undefined {
    const subject = this.#orders.get(orderId)?.subject;
    if (this.#agent.strategy?.orders.working.byId.has(orderId) !== true) this.#orders.delete(orderId);
    return subject;
  }

  #hashOf(adviser: LoadedAdviser): string {
    const known = this.#promptHashes.get(adviser);
    if (known !== undefined) return known;
    const hash = new RollingHash();
    hash.longText(adviser.system);
    const digest = hash.digest();
    this.#promptHashes.set(adviser, digest);
    return digest;
  }

  #add(subject: Subject, step: DecisionStep): void {
    this.#port.record({ ...subject, agent: this.#agent.name, atNs: this.#port.nowNs(), ...step });
  }
}

export function answerText(answer: AnswerValues): string {
  return Object.entries(answer)
    .map(([field, value]) => `${field} ${JSON.stringify(value)}`)
    .join(", ");
}
