import { printable } from "../../core/printable.ts";
import { timeText } from "../../data/time/bar-time.ts";
import type { ContractTerms } from "../../model/contract-terms.ts";

export function contractText({
  kind,
  multiplier,
  currency = "",
  tick,
  band,
  expiresMs,
  matching,
}: ContractTerms): string {
  const parts = [
    kind,
    kind === "future" && (multiplier === undefined ? "point value unknown" : `${multiplier} ${currency} a point`),
    tick !== undefined && `tick ${tick}`,
    band !== undefined && `band ${band}`,
    expiresMs !== undefined && `expires ${timeText(expiresMs)} UTC`,
    matching !== undefined && `matched by ${matching}`,
  ];
  return printable(parts.filter(Boolean).join(", "));
}
