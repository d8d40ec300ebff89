// When a budget no longer covers the positions that can lose more than they have cost.
import type { Units } from "../../core/units.ts";
import { goingTicks } from "../model/going-price.ts";
import { type LotMargin, MAINTENANCE_RATE, marginOfLot } from "../model/instrument-terms.ts";
import type { Intent } from "../model/intent.ts";
import type { Portfolio } from "../portfolio/portfolio.ts";
import { leverageAt } from "../risk/budget.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";

const USUAL_MARGIN: LotMargin = { rate: MAINTENANCE_RATE, lotUnits: 0 };

/** A position, valued at its market's going price. Amounts are in the reporting asset. */
export interface ValuedPosition extends Pick<Intent, "agent" | "market"> {
  readonly valueUnits: Units;
  readonly profitUnits: Units;
  /** What it is worth beyond the best price to close at, by which the desk's equity counts. */
  readonly spreadUnits: Units;
  /** Its maintenance margin; undefined for coins or shares that are paid for. */
  readonly marginUnits: Units | undefined;
  /** Whether its instrument states that margin, as a broker does. */
  readonly isStated: boolean;
}

/** How a budget stands against the margin of its positions. */
export interface Cover {
  readonly equityUnits: Units;
  readonly marginUnits: Units;
  /** The share by which all prices may move against it before the margin is reached. */
  readonly roomShare: number;
}

/** Undefined while its market has no price. */
export function valuedPosition(
  desk: RiskDesk,
  portfolio: Portfolio,
  { agent, market }: Pick<Intent, "agent" | "market">,
): ValuedPosition | undefined {
  const { listed, terms, venue } = desk.listing.markets[market];
  const position = portfolio.subAccounts[agent].positions[market];
  const { lots } = position;
  const reference = desk.references[market];
  const roundAgainst = lots > 0 ? Math.floor : Math.ceil;
  const priceTicks = roundAgainst(goingTicks(reference)) || desk.lastPrices[market];
  if (priceTicks === 0) return undefined;

  const worthOf = (units: Units): Units => desk.valuation.worthOf(listed.quoteAsset, units) ?? NaN;
  const lotUnits = priceTicks * listed.tickLotUnits;
  const closingTicks = (lots > 0 ? reference.bidTicks : reference.askTicks) || priceTicks;
  const isStated = terms?.maintenance !== undefined;
  const kind = desk.rules[market]?.kind;
  const isBorrowed = lots < 0 || (kind === undefined && leverageAt(desk, { agent, venue }) > 1);
  const marginUnits = worthOf(Math.abs(lots) * marginOfLot(terms?.maintenance ?? USUAL_MARGIN, lotUnits));
  return {
    agent,
    market,
    valueUnits: worthOf(Math.abs(lots) * lotUnits),
    profitUnits: worthOf(Number(position.unrealizedUnits("average", priceTicks))),
    spreadUnits: worthOf(lots * (priceTicks - closingTicks) * listed.tickLotUnits),
    marginUnits: isStated || isBorrowed || kind === "contract" ? marginUnits : undefined,
    isStated,
  };
}

/**
 * A hole in the book must not close a sound position, so this counts going prices, as an exchange counts its mark price.
 * @param worthUnits the budget with its profit, at the best prices to close at
 */
export function coverOf(positions: readonly ValuedPosition[], worthUnits: Units): Cover {
  let equityUnits = worthUnits;
  let marginUnits = 0;
  let valueUnits = 0;
  for (const position of positions) {
    equityUnits += position.spreadUnits;
    marginUnits += position.marginUnits ?? 0;
    valueUnits += position.valueUnits;
  }
  return { equityUnits, marginUnits, roomShare: (equityUnits - marginUnits) / (valueUnits + marginUnits) };
}

/**
 * The positions to close, by a backtest's rule. An exchange liquidates them all. A broker, whose instruments state their
 * margin, closes the worst losers until the equity covers the rest.
 */
export function uncoveredPositions(positions: readonly ValuedPosition[], cover: Cover): ValuedPosition[] {
  if (!(cover.equityUnits <= cover.marginUnits)) return [];
  const margined = positions.filter(({ marginUnits }) => marginUnits !== undefined);
  if (!margined.some(({ isStated }) => isStated)) return margined;

  const closed: ValuedPosition[] = [];
  let neededUnits = cover.marginUnits;
  for (const position of margined.toSorted((a, b) => a.profitUnits - b.profitUnits)) {
    if (cover.equityUnits > neededUnits) break;
    closed.push(position);
    neededUnits -= position.marginUnits ?? 0;
  }
  return closed;
}
