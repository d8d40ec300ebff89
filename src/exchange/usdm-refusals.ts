// States in which USD-M refuses requests for certain, as Binance documents them. Each is a fault of `--inject`.
import { ApiError } from "../venues/broker/api-error.ts";
import { parseJson, type Values } from "../venues/broker/params.ts";

interface Refusal {
  readonly error: ApiError;
  /** @param names those of the request's route */
  readonly hits: (names: string, values: Values) => boolean;
}

/** Stops are algo orders, which have a route of their own. */
const NEW_ORDERS = /^POST \/fapi\/v1\/(order|batchOrders)\b/;
const NEW_ORDERS_AND_STOPS = /^POST \/fapi\/v1\/(order|batchOrders|algoOrder)\b/;

export const USDM_REFUSALS = {
  overload: {
    error: new ApiError(
      -1008,
      "Request throttled by system-level protection. Reduce-only/close-position orders are exempt. Please try again.",
      503,
    ),
    hits: (names, values) => NEW_ORDERS.test(names) && !onlyReduces(values),
  },
  // Binance documents the message, and no code for it.
  unavailable: { error: new ApiError(-1000, "Service Unavailable.", 503), hits: () => true },
  restricted: {
    error: new ApiError(
      -4400,
      "Futures Trading Quantitative Rules violated, only reduceOnly order is allowed, please try again later.",
    ),
    hits: (names, values) => NEW_ORDERS_AND_STOPS.test(names) && !onlyReduces(values),
  },
  "unsigned-agreement": {
    error: new ApiError(-4411, "Please sign TradFi-Perps agreement contract fapi."),
    hits: (names) => NEW_ORDERS_AND_STOPS.test(names),
  },
} satisfies Record<string, Refusal>;

type RefusalKind = keyof typeof USDM_REFUSALS;
export const REFUSAL_KINDS = Object.keys(USDM_REFUSALS) as readonly RefusalKind[];

export function isRefusalKind(kind: string): kind is RefusalKind {
  return Object.hasOwn(USDM_REFUSALS, kind);
}

function onlyReduces(values: Values): boolean {
  const batch = values["batchOrders"];
  const orders = batch === undefined ? [values] : parseJson(batch);
  return Array.isArray(orders) && orders.every((order: unknown) => reduces({ ...(order as object) }));
}

function reduces({ reduceOnly, closePosition, positionSide, side }: Readonly<Record<string, unknown>>): boolean {
  const closesSide = (positionSide === "LONG" && side === "SELL") || (positionSide === "SHORT" && side === "BUY");
  return closesSide || [reduceOnly, closePosition].some((flag) => String(flag).toLowerCase() === "true");
}
