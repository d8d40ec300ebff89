// Which of a swarm's limits count against the sum, and which against each member.
import { UserError } from "../../core/errors.ts";
import { checkLossAmounts, LIMITS, type LimitName, LOSS_NAMES, withSharesNamed } from "../../desk/model/limits.ts";
import { startingShares } from "../../desk/strategies/swarm-capital.ts";
import { expectedValue, limitValue } from "../../world/desk/limit-value.ts";
import type { LimitTexts, Swarm } from "./swarm-file.ts";

const BY_WEIGHT: readonly string[] = ["grossExposureMax", "netExposureMax"] satisfies LimitName[];
/** They count what a member holds, and cannot be divided. */
const BY_MEMBER: readonly string[] = ["positionLotsMax", "concentrationMax", "positionsMax"] satisfies LimitName[];
/** Enough to compare any two amounts that a person writes. */
const DECIMALS = 8;

export interface SwarmLimits {
  /** The loss limits of the summed equity. */
  readonly ofSum: LimitTexts;
  /** In the order of the members: their own, and their part of the swarm's. */
  readonly byMember: readonly LimitTexts[];
}

/**
 * @param given the swarm's, as `--limit` has them
 * @param place what stands before a limit's name in an error
 * @throws {UserError} for one that must be set by member
 */
export function limitsOfSwarm({ members }: Swarm, given: LimitTexts, place = "--limit "): SwarmLimits {
  const ofSum: Record<string, LimitTexts[string]> = {};
  const byMember = members.map(({ limits }) => ({ ...limits }));
  const weights = members.map(({ weight }) => weight);
  for (const [name, value] of Object.entries(withSharesNamed(given))) {
    if (BY_MEMBER.includes(name) && members.length > 1)
      throw new UserError(
        `${place}${name}: a swarm cannot divide it; set it by member in a YAML file, as in limits: { ${name}: ${value} }`,
      );
    if (LOSS_NAMES.includes(name)) {
      ofSum[name] = value;
      continue;
    }
    const parts =
      BY_WEIGHT.includes(name) && value !== "none" ? startingShares(amountOf(name, value), weights) : undefined;
    for (const [at, limits] of byMember.entries())
      limits[name] = stricterOfMember(name, parts?.[at] ?? value, limits[name]);
  }
  return { ofSum, byMember };
}

/** Of a limit that is no maximum, the first holds. */
export function stricter(
  name: string,
  first: LimitTexts[string],
  second: LimitTexts[string] | undefined,
): typeof first {
  const unit = LIMITS.find((limit) => limit.name === name)?.unit;
  if (second === undefined || second === "none" || unit === undefined || !name.endsWith("Max")) return first;
  const firstValue = limitValue(unit, first, DECIMALS);
  const secondValue = limitValue(unit, second, DECIMALS);
  // One that cannot be read is passed on, so that its error is not lost.
  if (firstValue === undefined) return first;
  return secondValue === undefined || secondValue < firstValue ? second : first;
}

/** A swarm's `none` lifts no limit of a member. */
function stricterOfMember(
  name: string,
  ofSwarm: LimitTexts[string],
  own: LimitTexts[string] | undefined,
): typeof ofSwarm {
  if (ofSwarm === "none") return own ?? ofSwarm;
  if (typeof ofSwarm === "boolean" && own === !ofSwarm) return name !== "mayHold";
  return stricter(name, ofSwarm, own);
}

function amountOf(name: string, value: LimitTexts[string]): number {
  if (limitValue("money", value, DECIMALS) === undefined)
    throw new UserError(`--limit ${name}: ${expectedValue("money")}, found ${value}`);
  return Number(value);
}

/** @param cash the swarm's @throws {UserError} if a member's loss limit is a fraction that was meant as a share */
export function checkMemberLosses({ members }: Swarm, cash: number): void {
  for (const { name, limits } of members) checkLossAmounts(limits, cash, `the member ${name}: limits: `);
}
