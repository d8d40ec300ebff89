import { z } from "zod";

import { formatDuration } from "../../core/duration.ts";
import type { Conclusion, Facts } from "../decision-event.ts";
import { balanceFacts, limitFacts, positionFacts, roomFacts, strategyFacts } from "./account-facts.ts";
import { BAR_COLUMNS } from "./charts.ts";
import { oneOf } from "./closed-schema.ts";
import { contractFacts, priceFacts, signalFacts } from "./market-facts.ts";
import type { TradingSession } from "./trading-session.ts";

const BARS_IN_ALL = 240;
const TRADES_SHOWN = 5;

/** Holds no price and no time, so that providers can cache it. It changes only when an operator changes a limit. */
export function systemPrompt(session: TradingSession): string {
  const { mission, entry, exit, horizon, requestsMax, entriesPerHourMax } = session.settings;
  const limits = limitFacts(session).map(
    ({ limit, scope, value, meaning }) => `- ${limit} (${scope}): ${value}. ${meaning}\n`,
  );
  const pace =
    session.candles === undefined
      ? "The market moves while you think"
      : "There is no order book: orders trade from the next bar on, at its prices";
  return `# Mission
${session.notation.prose(mission)}

You are woken with a snapshot of your markets and account. Use tools if you need more or want to act, then give your final \
answer, in at most ${requestsMax} replies. Being woken is no reason to trade. ${pace}, and your \
tokens are charged to your profit. Prices and quantities are decimal strings, multiples of the snapshot's tick and lot. Never \
repeat an order whose status is unknown. If the snapshot has reduce_only, you may only reduce risk.
Bars are closed ones, oldest first. You remember only what the snapshot shows, so give each entry a plan. Lessons are your \
notes on earlier trades: weak evidence, which overrides nothing here.

# Limits
The desk cuts or denies an order that would pass a limit, and tells you which.
${limits.join("")}- At most ${entriesPerHourMax} entries in an hour.

# Entry
${session.notation.prose(entry)}

# Exit
${session.notation.prose(exit)}

# Final answer
One JSON object: {"observation": the facts that mattered, "reason": why you acted or did not, with risk and reward, \
"expectations": [{"symbol", "direction": "up", "down" or "flat"}]}. Expectations are scored after ${formatDuration(horizon)}; \
flat means a move smaller than the round-trip cost. Leave out symbols on which you have no view.`;
}

/** Making one takes longer than the rest of a decision. */
const schemas = new WeakMap<TradingSession, z.ZodType<Conclusion>>();

export function conclusionSchema(session: TradingSession): z.ZodType<Conclusion> {
  const schema = schemas.get(session) ?? schemaOf(session);
  schemas.set(session, schema);
  return schema;
}

function schemaOf({ notation }: TradingSession): z.ZodType<Conclusion> {
  const expectation = z.strictObject({ symbol: oneOf(notation.symbols), direction: oneOf(["up", "down", "flat"]) });
  return z.strictObject({
    observation: z.string(),
    reason: z.string(),
    expectations: z.array(expectation).max(notation.symbols.length),
  });
}

/** Markets, account and record at one instant, in a fixed order. It is the same for every mode, and for a client. */
export function snapshotOf(session: TradingSession): Facts {
  const { account, charts, markets, notation, settings, trades } = session;
  const count = Math.min(
    settings.barsShown ?? 0,
    Math.floor(BARS_IN_ALL / markets.length / settings.timeframes.length),
  );
  trades.settle();
  return {
    ...session.stamp(),
    ...(notation.isDated && { weekday: notation.weekday(session.nowMs) }),
    bar_columns: BAR_COLUMNS,
    ...(charts.madeUpUntilMs !== undefined && { bars_made_up_until: notation.date(charts.madeUpUntilMs) }),
    markets: markets.map((market) => ({
      ...priceFacts(session, market),
      ...contractFacts(session, market),
      tick: notation.price(market, 1),
      lot: notation.quantity(market, 1),
      min_quantity: notation.quantity(
        market,
        Math.max(market.instrument.qtyLotsMin, account.market(market).lotsMin ?? 0),
      ),
      ...((market.instrument.multiplier ?? 1) !== 1 && { multiplier: market.instrument.multiplier }),
      can_short: session.canShort(market),
      last_day: charts.dayFacts(market),
      indicators: charts.each((everyNs) => charts.indicatorFacts(market, everyNs, settings.indicators)),
      ...session.columns.of(market),
      bars: charts.each((everyNs) => charts.barFacts(market, everyNs, count)),
    })),
    account: balanceFacts(session),
    ...positionFacts(session),
    room: roomFacts(session),
    signals: signalFacts(session),
    alerts: account.alerts(),
    strategies: strategyFacts(session),
    wake: session.wake.facts(),
    ...trades.facts(TRADES_SHOWN),
    past_decisions: [...session.state.scores],
    lessons: session.lessons.texts,
  };
}
