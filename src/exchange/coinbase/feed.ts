import { z } from "zod";
import { Side } from "../../model/side.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import { parseJson } from "../../venues/broker/params.ts";
import type { PublicTrade } from "../../venues/broker/tape.ts";
import type { Connection } from "../connection.ts";
import { frameOf } from "../connection.ts";
import type { GatewayParts } from "../gateway.ts";
import { depthOf } from "../market-views.ts";
import { MarketWatch } from "../market-watch.ts";
import { findProduct, isoOf, productIdOf } from "./conventions.ts";

const EVERY_MS = { level2: 0, level2_batch: 50, matches: 0, heartbeat: 1_000 };
const channel = z.enum(["level2", "level2_batch", "matches", "heartbeat"]);
const productIds = z.array(z.string()).default([]);
const request = z.object({
  type: z.enum(["subscribe", "unsubscribe"]),
  product_ids: productIds,
  channels: z.array(
    z.union([
      channel.transform((name) => ({ name, product_ids: [] })),
      z.object({ name: channel, product_ids: productIds }),
    ]),
  ),
  signature: z.string().optional(),
});

interface Topic {
  readonly name: z.output<typeof channel>;
  readonly watch: MarketWatch;
  dueMs: number;
}

/** One connection to Coinbase Exchange's public WebSocket feed. */
export class CoinbaseFeed {
  readonly #connection: Connection;
  readonly #parts: GatewayParts;
  readonly #topics = new Map<string, Topic>();

  constructor(connection: Connection, parts: GatewayParts) {
    this.#connection = connection;
    this.#parts = parts;
  }

  onMessage(text: string): void {
    const fail = (reason: string): void => this.#send({ type: "error", message: "Failed to subscribe", reason });
    const { data } = request.safeParse(parseJson(text));
    if (data === undefined)
      return fail(`expected subscribe or unsubscribe, with the channels ${channel.options.join(", ")}`);
    const named = new Map<string, Topic>();
    for (const { name, product_ids: own } of data.channels) {
      if (name === "level2" && data.type === "subscribe" && data.signature === undefined)
        return fail("level2 requires authentication");
      for (const id of new Set([...own, ...data.product_ids])) {
        const market = findProduct(this.#parts.session.exchange, id);
        if (market === undefined) return fail(`${id} is not a valid product`);
        named.set(`${name} ${id}`, { name, watch: new MarketWatch(market, Infinity), dueMs: 0 });
      }
    }
    for (const [key, topic] of named) {
      if (data.type === "unsubscribe") this.#topics.delete(key);
      else this.#topics.set(key, topic);
    }
    const channels = [...Map.groupBy(this.#topics.values(), ({ name }) => name)].map(([name, topics]) => ({
      name,
      product_ids: topics.map(({ watch }) => productIdOf(watch.market)),
    }));
    this.#send({ type: "subscriptions", channels });
    if (data.type === "subscribe") for (const topic of named.values()) this.#begin(topic);
  }

  publish(): void {
    for (const topic of this.#topics.values()) {
      if (performance.now() < topic.dueMs || !this.#connection.isOpen) continue;
      const { name, watch } = topic;
      const { market } = watch;
      topic.dueMs = performance.now() + EVERY_MS[name];
      if (name === "matches") for (const trade of watch.trades()) this.#sendTrade("match", market, trade);
      else if (name === "heartbeat")
        this.#send({
          ...this.#head(name, market),
          sequence: market.sequence,
          last_trade_id: market.tape.trades.at(-1)?.id ?? 0,
        });
      else this.#sendChanges(watch);
    }
  }

  #begin({ name, watch }: Topic): void {
    const { market } = watch;
    const last = market.tape.trades.at(-1);
    if (name === "matches" && last) this.#sendTrade("last_match", market, last);
    if (!name.startsWith("level2")) return;
    const { bids, asks } = depthOf(market, watch.snapshot().length);
    this.#send({ ...this.#head("snapshot", market), bids, asks });
  }

  /** These messages have no numbers, so one can only be lost together with its connection. */
  #sendChanges(watch: MarketWatch): void {
    const { market } = watch;
    const changes = watch
      .changes()
      .map(({ side, ticks, lots }) => [
        side === Side.buy ? "buy" : "sell",
        market.priceText(ticks),
        market.qtyText(lots),
      ]);
    if (changes.length === 0) return;
    const [{ faults }, name] = [this.#parts, `coinbase/${market.symbol.toLowerCase()}@depth`];
    if (faults.take("skip-ids", name)) return this.#connection.webSocket.terminate();
    const update = { ...this.#head("l2update", market), changes };
    this.#send(update);
    if (faults.take("duplicates", name)) this.#send(update);
  }

  /** Its side is the maker's. */
  #sendTrade(type: string, market: BrokerMarket, { id, time, ticks, lots, isBuyerMaker }: PublicTrade): void {
    this.#send({
      ...this.#head(type, market, time),
      trade_id: id,
      side: isBuyerMaker ? "buy" : "sell",
      price: market.priceText(ticks),
      size: market.qtyText(lots),
    });
  }

  #head(type: string, market: BrokerMarket, timeMs = this.#parts.session.now): object {
    return { type, product_id: productIdOf(market), time: isoOf(timeMs) };
  }

  #send(message: object): void {
    this.#connection.send(frameOf(JSON.stringify(message)));
  }
}
