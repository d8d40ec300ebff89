import type { DeskListing } from "../../desk/model/listing.ts";
import type { AccountBalance, VenueAccount } from "../../desk/model/venue-account.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import { Side } from "../../model/side.ts";
import type { ExchangeHoldings } from "../../connectors/connector.ts";
import { nearestSteps, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import type { ExchangeTerms } from "./exchange-terms.ts";
import { stepsPerUnit } from "../../core/decimal.ts";

/** Units by which a balance may differ through rounding, besides one for each fill. */
const ROUNDING_UNITS = 10n;
/** An entry price is rounded too. This much of a position's value is allowed for that. */
const ENTRY_PARTS = 1_000_000n;

/** What an account holds, in the desk's numbers. */
export interface Held {
  readonly positions: VenueAccount["positions"];
  /** By asset. */
  readonly balances: readonly Required<AccountBalance>[];
}

/** A desk books a contract like a purchase: it holds the base asset, and has paid the entry price for it. */
export function heldOf(terms: ExchangeTerms, holdings: ExchangeHoldings, fills: readonly VenueFill[]): Held {
  const { markets, options } = terms;
  const { assets } = options.listing.assets;
  const balances = assets.map(({ code, decimals }, asset) => ({
    asset,
    units: nearestUnits(decimals, holdings.balances.find((balance) => balance.asset === code)?.total ?? "0"),
    roundingUnits: ROUNDING_UNITS + BigInt(fills.length),
  }));
  for (const { market, qtyLots, priceTicks } of fills) {
    // A fill on a finer grid than the desk's was rounded.
    const { instrument, baseAsset, quoteAsset, lotUnits, tickLotUnits } = options.listing.markets[market].listed;
    const { tick, lot } = terms.gridsOf(instrument.symbol);
    if (tick !== instrument.tick) balances[quoteAsset].roundingUnits += BigInt(qtyLots) * BigInt(tickLotUnits);
    const cashStep = terms.filtersOf(instrument.symbol)?.cashStep;
    if (cashStep !== undefined)
      balances[quoteAsset].roundingUnits += nearestUnits(assets[quoteAsset].decimals, cashStep);
    if (lot === instrument.lot) continue;
    balances[baseAsset].roundingUnits += BigInt(lotUnits);
    balances[quoteAsset].roundingUnits += BigInt(priceTicks) * BigInt(tickLotUnits);
  }
  const contracts = holdings.positions;
  if (contracts === undefined) return { positions: [], balances };
  const positions = Array.from(markets, ([symbol, { number: market, listed }]) => {
    const {
      qty = "0",
      entryPrice = "0",
      liquidationPrice,
    } = contracts.find((position) => position.symbol === symbol) ?? {};
    const lots = nearestSteps(qty, listed.instrument.lot);
    const cost = nearestUnits(
      assets[listed.quoteAsset].decimals,
      qty,
      entryPrice,
      terms.filtersOf(symbol)?.multiplier ?? "1",
    );
    const own = fills.filter((fill) => fill.market === market);
    const turnover =
      own.reduce((sum, fill) => sum + BigInt(fill.qtyLots) * BigInt(fill.priceTicks), 0n) * BigInt(listed.tickLotUnits);
    balances[listed.baseAsset].units += BigInt(lots) * BigInt(listed.lotUnits);
    balances[listed.quoteAsset].units -= cost;
    balances[listed.quoteAsset].roundingUnits += ((cost < 0n ? -cost : cost) + turnover) / ENTRY_PARTS;
    return {
      market,
      lots,
      markTicks: lots === 0 ? own.at(-1)?.priceTicks : nearestSteps(entryPrice, listed.instrument.tick),
      ...(lots !== 0 &&
        Number(liquidationPrice) > 0 && {
          liquidationTicks: Number(liquidationPrice) * stepsPerUnit(listed.instrument.tick),
        }),
    };
  });
  return { positions, balances };
}

/** What is held after further fills. */
export function heldAfter(listing: DeskListing, held: Held, fills: readonly VenueFill[]): Held {
  const balances = held.balances.map((balance) => ({ ...balance }));
  const positions = held.positions.map((position) => ({ ...position }));
  for (const fill of fills) {
    const { baseAsset, quoteAsset, lotUnits, tickLotUnits } = listing.markets[fill.market].listed;
    const lots = fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
    balances[baseAsset].units += BigInt(lots) * BigInt(lotUnits);
    balances[quoteAsset].units -= BigInt(lots) * BigInt(fill.priceTicks) * BigInt(tickLotUnits);
    for (const fee of [fill, ...(fill.otherFees ?? [])])
      if (fee.isFeePaidElsewhere !== true) balances[fee.feeAsset].units -= BigInt(fee.feeUnits);
    const position = positions.find(({ market }) => market === fill.market);
    if (position !== undefined) position.lots += lots;
  }
  return { positions, balances };
}

/** Whether the balances are the same but for rounding. They include the positions. */
export function isSameHeld(one: Held, other: Held): boolean {
  return one.balances.every(({ asset, units, roundingUnits }) => {
    const difference = units - other.balances[asset].units;
    return (difference < 0n ? -difference : difference) <= roundingUnits;
  });
}
