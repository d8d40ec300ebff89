import { z } from "zod";

import { formatDuration } from "../../core/duration.ts";
import type { Conclusion, Facts } from "../decision-event.ts";
import { balanceFacts, limitFacts, positionFacts, roomFacts, strategyFacts } from "./account-facts.ts";
import { oneOf } from "./closed-schema.ts";
import { indicatorFacts, priceFacts, signalFacts } from "./market-facts.ts";
import type { TradingSession } from "./trading-session.ts";

/** Holds no price and no time, so that providers can cache it. It changes only when an operator changes a limit. */
export function systemPrompt(session: TradingSession): string {
  const { mission, entry, exit, horizon, requestsMax, entriesPerHourMax } = session.settings;
  const limits = limitFacts(session).map(
    ({ limit, scope, value, meaning }) => `- ${limit} (${scope}): ${value}. ${meaning}\n`,
  );
  return `# Mission
${session.notation.prose(mission)}

You are woken with a snapshot of your markets and account. Use tools if you need more or want to act, then give your final \
answer, in at most ${requestsMax} replies. Being woken is no reason to trade. The market moves while you think, and your \
tokens are charged to your profit. Prices and quantities are decimal strings, multiples of the snapshot's tick and lot. Never \
repeat an order whose status is unknown. If the snapshot has reduce_only, you may only reduce risk.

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

export function conclusionSchema({ notation }: TradingSession): z.ZodType<Conclusion> {
  const expectation = z.strictObject({ symbol: oneOf(notation.symbols), direction: oneOf(["up", "down", "flat"]) });
  return z.strictObject({
    observation: z.string(),
    reason: z.string(),
    expectations: z.array(expectation).max(notation.symbols.length),
  });
}

/** Markets and account at one instant, in a fixed order. */
export function snapshotOf(session: TradingSession): Facts {
  const { account, markets, notation, settings } = session;
  return {
    ...session.stamp(),
    markets: markets.map((market) => ({
      ...priceFacts(session, market),
      tick: notation.price(market, 1),
      lot: notation.quantity(market, 1),
      indicators: Object.fromEntries(
        settings.timeframes.map((everyNs) => [
          formatDuration(everyNs),
          indicatorFacts(session, market, settings.indicators, everyNs),
        ]),
      ),
    })),
    account: balanceFacts(session),
    ...positionFacts(session),
    room: roomFacts(session),
    signals: signalFacts(session),
    alerts: account.alerts(),
    strategies: strategyFacts(session),
  };
}
