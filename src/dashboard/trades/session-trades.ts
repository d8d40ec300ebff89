import { existsSync, globSync } from "node:fs";
import { basename, join } from "node:path";
import { tradeChart } from "../../runs/dashboard/trades/trade-chart.ts";
import type { ChartRow, TradeChart, Trades, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import { tradesInMemory } from "../../runs/dashboard/trades/trade-list.ts";
import { pairsJoined } from "../../results/performance/hedged-trades.ts";
import { withMembers } from "../../results/performance/whole-trades.ts";
import { quotedExit } from "../../results/events/desk-fills.ts";
import { RoundTrips } from "../../results/performance/round-trips.ts";
import { asQuoted, type SessionFill } from "../../results/performance/sources/session-fills.ts";
import type { RoundTrip } from "../../results/performance/track-record.ts";
import { originUnixMsOf } from "../../live/exchange-link/exchange-journal.ts";
import { readSummary } from "../../live/results/session-report.ts";
import { resultRows, sampledEquity } from "./result-rows.ts";
import { TradedQuestions } from "../../runs/dashboard/trades/traded-questions.ts";
import { DECISIONS_FILE, readSteps } from "../../runs/decisions/decision-file.ts";
import { readFunding, sessionFills } from "../../results/performance/sources/session-record.ts";
import { fundedTrades } from "../../results/performance/trade-funding.ts";

/** The trades of paper and live desks over all their starts, from their results. Money is in the reporting asset, as in `trades.csv`. */
export class SessionTrades implements TradeSource {
  readonly #folder: string;

  /** @param folder a desk's results, or a run that has those of several */
  constructor(folder: string) {
    this.#folder = folder;
  }

  async trades(desk: string | null): Promise<Trades> {
    const folder = this.#resultsOf(desk);
    const { market = "", timeNs = 1, members, agents = [] } = readSummary(folder) ?? {};
    const [{ fills, rates }, equity] = await Promise.all([quotedFills(folder), sampledEquity(folder, timeNs)]);
    const closed: RoundTrip[] = [];
    const trips = new RoundTrips((trip) => closed.push(trip));
    for (const fill of fills)
      if (fill.cause === "split") trips.splitBy(fill);
      else trips.add(fill);
    const open = trips.openAt(Math.max(timeNs / 1e6, fills.at(-1)?.timeMs ?? 0), (entry) => {
      const rate = rates.get(entry.instrument) ?? 1;
      const price = (quotedExit(equity.at(-1)?.quotes, entry) ?? NaN) / rate;
      return rate === 1 || !(price > 0)
        ? price
        : { price, pointValue: fills.findLast(({ instrument }) => instrument === entry.instrument)?.pointValue };
    });
    const payments = await readFunding(folder, 0);
    const whole = pairsJoined(fundedTrades([...closed, ...open], payments));
    const byAgent = new Map(members === undefined ? [] : agents.map(({ name, strategy }) => [name, strategy]));
    return {
      originMs: originUnixMsOf(market) || null,
      ...tradesInMemory(withMembers(whole, byAgent)),
      curve: equity.map((row) => [row.timeNs / 1e6, Number(row.profit)]),
      problems: [],
    };
  }

  async chart(trade: RoundTrip, desk: string | null): Promise<TradeChart> {
    const folder = this.#resultsOf(desk);
    const { fills } = await quotedFills(folder);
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

/** The fills of `trades.csv`, at the prices that their markets show. */
async function quotedFills(folder: string): Promise<{ fills: SessionFill[]; rates: Map<string, number> }> {
  const valued = await sessionFills(folder, 0);
  const rates = new Map(valued.map(({ instrument, price, quotedPrice }) => [instrument, price / quotedPrice || 1]));
  // The dust that the house collects is no trade.
  const fills = valued
    .filter(({ agent, cause }) => agent !== "house" || cause !== "dust")
    .map((fill) => asQuoted(fill));
  return { fills, rates };
}
