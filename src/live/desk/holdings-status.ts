import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import { protectionOf } from "../../desk/contingent/protection.ts";
import { HELD_BACK } from "../../desk/contingent/resting-stops.ts";
import type { AgentLoss } from "../../desk/order-path/own-lots.ts";
import { lossesByAgent, lostThrough } from "../../desk/order-path/own-lots.ts";
import { leastLotsAt } from "../../desk/risk/risk-desk.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { splitText } from "../../desk/model/share-split.ts";
import { isOfShares } from "../../desk/order-path/share-changes.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { type OrderAtDesk, ordersAtDesk } from "../../desk-host/orders-at-desk.ts";

/** An agent's position and its exits, in decimal text. */
export interface HoldingStatus {
  readonly agent: string;
  /** The member that the agent trades for, where people know it by that name. */
  readonly member?: string;
  readonly venue: string;
  readonly symbol: string;
  readonly qty: string;
  readonly entryPrice: string;
  readonly stopPrices: readonly string[];
  /** How much of it has a stop, if that is only a part. */
  readonly stopQty?: string;
  readonly targetPrices: readonly string[];
  /** The targets that are no part of a resting stop, so that a halt cancels them. */
  readonly loneTargetPrices?: readonly string[];
  readonly isPaper?: boolean;
  /** How much of it has a stop that rests at the exchange. */
  readonly restingQty: string;
  /** The stops that rest there, nearest first. Merged ones have other prices than `stopPrices`. */
  readonly restingStops?: readonly { readonly price: string; readonly qty: string }[];
  /** How much of it has a stop that waits at the desk, if agents on the other side of the contract are the only cause. */
  readonly waitingQty?: string;
  /** Why a stop that was asked for does not rest. */
  readonly problem: string | null;
}

/** An order that waits at the desk, and protects no open position. */
export interface WaitingStatus extends Pick<HoldingStatus, "agent" | "venue" | "symbol" | "qty"> {
  readonly side: string;
  readonly waitsFor: OrderAtDesk["waitsFor"];
  /** The trigger of a stop entry, or the limit of any other order that has one. */
  readonly triggerPrice?: string;
  readonly price?: string;
}

/** A difference between the books and an exchange's account that blocks entries. */
export interface DifferenceStatus {
  readonly venue: string;
  /** An asset or a contract. */
  readonly of: string;
  readonly desk: string;
  readonly exchange: string;
  /** What accepting it would do to the agents' positions and stops; left out if nothing. */
  readonly ifAccepted?: readonly string[];
}

export function holdingsOf(desk: Desk, isPaper = false): readonly HoldingStatus[] {
  return protectionOf(desk.agents.contingent, desk.path).map(
    ({ agent, market, lots, exits, stopLots, restingLots, resting, waitingLots, problem, onlyWaits }) => {
      const { average, listed } = desk.path.portfolio.subAccounts[agent].positions[market];
      const { tick, lot } = listed.instrument;
      const prices = (field: "stopTicks" | "profitTicks"): string[] =>
        Array.from(new Set(exits.flatMap((exit) => exit[field] ?? [])), (ticks) => formatOnGrid(ticks, tick));
      const tied = desk.path.execution.orders
        .stopsOf(agent, market)
        .flatMap(({ plan }) => plan.stop?.targetTicks ?? [])
        .map((ticks) => formatOnGrid(ticks, tick));
      return {
        ...namesOf(desk, agent, market),
        qty: formatOnGrid(lots, lot),
        entryPrice: formatOnGrid(Math.round(Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits)), tick),
        stopPrices: prices("stopTicks"),
        ...(stopLots > 0 && stopLots < Math.abs(lots) && { stopQty: formatOnGrid(stopLots, lot) }),
        targetPrices: prices("profitTicks"),
        loneTargetPrices: prices("profitTicks").filter((price) => !tied.includes(price)),
        isPaper,
        restingQty: formatOnGrid(restingLots, lot),
        restingStops: resting.map((stop) => ({
          price: formatOnGrid(stop.triggerTicks, tick),
          qty: formatOnGrid(stop.lots, lot),
        })),
        ...(onlyWaits && { waitingQty: formatOnGrid(waitingLots, lot) }),
        problem: problem ?? null,
      };
    },
  );
}

export function waitingOf(desk: Desk): readonly WaitingStatus[] {
  return ordersAtDesk(desk).map(({ agent, market, side, lots, priceTicks, waitsFor }) => {
    const { tick, lot } = desk.options.listing.markets[market].listed.instrument;
    const priceName = waitsFor === "trigger" ? "triggerPrice" : "price";
    return {
      ...namesOf(desk, agent, market),
      side: SIDE_NAMES[side],
      qty: formatOnGrid(lots, lot),
      waitsFor,
      ...(priceTicks !== undefined && { [priceName]: formatOnGrid(priceTicks, tick) }),
    };
  });
}

const WAITS: Readonly<Record<WaitingStatus["waitsFor"], string>> = {
  trigger: "",
  price: ", and the desk sends it when the price is there",
  nextSlice: " in further slices",
  close: " at the close",
  nextAttempt: ", and the desk tries again",
  resume: ", and the desk sends it when you resume",
};

export function waitingText({ agent, side, qty, symbol, triggerPrice, price, waitsFor }: WaitingStatus): string {
  const order = `${agent} waits to ${side} ${qty} ${symbol}`;
  if (triggerPrice !== undefined) return `${order} at a stop of ${triggerPrice}`;
  return `${order}${price === undefined ? "" : ` at ${price}`}${WAITS[waitsFor]}`;
}

export function differencesOf(desk: Desk): readonly DifferenceStatus[] {
  const { path } = desk;
  const { venues, markets, assets } = path.portfolio.listing;
  return [...path.accounts.followers].flatMap(([venue, { unexplained }]) =>
    unexplained.map((each) => {
      const losses = lostThrough(path.risk.desk, venue, each).flatMap((lost) => lossesByAgent(path.risk.desk, lost));
      const splits = [...path.risk.desk.splits]
        .filter(([market]) => markets[market].venue === venue && isOfShares(path.risk.desk, market, each))
        .map(([, ratio]) => `books ${splitText(ratio)}, and restates the position, its cost and its exits`);
      const ifAccepted = splits.length > 0 ? splits : losses.map((loss) => lossText(desk, loss));
      const effects = ifAccepted.length > 0 && { ifAccepted };
      if (each.kind === "positionDiffers") {
        const { symbol, lot } = markets[each.market].listed.instrument;
        return {
          venue: venues[venue],
          of: symbol,
          desk: formatOnGrid(each.ours, lot),
          exchange: formatOnGrid(each.venues, lot),
          ...effects,
        };
      }
      const { code, decimals } = assets.assets[each.asset];
      return {
        venue: venues[venue],
        of: code,
        desk: unitsText(each.ours, decimals),
        exchange: unitsText(each.venues, decimals),
        ...effects,
      };
    }),
  );
}

function lossText(desk: Desk, { agent, market, side, qtyLots }: AgentLoss): string {
  const { exposure, listing, references } = desk.path.risk.desk;
  const { symbol, tick, lot } = listing.markets[market].listed.instrument;
  const heldLots = exposure.closable(agent, market, side);
  const closes = `closes ${formatOnGrid(qtyLots, lot)} of the ${formatOnGrid(heldLots, lot)} ${symbol} of ${desk.roster.names[agent].shown} in the books`;
  const protection = protectionOf(desk.agents.contingent, desk.path).find(
    (each) => each.agent === agent && each.market === market,
  );
  const stops = new Set(protection?.exits.flatMap(({ stopTicks }) => stopTicks ?? []));
  if (stops.size === 0) return closes;
  const keepsRest = heldLots - qtyLots >= leastLotsAt(desk.path.risk.desk, market, references[market].bidTicks);
  const prices = Array.from(stops, (ticks) => formatOnGrid(ticks, tick)).join(" and ");
  return `${closes}, and ${keepsRest ? "shrinks" : "cancels"} its stop at ${prices}`;
}

/** @param loneTarget what has become of a target that is no part of a resting stop, if the desk does not keep it up */
export function holdingText(holding: HoldingStatus, loneTarget?: string): string {
  const { loneTargetPrices: lone = [] } = holding;
  if (loneTarget === undefined || lone.length === 0) return positionText(holding);
  const targetPrices = holding.targetPrices.filter((price) => !lone.includes(price));
  return `${positionText({ ...holding, targetPrices })}; its take-profit ${lone.join(" and ")} ${loneTarget}`;
}

function positionText(holding: HoldingStatus): string {
  const { agent, qty, symbol, venue, entryPrice, stopPrices, targetPrices, restingQty, problem } = holding;
  const target = targetPrices.length === 0 ? "" : `, take-profit ${targetPrices.join(" and ")}`;
  const held = `${holding.member ?? agent} holds ${qty} ${symbol} at ${venue} from ${entryPrice}${target}`;
  if (stopPrices.length === 0) return `${held}, with no stop`;
  const stop = `stop ${stopPrices.join(" and ")}${holding.stopQty === undefined ? "" : `, for only ${holding.stopQty},`}`;
  const place = holding.isPaper === true ? "in the paper account" : "at the exchange";
  const part = Number(restingQty) < Math.abs(Number(qty)) ? ` for ${restingQty}` : "";
  const rests = `rests ${place}${part}${otherPricesText(holding)}`;
  if (problem === null) return `${held}; its ${stop} ${rests}`;
  if (holding.waitingQty !== undefined) {
    const waits =
      Number(restingQty) > 0 ? `${rests}, and waits at the desk for ${holding.waitingQty}` : "waits at the desk";
    return `${held}; its ${stop} ${waits}: ${problem}`;
  }
  const remainder = Number(restingQty) > 0 ? `${rests}, and the remainder is` : "waits at the desk, so it is";
  const when = isStopHeldBack(holding) ? "until you resume" : "while the desk is away";
  return `${held}; its ${stop} ${remainder} UNPROTECTED ${when}: ${problem}`;
}

/** Whether `kill --all-orders` keeps the desk from working a stop that does not rest. */
function isStopHeldBack({ problem }: HoldingStatus): boolean {
  return problem === HELD_BACK;
}

/** The stops that really rest, unless they have just the prices that were asked for. */
function otherPricesText({ stopPrices, restingStops = [] }: HoldingStatus): string {
  const prices = new Set(restingStops.map(({ price }) => price));
  const isAsAsked = prices.size === stopPrices.length && stopPrices.every((price) => prices.has(price));
  if (isAsAsked || prices.size === 0) return "";
  return `, but as ${restingStops.map(({ qty, price }) => `${qty} at ${price}`).join(" and ")}`;
}

export function differenceText({ venue, of, desk, exchange }: DifferenceStatus): string {
  return `${venue} shows ${exchange} ${of}, and the desk has ${desk}`;
}

function namesOf(
  { roster, options: { listing } }: Desk,
  agent: number,
  market: number,
): Pick<HoldingStatus, "agent" | "member" | "venue" | "symbol"> {
  const { venue, listed } = listing.markets[market];
  const { shown } = roster.names[agent];
  const member = shown !== roster.agents[agent] && { member: shown };
  return { agent: roster.agents[agent], ...member, venue: listing.venues[venue], symbol: listed.instrument.symbol };
}
