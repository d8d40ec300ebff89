// What a maker would have earned if its two least certain assumptions were worse: its latency, and its place in the queue.
import { UserError } from "../../core/errors.ts";
import { moneyText, numberText, signed } from "../../runs/performance/figure-text.ts";
import { isMaker } from "../../runs/performance/maker/maker-result.ts";
import { netProfit } from "../../runs/performance/performance.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { latencyText, type MarketModel, withLatency } from "../layers/market-layers.ts";
import type { Check, CheckOutcome, HarderMarket } from "./check.ts";
import { type CheckSubject, unfinishedCheck } from "./subject.ts";

const WORDS = {
  latency: { title: "twice the latency", advice: "measure your latency, and give it as --latency" },
  queue: { title: "twice the queue ahead", advice: "compare with the fills of a small live run" },
} as const;

export function isOfMaker({ maker }: TrackRecord): boolean {
  return maker !== undefined && isMaker(maker);
}

/** Empty for anybody but a maker with fills. */
export function harderMarketChecks({ record, settings: { marketModel: model }, rerun }: CheckSubject): Check[] {
  if (model === undefined || !isOfMaker(record) || record.fills.length === 0) return [];
  const tryMarket = async (check: HarderMarket["check"], marketModel: MarketModel): Promise<CheckOutcome> => {
    try {
      const other = await rerun({ marketModel });
      const profit = netProfit(other);
      const harderMarket = { check, profit, change: profit - netProfit(record), fills: other.fills.length };
      const detail = check === "latency" ? `, ${latencyText(marketModel)}` : "";
      return { harderMarket, finding: findingOf(harderMarket, record, detail) };
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return { finding: unfinishedCheck(check, error) };
    }
  };
  return harderModels(model).map(([name, marketModel]) => ({ name, run: () => tryMarket(name, marketModel) }));
}

/** The head of a table for the terminal. */
export const HARDER_MARKETS_HEAD: string = tableLine("With", "profit", "change", "fills");

export function harderMarketLine({ check, profit, change, fills }: HarderMarket): string {
  return tableLine(WORDS[check].title, signed(moneyText(profit)), signed(moneyText(change)), numberText(fills, 0));
}

function tableLine(title: string, ...cells: string[]): string {
  return `  ${title.padEnd(22)}${cells.map((cell) => ` ${cell.padStart(11)}`).join("")}`;
}

/** Twice no latency would tell nothing, so that becomes a millisecond. */
function harderModels(model: MarketModel): [HarderMarket["check"], MarketModel][] {
  const layer = model.layer === "ticks" ? "queue" : model.layer;
  return [
    ["latency", withLatency(model, (latencyMs) => 2 * latencyMs || 1)],
    ["queue", { ...model, layer, queue: "risk-averse", queueFactor: 2 }],
  ];
}

function findingOf({ check, profit, change, fills }: HarderMarket, record: TrackRecord, detail: string): Finding {
  const { title, advice } = WORDS[check];
  const own = netProfit(record);
  const figures = `With ${title}${detail}, the profit is ${signed(moneyText(profit))} instead of ${signed(moneyText(own))}, from ${fills} fills instead of ${record.fills.length}`;
  if (own > 0 && profit < own / 2) return { check, severity: "warning", sentence: `${figures}: ${advice}.` };
  if (Math.abs(change) <= Math.abs(own) / 5) return { check, severity: "passed", sentence: `${figures}.` };
  return { check, severity: "note", sentence: `${figures}: treat differences of that size as noise.` };
}
