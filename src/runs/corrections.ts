// Which explained rules the replay of a simulation or a tape has met. The two lists of signs are frozen: some are wide, and a
// difference that no rule explains must fail the replay. A new rule calls `met` in the branch that it has changed.
import { type ExplainedRule, type NamedRule, namedRule } from "../core/changed-rules.ts";
import { correctionsSince, type RuleStamp } from "../core/stored-rules.ts";
import { type Nanos, NS_PER_DAY, NS_PER_SECOND } from "../core/units.ts";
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

/** What a replay shows of its desks and agents at its first difference. A tape has no more than this. */
export interface DeskEvidence extends Pick<World, "scenario"> {
  readonly desks: readonly World["desks"][number][];
  readonly markets: readonly World["markets"][number][];
  readonly guards: readonly World["guards"][number][];
  readonly nowNs: Nanos;
}

/** What a simulation shows of its venues and its network besides. */
export interface WorldEvidence {
  readonly world: World;
  /** The distinct flags of the orders that have reached a venue so far. */
  readonly orderFlags: readonly number[];
}

type Signs<Evidence> = { readonly [Name in ExplainedRule]?: (evidence: Evidence) => boolean };

/** The rules that came after a simulation was recorded, and that its replay has met. */
export function correctionsMetInWorld(stamp: RuleStamp, evidence: WorldEvidence): NamedRule[] {
  const { scenario, desks, markets, guards, kernel } = evidence.world;
  const run = { scenario, desks, markets, guards, nowNs: kernel.nowNs };
  return correctionsSince(stamp)
    .filter((name) => isMetAtDesks(name, run) || WORLD_SIGNS[name]?.(evidence) === true)
    .map((name) => namedRule(name));
}

/** The same for a tape, whose venues are not run again. */
export function correctionsMetAtDesks(stamp: RuleStamp, run: DeskEvidence): NamedRule[] {
  return correctionsSince(stamp)
    .filter((name) => isMetAtDesks(name, run))
    .map((name) => namedRule(name));
}

function isMetAtDesks(name: ExplainedRule, run: DeskEvidence): boolean {
  return run.desks.some(({ record }) => record.metRules.has(name)) || DESK_SIGNS[name]?.(run) === true;
}

const DESK_SIGNS: Signs<DeskEvidence> = {
  "fill-or-kill": (run) => hasUsed(run, "fillOrKill"),
  stops: (run) => hasUsed(run, "stop"),
  "desk-expiry": (run) => hasUsed(run, "expiry"),
  "post-only": (run) => hasUsed(run, "postOnlyInParts"),
  "ioc-algorithm": (run) => hasUsed(run, "iocInParts"),
  "reduce-only": (run) => hasUsed(run, "reduceOnly"),
  "loss-limits": (run) =>
    someScope(
      run,
      ({ dailyLossMax = Infinity, drawdownMax = Infinity }, { equity, dayStart, peak }) =>
        dayStart - equity >= dailyLossMax || peak - equity >= drawdownMax,
    ) ||
    hasDenied(run, "dailyLoss") ||
    hasDenied(run, "drawdown"),
  "min-notional": (run) =>
    run.desks.length > 0 && run.markets.some(({ instrument }) => instrument.notionalUnitsMin > 0),
  "market-orders": (run) => hasUsed(run, "market"),
  "wide-spreads": (run) => hasUsed(run, "market"),
  "market-remainders": (run) => hasUsed(run, "market"),
  "closing-orders": (run) => hasUsed(run, "market"),
  "closing-limit-orders": (run) => hasUsed(run, "reduceOnly") || hasUsed(run, "stop"),
  "displaced-orders": (run) => hasUsed(run, "reduceOnly"),
  "fruitless-parts": (run) => hasUsed(run, "inParts"),
  "invalid-prices": (run) => hasDenied(run, "invalidIntent") && (hasUsed(run, "inParts") || hasUsed(run, "stop")),
  turns: (run) => run.desks.some(({ path }) => path.execution.hasTakenTurns),
  "repeated-follow": (run) => run.desks.some(({ signals }) => signals.wasFollowedTwice),
  "signal-floods": (run) => run.desks.some(({ signals }) => signals.pool.dropped > 0),
  "overtaken-orders": (run) => run.desks.some(({ path }) => path.execution.hasOvertaken),
  "withheld-orders": (run) =>
    run.desks.some(({ kill }) =>
      kill.engaged.some(({ atNs, orders }) => orders.length > 0 && atNs >= run.nowNs - NS_PER_SECOND),
    ),
  dust: (run) => hasUsed(run, "stop") && (hasDenied(run, "invalidIntent") || hasDenied(run, "minNotional")),
  exits: (run) => run.desks.some(({ path }) => path.exits.attempts > 0) || hasDenied(run, "flattening"),
  "competing-stops": (run) => hasUsed(run, "stop"),
  "exact-amounts": (run) =>
    hasUsed(run, "share") || someScope(run, ({ concentrationMax }) => concentrationMax !== undefined),
  "busy-desks": (run) => run.desks.some(({ path }) => path.isCrowded),
  "ways-out": (run) =>
    hasUsed(run, "stop") || hasUsed(run, "reduceOnly") || run.desks.some(({ path }) => path.exits.attempts > 0),
  "ai-trader": (run) => run.scenario.population.some(({ kind }) => kind === "aiTrader"),
  "peer-screen": (run) => run.scenario.population.some(({ kind }) => kind === "peerFollower"),
  "position-exits": (run) => hasUsed(run, "stop"),
  "passing-halts": (run) => run.desks.some(({ passingHalts }) => passingHalts.hasActed),
  "returned-order-ids": (run) => run.guards.some(({ returns }) => returns.hasHadOrderId),
};

const WORLD_SIGNS: Signs<WorldEvidence> = {
  "fill-or-kill": ({ orderFlags }) => orderFlags.some((flags) => timeInForceOf(flags) === TimeInForce.FOK),
  stops: ({ orderFlags }) => orderFlags.some(isStop),
  "day-orders": ({ orderFlags, world: { scenario } }) =>
    scenario.start + scenario.duration > NS_PER_DAY &&
    orderFlags.some((flags) => timeInForceOf(flags) === TimeInForce.DAY),
  "retransmission-timeout": ({ world }) => world.network?.dependsOnTimeouts(world.kernel.nowNs) === true,
  "stream-timestamps": ({ world }) => (world.network?.counts.repeated ?? 0) > 0,
  "recorded-book": ({ world }) => world.recording?.rows.kind.includes(RowKind.level) === true,
  "call-price": ({ world }) =>
    world.venues.some(
      ({ statistics, venue }) =>
        statistics.turnovers.some(({ auctions }) => auctions > 0) ||
        venue.books.some(({ phase }) => phase === TradingPhase.auction),
    ),
  "owner-limits": ({ world }) =>
    world.owners.length > 0 && hasRule(world, "rateLimit", "positionLimit", "orderToTrade", "commitReveal"),
  "free-volume": ({ world }) =>
    hasRule(world, "orderToTrade") || world.scenario.venues.some(({ fees }) => fees.tiers.length > 0),
  "revealed-orders": ({ world }) => hasRule(world, "commitReveal"),
  "moving-band": ({ world }) => hasRule(world, "limitUpLimitDown"),
  "usdm-stops": ({ world }) => world.exchange?.usdm?.hasRefusedStop === true,
  "bumped-stops": ({ orderFlags, world }) => orderFlags.some(isStop) && hasRule(world, "speedBump"),
  "reduce-only-self-trades": ({ orderFlags }) => orderFlags.some((flags) => (flags & FlagBits.reduceOnly) !== 0),
};

function hasRule({ scenario }: World, ...names: RuleSpecName[]): boolean {
  return scenario.venues.some(({ instruments }, venue) =>
    instruments.some((_, instrument) =>
      names.some((name) => ruleOf(scenario, { venue, instrument }, name) !== undefined),
    ),
  );
}

function hasUsed({ desks }: DeskEvidence, feature: OrderFeature): boolean {
  return desks.some(({ record }) => record.features.has(feature));
}

function hasDenied({ desks }: DeskEvidence, reason: DeniedReason): boolean {
  return desks.some(({ record }) => record.denials.some((denials) => denials.has(reason)));
}

function someScope({ desks }: DeskEvidence, holds: (limits: Limits, equity: EquityPoint) => boolean): boolean {
  return desks.some(({ path }) => {
    const { equity, scopes } = path.risk.desk;
    return equity.points().some((point, scope) => holds(scopes.all[scope].limits, point));
  });
}
