import { DAY_MS, HOUR_MS, intervalText, parseFixedInterval, WEEK_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { Rates } from "../instruments/rates.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { longestRowMs, type RealSeries } from "../histories/real-series.ts";
import type { Strike } from "../histories/strike.ts";
import { percentOf } from "./stress-size.ts";
import { type Episode, Episodes, moveAgainst } from "./episodes.ts";
import { BALANCED_SHARE, type Holdings } from "./positions.ts";
import { twinKeyOf } from "../venues/venue-names.ts";

export const DEFAULT_SHOCKS = ["gap", "outage"] as const;
const OUTAGE_MS = 4 * HOUR_MS;
/** A backtest refuses an exchange rate that is much older. */
const OUTAGE_MS_MAX = WEEK_MS;
const PERCENT_MAX = { gap: 99, crash: 99, rally: 1_000 };
const EPISODE_LENGTHS = [
  { name: "day", lengthMs: DAY_MS },
  { name: "week", lengthMs: WEEK_MS },
  { name: "four weeks", lengthMs: 4 * WEEK_MS },
];
/** Of the shortest length. The others get only their worst. */
const RANKS = ["worst", "2nd worst", "3rd worst"];
export const EPISODES_MAX: number = RANKS.length + EPISODE_LENGTHS.length - 1;

/** One value of `--stress`. */
export interface Shock {
  /** A gap goes against each position. A crash or a rally moves all prices alike. */
  readonly move?: { readonly kind: keyof typeof PERCENT_MAX; readonly percent: number };
  readonly outageMs?: number;
}

/** A shock or an episode, aimed at given positions. */
export interface Blow {
  readonly kind: "shock" | "episode";
  readonly name: string;
  readonly strike: Strike;
  /** How far prices move against the positions. */
  readonly move: number;
  /** When the episode really happened. */
  readonly traded?: Episode["traded"];
}

/** Reads `gap`, `crash=20%` or `gap=5%+outage=1d`. @throws {UserError} */
export function shockOf(text: string): Shock {
  let shock: Shock = {};
  for (const part of text.split("+")) {
    const [, kind, size] = /^(gap|crash|rally|outage)(?:=(.+))?$/.exec(part) ?? [];
    const isRepeated = (kind === "outage" ? shock.outageMs : shock.move) !== undefined;
    if (isRepeated)
      throw new UserError(
        `--stress: + joins an outage and one move of prices, found ${text}: repeat --stress for more`,
      );
    if (kind === undefined) {
      const hint = part.startsWith("dry") ? ": a dry book needs a twin, given with --market" : "";
      throw new UserError(
        `--stress: expected gap, crash, rally or outage, as in gap=5% or crash=20%+outage=1d, found ${text}${hint}`,
      );
    }
    shock =
      kind === "outage"
        ? { ...shock, outageMs: outageMsOf(size) }
        : { ...shock, move: moveOf(kind as keyof typeof PERCENT_MAX, size) };
  }
  return shock;
}

/** What is struck. */
export interface Target {
  /** A shock hits what is held, before any order can fill. */
  readonly held: Holdings;
  /** An episode lets orders fill first, so it would miss a position that the strategy is about to sell. */
  readonly ordered: Holdings;
}

interface Market {
  readonly all: readonly RealSeries[];
  readonly rates: Rates;
  /** Of the strategy, which gets two bars to react. */
  readonly barMs: number;
}

export function blowsAt({ held, ordered }: Target, shocks: readonly Shock[], { all, rates, barMs }: Market): Blow[] {
  const traded = all.map(({ terms }) => terms.bars).filter(({ role }) => role === undefined);
  const rowMs = longestRowMs(all);
  const moment = { fromMs: held.atMs, stillMs: 2 * barMs };
  const twins = [...Map.groupBy(traded, (bars) => twinKeyOf(bars)).values()].map((alike) =>
    alike.map(({ symbol }) => symbol),
  );

  const ofShocks = shocks.map(({ move, outageMs = 0 }): Blow => {
    const pauseMs = Math.ceil(outageMs / rowMs) * rowMs;
    const worst = move === undefined ? new Episodes(all, held, rates).worst(pauseMs, 1).at(0) : undefined;
    const gaps =
      worst === undefined ? gapsOf(move ?? { kind: "gap", percent: 0 }, held, twins) : atAllVenues(worst.moves, twins);
    const names = [move && `${move.kind} of ${move.percent}%`, pauseMs > 0 && `outage of ${intervalText(pauseMs)}`];
    const name = names.filter(Boolean).join(" in an ") + (worst === undefined ? "" : ` (as on ${dateOf(worst)})`);
    return { kind: "shock", name, strike: { ...moment, pauseMs, gaps }, move: moveAgainst(held, gaps) };
  });

  const episodes = new Episodes(all, ordered, rates);
  const fitting = EPISODE_LENGTHS.filter(({ lengthMs }) => lengthMs >= rowMs);
  const lengths = fitting.length > 0 ? fitting : [{ name: "bar", lengthMs: DAY_MS }];
  const ofEpisodes = lengths.flatMap(({ name, lengthMs }, at) =>
    episodes.worst(lengthMs, at === 0 ? RANKS.length : 1).map((episode, rank): Blow => ({
      kind: "episode",
      name: `${RANKS[rank]} ${name} (${dateOf(episode)})`,
      strike: { ...moment, fromMs: ordered.atMs, episode: episode.period },
      move: moveAgainst(ordered, episode.moves),
      traded: episode.traded,
    })),
  );
  return [...ofShocks, ...ofEpisodes];
}

/** For each symbol, its markets at all venues. */
type Twins = readonly (readonly string[])[];

function gapsOf({ kind, percent }: NonNullable<Shock["move"]>, held: Holdings, twins: Twins): Episode["moves"] {
  const size = percent / 100;
  if (kind !== "gap")
    return Object.fromEntries(twins.flat().map((symbol) => [symbol, kind === "crash" ? -size : size]));
  const gaps = held.positions.flatMap(({ symbol }) => {
    const alike = twins.find((names) => names.includes(symbol)) ?? [symbol];
    const sign = signAgainst(held.positions.filter((leg) => alike.includes(leg.symbol)));
    return alike.map((name) => [name, sign * size] as const);
  });
  return Object.fromEntries(gaps);
}

/** Against the net position in one symbol. A balanced pair meets a rise, which takes the short leg's margin. */
function signAgainst(legs: Holdings["positions"]): number {
  if (legs.length === 1) return -Math.sign(legs[0].qty);
  const net = legs.reduce((sum, { share }) => sum + share, 0);
  const gross = legs.reduce((sum, { share }) => sum + Math.abs(share), 0);
  return net > BALANCED_SHARE * gross ? -1 : 1;
}

/** A market without a position moves like its symbol at a venue with one. */
function atAllVenues(moves: Episode["moves"], twins: Twins): Episode["moves"] {
  const all = { ...moves };
  for (const alike of twins) {
    const moved = alike.find((name) => Object.hasOwn(moves, name));
    if (moved !== undefined) for (const name of alike) all[name] ??= moves[moved];
  }
  return all;
}

function dateOf({ namedMs }: Episode): string {
  return timeText(namedMs).slice(0, 10);
}

function moveOf(kind: keyof typeof PERCENT_MAX, size?: string): NonNullable<Shock["move"]> {
  return { kind, percent: percentOf(kind, PERCENT_MAX[kind], size) };
}

function outageMsOf(size?: string): number {
  const lengthMs = size === undefined ? OUTAGE_MS : parseFixedInterval(size);
  if (lengthMs !== undefined && lengthMs <= OUTAGE_MS_MAX) return lengthMs;
  throw new UserError(`--stress: expected a length of up to a week, such as outage=4h, found outage=${size}`);
}
