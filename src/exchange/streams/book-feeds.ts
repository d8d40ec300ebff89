import { DeltaWord } from "../../model/book-delta.ts";
import { RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import type { Broker } from "../../venues/broker/broker.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { VenueListener } from "../../venues/simulated/venue-source.ts";
import { depthOf, levelOf, touchOf, updateId } from "../market-views.ts";

/** The source of one stream's events. */
export interface Feed {
  /** Real time between two polls; 0 polls after every batch of events. */
  readonly everyMs: number;
  /** Emits what is new since the last poll. `now` is market time. */
  poll(now: number, emit: (event: object) => void): void;
  close?(): void;
}

export function depthDiffs(broker: Broker, market: BrokerMarket, everyMs: number): Feed {
  const changed = [new Set<number>(), new Set<number>()];
  // A suspension hides the whole book, and its end shows it again.
  const markAllLevels = (): void => {
    const { book } = market;
    for (const side of [Side.buy, Side.sell])
      for (let ticks = book.bestPriceTicks(side); ticks > 0; ticks = book.nextPriceTicks(side, ticks))
        changed[side].add(ticks);
  };
  const listener: VenueListener = {
    happened: (words, _doubles, at) => {
      if (words[at + DeltaWord.instrument] !== market.listed.index) return;
      if (words[at] === RecordKind.phaseEntered) markAllLevels();
      else if (words[at] >= RecordKind.orderAdded && words[at] <= RecordKind.orderExecuted)
        changed[words[at + DeltaWord.side]].add(words[at + DeltaWord.priceTicks]);
    },
  };
  broker.actor.listeners.add(listener);
  const close = (): void => broker.actor.listeners.remove(listener);
  const take = (side: Side): string[][] => {
    const prices = [...changed[side]].sort((one, other) => (side === Side.buy ? other - one : one - other));
    changed[side].clear();
    return prices.map((ticks) => levelOf(market, side, ticks));
  };
  return { ...depthUpdates(market, everyMs, () => ({ b: take(Side.buy), a: take(Side.sell) })), close };
}

export function partialDepth(market: BrokerMarket, { levels, everyMs }: Record<"levels" | "everyMs", number>): Feed {
  if (market.product === "spot") return { everyMs, poll: (_now, emit) => emit(depthOf(market, levels)) };
  return depthUpdates(market, everyMs, () => {
    const { bids, asks } = depthOf(market, levels);
    return { b: bids, a: asks };
  });
}

export function bookTicker(market: BrokerMarket): Feed {
  let [seen, last] = [-1, ""];
  return {
    everyMs: 0,
    poll: (now, emit) => {
      if (seen === market.sequence) return;
      seen = market.sequence;
      const { bidPrice: b, bidQty: B, askPrice: a, askQty: A } = touchOf(market);
      if (last === b + B + a + A) return;
      last = b + B + a + A;
      emit({
        ...(market.product === "usdm" && { e: "bookTicker", E: now, T: now }),
        u: updateId(market),
        s: market.symbol,
        b,
        B,
        a,
        A,
        ...contractFields(market),
      });
    },
  };
}

function depthUpdates(market: BrokerMarket, everyMs: number, levels: () => object): Feed {
  let pu = updateId(market);
  return {
    everyMs,
    poll: (E, emit) => {
      const [s, U, u] = [market.symbol, pu + 1, updateId(market)];
      if (u === pu) return;
      emit({
        e: "depthUpdate",
        E,
        ...(market.product === "spot" ? { s, U, u } : { T: E, s, U, u, pu }),
        ...levels(),
        ...contractFields(market),
      });
      pu = u;
    },
  };
}

/** `st` tells USD-M from COIN-M, which share their streams. */
export function contractFields({ product, symbol }: BrokerMarket): object | undefined {
  return product === "usdm" ? { ps: symbol, st: 1 } : undefined;
}
