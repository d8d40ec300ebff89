import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import type { Portfolio } from "../../desk/portfolio/portfolio.ts";
import { exitReasonOf } from "../../desk-host/agents/fill-details.ts";
import { originUnixMsOf } from "../exchange-link/exchange-journal.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import type { HoldingStatus } from "../desk/holdings-status.ts";
import { holdingText } from "../desk/holdings-status.ts";
import { KillLatch } from "../desk/kill-latch.ts";
import { type LimitOrdersStatus, limitOrdersOf, limitOrdersText } from "../desk/limit-orders-status.ts";
import { exchangeModeOf, findContact } from "../desk/venue-contact.ts";
import type { NotedPosition } from "./flatten-note.ts";
import { flattenedSince } from "./flatten-note.ts";
import { JournaledBooks } from "./journaled-books.ts";
import { moneyText } from "../../core/figure-text.ts";

const CANCELED = "kill --all-orders has canceled it, and a running desk places it again after a resume";

/** The last state of a desk at exchanges that does not run. */
export type JournaledStatus =
  | {
      readonly at: string;
      /** Only stops that were sent to the exchange are named: no other works now. */
      readonly holdings: readonly HoldingStatus[];
      /** What a flatten without the desk has done to them since. */
      readonly flattened: readonly NotedPosition[];
      readonly limitOrders: readonly LimitOrdersStatus[];
      /** The symbols in which the desk's last orders may be missing from the journal, as after a power cut. */
      readonly mayLackOrdersIn: readonly string[];
      /** By asset: the agents' realized profit, with funding and after fees. A fee in coins leaves a fraction of a lot of them. */
      readonly realized: Readonly<Record<string, string>>;
    }
  | { readonly problem: string };

/** @returns undefined for a desk in a served market */
export function journaledStatus(folder: DeskFolder): JournaledStatus | undefined {
  const contact = findContact(folder);
  if (contact === undefined || !("exchanges" in contact)) return undefined;
  try {
    const books = JournaledBooks.read(folder, contact.desk, contact.exchanges);
    const at = new Date(originUnixMsOf(books.market) + books.lastNs / NS_PER_MILLISECOND).toISOString();
    const { hasCanceledStops } = new KillLatch(folder);
    const holdings = holdingsOf(books, exchangeModeOf(folder) === "paper").map((holding) =>
      hasCanceledStops && holding.stopPrices.length > 0 ? { ...holding, restingQty: "0", problem: CANCELED } : holding,
    );
    const { markets } = books.portfolio.listing;
    const limitOrders = limitOrdersOf(books.orders, books.portfolio);
    return {
      at,
      holdings,
      limitOrders,
      mayLackOrdersIn: Array.from(books.marketsInDoubt, (market) => markets[market].listed.instrument.symbol),
      flattened: flattenedSince(folder, books),
      realized: realizedOf(books.portfolio),
    };
  } catch (error) {
    return { problem: `${folder.journal} cannot be read: ${(error as Error).message}` };
  }
}

export function journaledLines(status: JournaledStatus | undefined): string[] {
  if (status === undefined) return [];
  if ("problem" in status) return [status.problem];
  const realized = Object.entries(status.realized).map(([asset, amount]) => `${moneyText(Number(amount))} ${asset}`);
  // Each line names the symbol, so `fade` is enough for the agent `fade.BTCUSDT-1`.
  const named = <Item extends { readonly agent: string; readonly symbol: string }>(item: Item): Item => ({
    ...item,
    agent: item.agent.replace(`.${item.symbol}-1`, ""),
  });
  const holdings = status.holdings.map((each) => `  ${holdingLine(named(each), status.flattened)}`);
  return [
    `by its journal, at ${status.at}:`,
    ...(holdings.length === 0 ? ["  no agent holds anything"] : holdings),
    ...status.limitOrders.map((each) => `  ${limitOrdersText(named(each))}, unless filled or canceled since`),
    ...status.mayLackOrdersIn.map(
      (symbol) => `  the journal may lack the last orders in ${symbol}: the next start asks the exchange for them`,
    ),
    `  realized profit${status.flattened.length === 0 ? "" : " before the flatten"}: ${realized.join(", plus ")}`,
  ];
}

function holdingLine(holding: HoldingStatus, flattened: readonly NotedPosition[]): string {
  const { agent, qty, symbol, venue } = holding;
  const outcome = flattened.find((each) => each.venue === venue && each.symbol === symbol);
  if (outcome === undefined)
    return holdingText(holding, "rests unless a halt has canceled it").replace("no stop", "no resting stop");
  const { left, problem, isUnfinished } = outcome;
  const held = `${agent} held ${qty} ${symbol} at ${venue}`;
  if (isUnfinished === true)
    return `${held}; a flatten has begun since and not ended, with at most ${left} left in all. It may have NO STOP at the exchange`;
  if (problem !== undefined) return `${held}; a flatten has FAILED since, with ${left} left in all: ${problem}`;
  return `${held}; a flatten has closed it since${Number(left) === 0 ? "" : `, but for dust of ${left}`}`;
}

function holdingsOf({ portfolio, orders }: JournaledBooks, isPaper: boolean): HoldingStatus[] {
  const { listing, subAccounts } = portfolio;
  return [...subAccounts.entries()].slice(1).flatMap(([agent, { name, positions }]) =>
    positions.flatMap(({ lots, average, listed }, market) => {
      if (lots === 0) return [];
      const { symbol, tick, lot } = listed.instrument;
      const stops = orders.stopsOf(agent, market);
      const prices = (field: "triggerTicks" | "targetTicks"): string[] =>
        stops.flatMap(({ plan }) => plan.stop?.[field] ?? []).map((ticks) => formatOnGrid(ticks, tick));
      const loneTargetPrices = orders.unfinished
        .filter(({ plan }) => plan.agent === agent && plan.market === market && plan.stop === undefined)
        .filter(({ plan }) => mayRest(plan) && exitReasonOf({ liquidity: "maker" }, plan) !== undefined)
        .map(({ plan }) => formatOnGrid(plan.worstTicks, tick));
      const restingLots = stops.reduce(
        (sum, { plan, clientOrderId }) => sum + plan.qtyLots - portfolio.filledLots(market, clientOrderId),
        0,
      );
      return {
        agent: name,
        venue: listing.venues[listing.markets[market].venue],
        symbol,
        qty: formatOnGrid(lots, lot),
        entryPrice: formatOnGrid(Math.round(Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits)), tick),
        stopPrices: prices("triggerTicks"),
        targetPrices: [...prices("targetTicks"), ...loneTargetPrices],
        loneTargetPrices,
        isPaper,
        restingQty: formatOnGrid(restingLots, lot),
        problem: null,
      };
    }),
  );
}

function realizedOf({ listing, subAccounts }: Portfolio): Record<string, string> {
  const realized: Record<string, string> = {};
  for (const [asset, markets] of Map.groupBy(listing.markets, ({ listed }) => listed.quoteAsset)) {
    let units = 0n;
    for (const { positions, fees, funding, delisted } of subAccounts.slice(1)) {
      units += funding.of(asset) + delisted.of(asset) - fees.of(asset);
      for (const { number } of markets) units += positions[number].realizedUnits("average");
    }
    const { code, decimals } = listing.assets.assets[asset];
    realized[code] = unitsText(units, decimals);
  }
  for (const [asset, { code, decimals }] of listing.assets.assets.entries()) {
    const units = subAccounts.slice(1).reduce((sum, { fees }) => sum - fees.of(asset), 0n);
    if (units !== 0n) realized[code] ??= unitsText(units, decimals);
  }
  return realized;
}
