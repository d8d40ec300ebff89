import type { ListedTerms } from "../../model/listed-terms.ts";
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

/** As in "binance-usdm, tick 0.1, lot 0.001, minimum notional 100, fee 0.05%, maker fee 0.02%". */
export function listedText({ exchange, tick, lot, minQty, minNotional, makerFee, takerFee }: ListedTerms): string {
  const percent = (fraction = "0"): string => `${Number(`${fraction}e2`)}%`;
  const parts = [
    tick !== undefined && `tick ${tick}`,
    lot !== undefined && `lot ${lot}`,
    Number(minQty) > Number(lot) && `minimum quantity ${minQty}`,
    minNotional !== undefined && `minimum notional ${minNotional}`,
    takerFee !== undefined && `fee ${percent(takerFee)}`,
    makerFee !== takerFee && `maker fee ${percent(makerFee)}`,
  ];
  return [exchange, ...parts].filter(Boolean).join(", ");
}
