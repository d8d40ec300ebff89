import { amountOfLot, netOf } from "../model/hedge.ts";
import type { HedgedPair } from "../risk/hedged-pairs.ts";
import { legsOf } from "../risk/pair-risk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

/** A pair's net position in its base asset. */
export function netAmountOf(desk: RiskDesk, pair: HedgedPair): { readonly qty: string; readonly asset: string } {
  const { instrument } = desk.listing.markets[pair.lead].listed;
  const amount = (netOf(legsOf(desk, pair)) / pair.lotSizes.lead) * amountOfLot(instrument);
  return { qty: String(Number(amount.toPrecision(12))), asset: instrument.base };
}
