import type { Broker } from "../../venues/broker/broker.ts";
import type { Connection } from "../connection.ts";
import { frameOf } from "../connection.ts";
import type { Faults } from "../faults.ts";
import { inMilliseconds } from "../time-unit.ts";
import type { Feed } from "./book-feeds.ts";
import { feedOf } from "./feeds.ts";

export interface Subscriber {
  readonly connection: Connection;
  /** Whether events are wrapped in `{stream, data}`. */
  isCombined: boolean;
}

interface Topic {
  /** Such as `spot/btcusdt@trade`. */
  readonly name: string;
  readonly stream: string;
  readonly feed: Feed;
  readonly subscribers: Set<Subscriber>;
  dueMs: number;
}

/** The market streams that have subscribers. Each event is encoded once for all of them. */
export class MarketStreams {
  readonly #faults: Faults;
  readonly #topics = new Map<string, Topic>();
  readonly #events: object[] = [];
  readonly #collect = (event: object): unknown => this.#events.push(event);

  constructor(faults: Faults) {
    this.#faults = faults;
  }

  /** @returns a function that unsubscribes; undefined if there is no such stream */
  subscribe(broker: Broker, stream: string, subscriber: Subscriber): (() => void) | undefined {
    const name = `${broker.markets[0].product}/${stream}`;
    const feed = this.#topics.get(name)?.feed ?? feedOf(broker, stream);
    if (feed === undefined) return undefined;
    const topic = this.#topics.get(name) ?? { name, stream, feed, subscribers: new Set(), dueMs: 0 };
    this.#topics.set(name, topic);
    topic.subscribers.add(subscriber);
    return () => {
      if (!topic.subscribers.delete(subscriber) || topic.subscribers.size > 0) return;
      this.#topics.delete(name);
      feed.close?.();
    };
  }

  publish(now: number): void {
    const realMs = performance.now();
    for (const topic of this.#topics.values()) {
      const { feed } = topic;
      if (realMs < topic.dueMs) continue;
      if (feed.everyMs > 0) topic.dueMs = realMs - (realMs % feed.everyMs) + feed.everyMs;
      feed.poll(now, this.#collect);
      if (this.#events.length > 0) this.#send(topic, this.#events.splice(0));
    }
  }

  #send({ name, stream, subscribers }: Topic, events: readonly object[]): void {
    const texts = events.flatMap((event) => {
      if (this.#faults.take("skip-ids", name)) return [];
      const text = JSON.stringify(event);
      return this.#faults.take("duplicates", name) ? [text, text] : text;
    });
    const framesByForm: (string | undefined)[] = [];
    for (const { connection, isCombined } of subscribers) {
      const { timeUnit } = connection;
      const form = Number(isCombined) + (timeUnit === inMilliseconds ? 0 : 2);
      connection.send(
        (framesByForm[form] ??= texts
          .map((text) => (isCombined ? combinedFrame(stream, timeUnit(text)) : frameOf(timeUnit(text))))
          .join("")),
      );
    }
  }
}

export function combinedFrame(stream: string, json: string): string {
  return frameOf(`{"stream":${JSON.stringify(stream)},"data":${json}}`);
}
