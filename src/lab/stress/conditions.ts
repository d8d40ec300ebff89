import { formatDuration, parseDuration } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { RandomStream } from "../../core/random.ts";
import { NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import { percentOf } from "../../backtest/stress/stress-size.ts";

export const CALM = "calm";
export const DEFAULT_STRESSES = ["crash", "dry", "outage"] as const;

/** Stress begins between these shares of the day: the strategy has had time to take a position, and has time to react. */
const [EARLIEST, LATEST] = [0.2, 0.7];
/** A desk that was still cut off at the end would report its profit without the latest fills and prices. */
const LONGEST = 0.2;
const PERCENT_MAX = { crash: 50, rally: 50, dry: 99 };

/** What goes wrong on one day, as entries of a scenario. */
export interface Condition {
  readonly atNs: Nanos;
  /** Whether its text says when it begins. */
  readonly isTimed: boolean;
  /** The last time at which it can begin, and still leave the desk half its length to recover. */
  readonly latestNs: Nanos;
  /** 1 if it hurts long positions, -1 if short ones, 0 if either. */
  readonly hurtSide: number;
  /** For `twin.stress`. */
  readonly shocks: readonly object[];
  /** For `network.faults`, still without kind and target. */
  readonly outages: readonly { readonly at: string; readonly for: string }[];
  /** In words, without the time. */
  readonly meaning: string;
}

/**
 * Reads `calm`, `crash`, `dry=5%` or `crash=20%+outage=10m@2h`. Without a time, or with `@random`, the seed decides it.
 * @throws {UserError}
 */
export function conditionOf(text: string, day: { readonly seed: number; readonly duration: Nanos }): Condition {
  const stepNs = day.duration < NS_PER_MINUTE ? NS_PER_MILLISECOND : NS_PER_SECOND;
  const shareNs = (share: number): Nanos => Math.ceil((share * day.duration) / stepNs) * stepNs;
  const lasting = (minutes: number): string => formatDuration(Math.min(minutes * NS_PER_MINUTE, shareNs(LONGEST)));
  const seededNs = shareNs(EARLIEST + (LATEST - EARLIEST) * RandomStream.named(day.seed, "stress", "time").uniform());
  const [kinds, ...times] = text.split("@");
  const time = times.length === 0 ? "random" : times.join("@");
  const atNs = time === "random" ? seededNs : parseDuration(time);
  if (atNs === undefined)
    throw new UserError(
      `--stress: expected a time from the day's start, as in crash@1h30m, or crash@random, found ${text}`,
    );
  const at = formatDuration(atNs);
  const lengths: string[] = [];
  let fallPercent = 0;
  const shocks: object[] = [];
  const outages: Condition["outages"][number][] = [];
  const meanings = (text === CALM ? [] : kinds.split("+")).map((part) => {
    const [, kind, size] = /^(crash|rally|dry|outage)(?:=(.+))?$/.exec(part) ?? [];
    if (kind === undefined)
      throw new UserError(`--stress: expected crash, rally, dry or outage, as in crash=20%+outage=10m, found ${text}`);
    if (kind === "outage") {
      const length = size ?? lasting(15);
      const [lengthNs, longestNs] = [parseDuration(length) ?? 0, shareNs(LONGEST)];
      if (lengthNs <= 0 || lengthNs > longestNs)
        throw new UserError(
          `--stress: expected a length up to a fifth of the day (outage=${formatDuration(longestNs)}), found ${part}`,
        );
      lengths.push(length);
      outages.push({ at, for: length });
      return `the strategy is cut off for ${length} (its orders stay, its stops wait)`;
    }
    const percent = percentOf(kind, PERCENT_MAX[kind as keyof typeof PERCENT_MAX], size);
    if (kind === "dry") {
      lengths.push(lasting(30));
      shocks.push({ kind, at, for: lasting(30), depth: percent / 100 });
      return `the book thins to ${percent}% of its depth for ${lasting(30)}`;
    }
    lengths.push(lasting(5));
    fallPercent += kind === "crash" ? percent : -percent;
    shocks.push({ kind: "crash", at, over: lasting(5), percent: kind === "crash" ? percent : -percent });
    return `the price ${kind === "crash" ? "falls" : "rises"} by ${percent}% within ${lasting(5)}`;
  });
  const spanNs = Math.max(0, ...lengths.map((length) => parseDuration(length) ?? 0));
  const latestNs = Math.max(shareNs(LATEST), day.duration - Math.ceil(1.5 * spanNs));
  if (atNs > latestNs)
    throw new UserError(
      `--stress: expected a time up to ${formatDuration(latestNs)}, so that it is over before the day ends, found ${text}`,
    );
  return {
    atNs,
    isTimed: times.length > 0,
    latestNs,
    hurtSide: Math.sign(fallPercent),
    shocks,
    outages,
    meaning: meanings.join(", and ") || "the market as its file describes it",
  };
}
