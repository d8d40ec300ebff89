import { z } from "zod";

import { formatDuration } from "../../../core/duration.ts";
import { balanceFacts, limitFacts, positionFacts, profitFacts, roomFacts } from "../account-facts.ts";
import { BAR_COLUMNS, BARS_KEPT } from "../charts.ts";
import { oneOf } from "../closed-schema.ts";
import { bookFacts, priceFacts, sentimentFacts, signalFacts, tradeFacts } from "../market-facts.ts";
import { snapshotOf } from "../prompt.ts";
import { TRADES_KEPT } from "../trade-journal.ts";
import type { TradingSession } from "../trading-session.ts";
import type { Tool } from "./tool.ts";
import { defineTool } from "./tool.ts";

const length = z
  .int()
  .min(2)
  .max(200)
  .optional()
  .describe("In bars, up to 200, in place of the usual length. Not for MACD.");

/** Tools that read the market and the account. All their data is the desk's own, or the trader's. */
export function readingTools(session: TradingSession): readonly Tool[] {
  const { charts, notation, settings } = session;
  const symbol = oneOf(notation.symbols);
  const bars = settings.timeframes.map(formatDuration);
  return [
    defineTool({
      name: "get_snapshot",
      description:
        "Everything for one turn: what has happened since the last snapshot, prices, costs, bars, indicators, positions, orders, room under the limits, and closed trades.",
      input: {},
      run: () => ({ woken_by: session.wake.take(), ...snapshotOf(session) }),
    }),
    defineTool({
      name: "get_current_price",
      description:
        "Best bid and ask, last and mark price, and what a round trip costs in spread and fees. A missing price is null.",
      input: { symbol },
      run: (input) => priceFacts(session, notation.market(input.symbol)),
    }),
    defineTool({
      name: "get_bars",
      description: `The last closed bars, oldest first: 60, or a count up to ${BARS_KEPT}. A time without trades has no bar.`,
      input: { symbol, bar: oneOf(bars), count: z.int().min(1).max(BARS_KEPT).optional() },
      run: (input) => ({
        columns: BAR_COLUMNS,
        ...charts.barFacts(
          notation.market(input.symbol),
          settings.timeframes[bars.indexOf(input.bar)],
          input.count ?? 60,
        ),
      }),
    }),
    defineTool({
      name: "get_orderbook",
      description:
        "The best levels of both sides with cumulative quantities. Imbalance runs from -1 (all asks) to 1 (all bids).",
      input: { symbol, levels: z.literal([5, 10, 20]).optional() },
      run: (input) => bookFacts(session, notation.market(input.symbol), input.levels ?? 5),
    }),
    defineTool({
      name: "get_recent_trades",
      description:
        "Public trades of the last seconds: count, quantity that takers bought and sold, VWAP, and the ten latest.",
      input: { symbol, window_s: z.literal([60, 300, 900]).optional() },
      run: (input) => tradeFacts(session, notation.market(input.symbol), input.window_s ?? 60),
    }),
    defineTool({
      name: "calculate_indicators",
      description:
        "Indicators over closed bars. A value is null until its window is full; ready_in_s estimates the wait.",
      input: { symbol, names: z.array(oneOf(settings.indicators)), bar: oneOf(bars), length },
      withheld: settings.toolSet === 2 && settings.indicatorsFrom !== "mid" ? undefined : "length",
      run: (input) => {
        const everyNs = settings.timeframes[bars.indexOf(input.bar)];
        const market = notation.market(input.symbol);
        const last = charts.bars(market, everyNs, 1).at(0);
        const values =
          input.length === undefined
            ? charts.indicatorFacts(market, everyNs, input.names)
            : charts.factsOfLength(market, everyNs, input.names, input.length);
        return {
          ...values,
          last_bar_closed: last === undefined ? null : notation.date(last.closeMs),
        };
      },
    }),
    defineTool({
      name: "get_market_sentiment",
      description:
        "Trade flow and book imbalance from -1 (sellers) to 1 (buyers), the funding rate, and counts of other agents' signals.",
      input: { symbol },
      run: (input) => sentimentFacts(session, notation.market(input.symbol)),
    }),
    defineTool({
      name: "get_signals",
      description: "Unexpired signals of the desk's other agents. They are opinions, with a confidence from 0 to 1.",
      input: {},
      run: () => ({ signals: signalFacts(session) }),
    }),
    defineTool({
      name: "get_positions",
      description: "Your positions with their stops and take-profits, and your working orders with their ids.",
      input: {},
      run: () => positionFacts(session),
    }),
    defineTool({
      name: "get_closed_trades",
      description: `Your last ${TRADES_KEPT} closed trades, each with its reason, its exit and its result after fees.`,
      input: {},
      run: () => session.trades.facts(TRADES_KEPT),
    }),
    defineTool({
      name: "get_balance",
      description:
        "Equity, free and reserved funds, your drawdown, and the room under each limit. Size orders by what is free.",
      input: {},
      run: () => ({ ...balanceFacts(session), room: roomFacts(session) }),
    }),
    defineTool({
      name: "get_risk_limits",
      description:
        "Every limit that the desk applies to you now, with its meaning and the room left. Only the operator can change them.",
      input: {},
      run: () => ({ limits: limitFacts(session), entries_per_hour_max: settings.entriesPerHourMax }),
    }),
    defineTool({
      name: "get_pnl_summary",
      description:
        "Your profit over a period, split into realised, unrealised, fees, funding and model cost, beside buy and hold.",
      input: { period: oneOf(["run", "day", "hour"]) },
      run: ({ period }) => profitFacts(session, period),
    }),
  ];
}
