// Each member of a swarm is an ordinary backtest with its share of the cash.
import { onBarsOf } from "../../agents/strategy/declared-agent.ts";
import { assert } from "../../core/assert.ts";
import { intervalText } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { spellingsIn } from "../../core/symbol-spelling.ts";
import { withSharesNamed } from "../../desk/model/limits.ts";
import { startingShares } from "../../desk/strategies/swarm-capital.ts";
import { type LimitTexts, type Member, type Swarm, withChanges } from "../../loading/inputs/swarm-file.ts";
import { checkMemberLosses, limitsOfSwarm, stricter } from "../../loading/inputs/swarm-limits.ts";
import { ofMember, swarmOf } from "../../loading/inputs/swarm-module.ts";
import { DEFAULT_MODEL, planOf } from "../layers/market-layers.ts";
import type { BacktestOptions } from "../backtest-record.ts";
import { type BacktestSettings, type FittedTrader, settingsOf } from "../settings.ts";
import { isMeantBy, venueNamesOf } from "../venues/venue-names.ts";
import { checkMemberVenues, venueSettingsFor } from "./member-venues.ts";
import { needsDesk, refuseMakers } from "./needs-desk.ts";
import { dividedAdvice } from "../../agents/advice/adviser.ts";
import { type Honoured, honouredInSwarm, withoutLifted } from "../orders/stated-desk.ts";
import { advisersOf, pricedServicesOf } from "../advice/advised.ts";

export interface MemberOptions {
  readonly name: string;
  /** Its share of all weights, from 0 to 1. */
  readonly weight: number;
  /** Its share of the cash. A member without weight has none, and runs on a nominal account that it cannot use. */
  readonly cash: number;
  /** As it would run alone, but for the columns of other members. */
  readonly options: BacktestOptions;
}

export interface SwarmPlan {
  readonly swarm: Swarm;
  readonly settings: BacktestSettings;
  /** In the order of their names. */
  readonly members: readonly MemberOptions[];
  /** The loss limits that the swarm must watch itself. */
  readonly limitsOfSum: LimitTexts;
  /** Whether members affect each other's orders through money or impact, and must therefore be played close by close. */
  readonly isInStep: boolean;
  readonly sharesImpact: boolean;
  /** What has become of the fields that the swarm sets for its desk. */
  readonly deskFindings: Honoured["findings"];
  /** The loss limits that a desk would add for the sum. */
  readonly defaultLimits: LimitTexts;
}

/** @param options of a backtest whose agent is a swarm @throws {UserError} */
export function memberOptions(options: BacktestOptions): readonly MemberOptions[] {
  return planSwarm(options).members;
}

/** @throws {UserError} */
export function planSwarm(options: BacktestOptions): SwarmPlan {
  const loaded = swarmOf(options.agent);
  assert(loaded !== undefined, "the agent is a swarm");
  const settings = settingsOf(options);
  checkMemberLosses(loaded.swarm, settings.cash);
  const { swarm, limits, defaultLimits, findings } = honouredInSwarm(
    withChanges(loaded.swarm, settings),
    loaded,
    settings,
  );
  const weights = swarm.members.map(({ weight }) => weight);
  const allWeights = weights.reduce((sum, weight) => sum + weight, 0);
  const shares = startingShares(settings.cash, weights);
  const { ofSum, byMember } = limitsOfSwarm(swarm, limits);
  // The only member with money is the sum, and its own risk stage also looks between the closes.
  const isOneFunded = weights.filter((weight) => weight > 0).length === 1;
  const limitsOfSum = isOneFunded ? {} : withoutLifted(ofSum);
  const watchesSum = !isOneFunded && (swarm.rebalancing !== undefined || Object.keys(limitsOfSum).length > 0);
  checkBooks(options);
  const layers = planOf(options.marketModel ?? DEFAULT_MODEL, options);
  // On a book the only member with money keeps its own impact, since none can be shared there.
  const sharesImpact = layers.hasImpact && weights.length > 1 && !(isOneFunded && options.book !== undefined);
  checkLayer(options, { watchesSum, sharesImpact });
  checkMemberVenues(swarm, venueNamesOf([options.bars, ...(options.others ?? [])]));
  checkPeriod(swarm, options.bars.intervalMs);

  const advised = new Set(
    [...advisersOf(options.agent), ...pricedServicesOf(options.agent)].map(({ member }) => member),
  );
  const members = swarm.members.map((member, at): MemberOptions => {
    const { name, weight } = member;
    if (weight > 0 && shares[at] === 0)
      throw new UserError(`the member ${name} would get nothing of ${settings.cash}: raise its weight, or --cash`);
    const cash = weight > 0 ? shares[at] : settings.cash;
    const own: BacktestOptions = {
      ...options,
      // An AI trader has no code, and one without weight is not run.
      agent: loaded.modules.get(name)?.create ?? idleAgent(),
      name,
      weights: undefined,
      traders: undefined,
      advice: advised.has(name) ? settings.advice && dividedAdvice(settings.advice, advised.size) : undefined,
      onDivided: undefined,
      parameters: member.parameters,
      cash,
      byVenue: venueSettingsFor(cash, swarm, settings),
      limits: isOneFunded ? withStricter(byMember[at], withoutLifted(ofSum)) : byMember[at],
      intervalMs: member.intervalMs ?? settings.intervalMs,
      untraded: untradedBy(member, options),
      venueOrder: member.exchanges,
      book: options.book && { ...options.book, isPlayedOnce: false },
    };
    return { name, weight: weight / allWeights, cash: shares[at], options: withTrader(own, settings.traders?.[name]) };
  });
  const isInStep = watchesSum || sharesImpact;
  return { swarm, settings, members, limitsOfSum, isInStep, sharesImpact, deskFindings: findings, defaultLimits };
}

/** It takes the bars of all instruments, and does nothing. */
export function idleAgent(): BacktestOptions["agent"] {
  return onBarsOf(() => ({ onBar: (): void => undefined }), {});
}

/** The swarm's limits replace those of the trader's own scenario, as `--limit` does. */
function withTrader(options: BacktestOptions, trader: FittedTrader | undefined): BacktestOptions {
  if (trader === undefined) return options;
  assert(options.castingOf !== undefined, "the inputs of a swarm with an AI trader can cast it");
  const limits = { ...withSharesNamed(trader.limits), ...options.limits };
  return { ...options, ...options.castingOf(trader), intervalMs: trader.intervalMs, limits };
}

function withStricter(own: LimitTexts, further: LimitTexts): LimitTexts {
  const chosen = Object.entries(further).map(([name, value]) => [name, stricter(name, value, own[name])] as const);
  return { ...own, ...Object.fromEntries(chosen) };
}

function untradedBy(
  { name, symbols, exchanges }: Member,
  { bars, others = [], untraded }: BacktestOptions,
): typeof untraded {
  if ((symbols ?? exchanges) === undefined) return untraded;
  const series = [bars, ...others].filter(({ role }) => role === undefined);
  const reached = series.filter(({ venue = "" }) => exchanges?.includes(venue) ?? true);
  const listed = reached.map(({ symbol }) => symbol);
  const listedAs = spellingsIn(listed);
  const traded = (symbols ?? listed).flatMap((symbol) => {
    const meant = reached.filter((each) => isMeantBy(symbol, each));
    if (meant.length > 0) return meant.map((each) => each.symbol);
    const found = listedAs(symbol);
    if (found !== undefined) return found;
    const hint = didYouMean(symbol, listed) || `; it has ${namesText(listed)}`;
    throw ofMember(name, new UserError(`symbols: the data has no ${symbol}${hint}`));
  });
  return series.map(({ symbol }) => symbol).filter((symbol) => !traded.includes(symbol));
}

function checkPeriod({ rebalancing }: Swarm, rowMs: number): void {
  if (rebalancing === undefined || rebalancing.everyMs >= rowMs) return;
  const period = intervalText(rebalancing.everyMs);
  const hint = /^\d+m$/.test(period) ? `; ${period} means minutes, and ${period}o months` : "";
  throw new UserError(`rebalance: ${period} is shorter than the data's ${intervalText(rowMs)} bars${hint}`);
}

function checkBooks({ agent, holds, book, otherBooks = [] }: BacktestOptions): void {
  refuseMakers(agent);
  if (holds !== undefined)
    throw new UserError("--holds gives coins to one strategy, found a swarm: backtest that member alone");
  if (otherBooks.length > 0 || (book?.parts.length ?? 0) > 1)
    throw new UserError("--data: a swarm's backtest takes one recording of an order book: backtest each member alone");
}

function checkLayer(
  options: BacktestOptions,
  { watchesSum, sharesImpact }: Record<"watchesSum" | "sharesImpact", boolean>,
): void {
  const { layer, hasTicks } = planOf(options.marketModel ?? DEFAULT_MODEL, options);
  if (sharesImpact && options.book !== undefined)
    throw new UserError(
      `--market ${layer}: on a recorded book each member of a swarm would take the same lots: use --market queue, or run --data with the recording, which has one book for all`,
    );
  if (layer === "queue" && watchesSum)
    throw needsDesk("the swarm's rebalancing and loss limits act on an order book", options.agent);
  if (hasTicks && watchesSum)
    throw new UserError(`--market ${layer}: a swarm's rebalancing and loss limits look at closes, and need plain bars`);
}
