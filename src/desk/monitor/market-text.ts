import { formatOnGrid } from "../../core/decimal.ts";
import type { Lots } from "../../core/units.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

export function marketText({ listing }: RiskDesk, market: number): string {
  const { venue, listed } = listing.markets[market];
  return `${listed.instrument.symbol} at ${listing.venues[venue]}`;
}

/** The subject of a position's alerts. */
export function subjectOf(desk: RiskDesk, agent: number, market: number): string {
  return `${desk.roster.agents[agent]} ${marketText(desk, market)}`;
}

/** Lots as people count them, such as `0.300 ETH`. */
export function qtyText({ listing }: Pick<RiskDesk, "listing">, market: number, lots: Lots): string {
  const { lot, base } = listing.markets[market].listed.instrument;
  return `${formatOnGrid(lots, lot)} ${base}`;
}
