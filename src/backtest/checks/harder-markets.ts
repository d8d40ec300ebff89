// What a maker would have earned if its two least certain assumptions were worse: its latency, and its place in the queue.
import { UserError } from "../../core/errors.ts";
import { moneyText, numberText, signed } from "../../runs/performance/figure-text.ts";
import { isMaker } from "../../runs/performance/maker/maker-result.ts";
import { netProfit } from "../../runs/performance/performance.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { latencyText, type MarketModel, withLatency } from "../layers/market-layers.ts";
import { type CheckSubject, unfinishedCheck } from "./subject.ts";

export interface HarderMarket {
  readonly check: "latency" | "queue";
  readonly profit: number;
  /** Against the backtest itself. */
  readonly change: number;
  readonly fills: number;
}

const WORDS = {
  latency: { title: "twice the latency", advice: "measure your latency, and give it as --latency" },
  queue: { title: "twice the queue ahead", advice: "compare with the fills of a small live run" },
} as const;

export function isOfMaker({ maker }: TrackRecord): boolean {
  return maker !== undefined && isMaker(maker);
}

/** Empty for anybody but a maker with fills. */
export async function tryHarderMarkets(
  { record, settings: { marketModel: model }, rerun }: CheckSubject,
  onCheck?: (check: string) => void,
): Promise<{ rows: HarderMarket[]; findings: Finding[] }> {
  const rows: HarderMarket[] = [];
  const findings: Finding[] = [];
  if (model === undefined || !isOfMaker(record) || record.fills.length === 0) return { rows, findings };
  for (const [check, marketModel] of harderModels(model)) {
    onCheck?.(check);
    try {
      const other = await rerun({ marketModel });
      const profit = netProfit(other);
      const row = { check, profit, change: profit - netProfit(record), fills: other.fills.length };
      rows.push(row);
      findings.push(findingOf(row, record, check === "latency" ? `, ${latencyText(marketModel)}` : ""));
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      findings.push(unfinishedCheck(check, error));
    }
  }
  return { rows, findings };
}

/** As a table for the terminal. */
export function harderMarketsText(rows: readonly HarderMarket[]): string {
  const line = (title: string, ...cells: string[]): string =>
    `  ${title.padEnd(22)}${cells.map((cell) => ` ${cell.padStart(11)}`).join("")}\n`;
  const lines = rows.map(({ check, profit, change, fills }) =>
    line(WORDS[check].title, signed(moneyText(profit)), signed(moneyText(change)), numberText(fills, 0)),
  );
  return [line("With", "profit", "change", "fills"), ...lines].join("");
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
