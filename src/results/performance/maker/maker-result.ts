import { powerOfTen } from "../../../core/decimal.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { type MakerParts, mapParts, type MeteredMarket } from "./maker-parts.ts";
import { BP, type HorizonMarkouts, markoutsOf } from "./markouts.ts";

/** A few limit orders that happened to rest make no maker. */
const PASSIVE_FILLS_MIN = 10;

/** What a host has measured, as plain data. */
export interface MakerReading {
  /** The most that any of its agents declares: `books`, else nothing, else only `bars`. */
  readonly reads: "books" | "events" | "bars";
  /** Of the account's currency. */
  readonly decimals: number;
  readonly units: MakerParts;
  readonly markets: readonly MeteredMarket[];
}

export interface MakerTrack extends MakerReading {
  /** The Unix time at which the meters' clock reads 0, and how much faster the record's clock runs. */
  readonly originMs: number;
  readonly speed?: number | undefined;
}

/** A maker's figures. Money is in the account's currency, and costs are negative. */
export interface MakerResult extends MakerParts {
  readonly profit: number;
  /** How much of `inventory` comes from valuing open positions at another price than the mid. */
  readonly valuation: number;
  /** The same parts in whole units of 10^-decimals, in which they add up exactly. */
  readonly units: MakerParts;
  readonly decimals: number;
  readonly markets: readonly MakerMarket[];
}

export interface MakerMarket extends Pick<MakerParts, "spread" | "inventory" | "rebates" | "fees"> {
  readonly name: string;
  readonly isHedge: boolean;
  readonly fills: number;
  readonly passiveFills: number;
  /** They count as made at the mid. */
  readonly fillsWithoutMid: number;
  readonly volume: number;
  /** The spread of the passive fills and of the others, in basis points of their value. */
  readonly passiveSpreadBp: number | null;
  readonly takingSpreadBp: number | null;
  /** Of the passive fills. */
  readonly markouts: readonly HorizonMarkouts[];
  readonly orders: number;
  readonly ordersPerSecondMax: number;
  /** The orders of the busiest ten minutes, and the share of them that was canceled within 5 s. Null for a run without them. */
  readonly busiest: { readonly orders: number; readonly quickCancelShare: number } | null;
  /** The share of the quoted quantity that was filled. */
  readonly fillRatio: number | null;
  /** The share of the time with both a bid and an ask in the book. */
  readonly quotedBothSides: number;
  /** Null unless it is hedged by `agent.hedge`. */
  readonly unhedgedSeconds: number | null;
  readonly position: Readonly<Record<"low" | "high" | "last" | "meanSize", number>>;
}

/** Whether the maker's report takes the place of the tables of trades. */
export function isMaker({ reads, markets }: Pick<MakerReading, "reads" | "markets">): boolean {
  if (reads === "books") return true;
  const quoted = markets.filter(({ state }) => state.leg !== "hedge").map(({ state }) => state.sums);
  // A strategy on bars that enters and leaves by limit orders keeps the report of its backtest on candles.
  if (reads === "bars" && quoted.every(({ bothSidesNs }) => bothSidesNs === 0)) return false;
  const passive = sum(quoted.map(({ passiveFills }) => passiveFills));
  return passive >= PASSIVE_FILLS_MIN && 2 * passive >= sum(quoted.map(({ fills }) => fills));
}

interface ReadingAgent {
  readonly strategy: { readonly books: unknown } | undefined;
}

export function readByAgents(agents: readonly (ReadingAgent | undefined)[]): MakerReading["reads"] {
  const layers = agents.filter((agent) => agent !== undefined).map(({ strategy }) => strategy);
  if (layers.some((layer) => layer?.books !== undefined)) return "books";
  return layers.includes(undefined) ? "events" : "bars";
}

function mostRead(all: readonly MakerReading["reads"][]): MakerReading["reads"] {
  if (all.includes("books")) return "books";
  return all.includes("events") ? "events" : "bars";
}

/** The readings of several accounts in one currency. Their markets stay apart, and take the account's name. */
export function joinedReadings(byName: ReadonlyMap<string, MakerReading>): MakerReading {
  const all = [...byName.values()];
  if (all.length === 1) return all[0];
  const decimals = Math.max(...all.map((reading) => reading.decimals));
  const scaleOf = (reading: MakerReading): number => powerOfTen(decimals - reading.decimals);
  return {
    reads: mostRead(all.map(({ reads }) => reads)),
    decimals,
    units: mapParts((part) => sum(all.map((reading) => reading.units[part] * scaleOf(reading)))),
    markets: [...byName].flatMap(([owner, reading]) =>
      reading.markets.map((market) => ({
        ...inFinerUnits(market, scaleOf(reading)),
        name: `${owner}: ${market.name}`,
      })),
    ),
  };
}

function inFinerUnits(market: MeteredMarket, scale: number): MeteredMarket {
  const { state, tickLotUnits, valuationUnits } = market;
  const sums = { ...state.sums, rebateUnits: state.sums.rebateUnits * scale, feeUnits: state.sums.feeUnits * scale };
  return {
    ...market,
    tickLotUnits: tickLotUnits * scale,
    valuationUnits: valuationUnits * scale,
    state: { ...state, sums },
  };
}

/** Whether anything was sent or held there. */
export function isUsed({ state }: MeteredMarket): boolean {
  return state.sums.orders > 0 || state.positions.values.length > 0;
}

export function makerResultOf({ units, decimals, markets }: MakerReading): MakerResult {
  const scale = powerOfTen(decimals);
  return {
    ...mapParts((part) => units[part] / scale),
    profit: sum(Object.values(units)) / scale,
    valuation: sum(markets.map(({ valuationUnits }) => valuationUnits)) / scale,
    units,
    decimals,
    markets: markets.filter(isUsed).map((market) => marketResultOf(market, scale)),
  };
}

function marketResultOf({ name, lot, tickLotUnits, valuationUnits, state }: MeteredMarket, scale: number): MakerMarket {
  const { sums, leg } = state;
  const spanNs = Math.max(1, state.endNs - state.startNs);
  const moneyOf = (tickLots: number): number => (tickLots * tickLotUnits) / scale;
  const qtyOf = (lots: number): number => Number((lots * lot).toPrecision(12));
  const ranges = state.positions.values.filter((range) => range !== null);
  return {
    name,
    isHedge: leg === "hedge",
    spread: moneyOf((sums.passiveGain + sums.takingGain) / 2),
    inventory: ((sums.inventoryGain * tickLotUnits) / 2 + valuationUnits) / scale,
    rebates: sums.rebateUnits / scale,
    fees: (0 - sums.feeUnits) / scale,
    fills: sums.fills,
    passiveFills: sums.passiveFills,
    fillsWithoutMid: sums.fillsWithoutMid,
    volume: moneyOf(sums.passiveTickLots + sums.takingTickLots),
    passiveSpreadBp: ratioOf((BP * sums.passiveGain) / 2, sums.passiveTickLots),
    takingSpreadBp: ratioOf((BP * sums.takingGain) / 2, sums.takingTickLots),
    markouts: markoutsOf(state.markouts),
    orders: sums.orders,
    ordersPerSecondMax: sums.ordersPerSecondMax,
    // An earlier release has saved no such sums.
    busiest:
      sums.busiestOrders > 0
        ? { orders: sums.busiestOrders, quickCancelShare: Math.min(1, sums.busiestQuickCancels / sums.busiestOrders) }
        : null,
    // An order can fill before it is known to rest.
    fillRatio: ratioOf(sums.passiveLots, Math.max(sums.quotedLots, sums.passiveLots)),
    quotedBothSides: sums.bothSidesNs / spanNs,
    unhedgedSeconds: leg === "lead" ? sums.unhedgedNs / NS_PER_SECOND : null,
    position: {
      low: qtyOf(Math.min(sums.lots, ...ranges.map(([low]) => low))),
      high: qtyOf(Math.max(sums.lots, ...ranges.map(([, high]) => high))),
      last: qtyOf(sums.lots),
      meanSize: qtyOf(sums.heldLotNs / spanNs),
    },
  };
}

function ratioOf(amount: number, weight: number): number | null {
  return weight === 0 ? null : amount / weight;
}
