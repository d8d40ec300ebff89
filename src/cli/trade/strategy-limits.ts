import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { LIMITS, LOSS_LIMITS, withSharesNamed } from "../../desk/model/limits.ts";
import { pairs } from "../backtest/backtest-options.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";

interface ChosenLimits {
  readonly limits: readonly [string, unknown][];
  /** Its parts: the default loss limits that apply, and `--limit`. */
  readonly ofLosses: Readonly<Record<string, unknown>>;
  readonly given: Readonly<Record<string, unknown>>;
  /** The options that would turn defaults in money into shares. */
  readonly switches: readonly string[];
}

/** None of the defaults holds back an order that closes a position for a stop or a kill. */
export function limitsOf(
  strategy: StrategyFile,
  { cash, limit = [] }: StrategyFlags & { readonly cash: number },
  existing?: { readonly scenario: Scenario | undefined },
): ChosenLimits {
  const given = withSharesNamed(pairs("--limit", limit));
  const names: string[] = LIMITS.map(({ name }) => name);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new UserError(
      `--limit: there is no limit ${unknown}${didYouMean(unknown, names) || `; expected one of ${names.join(", ")}`}`,
    );
  const losses: Record<string, unknown> = {};
  const switches: string[] = [];
  const lastLimits = existing?.scenario?.desks[0]?.limits ?? [];
  for (const { money, share, defaultPercent } of Object.values(LOSS_LIMITS)) {
    if (money in given || share in given) continue;
    // After a profit a share is the looser limit, so an existing desk gets it only if it had it.
    const isShare = existing === undefined || lastLimits.some((last) => last.limit === share);
    if (isShare) losses[share] = `${defaultPercent}%`;
    else {
      losses[money] = Number(((defaultPercent / 100) * cash).toPrecision(3));
      switches.push(`--limit ${money}=${defaultPercent}%`);
    }
  }
  const all: Record<string, unknown> = {
    ...losses,
    ordersPerSecondMax: orderRateOf(strategy),
    ...given,
  };
  return { limits: Object.entries(all).filter(([, value]) => value !== "none"), ofLosses: losses, given, switches };
}

export function orderRateOf({ symbols }: StrategyFile): number {
  return Math.max(50, 5 * symbols.length);
}
