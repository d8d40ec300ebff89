import { setImmediate as turn } from "node:timers/promises";
import { errorMessage } from "../../core/errors.ts";
import { DeskListing } from "../../desk/model/listing.ts";
import type { OutgoingOrder } from "../../desk/model/venue-port.ts";
import { createInstrument } from "../../model/instrument.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Connector, ExchangeFill, InstrumentFilters } from "../../connectors/connector.ts";
import type { LineMessage } from "../../connectors/remote/exchange-adapter.ts";
import { withFeeUnits } from "../../connectors/remote/exchange-amounts.ts";
import { AccountSnapshots } from "../../live/exchange-link/account-snapshots.ts";
import type { DeadManPolicy } from "../../live/exchange-link/dead-man-switch.ts";
import { DeadManSwitch } from "../../live/exchange-link/dead-man-switch.ts";
import { ExchangeFills } from "../../live/exchange-link/exchange-fills.ts";
import type { DeskBooks, LineParts } from "../../live/exchange-link/line-parts.ts";
import { KeyWatch } from "../../live/exchange-link/key-watch.ts";
import type { NamesakePolicy } from "../../live/exchange-link/namesakes.ts";
import { PriceBands } from "../../live/exchange-link/price-bands.ts";
import { ExchangeOrders } from "../../live/exchange-link/exchange-orders.ts";
import { ExchangeTerms } from "../../live/exchange-link/exchange-terms.ts";
import type { RateSource } from "../../live/exchange-link/offset-rates.ts";

export const BTC = { symbol: "BTCUSDT", base: "BTC", quote: "USDT", tick: "0.1", lot: "0.001" };
export const ORDER: OutgoingOrder = {
  market: 0,
  clientOrderId: "alpha-1-0",
  side: Side.buy,
  qtyLots: 10,
  limitTicks: 600_000,
  timeInForce: TimeInForce.GTC,
  postOnly: false,
};
export const FILL: ExchangeFill = {
  symbol: "BTCUSDT",
  fillId: "9",
  orderId: "7",
  clientOrderId: "alphazz10",
  side: "buy",
  price: "60000",
  qty: "0.010",
  fee: "0.00001",
  feeAsset: "BTC",
  isMaker: true,
  timeMs: 2_000,
};

interface Script {
  readonly filters?: Partial<InstrumentFilters>;
  readonly books?: Partial<DeskBooks>;
  readonly deadManSwitch?: DeadManPolicy | "untouched";
  readonly namesakes?: NamesakePolicy;
  readonly desk?: string;
  readonly tag?: string;
  readonly isBroker?: boolean;
  readonly bestTicks?: () => number;
  readonly rates?: RateSource;
  readonly nowNs?: LineParts["nowNs"];
  readonly pause?: LineParts["pause"];
}

interface ScriptedLine {
  readonly told: LineMessage[];
  readonly terms: ExchangeTerms;
  readonly orders: ExchangeOrders;
  readonly fills: ExchangeFills;
  readonly deadMan: DeadManSwitch;
  readonly snapshots: AccountSnapshots;
}

/** The connector is scripted, to force orders of events that a server gives only by chance. */
export function lineWith(connector: Partial<Connector>, script: Script = {}): ScriptedLine {
  const told: LineMessage[] = [];
  const listing = new DeskListing([{ name: "X", instruments: [withFeeUnits(createInstrument(BTC))] }]);
  const terms = new ExchangeTerms({
    desk: script.desk ?? "alpha",
    listing,
    venue: 0,
    originMs: Number.parseInt(script.tag ?? "zz", 36),
    filters: [{ ...BTC, minNotional: "100", maxQty: "1", ...script.filters }],
    isBroker: script.isBroker,
    log: () => undefined,
  });
  const parts: LineParts = {
    connector: connector as Connector,
    terms,
    books: {
      isStop: () => false,
      orderOf: () => undefined,
      working: () => [],
      provisionalFills: () => [],
      funding: () => ({ units: 0n, atNs: 0 }),
      unpaidOnBothSides: () => undefined,
      account: () => ({ isOpen: false, settledNs: -Infinity }),
      awaitsAccount: () => false,
      fillsSinceNs: () => 0,
      hasSent: () => false,
      hasBooked: () => false,
      mayBeUnwrittenExit: () => false,
      lastNamesake: () => 0,
      soughtOrders: () => [],
      ...script.books,
    },
    key: new KeyWatch((message) => told.push(message), String),
    isUp: () => true,
    nowNs: script.nowNs ?? (() => 0),
    tell: (message) => told.push(message),
    report: () => undefined,
    pause: script.pause ?? (() => turn(true)),
  };
  const fills = new ExchangeFills(parts);
  const deadMan = new DeadManSwitch(parts, script.deadManSwitch ?? "unlessStops");
  const bands = new PriceBands(parts, script.bestTicks ?? (() => 0));
  const orders = new ExchangeOrders({
    ...parts,
    fills,
    deadMan,
    bands,
    refreshRules: () => Promise.resolve(),
    explain: errorMessage,
  });
  return {
    told,
    terms,
    orders,
    fills,
    deadMan,
    snapshots: new AccountSnapshots(parts, fills, script.namesakes ?? "off", script.rates),
  };
}
