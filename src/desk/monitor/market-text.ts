import type { RiskDesk } from "../risk/risk-desk.ts";

export function marketText({ listing }: RiskDesk, market: number): string {
  const { venue, listed } = listing.markets[market];
  return `${listed.instrument.symbol} at ${listing.venues[venue]}`;
}

/** The subject of a position's alerts. */
export function subjectOf(desk: RiskDesk, agent: number, market: number): string {
  return `${desk.roster.agents[agent]} ${marketText(desk, market)}`;
}
