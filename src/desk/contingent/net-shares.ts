import { assert } from "../../core/assert.ts";
import type { Lots } from "../../core/units.ts";
import type { Listed } from "../../model/listing.ts";
import { closableUnder } from "../model/market-rules.ts";
import type { MarketRules } from "../model/market-rules.ts";
import { leastPlainLots } from "../order-path/opposite-holders.ts";
import { rankOf } from "./wanted-stop.ts";
import type { WantedStop } from "./wanted-stop.ts";

/** A stop on the side of a contract's net position, which asks to rest at the exchange. */
export interface StopClaim {
  readonly agentName: string;
  /** The price meets the stop with the lowest rank first. */
  readonly rank: number;
  readonly lots: Lots;
  /** If only a part rests, the desk closes the remainder by an order of its own. That order needs so many lots. */
  readonly leastRemainderLots: Lots;
}

/** A remainder is worth this many times the exchange's minimum, so that it can still be closed after the price has jumped. */
const REMAINDER_MARGIN = 2;

/** The net position in a contract, on the side that its stops close. */
interface Net {
  readonly lots: Lots;
  readonly rules: MarketRules;
  readonly listed: Pick<Listed, "tickLotUnits">;
}

/** Cuts the stops of all agents on the side of a net position to their shares of it. */
export function stopsWithinNet(asked: readonly WantedStop[], net: Net, agentNames: readonly string[]): WantedStop[] {
  const unitsOfLot = ({ stop }: WantedStop): number => (stop.limitTicks ?? stop.triggerTicks) * net.listed.tickLotUnits;
  const claims = asked.map((wanted) => ({
    agentName: agentNames[wanted.exit.agent],
    rank: rankOf(wanted),
    lots: wanted.lots,
    leastRemainderLots: leastPlainLots(net.rules, unitsOfLot(wanted) / REMAINDER_MARGIN),
  }));
  const shares = netShares(net.lots, claims);
  return asked
    .map((wanted, place) => ({ ...wanted, lots: closableUnder(net.rules, shares[place], unitsOfLot(wanted)) }))
    .filter(({ lots }) => lots > 0);
}

/**
 * Divides a net position among stops: the nearest first, and at equal prices by the agents' names.
 * @returns the lots for which each may rest, in the order of the claims
 */
export function netShares(netLots: Lots, claims: readonly StopClaim[]): Lots[] {
  const inTurn = [...claims.entries()].toSorted(([, a], [, b]) => a.rank - b.rank || byName(a.agentName, b.agentName));
  const shares = claims.map(() => 0);
  let leftLots = netLots;
  for (const [place, { lots, leastRemainderLots }] of inTurn) {
    const largestPartLots = Math.max(0, lots - leastRemainderLots);
    shares[place] = lots <= leftLots ? lots : Math.min(leftLots, largestPartLots);
    leftLots -= shares[place];
  }
  const sharedLots = shares.reduce((sum, lots) => sum + lots, 0);
  assert(sharedLots <= netLots, "stops rest for no more than the net position");
  return shares;
}

/** By code units, so that all machines agree. */
function byName(one: string, other: string): number {
  return Number(one > other) - Number(one < other);
}
