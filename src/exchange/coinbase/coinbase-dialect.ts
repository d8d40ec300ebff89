import type { FixMessage } from "../../fix/message.ts";
import { Tag } from "../../fix/trading-tags.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { ApiKey, ApiKeys } from "../api-keys.ts";
import { isTriggering } from "../fix/client-orders.ts";
import type { Conversation, Dialect, FixClient } from "../fix/fix-client.ts";
import { optionalChoice, signedText, single } from "../fix/read-fields.ts";
import { JournaledStore } from "../fix/stores.ts";
import { keyOf, perSecond } from "./conventions.ts";
import { OrderEntry } from "./order-entry.ts";

/** Coinbase Exchange's order entry, on the spot market. */
export const COINBASE: Dialect = { authenticate, open };

const SIGNED_TAGS = [Tag.sendingTime, Tag.msgType, Tag.msgSeqNum, Tag.senderCompId, Tag.targetCompId, Tag.password];

function authenticate(logon: FixMessage, keys: ApiKeys): ApiKey {
  const [apiKey, passphrase, signature] = [Tag.username, Tag.password, Tag.rawData].map((tag) => logon.required(tag));
  single(logon, Tag.beginString, /^FIXT\.1\.1$/);
  single(logon, Tag.defaultApplVerId, /^9$/);
  single(logon, Tag.msgSeqNum, /^1$/);
  single(logon, Tag.sendingTime, /\.\d{3}$/);
  if (logon.get(Tag.senderCompId) !== apiKey) refuse(-2015, "SenderCompID must be the API key");
  return keyOf(keys, { apiKey, passphrase, signature, payload: signedText(logon, SIGNED_TAGS) });
}

function open(client: FixClient, logon: FixMessage): Conversation {
  if (logon.count(Tag.heartBtInt) > 30) refuse(-1130, "HeartBtInt must be at most 30");
  if (logon.get(Tag.resetSeqNumFlag) === "N" || logon.flag(Tag.dropCopyFlag))
    refuse(-1020, "This stand-in neither resumes sessions nor serves drop copies");
  const cancels = optionalChoice(logon, Tag.cancelOrdersOnDisconnect, { S: "session", Y: "profile", N: undefined });
  const entry = new OrderEntry(
    client,
    optionalChoice(logon, Tag.defaultSelfTradeType, { N: "EXPIRE_TAKER", Q: "EXPIRE_BOTH" }) ?? "DECREMENT",
  );
  const meter = perSecond(100, client.parts);
  client.countsOrders = false;
  return {
    version: "FIXT.1.1",
    store: new JournaledStore(client.parts),
    recovery: "resend",
    onMessage: (message) => {
      const count = meter.add(1, Date.now());
      if (count > 2 * meter.limit) client.session.logout("Rate limit exceeded");
      else if (count > meter.limit) entry.reject(message, 1, "Rate limit exceeded");
      else entry.answer(message);
    },
    onChange: (change) => change.order.market.product === "spot" && !isTriggering(change) && entry.report(change),
    onClose: () => cancels && entry.cancelAll(cancels),
  };
}
