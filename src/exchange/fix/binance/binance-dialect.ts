import { randomUUID } from "node:crypto";
import type { FixMessage } from "../../../fix/message.ts";
import { MessageFault, SessionType } from "../../../fix/tags.ts";
import type { NamedFields } from "../../../fix/trading-tags.ts";
import { fieldsOf, Tag } from "../../../fix/trading-tags.ts";
import { ApiError, attempt, refuse } from "../../../venues/broker/api-error.ts";
import { SpotOrder } from "../../../venues/broker/spot/spot-account.ts";
import type { ApiKey, ApiKeys } from "../../api-keys.ts";
import { BAD_KEY, checkWindow } from "../../gateway.ts";
import { Meter } from "../../rate-limits.ts";
import type { Conversation, Dialect, FixClient } from "../fix-client.ts";
import { choice, optionalChoice, optionalDecimal, signedText, single } from "../read-fields.ts";
import { JournaledStore } from "../stores.ts";
import { Subscriptions } from "../subscriptions.ts";
import { instrumentList, marketData } from "./market-data.ts";
import { amend, cancel, cancelAll, cancelAndPlace, executionReport, place } from "./orders.ts";

/** Binance spot. It has an address for each kind of session; here the first request decides. */
export const BINANCE: Dialect = {
  authenticate,
  open,
  refusalOf: (logon, error) => ({ type: SessionType.reject, refusal: fieldsOf(rejectOf(logon, error)) }),
};

/** With the error that a request of another kind gets. */
const KINDS = { DropCopy: -1183, "order entry": -1186, "market data": -1187 };
type Kind = keyof typeof KINDS;
type Handler = (client: FixClient, message: FixMessage, subscriptions: Subscriptions) => void;

const HEADER = [8, 34, 35, 49, 52, 56, 25_000];
const LOGON = [95, 96, 98, 108, 141, 553, 9406, 25_035, 25_036];
const ORDER = [11, 18, 38, 40, 44, 54, 55, 59, 111, 152, 847, 1100, 1101, 1102, 1107, 1109, 7940, 25_001, 25_009];
const TARGET = [11, 37, 41, 55];
const REQUESTS = new Map<string, readonly [Kind, Handler, tags: readonly number[]]>([
  ["D", ["order entry", place, ORDER]],
  ["F", ["order entry", cancel, [...TARGET, 25_002]]],
  ["q", ["order entry", cancelAll, [11, 55, 530]]],
  ["XCN", ["order entry", cancelAndPlace, [...ORDER, ...TARGET, 25_002, 25_033, 25_034, 25_038]]],
  ["XAK", ["order entry", amend, [...TARGET, 38]]],
  ["V", ["market data", marketData, [55, 146, 262, 263, 264, 266, 267, 269]]],
  ["x", ["market data", instrumentList, [55, 320, 559]]],
]);
/** SessionRejectReason by error code. */
const REASONS: Readonly<Record<number, number>> = { [-1021]: 10, [-1022]: 8, [-1102]: 1 };

function authenticate(logon: FixMessage, keys: ApiKeys): ApiKey {
  const key = keys.find(logon.required(Tag.username));
  if (key?.verifier.algorithm !== "ed25519") refuse(-2015, BAD_KEY);
  const payload = signedText(logon, [Tag.msgType, Tag.senderCompId, Tag.targetCompId, Tag.msgSeqNum, Tag.sendingTime]);
  if (!key.verifier.accepts({ payload, signature: logon.required(Tag.rawData) }))
    refuse(-1022, "Signature for this request is not valid.");
  return key;
}

function open(client: FixClient, logon: FixMessage): Conversation {
  checkLogon(logon);
  const wantsAll = optionalChoice(logon, Tag.responseMode, { 1: true, 2: false }) ?? true;
  const subscriptions = new Subscriptions();
  const meter = new Meter("MESSAGES", [10_000, 10, "SECOND"], client.parts.limitFactor);
  let kind: Kind | undefined = logon.flag(Tag.dropCopyFlag) ? "DropCopy" : undefined;
  let isAnswering = false;
  const answer = (message: FixMessage): void => {
    if (message.type === "XLQ") return sendLimits(client, message, meter, kind);
    const [needed, handler, tags] = REQUESTS.get(message.type) ?? refuse(-1020, "This operation is not supported.");
    checkEnvelope(message, tags);
    if ((kind ??= needed) !== needed) refuse(KINDS[kind], `Requested operation is not allowed in ${kind} sessions.`);
    try {
      isAnswering = true;
      handler(client, message, subscriptions);
    } finally {
      isAnswering = false;
    }
  };
  return {
    version: "FIX.4.4",
    store: new JournaledStore(client.parts),
    recovery: "none",
    logonFields: () => fieldsOf({ uuid: randomUUID() }),
    publish: subscriptions.publish,
    onMessage: (message) => {
      if (meter.add(1, Date.now()) > meter.limit)
        return client.session.logout(
          `Too many messages; current limit is '${meter.limit}' messages per '${meter.period}'.`,
        );
      const error = attempt(() => answer(message));
      if (error instanceof ApiError) client.send(SessionType.reject, rejectOf(message, error));
    },
    onChange: (change) => {
      const isWanted = kind !== "market data" && (wantsAll || (isAnswering && change.fill === undefined));
      if (isWanted && change.order instanceof SpotOrder)
        client.send("8", executionReport(change, change.order, client.exchange.spot.executions));
    },
  };
}

function checkLogon(logon: FixMessage): void {
  checkEnvelope(logon, LOGON, "5000");
  single(logon, Tag.beginString, /^FIX\.4\.4$/);
  single(logon, Tag.senderCompId, /^[\w-]{1,8}$/);
  choice(logon, Tag.encryptMethod, { 0: "none" });
  choice(logon, Tag.messageHandling, { 1: "unordered", 2: "sequential" });
  const seconds = logon.count(Tag.heartBtInt);
  if (seconds < 5 || seconds > 60) throw new MessageFault("wrongValue", Tag.heartBtInt);
  if (!logon.flag(Tag.resetSeqNumFlag) || logon.count(Tag.msgSeqNum) !== 1)
    refuse(
      -1175,
      "Continuation of sequence numbers to new session is currently unsupported. Sequence numbers must be reset for each new session.",
    );
}

/** Apart from the Logon, a message's age counts only if it has a RecvWindow. */
function checkEnvelope(message: FixMessage, tags: readonly number[], usualWindow?: string): void {
  for (const [tag] of message.fields)
    if (!HEADER.includes(tag) && !tags.includes(tag)) throw new MessageFault("foreignTag", tag);
  const window = optionalDecimal(message, Tag.recvWindow) ?? usualWindow;
  if (window !== undefined)
    checkWindow({ ageMs: Date.now() - message.time(Tag.sendingTime), windowMs: Number(window) });
}

function sendLimits(client: FixClient, query: FixMessage, messages: Meter, kind: Kind | undefined): void {
  const orders = kind === "market data" ? [] : client.parts.gateways[0].limits.ordersOf(client.key.account).meters;
  const limits = [messages, ...orders].map((meter): NamedFields => {
    const [limitResetInterval, unit] = meter.period.toLowerCase().split(" ");
    return {
      limitType: meter === messages ? 2 : 1,
      limitCount: meter.add(0, Date.now()),
      limitMax: meter.limit,
      limitResetInterval,
      limitResetIntervalResolution: unit[0],
    };
  });
  client.send("XLR", [{ reqId: query.required(Tag.reqId), noLimitIndicators: limits.length }, ...limits]);
}

function rejectOf(message: FixMessage, { code, message: text }: ApiError): NamedFields {
  return {
    refSeqNum: message.get(Tag.msgSeqNum),
    refMsgType: message.type,
    sessionRejectReason: REASONS[code] ?? 99,
    errorCode: code,
    text,
  };
}
