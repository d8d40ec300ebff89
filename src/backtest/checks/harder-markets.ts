// What a maker would have earned if its two least certain assumptions were worse: its latency, and its place in the queue.
import { UserError } from "../../core/errors.ts";
import { moneyText, numberText, signed } from "../../core/figure-text.ts";
import { isMaker } from "../../results/performance/maker/maker-result.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import { latencyText, type MarketModel, withLatency } from "../layers/market-layers.ts";
import type { Check, CheckOutcome, HarderMarket } from "./check.ts";
import { compareProfits, judgedChange } from "./compare-profits.ts";
import { type CheckSubject, unfinishedCheck } from "./subject.ts";

const WORDS = {
  latency: { title: "twice the latency", advice: "measure your latency, and give it as --latency" },
  queue: { title: "twice the queue ahead", advice: "compare with the fills of a small live run" },
} as const;

export function isOfMaker({ maker }: TrackRecord): boolean {
  return maker !== undefined && isMaker(maker);
}

/** Empty for anybody but a maker with fills. */
export function harderMarketChecks(subject: CheckSubject): Check[] {
  const { record, settings } = subject;
  if (settings.marketModel === undefined || !isOfMaker(record) || record.fills.length === 0) return [];
  const markets = harderModels(settings.marketModel);
  return markets.map(([name, marketModel], at) => ({
    name,
    run: () => tryMarket(subject, { check: name, marketModel, sharers: markets.length - at }),
  }));
}

interface TriedMarket {
  readonly check: HarderMarket["check"];
  readonly marketModel: MarketModel;
  readonly sharers: number;
}

async function tryMarket(subject: CheckSubject, { check, marketModel, sharers }: TriedMarket): Promise<CheckOutcome> {
  try {
    const compared = await compareProfits(subject, { name: check, change: { marketModel }, sharers });
    if ("sentence" in compared) return { finding: { check, ...compared } };
    const { own, other, coverage } = compared;
    const { title, advice } = WORDS[check];
    const detail = check === "latency" ? `, ${latencyText(marketModel)}` : "";
    const figures = `With ${title}${detail}, the profit is ${signed(moneyText(other.profit))} instead of ${signed(moneyText(own.profit))}, from ${other.fills} fills instead of ${own.fills}`;
    const finding = { check, ...judgedChange(compared, { figures, advice }) };
    // The table stands under the figures of the whole backtest, so it takes none of a shorter time.
    if (coverage !== undefined) return { finding };
    return {
      finding,
      harderMarket: { check, profit: other.profit, change: other.profit - own.profit, fills: other.fills },
    };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { finding: unfinishedCheck(check, error) };
  }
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
