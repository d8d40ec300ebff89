import type { IngestAlarm } from "../model/alarm.ts";
import type { DeskListing } from "../model/listing.ts";
import type { AlertCause } from "./alert-book.ts";
import type { Nanos } from "../../core/units.ts";
import { dueSinceNs, venueDueSinceNs } from "./market-pauses.ts";
import { aboutMarket } from "./market-text.ts";

interface FedDesk {
  readonly listing: DeskListing;
  /** By market. */
  readonly references: readonly { readonly updatedNs: Nanos }[];
}

/** Turns the ingest's provider alarms into alerts: one alarm raises an alert, and another resolves it. */
export class FeedAlerts {
  readonly #desk: FedDesk;
  readonly #listing: DeskListing;
  readonly #raise: (cause: AlertCause) => void;
  readonly #down = new Set<number>();
  /** By provider: when its connection was last back. */
  readonly #upNs = new Map<number, Nanos>();
  readonly #degraded = new Set<number>();
  /** Providers whose venue has its data from another one. */
  readonly #replaced = new Set<number>();

  constructor(desk: FedDesk, raise: (cause: AlertCause) => void) {
    this.#desk = desk;
    this.#listing = desk.listing;
    this.#raise = raise;
  }

  onAlarm(alarm: IngestAlarm, nowNs: Nanos): void {
    if (this.#isExcused(alarm, nowNs)) return;
    switch (alarm.kind) {
      case "providerDown":
        this.#down.add(alarm.provider);
        this.#raise({
          name: "providerDown",
          subject: this.#nameOf(alarm.provider),
          detail: "the desk reconnects by itself",
          isOver: () => this.#isBack(alarm.provider),
        });
        break;
      case "providerUp":
        this.#down.delete(alarm.provider);
        this.#upNs.set(alarm.provider, nowNs);
        break;
      case "providerDegraded":
        this.#begin("providerDegraded", this.#degraded, alarm.provider, alarm.reason);
        break;
      case "providerRecovered":
        this.#degraded.delete(alarm.provider);
        break;
      case "failedOver":
        if (alarm.isBack) this.#replaced.delete(alarm.to);
        else this.#begin("feedFailedOver", this.#replaced, alarm.from, `to ${this.#nameOf(alarm.to)}`);
        break;
      case "bookLost":
        this.#raise({ name: "bookLost", ...aboutMarket(this.#desk, alarm.market), detail: alarm.reason });
        break;
      case "tradesMissed": {
        const detail = `the trades numbered ${alarm.first} to ${alarm.last} are missing`;
        this.#raise({ name: "tradesMissed", ...aboutMarket(this.#desk, alarm.market), detail });
      }
    }
  }

  /** A feed that stays away after the pause raises `feedStale`. */
  #isExcused(alarm: IngestAlarm, nowNs: Nanos): boolean {
    if (alarm.kind === "bookLost") return nowNs < dueSinceNs(this.#listing.markets[alarm.market], nowNs);
    // Each of a desk's venues is its own provider.
    const isLoss = alarm.kind === "providerDown" || alarm.kind === "providerDegraded";
    return (
      isLoss && alarm.provider in this.#listing.venues && nowNs < venueDueSinceNs(this.#listing, alarm.provider, nowNs)
    );
  }

  /** A dead provider may still accept connections, so it is back only once a price has come. */
  #isBack(provider: number): boolean {
    if (this.#down.has(provider)) return false;
    const upNs = this.#upNs.get(provider) ?? -Infinity;
    const markets = this.#listing.markets.filter(({ venue }) => venue === provider);
    return markets.length === 0 || markets.some(({ number }) => this.#desk.references[number].updatedNs >= upNs);
  }

  #begin(name: AlertCause["name"], providers: Set<number>, provider: number, detail: string): void {
    providers.add(provider);
    this.#raise({ name, subject: this.#nameOf(provider), detail, isOver: () => !providers.has(provider) });
  }

  #nameOf(provider: number): string {
    return this.#listing.venues.at(provider) ?? `provider ${provider}`;
  }
}
