import { parseDuration } from "../../core/duration.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Amount } from "./amount.ts";
import { amountText, ONE, smaller } from "./amount.ts";
import { refuse } from "./api-error.ts";
import type { Broker } from "./broker.ts";
import { Params } from "./params.ts";
import type { SpotAccount } from "./spot/spot-account.ts";
import { SPOT_ACTIONS } from "./spot/spot-actions.ts";
import type { SpotBroker } from "./spot/spot-broker.ts";
import { setListing } from "./suspension.ts";
import { liquidate, payDividend } from "./usdm/mark-to-market.ts";
import type { UsdmAccount } from "./usdm/usdm-account.ts";
import { USDM_ACTIONS } from "./usdm/usdm-actions.ts";
import { UsdmBroker } from "./usdm/usdm-broker.ts";
import { accountUpdate } from "./usdm/usdm-payloads.ts";

const SUSPENSION_NS_MAX = 72 * 3_600 * NS_PER_SECOND;

interface Scene {
  readonly broker: Broker;
  readonly client: { readonly spot: SpotAccount; readonly usdm: UsdmAccount | undefined };
  readonly clients: Iterable<Scene["client"]>;
  readonly params: Params;
}

/** What an account's owner and the exchange do without a bot's consent. They are journaled like requests. */
export const INCIDENTS = {
  "owner-order": ownerOrder,
  deposit: (scene) => moveFunds(scene, scene.params.amount("amount") || scene.params.invalid("amount")),
  withdrawal: (scene) => moveFunds(scene, -(scene.params.amount("amount") || scene.params.invalid("amount"))),
  liquidation,
  dividend,
  grid,
  suspension,
  delisting,
  reopening,
  stops: stopRules,
  permission: ({ broker, params }) => {
    broker.marketOf(params).permission = params.text("group") ?? params.missing("group");
  },
  band: ({ broker, params }) => {
    const width = (params.amount("percent") ?? 0n) / 100n;
    // Binance's multipliers have four decimals.
    if (width <= 0n || width >= ONE || width % 10_000n !== 0n)
      refuse(-1130, "expected a percent from 0.01 to 99.99, with at most two decimals");
    broker.marketOf(params).band = { up: ONE + width, down: ONE - width };
  },
} satisfies Record<string, (scene: Scene) => void>;

export type Incident = keyof typeof INCIDENTS;

function ownerOrder({ broker, client, params: { values } }: Scene): void {
  const { symbol, side, qty, price } = values;
  const params = new Params({
    symbol,
    side: side?.toUpperCase(),
    quantity: qty,
    newClientOrderId: `web_${broker.newClientId()}`,
    ...(price === undefined ? { type: "MARKET" } : { type: "LIMIT", timeInForce: "GTC", price }),
  });
  if (broker instanceof UsdmBroker && client.usdm)
    USDM_ACTIONS["order.place"]({ broker, account: client.usdm, params });
  else SPOT_ACTIONS["order.place"]({ broker: broker as SpotBroker, account: client.spot, params });
}

function moveFunds({ broker, client: { spot, usdm }, params }: Scene, change: Amount): void {
  const asset = params.text("asset") ?? "";
  const isMargin = broker instanceof UsdmBroker && usdm !== undefined;
  const assets = isMargin ? [usdm.asset] : [...spot.balances.keys()];
  if (!assets.includes(asset)) refuse(-1130, `expected one of the assets ${assets.join(", ")}, found ${asset}`);
  const free = isMargin ? smaller(usdm.available, usdm.crossWallet) : spot.balance(asset).free;
  if (change < 0n && -change > free) refuse(-5013, `only ${amountText(free)} ${asset} is free`);
  if (isMargin) moveMargin(broker, usdm, change);
  else (broker as SpotBroker).move(spot, { type: change > 0n ? "DEPOSIT" : "WITHDRAWAL", asset, change });
}

export function moveMargin(broker: UsdmBroker, account: UsdmAccount, change: Amount): void {
  broker.pay(account, "TRANSFER", change);
  account.listener?.(accountUpdate(account, change > 0n ? "DEPOSIT" : "WITHDRAW", [], change));
}

function liquidation({ broker, client: { usdm }, params }: Scene): void {
  if (!(broker instanceof UsdmBroker) || usdm === undefined) refuse(-1130, "only a USD-M position can be liquidated");
  const { positions, isIsolated } = usdm.in(broker.marketOf(params));
  const held = positions.filter(({ lots }) => lots !== 0);
  if (held.length === 0) refuse(-1130, "the account has no position there");
  for (const position of held) liquidate(broker, [position], isIsolated ? position.isolatedWallet : usdm.crossWallet);
}

function dividend({ broker, params }: Scene): void {
  if (!(broker instanceof UsdmBroker)) refuse(-1130, "only a USD-M contract pays a dividend");
  const rate = (params.amount("percent") ?? 0n) / 100n;
  if (rate <= 0n || rate >= ONE) refuse(-1130, "expected a percent above 0 and below 100");
  payDividend(broker, broker.contracts[broker.marketOf(params).listed.index], rate);
}

/** Binance documents neither rule, so the local exchange can follow either. */
function stopRules({ broker, client: { usdm }, params }: Scene): void {
  if (usdm === undefined) refuse(-1130, "only USD-M has these rules");
  const [countdown, need] = [params.text("countdown"), params.text("need")];
  if (countdown === undefined && need === undefined) refuse(-1130, "expected countdown=, need= or both");
  const { contract } = usdm.in(broker.marketOf(params));
  if (countdown !== undefined) contract.countdownCancelsStops = countdown === "cancels";
  if (need !== undefined) contract.stopsNeedPosition = need === "position";
}

function suspension({ broker, params }: Scene): void {
  const duration = params.text("for");
  const forNs = duration === undefined ? undefined : (parseDuration(duration) ?? Infinity);
  if (forNs !== undefined && forNs > SUSPENSION_NS_MAX)
    refuse(-1130, `expected for=DURATION of at most 72h, found ${duration}`);
  setListing(broker, broker.marketOf(params), "suspended", forNs);
}

/** Binance removes all orders of a pair that it delists. The coins stay in the accounts. */
function delisting({ broker, clients, params }: Scene): void {
  const market = broker.marketOf(params);
  for (const { spot } of clients)
    for (const order of spot.in(market).orders.open.values()) broker.end(order, "CANCELED");
  setListing(broker, market, "delisted");
}

function reopening({ broker, params }: Scene): void {
  const market = broker.markets.find(({ symbol }) => symbol === params.text("symbol")) ?? broker.marketOf(params);
  if (market.listing === "trading") refuse(-1130, `${market.symbol} is neither suspended nor delisted`);
  setListing(broker, market, "trading");
}

function grid({ broker, params }: Scene): void {
  const market = broker.marketOf(params);
  if (!params.has("tick") && !params.has("lot")) refuse(-1130, "expected tick=, lot= or both");
  const stepOf = (name: "tick" | "lot", most: number): Amount => {
    const step = params.amount(name) ?? market.grid[name];
    if (step > 0n && step % market[name] === 0n && step / market[name] <= most) return step;
    refuse(
      -1130,
      `expected a multiple of the scenario's ${name}, ${market.listed.instrument[name].text}, that an order can have`,
    );
  };
  const { priceTicksMax, qtyLotsMax } = market.book.rules;
  market.grid = { tick: stepOf("tick", priceTicksMax), lot: stepOf("lot", qtyLotsMax) };
}
