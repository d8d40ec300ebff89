import { formatOnGrid } from "../../core/decimal.ts";
import type { Lots } from "../../core/units.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { type About, aboutOf } from "../model/agent-names.ts";
import type { Roster } from "../model/roster.ts";

export function marketText({ listing }: Pick<RiskDesk, "listing">, market: number): string {
  const { venue, listed } = listing.markets[market];
  return `${listed.instrument.symbol} at ${listing.venues[venue]}`;
}

/** Whom and what an alert or a block is about. */
export interface Subject extends About {
  readonly subject: string;
}

export function aboutPosition(desk: RiskDesk, agent: number, market: number): Subject {
  const { member, shown } = desk.roster.names[agent];
  const { symbol } = desk.listing.markets[market].listed.instrument;
  return { subject: `${shown} ${marketText(desk, market)}`, ...aboutOf({ member, symbol }) };
}

export function aboutAgent({ names }: Roster, agent: number): Subject {
  return { subject: names[agent].title, ...aboutOf(names[agent]) };
}

export function aboutMarket(desk: Pick<RiskDesk, "listing">, market: number): Subject {
  return { subject: marketText(desk, market), symbol: desk.listing.markets[market].listed.instrument.symbol };
}

/** Lots as people count them, such as `0.300 ETH`. */
export function qtyText({ listing }: Pick<RiskDesk, "listing">, market: number, lots: Lots): string {
  const { lot, base } = listing.markets[market].listed.instrument;
  return `${formatOnGrid(lots, lot)} ${base}`;
}
