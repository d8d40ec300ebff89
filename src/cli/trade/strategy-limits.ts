import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import {
  defaultLossLimits,
  defaultShare,
  LIMITS,
  type LimitTexts,
  LOSS_LIMITS,
  type LossKind,
  withSharesNamed,
} from "../../desk/model/limits.ts";
import { pairs } from "../backtest/backtest-options.ts";
import { stricter } from "../../loading/inputs/swarm-limits.ts";
import type { ExistingDesk } from "./desk-currency.ts";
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

type LossLimit = (typeof LOSS_LIMITS)[LossKind];

/** None of the defaults holds back an order that closes a position for a stop or a kill. */
export function limitsOf(
  strategy: StrategyFile,
  flags: StrategyFlags & { readonly cash: number },
  terms: ExistingDesk["terms"],
): ChosenLimits {
  const given = givenLimits(flags);
  const defaults = defaultLossLimits(given);
  const losses: Record<string, unknown> = {};
  const switches: string[] = [];
  for (const loss of Object.values(LOSS_LIMITS)) {
    if (!(loss.share in defaults)) continue;
    const standing = standingLimits(loss, flags.cash, terms);
    Object.assign(losses, standing);
    if (loss.money in standing) switches.push(`--limit ${loss.money}=${loss.defaultPercent}%`);
  }
  const all: Record<string, unknown> = {
    ...losses,
    ...usualLimitsOf(strategy),
    ...given,
  };
  return { limits: Object.entries(all).filter(([, value]) => value !== "none"), ofLosses: losses, given, switches };
}

/** Those of `--limit`, with a loss in per cent under the name of its share. @throws {UserError} */
export function givenLimits({ limit = [] }: StrategyFlags): LimitTexts {
  const given = withSharesNamed(pairs("--limit", limit)) as LimitTexts;
  const names: string[] = LIMITS.map(({ name }) => name);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new UserError(
      `--limit: there is no limit ${unknown}${didYouMean(unknown, names) || `; expected one of ${names.join(", ")}`}`,
    );
  return given;
}

/**
 * The limit on one kind of loss at a start that does not set it. It is never looser than the default, nor than the last
 * start's. It also keeps its unit, because a share is the looser limit after a profit, and an amount after a loss.
 */
function standingLimits(loss: LossLimit, cash: number, terms: ExistingDesk["terms"]): LimitTexts {
  const { money, share } = loss;
  const usualShare = defaultShare(loss);
  if (terms === undefined) return { [share]: usualShare };
  const usualAmount = defaultAmount(loss, cash);
  if (terms === "unknown") return { [share]: usualShare, [money]: usualAmount };

  const { budget, lossLimits } = terms;
  const limits: Record<string, LimitTexts[string]> = {};
  if (share in lossLimits) limits[share] = stricter(share, lossLimits[share], usualShare);
  if (money in lossLimits) {
    // The default amount is a part of the budget, and follows another `--cash`.
    const wasDefault = Number(lossLimits[money]) === defaultAmount(loss, budget);
    limits[money] = wasDefault ? usualAmount : stricter(money, lossLimits[money], usualAmount);
  }
  return Object.keys(limits).length > 0 ? limits : { [money]: usualAmount };
}

function defaultAmount({ defaultPercent }: LossLimit, cash: number): number {
  return Number(((defaultPercent / 100) * cash).toPrecision(3));
}

/** What a strategy has unless it is told otherwise, apart from the limits on losses. */
export function usualLimitsOf({ symbols, slots, swarm }: StrategyFile): LimitTexts {
  const ofSlots = slots !== undefined && swarm === undefined && { positionsMax: slots };
  return { ordersPerSecondMax: Math.max(50, 5 * symbols.length), ...ofSlots };
}
