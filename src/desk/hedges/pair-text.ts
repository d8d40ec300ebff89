import { amountOfLot, netOf } from "../model/hedge.ts";
import type { HedgedPair } from "../risk/hedged-pairs.ts";
import { legsOf } from "../risk/pair-risk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

export function marketText({ listing }: RiskDesk, market: number): string {
  const { venue, listed } = listing.markets[market];
  return `${listed.instrument.symbol} at ${listing.venues[venue]}`;
}

/** The subject of a position's alerts. */
export function subjectOf(desk: RiskDesk, agent: number, market: number): string {
  return `${desk.roster.agents[agent]} ${marketText(desk, market)}`;
}

/** A pair's net position in its base asset. */
export function netAmountOf(desk: RiskDesk, pair: HedgedPair): { readonly qty: string; readonly asset: string } {
  const { instrument } = desk.listing.markets[pair.lead].listed;
  const amount = (netOf(legsOf(desk, pair)) / pair.lotSizes.lead) * amountOfLot(instrument);
  return { qty: String(Number(amount.toPrecision(12))), asset: instrument.base };
}
