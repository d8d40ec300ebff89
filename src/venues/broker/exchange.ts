import { assert } from "../../core/assert.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Actor, ActorContext } from "../../kernel/actor.ts";
import type { Kernel } from "../../kernel/kernel.ts";
import { CommandWord } from "../../model/command.ts";
import { RecordKind } from "../../model/record.ts";
import { readStructured } from "../../model/structured.ts";
import type { VenueActor } from "../simulated/venue-actor.ts";
import { smaller } from "./amount.ts";
import { attempt, refuse } from "./api-error.ts";
import type { Broker, BrokerSite, BrokerTerms, MarketClock } from "./broker.ts";
import type { Incident } from "./incidents.ts";
import { INCIDENTS, moveMargin } from "./incidents.ts";
import type { Values } from "./params.ts";
import { Params } from "./params.ts";
import type { SpotAccount } from "./spot/spot-account.ts";
import { SPOT_ACTIONS } from "./spot/spot-actions.ts";
import { SpotBroker } from "./spot/spot-broker.ts";
import { reopenDue, REOPENING_TAG } from "./suspension.ts";
import { markToMarket } from "./usdm/mark-to-market.ts";
import type { UsdmAccount } from "./usdm/usdm-account.ts";
import { USDM_ACTIONS } from "./usdm/usdm-actions.ts";
import type { UsdmTerms } from "./usdm/usdm-broker.ts";
import { UsdmBroker } from "./usdm/usdm-broker.ts";

export type Action = keyof typeof SPOT_ACTIONS | keyof typeof USDM_ACTIONS | "transfer";

/** An input of the journal, addressed to the venue of its product. It holds no key and no signature. */
export type ExchangeInput =
  | { readonly account: string; readonly action: Action; readonly params: Values }
  | { readonly account: string; readonly incident: Incident; readonly params: Values }
  | { readonly open: string; readonly holds?: BrokerTerms["balances"] | undefined }
  | { readonly epochMs: number; readonly pace: number };

export interface Client {
  readonly spot: SpotAccount;
  readonly usdm: UsdmAccount | undefined;
}

export interface ExchangeTerms {
  readonly spot: BrokerTerms & { readonly venue: string };
  readonly usdm?: (UsdmTerms & { readonly venue: string }) | undefined;
}

/** A timer tag that the venue does not use. */
const SECOND_TAG = -(1 << 30);

/** The deterministic part of `tradeswarm exchange`: clients' accounts, in front of one or two simulated venues. */
export class Exchange implements MarketClock {
  readonly spot: SpotBroker;
  readonly usdm: UsdmBroker | undefined;
  readonly clients = new Map<string, Client>();
  /** Unix time at kernel time 0. A restart moves it forward by the downtime. */
  epochMs = 0;
  pace = 1;
  /** The input that was handled last, and its response: a payload or an `ApiError`. */
  handled: ExchangeInput | undefined;
  response: object = {};
  /** The input that arrives next, if the caller knows it. This saves decoding it. */
  expected: ExchangeInput | undefined;
  readonly #kernel: Kernel;
  readonly #house: number;

  constructor(terms: ExchangeTerms, venues: readonly VenueActor[], kernel: Kernel) {
    this.#kernel = kernel;
    this.#house = venues[0].venue.ledger.openAccount();
    const siteOf = (name: string): BrokerSite => {
      const actor = venues.find(({ venue }) => venue.name === name);
      assert(actor !== undefined, "the scenario check has found the exchange's venues");
      return { actor, house: this.#house, clock: this };
    };
    this.spot = new SpotBroker("spot", siteOf(terms.spot.venue), terms.spot);
    this.usdm = terms.usdm && new UsdmBroker(siteOf(terms.usdm.venue), terms.usdm, this.spot);
  }

  get now(): number {
    return this.epochMs + Math.floor(this.#kernel.nowNs / NS_PER_MILLISECOND);
  }

  /** The actor to run in a venue's place. Broker and venue share their events, which makes each request atomic. */
  front(venue: VenueActor): Actor {
    const broker = [this.spot, this.usdm].find((each) => each?.actor === venue);
    if (broker === undefined) return venue;
    const awaitSecond = (context: ActorContext): unknown => context.setTimer(context.nowNs + NS_PER_SECOND, SECOND_TAG);
    return {
      onStart: (context) => {
        broker.link.context = context;
        venue.onStart(context);
        if (broker instanceof UsdmBroker) awaitSecond(context);
      },
      onMessage: (context, words, at) => {
        if (words[at] === RecordKind.structured && context.sender < 0) {
          const input = (this.handled = this.expected ?? (readStructured(words, at) as ExchangeInput));
          this.expected = undefined;
          this.response = attempt(() => this.#handle(broker, input));
        } else {
          if (words[at] === RecordKind.submitOrder || words[at] === RecordKind.replaceOrder)
            broker.markets.at(words[at + CommandWord.instrument])?.fitToGrid(words, at);
          venue.onMessage(context, words, at);
        }
        broker.settle();
      },
      onTimer: (context, tag) => {
        if (tag === SECOND_TAG && broker instanceof UsdmBroker) {
          markToMarket(broker);
          awaitSecond(context);
        } else if (tag === REOPENING_TAG) reopenDue(broker, context.nowNs);
        else venue.onTimer(context, tag);
        broker.settle();
      },
    };
  }

  #handle(broker: Broker, input: ExchangeInput): object {
    if ("epochMs" in input) {
      ({ epochMs: this.epochMs, pace: this.pace } = input);
      return {};
    }
    if ("open" in input) return this.#open(input.open, input.holds);
    const client = this.clients.get(input.account);
    assert(client !== undefined, "a request comes from an open account");
    const params = new Params(input.params);
    if ("incident" in input) {
      INCIDENTS[input.incident]({ broker, client, clients: this.clients.values(), params });
      return {};
    }
    if (input.action === "transfer") return this.#transfer(client, params);
    if (broker instanceof UsdmBroker && client.usdm)
      return USDM_ACTIONS[input.action as keyof typeof USDM_ACTIONS]({ broker, account: client.usdm, params });
    return SPOT_ACTIONS[input.action as keyof typeof SPOT_ACTIONS]({ broker: this.spot, account: client.spot, params });
  }

  #open(name: string, holds: BrokerTerms["balances"] | undefined): object {
    const { ledger } = this.spot.actor.venue;
    for (let asset = 0; asset < ledger.assets; asset++) ledger.grantCredit(this.#house, asset, ledger.unissued(asset));
    this.clients.set(name, { spot: this.spot.openAccount(holds), usdm: this.usdm?.openAccount(holds) });
    return {};
  }

  /** Moves the margin asset between a client's spot and futures wallets. */
  #transfer({ spot, usdm }: Client, params: Params): object {
    const isDeposit =
      (params.matching("type", /^(MAIN_UMFUTURE|UMFUTURE_MAIN)$/) ?? params.missing("type")) === "MAIN_UMFUTURE";
    const amount = params.amount("amount") || params.missing("amount");
    if (usdm === undefined || params.text("asset") !== usdm.asset) return params.invalid("asset");
    const balance = spot.balance(usdm.asset);
    if (amount > (isDeposit ? balance.free : smaller(usdm.available, usdm.crossWallet)))
      refuse(-5013, "Asset transfer failed: insufficient balance");
    const change = isDeposit ? amount : -amount;
    if (this.usdm) moveMargin(this.usdm, usdm, change);
    const type = isDeposit ? "MAIN_UMFUTURE" : "UMFUTURE_MAIN";
    return { tranId: this.spot.move(spot, { type, asset: usdm.asset, change: -change }) };
  }
}
