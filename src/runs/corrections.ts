import { NS_PER_DAY, NS_PER_SECOND } from "../core/units.ts";
import type { DeniedReason } from "../desk/model/denied-reason.ts";
import type { Limits } from "../desk/model/limits.ts";
import type { EquityPoint } from "../desk/risk/equity-watch.ts";
import type { OrderFeature } from "../trading/desk-record.ts";
import { FlagBits, isStop, TimeInForce, timeInForceOf } from "../model/order-flags.ts";
import { TradingPhase } from "../model/phase.ts";
import { RowKind } from "../store/columnar/recording-chunk.ts";
import type { RuleSpecName } from "../world/scenario/rules-of.ts";
import { ruleOf } from "../world/scenario/rules-of.ts";
import type { World } from "../world/world.ts";
import type { Manifest } from "./manifest.ts";

/** A replay at its first difference from the journal. */
export interface Evidence {
  readonly world: World;
  /** The distinct flags of the orders that have reached a venue so far. */
  readonly orderFlags: readonly number[];
}

/** A change of behaviour after which an older run may replay differently. */
export interface Correction {
  /** Stored in manifests, so it never changes. */
  readonly name: string;
  /** The rule as it is today. */
  readonly rule: string;
  /** Whether the rule has come into play. Keep it narrow: a difference that no rule explains fails the replay. */
  readonly applies: (evidence: Evidence) => boolean;
}

/** Add a row with each change that alters the course of existing runs. */
export const CORRECTIONS: readonly Correction[] = [
  {
    name: "fill-or-kill",
    rule: "a fill-or-kill order trades in full or not at all",
    applies: ({ orderFlags, world }) =>
      orderFlags.some((flags) => timeInForceOf(flags) === TimeInForce.FOK) || hasUsed(world, "fillOrKill"),
  },
  {
    name: "stops",
    rule: "every trade can trigger a stop, and a desk follows the trades for its stops",
    applies: ({ orderFlags, world }) => orderFlags.some(isStop) || hasUsed(world, "stop"),
  },
  {
    name: "day-orders",
    rule: "a DAY order expires at midnight",
    applies: ({ orderFlags, world: { scenario } }) =>
      scenario.start + scenario.duration > NS_PER_DAY &&
      orderFlags.some((flags) => timeInForceOf(flags) === TimeInForce.DAY),
  },
  {
    name: "desk-expiry",
    rule: "a desk's stops, large orders and shadow orders expire",
    applies: ({ world }) => hasUsed(world, "expiry"),
  },
  {
    name: "post-only",
    rule: "a post-only order with a route or an algorithm is denied",
    applies: ({ world }) => hasUsed(world, "postOnlyInParts"),
  },
  {
    name: "ioc-algorithm",
    rule: "no part of an IOC order with an algorithm rests",
    applies: ({ world }) => hasUsed(world, "iocInParts"),
  },
  {
    name: "reduce-only",
    rule: "a desk's reduce-only orders never open a position",
    applies: ({ world }) => hasUsed(world, "reduceOnly"),
  },
  {
    name: "loss-limits",
    rule: "loss limits are checked at each order, fill and price",
    applies: ({ world }) =>
      someScope(
        world,
        ({ dailyLossMax = Infinity, drawdownMax = Infinity }, { equity, dayStart, peak }) =>
          dayStart - equity >= dailyLossMax || peak - equity >= drawdownMax,
      ) ||
      hasDenied(world, "dailyLoss") ||
      hasDenied(world, "drawdown"),
  },
  {
    name: "min-notional",
    rule: "a desk applies the minimum notional to limit orders, and spares market orders",
    applies: ({ world }) =>
      world.desks.length > 0 && world.markets.some(({ instrument }) => instrument.notionalUnitsMin > 0),
  },
  {
    name: "market-orders",
    rule: "the worst price of a desk's market order is exact, stays in the price band, and lets it close in any spread",
    applies: ({ world }) => hasUsed(world, "market"),
  },
  {
    name: "wide-spreads",
    rule: "a desk's market order opens a position in any spread",
    applies: ({ world }) => hasUsed(world, "market"),
  },
  {
    name: "market-remainders",
    rule: "a desk sends the remainder of a market order deeper into the book",
    applies: ({ world }) => hasUsed(world, "market"),
  },
  {
    name: "closing-orders",
    rule: "a desk's closing market order follows a jump of the price, and the desk's own orders give way to it",
    applies: ({ world }) => hasUsed(world, "market"),
  },
  {
    name: "closing-limit-orders",
    rule: "a desk's own orders give way to a reduce-only limit order, and to a stop that only closes",
    applies: ({ world }) => hasUsed(world, "reduceOnly") || hasUsed(world, "stop"),
  },
  {
    name: "displaced-orders",
    rule: "a desk cuts a displaced reduce-only order instead of canceling it",
    applies: ({ world }) => hasUsed(world, "reduceOnly"),
  },
  {
    name: "fruitless-parts",
    rule: "a large order pauses after a displaced part, or repeated ones that trade nothing",
    applies: ({ world }) => hasUsed(world, "inParts"),
  },
  {
    name: "invalid-prices",
    rule: "a large or waiting order with a price that no market can have is denied at once",
    applies: ({ world }) => hasDenied(world, "invalidIntent") && (hasUsed(world, "inParts") || hasUsed(world, "stop")),
  },
  {
    name: "turns",
    rule: "a desk's agents take turns while an order has waited for more than a second",
    applies: ({ world }) => world.desks.some(({ path }) => path.execution.hasTakenTurns),
  },
  {
    name: "floods",
    rule: "a desk sets aside an agent whose orders leave no room for those of the others",
    applies: ({ world }) => hasUsed(world, "flood"),
  },
  {
    name: "repeated-follow",
    rule: "an agent that follows the same signals again, as after a restart, receives each once",
    applies: ({ world }) => world.desks.some(({ signals }) => signals.wasFollowedTwice),
  },
  {
    name: "signal-floods",
    rule: "an agent that holds most of a desk's signals displaces only its own",
    applies: ({ world }) => world.desks.some(({ signals }) => signals.pool.dropped > 0),
  },
  {
    name: "kept-stops",
    rule: "the position of an agent that fails keeps its reduce-only stops",
    applies: ({ world }) => hasUsed(world, "keptStop"),
  },
  {
    name: "kept-stops-of-entries",
    rule: "an agent that fails keeps the reduce-only stops of an entry that may still fill",
    applies: ({ world }) => hasUsed(world, "keptStopOfEntry"),
  },
  {
    name: "overtaken-orders",
    rule: "an order that a closing one has overtaken at the desk is canceled instead of trading with it",
    applies: ({ world }) => world.desks.some(({ path }) => path.execution.hasOvertaken),
  },
  {
    name: "withheld-orders",
    rule: "an order that waits at the desk does not leave at the moment of a kill",
    applies: ({ world }) =>
      world.desks.some(({ kill }) =>
        kill.engaged.some(({ atNs, orders }) => orders.length > 0 && atNs >= world.kernel.nowNs - NS_PER_SECOND),
      ),
  },
  {
    name: "dust",
    rule: "a stop ends when its remainder is below the venue's minimum",
    applies: ({ world }) =>
      hasUsed(world, "stop") && (hasDenied(world, "invalidIntent") || hasDenied(world, "minNotional")),
  },
  {
    name: "exits",
    rule: "neither a wide spread nor the desk's own orders hold up a stop or a flatten",
    applies: ({ world }) => world.desks.some(({ path }) => path.exits.attempts > 0) || hasDenied(world, "flattening"),
  },
  {
    name: "competing-stops",
    rule: "neither a resting stop-limit nor a renewed order holds up a stop or a flatten",
    applies: ({ world }) => hasUsed(world, "stop"),
  },
  {
    name: "overtaken-replace",
    rule: "a fill that overtakes the answer to a replace is reported against the new quantity",
    applies: ({ world }) => hasUsed(world, "overtakenReplace"),
  },
  {
    name: "exact-amounts",
    rule: "sizes and limits lose no lot to binary fractions",
    applies: ({ world }) =>
      hasUsed(world, "share") || someScope(world, ({ concentrationMax }) => concentrationMax !== undefined),
  },
  {
    name: "retransmission-timeout",
    rule: "a stream's timeout is at least 200 ms above its round trip, and stays doubled until a new measurement",
    applies: ({ world }) => world.network?.dependsOnTimeouts(world.kernel.nowNs) === true,
  },
  {
    name: "stream-timestamps",
    rule: "a stream measures the round trip of retransmitted messages too",
    applies: ({ world }) => (world.network?.counts.repeated ?? 0) > 0,
  },
  {
    name: "recorded-book",
    rule: "a recorded book follows the recorded quotes, empties at a gap, and plays a trade before the update that shows it",
    applies: ({ world }) => world.recording?.rows.kind.includes(RowKind.level) === true,
  },
  {
    name: "call-price",
    rule: "a call's price follows market pressure, and its fees do not depend on who is paired with whom",
    applies: ({ world }) =>
      world.venues.some(
        ({ statistics, venue }) =>
          statistics.turnovers.some(({ auctions }) => auctions > 0) ||
          venue.books.some(({ phase }) => phase === TradingPhase.auction),
      ),
  },
  {
    name: "owner-limits",
    rule: "all accounts of an owner count together in a venue's limits",
    applies: ({ world }) =>
      world.owners.length > 0 && hasRule(world, "rateLimit", "positionLimit", "orderToTrade", "commitReveal"),
  },
  {
    name: "free-volume",
    rule: "volume counts by owner, and earns no fee tier if it cost nothing; wash trades earn no free messages",
    applies: ({ world }) =>
      hasRule(world, "orderToTrade") || world.scenario.venues.some(({ fees }) => fees.tiers.length > 0),
  },
  {
    name: "revealed-orders",
    rule: "a revealed order stays until its batch ends",
    applies: ({ world }) => hasRule(world, "commitReveal"),
  },
  {
    name: "moving-band",
    rule: "the limit-up-limit-down band follows the mean of its window, with or without trades",
    applies: ({ world }) => hasRule(world, "limitUpLimitDown"),
  },
  {
    name: "usdm-stops",
    rule: "the exchange refuses a USD-M stop that is priced over 5% through its trigger, or closes without reducing",
    applies: ({ world }) => world.exchange?.usdm?.hasRefusedStop === true,
  },
  {
    name: "bumped-stops",
    rule: "a stop that would trade on arrival waits at a speed bump for takers",
    applies: ({ orderFlags, world }) => orderFlags.some(isStop) && hasRule(world, "speedBump"),
  },
  {
    name: "busy-desks",
    rule: "a desk that remembers 10,000 finished orders forgets them sooner",
    applies: ({ world }) => world.desks.some(({ path }) => path.isCrowded),
  },
  {
    name: "ways-out",
    rule: "neither a take-profit nor an automatic halt keeps a position from being closed, nearer take-profits come first, and a stop ends its large entry",
    applies: ({ world }) =>
      hasUsed(world, "stop") || hasUsed(world, "reduceOnly") || world.desks.some(({ path }) => path.exits.attempts > 0),
  },
  {
    name: "ai-trader",
    rule: "an AI trader sees bars and its own trades, and tradeRiskMax binds its whole position",
    applies: ({ world }) => world.scenario.population.some(({ kind }) => kind === "aiTrader"),
  },
  {
    name: "peer-screen",
    rule: "the screen judges peers by their own scatter, forgives, and never hands the median to a minority",
    applies: ({ world }) => world.scenario.population.some(({ kind }) => kind === "peerFollower"),
  },
  {
    name: "position-exits",
    rule: "exits belong to the position, a strategy's close and targets are repeated until they are done, and dust is no position",
    applies: ({ world }) => hasUsed(world, "stop") || hasUsed(world, "setExits") || hasUsed(world, "strategy"),
  },
  {
    name: "passing-halts",
    rule: "a desk's halt for a failing disk ends by itself",
    applies: ({ world }) => world.desks.some(({ passingHalts }) => passingHalts.hasActed),
  },
  {
    name: "returned-order-ids",
    rule: "a bar's handler that returns its order's id does not fail",
    applies: ({ world }) => world.guards.some(({ returns }) => returns.hasHadOrderId),
  },
  {
    name: "reduce-only-self-trades",
    rule: "a resting reduce-only order trades with its own owner in one piece",
    applies: ({ orderFlags }) => orderFlags.some((flags) => (flags & FlagBits.reduceOnly) !== 0),
  },
];

/** The corrections made after a run was recorded. */
export function correctionsSince({ corrections = [] }: Manifest): readonly Correction[] {
  return CORRECTIONS.filter(({ name }) => !corrections.includes(name));
}

function hasRule({ scenario }: World, ...names: RuleSpecName[]): boolean {
  return scenario.venues.some(({ instruments }, venue) =>
    instruments.some((_, instrument) =>
      names.some((name) => ruleOf(scenario, { venue, instrument }, name) !== undefined),
    ),
  );
}

function hasUsed({ desks }: World, feature: OrderFeature): boolean {
  return desks.some(({ record }) => record.features.has(feature));
}

function hasDenied({ desks }: World, reason: DeniedReason): boolean {
  return desks.some(({ record }) => record.denials.some((denials) => denials.has(reason)));
}

function someScope({ desks }: World, holds: (limits: Limits, equity: EquityPoint) => boolean): boolean {
  return desks.some(({ path }) => {
    const { equity, scopes } = path.risk.desk;
    return equity.points().some((point, scope) => holds(scopes.all[scope].limits, point));
  });
}
