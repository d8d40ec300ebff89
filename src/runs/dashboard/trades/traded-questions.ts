import type { DecisionEvent } from "../../../agents/decision-event.ts";
import { applyStep, type DecisionRecord, Prompts } from "../../decisions/decision-record.ts";
import { unixMsOf } from "../../decisions/question-parts.ts";
import type { RoundTrip } from "../../../results/performance/track-record.ts";
import type { TradeChart } from "./trade-views.ts";

const KEPT_MAX = 20_000;
/** How far apart a venue and a desk's strategy may date one fill. */
const DESK_SLACK_MS = 10_000;

/** A backtest dates a fill by its bar's opening, and reports it at the close. */
interface BarClock {
  readonly originMs: number;
  readonly barMs: number;
}

/** The latest questions to advisers that have led to orders, so that a trade can show the one that opened it. */
export class TradedQuestions {
  readonly #records = new Map<string, DecisionRecord>();
  readonly #prompts = new Prompts();
  /** By agent. The orders of an answer are on record before the agent gets its next one. */
  readonly #lastAnswered = new Map<string, DecisionRecord>();

  readonly onStep = (step: DecisionEvent): void => {
    const records = this.#records;
    const record = records.get(step.decision);
    if (step.adviser === undefined || (record === undefined && step.kind !== "begun")) return;
    applyStep(records, this.#prompts.addedTo(step));
    if (step.kind === "ended" && record !== undefined) {
      const last = this.#lastAnswered.get(step.agent);
      if (last?.calls.length === 0) records.delete(last.id);
      this.#lastAnswered.set(step.agent, record);
    }
    if (records.size <= KEPT_MAX) return;
    const [oldest] = records.keys();
    records.delete(oldest);
  };

  /** Adds the question that has the trade's first fill, if there is one. */
  addedTo(chart: TradeChart, trade: RoundTrip, bars?: BarClock): TradeChart {
    const side = trade.side === "long" ? "buy" : "sell";
    const entry = chart.fills.find((fill) => fill.side === side && fill.exit === undefined);
    if (entry === undefined) return chart;
    const [symbol] = trade.instrument.split("@");
    const dueMs = trade.entryMs + (bars?.barMs ?? 0);
    let nearestMs = bars?.barMs ?? DESK_SLACK_MS;
    let question: DecisionRecord | undefined;
    for (const record of this.#records.values()) {
      if (record.agent !== trade.agent) continue;
      for (const fill of record.fills) {
        const hasSamePrice = Math.abs(Number(fill.price) - entry.price) <= 1e-9 * Math.abs(entry.price);
        if (fill.isExit || fill.symbol !== symbol || fill.side !== side || !hasSamePrice) continue;
        const reportedMs = bars === undefined ? fill.atNs / 1e6 : unixMsOf(record, fill) - bars.originMs;
        const offMs = Math.abs(reportedMs - dueMs);
        const isNearest = question === undefined ? offMs <= nearestMs : offMs < nearestMs;
        const isOfLaterBar = bars !== undefined && reportedMs > dueMs;
        if (!isNearest || isOfLaterBar) continue;
        nearestMs = offMs;
        question = record;
      }
    }
    return question === undefined ? chart : { ...chart, question };
  }
}
