import type { FixMessage } from "../../fix/message.ts";
import { MessageFault } from "../../fix/tags.ts";
import type { NamedFields } from "../../fix/trading-tags.ts";
import { Tag } from "../../fix/trading-tags.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { LevelChange } from "../market-watch.ts";
import { Side } from "../../model/side.ts";

export const EntryType = { bid: "0", offer: "1", trade: "2" } as const;
/** Symbols in all subscriptions of a connection. */
const STREAMS_MAX = 1_000;
const EVERY_MS = 20;

/** A connection's requests for market data. Each has a function for each symbol, which sends what is new. */
export class Subscriptions {
  readonly byId = new Map<string, readonly (() => void)[]>();
  #dueMs = 0;

  readonly publish = (): void => {
    if (performance.now() < this.#dueMs) return;
    this.#dueMs = performance.now() + EVERY_MS;
    for (const polls of this.byId.values()) for (const poll of polls) poll();
  };

  /** @returns the body of a MarketDataRequestReject, or undefined if there is room */
  refusalOf(mdReqId: string, symbols: number): NamedFields | undefined {
    if (this.byId.has(mdReqId)) return { mdReqId, mdReqRejReason: 1, text: "This MDReqID is in use." };
    if ([...this.byId.values()].flat().length + symbols <= STREAMS_MAX) return undefined;
    return { mdReqId, mdReqRejReason: 2, text: `A connection has at most ${STREAMS_MAX} subscriptions.` };
  }
}

/** What a MarketDataRequest asks for. @throws {MessageFault} */
export function wantedBy(request: FixMessage): { types: ReadonlySet<string>; instruments: FixMessage[] } {
  const [types, instruments] = [Tag.noMdEntryTypes, Tag.noRelatedSym].map((tag) => {
    if (request.count(tag) === 0) throw new MessageFault("wrongValue", tag);
    return request.group(tag);
  });
  return { types: new Set(types.map((entry) => entry.required(Tag.mdEntryType))), instruments };
}

export function entryTypeOf({ side }: LevelChange): string {
  return side === Side.buy ? EntryType.bid : EntryType.offer;
}

export function updateActionOf({ lots, isNew }: LevelChange): number {
  return lots === 0 ? 2 : Number(!isNew);
}

export function amountsOf(market: BrokerMarket, { ticks, lots }: Pick<LevelChange, "ticks" | "lots">): NamedFields {
  return { mdEntryPx: market.priceText(ticks), mdEntrySize: lots > 0 ? market.qtyText(lots) : undefined };
}

/** The group of a snapshot. */
export function bookEntries(market: BrokerMarket, levels: readonly LevelChange[]): NamedFields[] {
  return [
    { noMdEntries: levels.length },
    ...levels.map((level) => ({ mdEntryType: entryTypeOf(level), ...amountsOf(market, level) })),
  ];
}
