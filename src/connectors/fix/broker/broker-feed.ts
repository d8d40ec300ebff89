import { messageOf } from "../../../agents/guard/isolation.ts";
import { printable } from "../../../core/printable.ts";
import type { FixMessage } from "../../../fix/message.ts";
import { orFault } from "../../../fix/session-checks.ts";
import { MessageFault } from "../../../fix/tags.ts";
import type { ExchangeKeys } from "../../connector.ts";
import type { FeedText, TextLevel } from "../../feeds/feed-text.ts";
import { readFeedText } from "../../feeds/feed-text.ts";
import type { FeedLine, FeedLineOptions, LiveSource } from "../../feeds/live-source.ts";
import { Tag } from "../../../fix/trading-tags.ts";
import { Type } from "../message-types.ts";
import { FixLink } from "../fix-link.ts";
import type { FixRoute } from "../fix-profile.ts";
import { amountIn } from "../fix-symbols.ts";
import { fieldsByTag } from "../logon-terms.ts";
import { requestId } from "../order-entry.ts";
import type { Dialect } from "../reports.ts";

const [BID, OFFER, TRADE] = ["0", "1", "2"];
const [SUBSCRIBE, UNSUBSCRIBE] = [1, 2];
const [NEW, DELETE] = ["0", "2"];
const TAKERS = new Map<string | undefined, "buy" | "sell">([
  ["1", "buy"],
  ["2", "sell"],
  ["BUY", "buy"],
  ["SELL", "sell"],
]);

const REFUSED = "the broker refuses its prices: check the contract's month, fix.symbols and your market data rights";

interface Subscription {
  readonly options: FeedLineOptions;
  id?: string | undefined;
  sequence: number;
  /** The last one that was logged. */
  failure?: string;
}

/** A broker's books by price, and its trades. They have a session of their own, which keeps no numbers. */
export function brokerFeed({ route, symbols }: Dialect, keys: () => ExchangeKeys): LiveSource {
  const {
    host = route.host,
    port = route.port,
    senderCompId = `${route.senderCompId}-MD`,
    targetCompId = route.targetCompId,
  } = route.marketData ?? {};
  const own: FixRoute = { ...route, host, port, senderCompId, targetCompId, numbers: "reset" };
  const session = new PriceSession({ route: own, symbols }, keys);
  const name = `fix://${host}:${port}`;
  return {
    rules: {
      book: { goesOn: "one" },
      trades: { goesOn: "unnumbered" },
      start: "asked",
      isUnordered: false,
      countsFrames: false,
    },
    providers: [{ stream: name, snapshots: name }],
    createLines: (providers) => providers.map((options) => session.lineOf({ options, sequence: 0 })),
    read: readFeedText,
    explain: () => "check the instrument's tick, and its priceScale in fix.symbols",
  };
}

class PriceSession {
  readonly #dialect: Dialect;
  readonly #keys: () => ExchangeKeys;
  readonly #open = new Set<Subscription>();
  readonly #lines = new Set<Subscription>();
  #link: FixLink | undefined;

  constructor(dialect: Dialect, keys: () => ExchangeKeys) {
    this.#dialect = dialect;
    this.#keys = keys;
  }

  lineOf(line: Subscription): FeedLine {
    this.#lines.add(line);
    return {
      open: () => void this.#join(line).catch((error: unknown) => this.#lose(line, messageOf(error))),
      close: () => this.#leave(line),
      tick: () => undefined,
      requestSnapshot: () => {
        this.#request(line, UNSUBSCRIBE);
        line.id = requestId();
        this.#request(line, SUBSCRIBE);
        return Promise.resolve();
      },
      end: () => {
        this.#leave(line);
        this.#lines.delete(line);
        if (this.#lines.size > 0) return;
        void this.#link?.close();
        this.#link = undefined;
      },
    };
  }

  async #join(line: Subscription): Promise<void> {
    this.#open.add(line);
    this.#link ??= new FixLink({
      route: this.#dialect.route,
      keys: this.#keys(),
      onMessage: (message) => this.#onMessage(message),
    });
    this.#link.listener = {
      onNotice: (text) => line.options.log(printable(text)),
      onLost: (reason) => {
        for (const each of this.#open) this.#lose(each, reason);
      },
    };
    await this.#link.open();
    if (this.#open.has(line)) line.options.onUp();
  }

  #leave(line: Subscription): void {
    this.#request(line, UNSUBSCRIBE);
    line.id = undefined;
    this.#open.delete(line);
  }

  #lose(line: Subscription, reason: string): void {
    if (!this.#open.has(line)) return;
    this.#leave(line);
    if (reason !== line.failure) line.options.log(printable(reason));
    line.failure = reason;
    line.options.onDown();
  }

  #request({ id, options }: Subscription, type: number): void {
    if (id === undefined || this.#link?.isUp !== true) return;
    const { [Tag.symbol]: name = "[N/A]", ...others } = this.#dialect.symbols.tagsOf(options.symbol);
    this.#link.send(Type.marketDataRequest, [
      ...fieldsByTag({
        [Tag.mdReqId]: id,
        [Tag.subscriptionRequestType]: type,
        [Tag.marketDepth]: 0,
        [Tag.mdUpdateType]: 1,
        [Tag.noMdEntryTypes]: 3,
      }),
      ...[BID, OFFER, TRADE].map((kind) => [Tag.mdEntryType, kind] as const),
      [Tag.noRelatedSym, 1],
      [Tag.symbol, name],
      ...fieldsByTag(others),
    ]);
  }

  #onMessage(message: FixMessage): void {
    const id = message.get(Tag.mdReqId);
    const line = id === undefined ? undefined : [...this.#open.values()].find((each) => each.id === id);
    if (line === undefined) return;
    if (message.type === Type.marketDataReject) {
      if (line.failure !== REFUSED)
        this.#link?.notice(`${line.options.symbol}: ${message.get(Tag.text) ?? "no reason given"}`);
      line.id = undefined;
      return this.#lose(line, REFUSED);
    }
    const texts = orFault(() => this.#textsOf(message, line));
    if (texts instanceof MessageFault) return this.#lose(line, `prices cannot be read: ${texts.message}`);
    for (const text of texts) line.options.onText(JSON.stringify(text));
  }

  #textsOf(message: FixMessage, line: Subscription): FeedText[] {
    const entries = Map.groupBy(message.group(Tag.noMdEntries), (entry) => entry.required(Tag.mdEntryType));
    const levelOf = (entry: FixMessage): TextLevel => [
      this.#dialect.symbols.priceIn(entry, Tag.mdEntryPx, line.options.symbol),
      entry.get(Tag.mdUpdateAction) === DELETE ? "0" : amountIn(entry, Tag.mdEntrySize),
    ];
    const [bids, asks] = [BID, OFFER].map((side) => entries.get(side)?.map(levelOf) ?? []);
    if (message.type === Type.snapshot) {
      const byPrice = ([one]: TextLevel, [other]: TextLevel): number => Number(one) - Number(other);
      return [
        {
          kind: "bookSnapshot",
          sequence: ++line.sequence,
          bids: bids.toSorted(byPrice).toReversed(),
          asks: asks.toSorted(byPrice),
        },
      ];
    }
    const trades = (entries.get(TRADE) ?? [])
      .filter((entry) => entry.get(Tag.mdUpdateAction) === NEW)
      .map((entry): FeedText => {
        const [price, qty] = levelOf(entry);
        const taker = TAKERS.get(entry.get(Tag.aggressorSide) ?? entry.get(Tag.mdEntryOriginator));
        return {
          kind: "trade",
          tradeId: entry.get(Tag.mdEntryId) ?? requestId(),
          sequence: 0,
          firstSequence: 0,
          price,
          qty,
          taker,
        };
      });
    return bids.length + asks.length === 0
      ? trades
      : [...trades, { kind: "bookDelta", sequence: ++line.sequence, bids, asks }];
  }
}
