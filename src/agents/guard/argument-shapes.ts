import type { Algorithm } from "../../desk/model/parent-plan.ts";
import type { PositionSize } from "../../desk/risk/sizing/position-size.ts";
import { FEATURE_KINDS } from "../../desk/signal/features/feature-kinds.ts";
import type { FeatureDeclaration } from "../../desk/signal/features/feature-spec.ts";
import { Depth, FeedMode } from "../../model/market-data.ts";
import { OrderType, SelfTradePrevention, TimeInForce } from "../../model/order-flags.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { NewSignal, SignalChoice } from "../agent-desk.ts";
import type { OrderTerms } from "../hosted-agent.ts";
import type { DecimalOrder } from "../new-order.ts";
import type { AskOptions, FeedOptions, OtherLeg } from "../port.ts";
import { byKind, fields, isObject, numberThat, oneOf, optional, valueThat } from "./shape.ts";
import { LABEL } from "../peers/peer-codec.ts";
import type { NewPeerMessage } from "../peers/peer-port.ts";
import { PRIORITY_FEE_GWEI_MAX, PRIORITY_FEE_GWEI_MIN } from "../../model/command.ts";
import type { Shape } from "./shape.ts";

export const TEXT = valueThat("a text", (value) => typeof value === "string");
export const isTag = (value: unknown): boolean => typeof value === "string" && value.length <= 100;
export const TAG = valueThat("a text of up to 100 characters", isTag);
export const INT32 = numberThat("a whole number of at most 2^31 - 1", (value) => value === (value | 0));
export const DURATION = numberThat("0 or more nanoseconds", (value) => value >= 0);

/** For computed prices and sizes. One out of range is no misuse of the API: the desk denies the order. */
export const NUMBER = numberThat("a number", () => true);
/** Already converted to ticks or lots. Such fields are listed so that errors can suggest them. */
const DECIMAL = optional(NUMBER);
/** For a field that is checked as it is converted. */
export const CONVERTED: Shape = () => undefined;
export const SHARE = numberThat("a share above 0 and up to 1, such as 0.5", (share) => share > 0 && share <= 1);
export const FLAG = valueThat("true or false", (value) => typeof value === "boolean");
export const TIMING = optional(oneOf(["close"]));
const PRIORITY_FEE = numberThat(
  `${PRIORITY_FEE_GWEI_MIN} to ${PRIORITY_FEE_GWEI_MAX}`,
  (gwei) => gwei >= PRIORITY_FEE_GWEI_MIN && gwei <= PRIORITY_FEE_GWEI_MAX,
);
const SIDE = oneOf(SIDE_NAMES);
const MARKET = valueThat("a market", isObject);
const SLICED = { durationNs: NUMBER, slices: NUMBER };

const ALGORITHM = byKind<Algorithm>({
  twap: SLICED,
  vwap: {
    durationNs: NUMBER,
    volumes: valueThat("a list of numbers", (list) => Array.isArray(list) && list.every((n) => typeof n === "number")),
  },
  pov: { ...SLICED, share: NUMBER },
  iceberg: { ...SLICED, displayLots: NUMBER },
  shortfall: { ...SLICED, urgency: NUMBER },
  sweep: { rests: FLAG },
});

const SIZE = byKind<PositionSize>({
  fixedFraction: { fraction: NUMBER },
  volatilityTarget: { dailyVolatility: NUMBER },
  kelly: { winProbability: NUMBER, payoff: NUMBER, fractionMax: NUMBER },
});

const OTHER_LEG = fields<OtherLeg>({
  side: optional(SIDE),
  triggerTicks: NUMBER,
  trailTicks: optional(NUMBER),
  priceTicks: optional(NUMBER),
});

const RECEIVED_SIGNAL = valueThat(
  "a signal from onSignal or desk.signals()",
  (value) =>
    isObject(value) &&
    isObject(value["basis"]) &&
    Number.isFinite(value["basis"]["midHalfTicks"]) &&
    typeof value["expiresNs"] === "number",
);

export const ORDER = fields<DecimalOrder>(
  {
    side: SIDE,
    qty: DECIMAL,
    price: DECIMAL,
    qtyLots: optional(NUMBER),
    size: optional(SIZE),
    priceTicks: optional(NUMBER),
    orderType: optional(oneOf(Object.keys(OrderType))),
    timeInForce: optional(oneOf(Object.keys(TimeInForce))),
    triggerTicks: optional(NUMBER),
    displayLots: optional(NUMBER),
    expireTimeNs: optional(NUMBER),
    postOnly: optional(oneOf(["reject", "slide"])),
    reduceOnly: optional(FLAG),
    hidden: optional(FLAG),
    selfTradePrevention: optional(oneOf(Object.keys(SelfTradePrevention))),
    priorityFeeGwei: optional(PRIORITY_FEE),
    algorithm: optional(ALGORITHM),
    exits: CONVERTED,
    expireAfter: CONVERTED,
    at: TIMING,
    trailTicks: optional(NUMBER),
    triggerPrice: DECIMAL,
    trail: DECIMAL,
    oco: optional(OTHER_LEG),
    route: optional(oneOf(["best"])),
    signal: optional(RECEIVED_SIGNAL),
    tag: optional(TAG),
  },
  conflictOf,
);

/** Finds fields that would be dropped in silence. What a venue rejects with a reason is left to the venue. */
function conflictOf(order: DecimalOrder): string | undefined {
  const { orderType = "limit", timeInForce = "GTC" } = order;
  const isStop = orderType === "stop" || orderType === "stopLimit";
  if ((order.qtyLots === undefined) === (order.size === undefined))
    return `: expected qtyLots or size, found ${order.size === undefined ? "neither" : "both"}`;
  // 0 stands for no price.
  if ((order.priceTicks ?? 0) !== 0 && (orderType === "market" || orderType === "stop"))
    return `.priceTicks: a ${orderType} order has no price; did you mean orderType "${isStop ? "stopLimit" : "limit"}"?`;
  if (isStop && order.triggerTicks === undefined) return ".triggerTicks: expected the stop's trigger, found nothing";
  if (!isStop && (order.triggerTicks ?? order.trailTicks) !== undefined) {
    const field = order.triggerTicks === undefined ? "trailTicks" : "triggerTicks";
    const meant = order.priceTicks === undefined ? "stop" : "stopLimit";
    return `.${field}: a ${orderType} order has no trigger; did you mean orderType "${meant}"?`;
  }
  if (order.expireTimeNs !== undefined && order.expireAfter !== undefined)
    return ": expected expireAfter or expireTimeNs, found both";
  if (order.expireTimeNs !== undefined && timeInForce !== "GTD")
    return `.expireTimeNs: a ${timeInForce} order has no expiry time; did you mean timeInForce "GTD"?`;
  return undefined;
}

/** The fields of an order that only a desk can honour. */
export const DESK_FIELDS = [
  "size",
  "algorithm",
  "exits",
  "trailTicks",
  "oco",
  "route",
  "signal",
  "expireAfter",
] as const;

export const CHANGE = fields<OrderTerms>({ priceTicks: INT32, qtyLots: INT32 });
const WHOLE = numberThat("a whole number", Number.isSafeInteger);
/** Where no book of ours limits them to 32 bits. */
export const EXTERNAL_CHANGE = fields<OrderTerms>({ priceTicks: WHOLE, qtyLots: WHOLE });

export const FEED = optional(
  fields<FeedOptions>({
    depth: optional(oneOf(Object.keys(Depth))),
    mode: optional(oneOf(Object.keys(FeedMode))),
    intervalNs: optional(NUMBER),
    levels: optional(INT32),
  }),
);

export const ASK = optional(
  fields<AskOptions>({
    latencyNs: optional(DURATION),
    tag: optional(valueThat("a text of up to 200 characters", (tag) => typeof tag === "string" && tag.length <= 200)),
  }),
);

export const AMOUNT = numberThat("a whole number above 0", (value) => Number.isSafeInteger(value) && value > 0);
export const FINITE = numberThat("a finite number", Number.isFinite);

/** The router checks the content, and counts what it cannot carry. */
export const PEER_MESSAGE = fields<NewPeerMessage>({
  type: LABEL,
  content: () => undefined,
  ttlNs: optional(DURATION),
});

export const RECEIVED_MESSAGE = valueThat(
  "a message from onPeerMessage",
  (value) => isObject(value) && typeof value["from"] === "string" && typeof value["type"] === "string",
);

export const SIGNAL = fields<NewSignal>({
  name: TEXT,
  market: MARKET,
  side: SIDE,
  qtyLots: optional(NUMBER),
  limitTicks: optional(NUMBER),
  horizonNs: DURATION,
  confidence: numberThat("a number from 0 to 1", (value) => value >= 0 && value <= 1),
  validNs: optional(DURATION),
});

export const SIGNAL_FILTER = optional(
  fields<SignalChoice>({ name: optional(TEXT), market: optional(MARKET), symbol: optional(TEXT) }),
);

export const FEATURE = fields<FeatureDeclaration>({
  name: TEXT,
  kind: oneOf(Object.keys(FEATURE_KINDS)),
  everyNs: optional(NUMBER),
  length: optional(NUMBER),
  fast: optional(NUMBER),
  signal: optional(NUMBER),
  deviations: optional(NUMBER),
});
