import type { Listeners } from "../../core/listeners.ts";
import { EVERY_INSTRUMENT, OverheardWord } from "../../model/command.ts";
import type { Listed } from "../../model/listing.ts";
import { RecordKind, recordKindName } from "../../model/record.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { World } from "../../world/world.ts";
import { accountNames } from "./account-names.ts";
import type { Decision } from "./desk-decisions.ts";
import { decisionsIn, denialOf } from "./desk-decisions.ts";
import { valueFill, watchFills } from "./desk-fills.ts";
import { decodeRecord, hasInstrument } from "./record-decoder.ts";
import type { EventDraft, EventHeader, RunEventKind, RunEventSource, RunEvent } from "./run-event.ts";
import { deskSampleOf } from "./run-state.ts";
import { watchBehaviour } from "./watch-behaviour.ts";

type Header = { -readonly [Name in keyof EventHeader]: EventHeader[Name] };

/** Listens to the raw sources of a world, publishes the header of each event, and decodes the rest on request. */
export class EventTaps {
  readonly #world: World;
  readonly #publish: (header: EventHeader) => void;
  /** By open source: the functions that remove its raw listeners. */
  readonly #open = new Map<RunEventSource, readonly (() => void)[]>();
  /** By actor: its index among the venues. */
  readonly #venueOf: ReadonlyMap<number, number>;
  /** By venue: the index of its first market. */
  readonly #firstMarket: readonly number[];
  readonly #names: ReadonlyMap<number, string>;

  // The current event. These are reused, so a record that no listener wants allocates nothing.
  readonly #header: Header = { event: 0, timeNs: 0, source: "venue", kind: "trade" };
  #listed: Listed | undefined;
  #agent: string | undefined;
  /** Undefined if the event is a record. */
  #fields: EventDraft | undefined;
  #words: Int32Array = new Int32Array();
  #doubles: Float64Array = new Float64Array();
  #at = 0;

  constructor(world: World, publish: (header: EventHeader) => void) {
    const { venues, markets, kernel } = world;
    this.#world = world;
    this.#publish = publish;
    this.#venueOf = new Map(venues.map(({ venue }, index) => [kernel.find(venue.name), index]));
    this.#firstMarket = venues.map(({ venue }) => markets.findIndex((market) => market.venue === venue.name));
    this.#names = accountNames(world);
  }

  open(source: RunEventSource): void {
    if (!this.#open.has(source)) this.#open.set(source, this.#attach(source));
  }

  close(source: RunEventSource): void {
    for (const detach of this.#open.get(source) ?? []) detach();
    this.#open.delete(source);
  }

  /** Decodes the event whose header is being published. */
  decode(): RunEvent {
    const { event, timeNs, source, kind, venue, instrument, market, allInstruments, sender, receiver } = this.#header;
    const agent = this.#agent;
    const draft = { event, timeNs, source, kind, venue, instrument, market, allInstruments, sender, receiver, agent };
    if (this.#fields !== undefined) return Object.assign(draft, this.#fields);
    const names = source === "venue" ? this.#names : undefined;
    decodeRecord(draft, { words: this.#words, doubles: this.#doubles, at: this.#at, listed: this.#listed, names });
    return draft;
  }

  #attach(source: RunEventSource): (() => void)[] {
    const { kernel, venues, desks, observer } = this.#world;
    if (source === "delivery") return [listen(kernel.listeners, { delivered: this.#delivered.bind(this) })];
    if (source === "venue")
      return venues.map(({ listeners }, venue) => listen(listeners, { happened: this.#happened.bind(this, venue) }));
    if (source === "behaviour") return [this.#attachBehaviour()];
    if (source === "portfolio") return desks.map((desk) => this.#attachPortfolio(desk));
    if (source === "desk") return desks.flatMap((desk) => this.#attachDesk(desk));
    return [
      listen(observer.listeners, (venue, instrument) => this.#marketSampled(venue, instrument)),
      ...desks.map(({ name, history }) =>
        listen(history.listeners, (point) => {
          this.#begin("sample", "deskSampled", undefined, undefined);
          this.#publishFields({ agent: name, ...deskSampleOf(point) });
        }),
      ),
    ];
  }

  /** Decisions of the shadow desk are left out, since they move no money. */
  #attachDesk(desk: Desk): (() => void)[] {
    const decided = ({ kind, market, describes }: Decision): void => {
      const instrument = market && this.#world.venues[market.venue].venue.listed.findIndex(isSameAs(market.listed));
      this.#begin("desk", kind, market?.venue, instrument ?? EVERY_INSTRUMENT);
      this.#publishFields({ agent: desk.name, ...describes });
    };
    return [
      listen(desk.memory.listeners, (entry) => decisionsIn(entry, desk).forEach(decided)),
      listen(desk.observers, {
        onDecided: (intent, outcome) => {
          if (outcome.kind === "denied") decided(denialOf(desk, intent, outcome));
        },
      }),
    ];
  }

  #attachBehaviour(): () => void {
    return watchBehaviour(this.#world, (behaviour) => {
      for (const fields of behaviour.takeChanged()) {
        this.#begin("behaviour", "behaviourSampled", undefined, undefined);
        this.#publishFields(fields);
      }
    }).stop;
  }

  #attachPortfolio(desk: Desk): () => void {
    return watchFills(desk, (fill, agent) => {
      const { venue, listed } = desk.options.listing.markets[fill.market];
      this.#begin(
        "portfolio",
        "agentFilled",
        venue,
        this.#world.venues[venue].venue.listed.findIndex(isSameAs(listed)),
      );
      this.#publishFields({
        desk: desk.name,
        agent: desk.roster.agents[agent],
        side: SIDE_NAMES[fill.side],
        price: fill.priceTicks,
        qty: fill.qtyLots,
        liquidity: fill.liquidity,
        valued: valueFill(desk, fill),
      });
    });
  }

  #happened(venue: number, words: Int32Array, doubles: Float64Array, at: number): void {
    this.#beginRecord("venue", venue, words, at);
    this.#doubles = doubles;
    this.#publish(this.#header);
  }

  #delivered(sender: number, receiver: number, message: number): void {
    const { kernel } = this.#world;
    const { words, doubles } = kernel.pool;
    const at = message << 4;
    const fromVenue = this.#venueOf.get(sender);
    const leakedFrom = words[at] === RecordKind.overheardOrder ? words[at + OverheardWord.venueActor] : -1;
    this.#beginRecord("delivery", this.#venueOf.get(receiver) ?? fromVenue ?? this.#venueOf.get(leakedFrom), words, at);
    this.#doubles = doubles;
    const header = this.#header;
    header.sender = sender < 0 ? undefined : kernel.nameOf(sender);
    header.receiver = kernel.nameOf(receiver);
    this.#agent = fromVenue === undefined ? header.sender : header.receiver;
    this.#publish(header);
  }

  #marketSampled(venue: number, instrument: number): void {
    const samples = this.#world.observer.samples[this.#firstMarket[venue] + instrument];
    const last = samples.trades.length - 1;
    this.#begin("sample", "marketSampled", venue, instrument);
    this.#publishFields({
      bidPrice: samples.bidTicks[last] || undefined,
      askPrice: samples.askTicks[last] || undefined,
      volume: samples.volumeLots[last],
      trades: samples.trades[last],
    });
  }

  #publishFields(fields: EventDraft): void {
    this.#fields = fields;
    this.#publish(this.#header);
  }

  #beginRecord(source: RunEventSource, venue: number | undefined, words: Int32Array, at: number): void {
    const kind = words[at];
    this.#begin(source, recordKindName(kind) as RunEventKind, venue, hasInstrument(kind) ? words[at + 1] : undefined);
    this.#words = words;
    this.#at = at;
  }

  #begin(source: RunEventSource, kind: RunEventKind, venue: number | undefined, instrument: number | undefined): void {
    const { kernel, venues } = this.#world;
    const header = this.#header;
    const isPlaced = venue !== undefined && instrument !== undefined;
    this.#listed = isPlaced ? venues[venue].venue.listed[instrument] : undefined;
    this.#agent = this.#fields = undefined;
    header.event = kernel.events;
    header.timeNs = kernel.nowNs;
    header.source = source;
    header.kind = kind;
    header.venue = venue === undefined ? undefined : venues[venue].venue.name;
    header.instrument = this.#listed?.instrument.symbol;
    header.market = isPlaced && this.#listed !== undefined ? this.#firstMarket[venue] + instrument : undefined;
    header.allInstruments = instrument === EVERY_INSTRUMENT || undefined;
    header.sender = header.receiver = undefined;
  }
}

function listen<Listener>(
  source: Pick<Listeners<Listener>, "add" | "remove">,
  listener: NoInfer<Listener>,
): () => void {
  source.add(listener);
  return () => source.remove(listener);
}

function isSameAs({ instrument }: Listed): (other: Listed) => boolean {
  return (other) => other.instrument.symbol === instrument.symbol;
}
