import { existsSync, globSync } from "node:fs";
import { basename, join } from "node:path";
import { tradeChart } from "../../runs/dashboard/trades/trade-chart.ts";
import type { ChartRow, TradeChart, Trades, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import { tradesInMemory } from "../../runs/dashboard/trades/trade-list.ts";
import { pairsJoined } from "../../runs/performance/hedged-trades.ts";
import { RoundTrips } from "../../runs/performance/round-trips.ts";
import { attributeFills, type SessionFill } from "../../runs/performance/sources/session-fills.ts";
import type { RoundTrip } from "../../runs/performance/track-record.ts";
import type { FillRow } from "../../runs/summary/session-results.ts";
import { originUnixMsOf } from "../../live/exchange-link/exchange-journal.ts";
import { readSummary } from "../../live/results/session-report.ts";
import { resultRows, sampledEquity } from "./result-rows.ts";
import { TradedQuestions } from "../../runs/dashboard/trades/traded-questions.ts";
import { DECISIONS_FILE, readSteps } from "../../runs/decisions/decision-file.ts";
import { readFunding } from "../../runs/performance/sources/session-record.ts";
import { fundedTrades } from "../../runs/performance/trade-funding.ts";

/** The trades of paper and live desks over all their starts, from their results. Money is in each market's quote asset. */
export class SessionTrades implements TradeSource {
  readonly #folder: string;

  /** @param folder a desk's results, or a run that has those of several */
  constructor(folder: string) {
    this.#folder = folder;
  }

  async trades(desk: string | null): Promise<Trades> {
    const folder = this.#resultsOf(desk);
    const { market = "", timeNs = 1 } = readSummary(folder) ?? {};
    const [{ fills, rates }, equity] = await Promise.all([readFills(folder), sampledEquity(folder, timeNs)]);
    const closed: RoundTrip[] = [];
    const trips = new RoundTrips((trip) => closed.push(trip));
    for (const fill of fills) trips.add(fill);
    const open = trips.openAt(
      Math.max(timeNs / 1e6, fills.at(-1)?.timeMs ?? 0),
      ({ instrument, side }) =>
        (equity.at(-1)?.quotes?.[instrument]?.[side === "buy" ? 0 : 1] ?? NaN) / (rates.get(instrument) ?? 1),
    );
    const payments = await readFunding(folder, 0, ({ paid }) => Number(paid));
    return {
      originMs: originUnixMsOf(market) || null,
      ...tradesInMemory(pairsJoined(fundedTrades([...closed, ...open], payments))),
      curve: equity.map((row) => [row.timeNs / 1e6, Number(row.profit)]),
      problems: [],
    };
  }

  async chart(trade: RoundTrip, desk: string | null): Promise<TradeChart> {
    const folder = this.#resultsOf(desk);
    const { fills } = await readFills(folder);
    const chart = await tradeChart(
      trade,
      resultRows<ChartRow>(folder, "charts"),
      fills.filter(({ cause }) => cause !== "fee" && cause !== "dust"),
    );
    const questions = new TradedQuestions();
    const file = join(folder, DECISIONS_FILE);
    if (existsSync(file)) await readSteps(file, questions.onStep);
    return questions.addedTo(chart, trade);
  }

  #resultsOf(desk: string | null): string {
    const desks = globSync("desks/*", { cwd: this.#folder }).sort();
    return join(this.#folder, desks.find((path) => basename(path) === desk) ?? desks.at(0) ?? ".");
  }
}

/** @returns also, by symbol, what its quote asset was last worth in the reporting asset */
async function readFills(folder: string): Promise<{ fills: SessionFill[]; rates: Map<string, number> }> {
  const rates = new Map<string, number>();
  const read = async (file: "fills" | "transfers"): Promise<SessionFill[]> => {
    const fills: SessionFill[] = [];
    for await (const { timeNs, agent, venue, symbol, side, valued, cause, ...row } of resultRows<FillRow>(
      folder,
      file,
    )) {
      const [price, qty] = [Number(row.price), Number(row.qty)];
      const rate = (valued?.price ?? price) / price || 1;
      const fee = (valued?.fee ?? Number(row.fee)) / rate;
      rates.set(symbol, rate);
      fills.push({ ...valued, timeMs: timeNs / 1e6, agent, venue, instrument: symbol, side, price, qty, fee, cause });
    }
    return fills;
  };
  const fills = attributeFills(await read("fills"), await read("transfers"));
  // The dust that the house collects is no trade.
  return { fills: fills.filter(({ agent, cause }) => agent !== "house" || cause !== "dust"), rates };
}
