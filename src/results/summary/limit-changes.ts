import { formatDuration, formatTimeOfDay } from "../../core/duration.ts";
import { unitsText } from "../../core/units-text.ts";
import type { Nanos } from "../../core/units.ts";
import { CONFIGURED } from "../../desk/risk/limit-book.ts";
import type { LimitChange, LimitEntry } from "../../desk/model/limits.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import type { ScopeKind } from "../../desk/model/scope-kind.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { NS_PER_DAY } from "../../core/units.ts";

/** A change of a limit. Values are written as in a scenario; `none` is no limit. */
export interface LimitChangeSummary {
  readonly atNs: Nanos;
  readonly by: string;
  readonly scope: ScopeKind;
  readonly of: string;
  readonly limit: string;
  readonly before: string;
  readonly value: string;
}

/** What was changed of a desk's limits since it first began, oldest first. */
export function limitChangesOf({ limits }: Pick<Desk, "limits">, decimals: number): readonly LimitChangeSummary[] {
  return limits.changes
    .filter(({ version, by }) => version > 1 || by !== CONFIGURED)
    .flatMap((change) => limitChangeTexts(change, decimals));
}

/** @param decimals of the asset in which the desk reports */
export function limitChangeTexts({ atNs, by, settings }: LimitChange, decimals: number): readonly LimitChangeSummary[] {
  return settings.map(({ scope, name, limit, before, value }) => {
    const unit = LIMITS.find((entry) => entry.name === limit)?.unit;
    const text = (found: number | undefined): string => limitValueText(unit, found, decimals);
    // Only limits of scopes that there are can be changed.
    return { atNs, by, scope: scope as ScopeKind, of: name, limit, before: text(before), value: text(value) };
  });
}

/** A value as it is written in a scenario. */
export function limitValueText(
  unit: LimitEntry["unit"] | undefined,
  value: number | undefined,
  decimals: number,
): string {
  if (value === undefined) return "none";
  switch (unit) {
    case "yes or no":
      return String(value === 1);
    case "ns":
      return formatDuration(value);
    case "time of day":
      return value === NS_PER_DAY ? "24:00:00" : formatTimeOfDay(value);
    case "money":
      return unitsText(BigInt(value), decimals);
    case "millionths":
      return `${value / 10_000}%`;
    default:
      return String(value);
  }
}
