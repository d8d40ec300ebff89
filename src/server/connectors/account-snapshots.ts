import { isDeepStrictEqual } from "node:util";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { AccountCharge, VenueAccount } from "../../desk/model/venue-account.ts";
import type { VenueFill } from "../../desk/model/venue-fill.ts";
import type { ExchangeHoldings, FundingPayment } from "../../venues/connector.ts";
import { decimalSum, nearestSteps, nearestUnits } from "../../venues/remote/exchange-amounts.ts";
import type { ExchangeOrders, LineParts } from "./exchange-orders.ts";

/** The least time between two snapshots, which cost much of the rate limit; doubled with each failure. */
const PAUSE_MS = 250;
const PAUSE_MS_MAX = 8_000;
/** After so many failures in a row the desk's books cannot be trusted. */
const FAILURES_MAX = 8;
/** By then a funding payment is listed. */
const FUNDING_LAG_MS = 3_600_000;
/** Units by which a balance may differ through rounding, besides one for each fill. */
const ROUNDING_UNITS = 10n;
/** An entry price is rounded too. This much of a position's value is allowed for that. */
const ENTRY_PARTS = 1_000_000n;
/** As many fills as fit into a message with room to spare. */
const FILLS_MAX = 2_000;

/** Builds consistent snapshots of an account from an exchange's separate answers. */
export class AccountSnapshots {
  readonly #parts: LineParts;
  readonly #orders: ExchangeOrders;
  #funding: readonly FundingPayment[] = [];
  #fundingSinceMs: number;
  #wantedNs = Infinity;
  #isReading = false;
  #failures = 0;

  constructor(parts: LineParts, orders: ExchangeOrders) {
    this.#parts = parts;
    this.#orders = orders;
    this.#fundingSinceMs = parts.terms.options.originMs;
  }

  get isFailing(): boolean {
    return this.#failures >= FAILURES_MAX;
  }

  /** Requests that come during a read share the next one. */
  async request(fillsSinceNs: Nanos): Promise<void> {
    const { tell, report, pause } = this.#parts;
    this.#wantedNs = Math.min(this.#wantedNs, fillsSinceNs);
    if (this.#isReading) return;
    this.#isReading = true;
    do {
      const sinceNs = this.#wantedNs;
      this.#wantedNs = Infinity;
      const account = await this.#read(sinceNs).catch((error: unknown) => report("the account cannot be read", error));
      this.#failures = account === undefined ? this.#failures + 1 : 0;
      if (account === undefined) this.#wantedNs = Math.min(this.#wantedNs, sinceNs);
      else tell({ kind: "account", account });
    } while ((await pause(Math.min(PAUSE_MS * 2 ** this.#failures, PAUSE_MS_MAX))) && this.#wantedNs < Infinity);
    this.#isReading = false;
  }

  /** @returns undefined if the account changed meanwhile */
  async #read(sinceNs: Nanos): Promise<VenueAccount | undefined> {
    const { connector, terms, tell } = this.#parts;
    const { venue, originMs } = terms.options;
    const symbols = [...terms.markets.keys()];
    const [startMs, asOfNs] = [connector.nowMs(), this.#parts.nowNs()];
    const sinceMs = originMs + Math.floor(sinceNs / NS_PER_MILLISECOND);
    // Orders come before fills, so that no order shows more than the fills explain.
    const [before, ...open] = await Promise.all([
      connector.holdings(),
      ...symbols.map((symbol) => connector.openOrders(symbol)),
    ]);
    const [funding = [], ...traded] = await Promise.all([
      connector.funding?.(this.#fundingSinceMs),
      ...symbols.map((symbol) => connector.fills(symbol, { sinceMs })),
    ]);
    const after = await connector.holdings();
    this.#funding = [...this.#funding.filter(({ timeMs }) => timeMs < this.#fundingSinceMs), ...funding];
    this.#fundingSinceMs = Math.max(originMs, startMs - FUNDING_LAG_MS);
    const all: VenueFill[] = [];
    for (const fill of traded.flat().toSorted((a, b) => a.timeMs - b.timeMs)) all.push(await this.#orders.fillOf(fill));
    const fills = all.filter(({ qtyLots }) => qtyLots > 0);
    const held = this.#heldOf(after, fills);
    const isSteady = isDeepStrictEqual(this.#heldOf(before, fills), held);
    // Fills that cannot travel in a snapshot must not wait for one.
    const apart = fills.splice(0, isSteady ? Math.max(0, fills.length - FILLS_MAX) : Infinity);
    for (const fill of apart) tell({ kind: "filled", clientOrderId: fill.clientOrderId, fill });
    if (!isSteady) return undefined;
    return {
      venue,
      asOfNs,
      orders: open.flat().map((order) => terms.orderOf(order)),
      fillsSinceNs: Math.max(sinceNs, (apart.at(-1)?.venueTimeNs ?? -1) + 1),
      fills,
      charges: [...this.#charges(), ...this.#feesOf(after, asOfNs)],
      ...held,
    };
  }

  /** A desk books a contract like a purchase: it holds the base asset, and has paid the entry price for it. */
  #heldOf(holdings: ExchangeHoldings, fills: readonly VenueFill[]): Pick<VenueAccount, "positions" | "balances"> {
    const { markets, options } = this.#parts.terms;
    const { assets } = options.listing.assets;
    const balances = assets.map(({ code, decimals }, asset) => ({
      asset,
      units: nearestUnits(decimals, holdings.balances.find((balance) => balance.asset === code)?.total ?? "0"),
      roundingUnits: ROUNDING_UNITS + BigInt(fills.length),
    }));
    const contracts = holdings.positions;
    if (contracts === undefined) return { positions: [], balances };
    const positions = Array.from(markets, ([symbol, { number: market, listed }]) => {
      const { qty = "0", entryPrice = "0" } = contracts.find((position) => position.symbol === symbol) ?? {};
      const lots = nearestSteps(qty, listed.instrument.lot);
      const cost = nearestUnits(assets[listed.quoteAsset].decimals, qty, entryPrice);
      const own = fills.filter((fill) => fill.market === market);
      const turnover =
        own.reduce((sum, fill) => sum + BigInt(fill.qtyLots) * BigInt(fill.priceTicks), 0n) *
        BigInt(listed.tickLotUnits);
      balances[listed.baseAsset].units += BigInt(lots) * BigInt(listed.lotUnits);
      balances[listed.quoteAsset].units -= cost;
      balances[listed.quoteAsset].roundingUnits += ((cost < 0n ? -cost : cost) + turnover) / ENTRY_PARTS;
      return {
        market,
        lots,
        markTicks: lots === 0 ? own.at(-1)?.priceTicks : nearestSteps(entryPrice, listed.instrument.tick),
      };
    });
    return { positions, balances };
  }

  #feesOf({ charges = [] }: ExchangeHoldings, atNs: Nanos): AccountCharge[] {
    const { markets, options } = this.#parts.terms;
    return charges.flatMap(({ symbol, kind = "fee", amount }): AccountCharge[] => {
      const market = markets.get(symbol);
      if (market === undefined) return [];
      const { decimals } = options.listing.assets.assets[market.listed.quoteAsset];
      return [{ market: market.number, kind, units: nearestUnits(decimals, amount), atNs }];
    });
  }

  #charges(): AccountCharge[] {
    const { terms } = this.#parts;
    return [...terms.markets].flatMap(([symbol, { number: market, listed }]): AccountCharge[] => {
      const payments = this.#funding.filter((payment) => payment.symbol === symbol);
      if (payments.length === 0) return [];
      const { decimals } = terms.options.listing.assets.assets[listed.quoteAsset];
      const units = -nearestUnits(decimals, decimalSum(...payments.map(({ amount }) => amount)));
      return [{ market, kind: "funding", units, atNs: terms.nsOf(Math.max(...payments.map(({ timeMs }) => timeMs))) }];
    });
  }
}
