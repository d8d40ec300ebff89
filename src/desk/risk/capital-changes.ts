// Money that is taken out of a desk takes its share of the losses along, so that limits in per cent see them as before.
import type { Units } from "../../core/units.ts";
import { capitalOffsets } from "./loss-limit.ts";
import type { RiskDesk } from "./risk-desk.ts";

/** By scope: the capital that it trades with at present. */
export function capitalsOf(desk: RiskDesk): Units[] {
  return capitalOffsets(desk).map((offset, scope) => desk.equity.equity(scope) + offset);
}

/** @param before by scope: its capital before money came or went; NaN where that is not known */
export function resizeLosses(desk: RiskDesk, before: readonly Units[]): void {
  for (const [scope, units] of capitalsOf(desk).entries())
    if (units > 0 && before[scope] > 0 && units !== before[scope]) desk.equity.resize(scope, units / before[scope]);
}
