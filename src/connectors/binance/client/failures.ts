// What Binance's failures mean for a request: that it had no effect, that it may be tried later, or nothing certain.
import { z } from "zod";
import { ConnectorError } from "../../connector.ts";
import { regionAdvice } from "../../remote/region-advice.ts";
import type { RequestKind } from "./request-budget.ts";

const UNKNOWN_CODES: ReadonlySet<number> = new Set([-1000, -1001, -1006, -1007, -4116]);
/** Unauthorized, a bad signature, and a key that is unknown, malformed or refused. */
const KEY_CODES: ReadonlySet<number> = new Set([-1002, -1022, -2008, -2014, -2015]);
const TOO_MANY_REQUESTS = -1003;
export const TOO_MANY_ORDERS = -1015;
export const BAD_TIMESTAMP = -1021;
const THROTTLED = -1008;
const CANCEL_REFUSED = -2011;
const NO_SUCH_ORDER = -2013;
/** USD-M documents a 503 with one of these messages, or with `THROTTLED`, as a certain failure. Spot documents no 5xx so. */
const CERTAIN_FAILURES: ReadonlySet<string> = new Set([
  "Service Unavailable.",
  "Internal error; unable to process your request. Please try again.",
]);
/** The first pause that Binance suggests after such a failure. */
const OVERLOAD_PAUSE_MS = 200;
/** "This operation is not supported", as the WebSocket API says of a method that it lacks. */
const NO_SUCH_METHOD = -1020;
/** Stands for the code that an answer with this HTTP status lacks. */
export const NO_SUCH_ROUTE = 404;

/** Refusals that concern the order, by Binance's codes. */
const REASONS: Readonly<Record<string, readonly number[]>> = {
  insufficientFunds: [-2018, -2019, -2027],
  postOnlyWouldTrade: [-5022],
  fokNotFillable: [-5021],
  minNotional: [-4164],
  invalidQty: [-1111, -4003, -4004, -4005, -4023],
  invalidPrice: [-4001, -4002, -4007, -4013, -4014],
  priceBand: [-4016, -4024, -4131, -4183, -4184],
  reduceOnlyWouldIncrease: [-2022, -4118],
  onlyReducing: [-4189, -4400, -4401],
  stopWouldTrigger: [-2021],
  tooManyOrders: [-2025, -4045],
};
/** Spot has two codes for nearly all of them, and documents their messages. */
const SHARED_CODES: ReadonlySet<number> = new Set([-1013, -2010]);
const MESSAGES: Readonly<Record<string, RegExp>> = {
  insufficientFunds: /insufficient/i,
  postOnlyWouldTrade: /immediately match/,
  stopWouldTrigger: /trigger immediately|relationship of the prices/,
  minNotional: /NOTIONAL/,
  priceBand: /PERCENT_PRICE/,
  tooManyOrders: /MAX_NUM/,
  invalidQty: /LOT_SIZE|quantity/i,
  invalidPrice: /price/i,
};

export const failureAnswer = z.object({ code: z.number(), msg: z.string() });
/** Why a cancel-replace has placed no order: the new order's failure, or else the cancel's. */
const replaceFailure = z.object({
  data: z.union([
    z.object({ newOrderResponse: failureAnswer }).transform(({ newOrderResponse }) => newOrderResponse),
    z
      .object({ newOrderResult: z.literal("NOT_ATTEMPTED"), cancelResponse: failureAnswer })
      .transform(({ cancelResponse }) => cancelResponse),
  ]),
});

const halfDone = z.object({ data: z.looseObject({ cancelResult: z.literal("SUCCESS") }) });

/** An answer whose status is not a success. */
export interface FailedAnswer {
  readonly request: { readonly path: string; readonly kind?: RequestKind; readonly needsOpenOrder?: boolean };
  readonly status: number;
  readonly body: unknown;
  /** The pause that it demands. */
  readonly retryAfterMs: number;
  readonly isOfUsdm: boolean;
}

export function failureOf({ request, status, body, retryAfterMs, isOfUsdm }: FailedAnswer): ConnectorError {
  const { path, kind } = request;
  const { code = 0, msg = "" } = failureAnswer.safeParse(body).data ?? {};
  const message = `${path}: HTTP ${status}${code === 0 && msg === "" ? "" : `, ${code} ${msg}`}`;
  const advice = regionAdvice({ status, text: msg });
  if (advice !== undefined) return new ConnectorError("refused", `${advice} (${message})`);
  if (retryAfterMs > 0) return new ConnectorError("limited", message, { retryAfterMs });
  const isCertain503 = status === 503 && isOfUsdm && (code === THROTTLED || CERTAIN_FAILURES.has(msg));
  if (isCertain503 || (status === 400 && code === THROTTLED))
    return new ConnectorError("limited", message, { retryAfterMs: OVERLOAD_PAUSE_MS, isOverload: true });
  const cause = replaceFailure.safeParse(body).data?.data;
  if (request.needsOpenOrder === true && status < 500 && saysGone(cause ?? { code, msg }))
    return new ConnectorError("refused", cause === undefined ? message : `${cause.code} ${cause.msg}`, {
      reason: "unknownOrder",
    });
  if (cause !== undefined && status < 500) return errorOf(cause.code, cause.msg);
  if (status >= 500 || status === 408 || status === 409 || UNKNOWN_CODES.has(code) || /duplicate/i.test(msg))
    return new ConnectorError("unknown", message);
  // Without a code it may be the answer of a proxy that has passed the order on.
  if (code === 0 && status !== NO_SUCH_ROUTE && (kind === "order" || kind === "exit"))
    return new ConnectorError("unknown", message);
  return new ConnectorError("refused", message, { reason: reasonOf(code, msg), isOfKey: KEY_CODES.has(code) });
}

/** Whether a refusal is about the WebSocket API itself, so that REST may take the same request. */
export function concernsSocket(failure: z.infer<typeof failureAnswer> | undefined): boolean {
  return failure !== undefined && (failure.code === NO_SUCH_METHOD || /WebSocket.* not enabled/i.test(failure.msg));
}

/** The results of both halves of a failed cancel-replace; undefined unless its cancel has succeeded. */
export function halvesOf(body: unknown): object | undefined {
  return halfDone.safeParse(body).data?.data;
}

/** What one of Binance's codes means where no HTTP status comes with it. */
export function errorOf(code: number, text: string): ConnectorError {
  const message = `${code} ${text}`;
  if (UNKNOWN_CODES.has(code) || /duplicate/i.test(text)) return new ConnectorError("unknown", message);
  if ([TOO_MANY_REQUESTS, TOO_MANY_ORDERS, BAD_TIMESTAMP].includes(code))
    return new ConnectorError("limited", message, { retryAfterMs: 1_000 });
  return new ConnectorError("refused", message, { reason: reasonOf(code, text), isOfKey: KEY_CODES.has(code) });
}

/** An order that a cancel's restriction has spared counts as gone: it is no longer the one that was meant. */
function saysGone({ code, msg }: z.infer<typeof failureAnswer>): boolean {
  return code === NO_SUCH_ORDER || (code === CANCEL_REFUSED && /unknown order|cancel restrictions/i.test(msg));
}

function reasonOf(code: number, message: string): string | undefined {
  return SHARED_CODES.has(code)
    ? Object.keys(MESSAGES).find((reason) => MESSAGES[reason].test(message))
    : Object.keys(REASONS).find((reason) => REASONS[reason].includes(code));
}
