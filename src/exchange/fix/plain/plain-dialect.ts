import { hash } from "node:crypto";
import { globSync } from "node:fs";
import { join } from "node:path";
import type { Dictionary } from "../../../fix/dictionary.ts";
import type { FixMessage } from "../../../fix/message.ts";
import { FIX_VERSIONS } from "../../../fix/tags.ts";
import { fieldsOf, Tag } from "../../../fix/trading-tags.ts";
import { encodeFields } from "../../../fix/wire.ts";
import { ApiError, attempt, refuse } from "../../../venues/broker/api-error.ts";
import type { ApiKey, ApiKeys } from "../../api-keys.ts";
import type { Change } from "../client-orders.ts";
import { belongsTo, isTriggering } from "../client-orders.ts";
import type { AcceptorParts, Conversation, Dialect, FixClient } from "../fix-client.ts";
import { optionalChoice } from "../read-fields.ts";
import { LastingStore } from "../stores.ts";
import { Subscriptions } from "../subscriptions.ts";
import { marketData } from "./market-data.ts";
import { cancelOrReplace, place } from "./orders.ts";
import { collateral, massStatus, positions, status } from "./queries.ts";
import type { Call } from "./reports.ts";
import { executionReport } from "./reports.ts";

const OF_FIX_42 = { D: place, F: cancelOrReplace, G: cancelOrReplace, H: status, V: marketData };
const OF_LATER = { ...OF_FIX_42, AF: massStatus, AN: positions, BB: collateral };
/** For each account. */
const SESSIONS_MAX = 100;

/** A broker that keeps to the standard. Its sessions go on while their clients are away. */
export class PlainDialect implements Dialect {
  readonly #parts: AcceptorParts;
  readonly #dictionary: Dictionary | undefined;
  readonly #folder: string;
  readonly #stores = new Map<string, LastingStore>();
  readonly #connected = new Map<LastingStore, FixClient>();

  constructor(parts: AcceptorParts, dictionary: Dictionary | undefined) {
    this.#parts = parts;
    this.#dictionary = dictionary;
    this.#folder = join(parts.session.directory.path, "fix");
    for (const file of globSync("*.jsonl", { cwd: this.#folder }))
      this.#stores.set(file, LastingStore.read(parts, join(this.#folder, file)));
  }

  authenticate(logon: FixMessage, keys: ApiKeys): ApiKey {
    const key = keys.findBySecret(logon.get(Tag.password) ?? logon.get(Tag.rawData) ?? "");
    if (key && (logon.get(Tag.username) ?? key.apiKey) === key.apiKey) return key;
    refuse(-2015, "Wrong user name or password: send a key's secret as Password (554) or RawData (96).");
  }

  open(client: FixClient, logon: FixMessage): Conversation {
    const version =
      FIX_VERSIONS.find((each) => each === logon.get(Tag.beginString)) ??
      refuse(-1020, `BeginString must be one of ${FIX_VERSIONS.join(", ")}.`);
    optionalChoice(logon, Tag.encryptMethod, { 0: "none" });
    this.#dictionary?.check(logon);
    const { account } = client.key;
    const file = `${hash("sha256", client.name).slice(0, 32)}.jsonl`;
    if (
      !this.#stores.has(file) &&
      [...this.#stores.values()].filter(({ owner }) => owner.account === account).length >= SESSIONS_MAX
    )
      refuse(-1034, `An account has at most ${SESSIONS_MAX} sessions. Use an earlier SenderCompID.`);
    const store =
      this.#stores.get(file) ??
      new LastingStore(this.#parts, join(this.#folder, file), { version: 1, account, fixVersion: version });
    this.#stores.set(file, store);
    this.#connected.set(store, client);
    const subscriptions = new Subscriptions();
    const call = { ...store.owner, exchange: client.exchange, client, subscriptions };
    return {
      version,
      store,
      recovery: "resend",
      check: (message) => this.#dictionary?.check(message),
      onMessage: (message) => answer({ ...call, message }),
      onClose: () => this.#connected.delete(store),
      publish: subscriptions.publish,
    };
  }

  /** @returns whether the order's account has a session */
  report(change: Change): boolean {
    const {
      session: { exchange },
      faults,
    } = this.#parts;
    if (isTriggering(change)) return false;
    let isReported = false;
    for (const store of this.#stores.values()) {
      if (!belongsTo(change.order, exchange.clients.get(store.owner.account))) continue;
      isReported = true;
      const client = this.#connected.get(store);
      const body = fieldsOf({
        ...executionReport({ ...store.owner, exchange }, change),
        ...client?.cancelIdsOf(change),
      });
      if (client?.session.isOpen && !faults.take("skip-ids", "fix@report")) {
        client.session.send("8", body);
        if (faults.take("duplicates", "fix@report")) client.session.send("8", body, fieldsOf({ possResend: "Y" }));
      } else store.append({ type: "8", header: "", body: encodeFields(body), timeMs: Date.now() });
    }
    return isReported;
  }
}

function answer(call: Call): void {
  const { message, client, fixVersion } = call;
  const handlers: Readonly<Record<string, (call: Call) => void>> = fixVersion === "FIX.4.2" ? OF_FIX_42 : OF_LATER;
  const reject = (businessRejectReason: number, text: string): void =>
    client.send("j", { refSeqNum: message.get(Tag.msgSeqNum), refMsgType: message.type, businessRejectReason, text });
  if (!Object.hasOwn(handlers, message.type)) return reject(3, "Unsupported Message Type");
  const refusal = attempt(() => handlers[message.type](call));
  if (refusal instanceof ApiError) reject(0, refusal.message);
}
