import { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { WireNumbers } from "../../desk/ingest/book-checksum.ts";
import { copyMessage } from "../../desk/ingest/copy-message.ts";
import type { FeedMessage, FeedStream } from "../../desk/ingest/feed-message.ts";
import type { IngestAlarm } from "../../desk/model/alarm.ts";
import type { IngestEntry } from "../../desk/model/entries/ingest-entry.ts";
import type { IngestPolicy } from "../../desk/ingest/ingest-policy.ts";
import { DEFAULT_INGEST_POLICY } from "../../desk/ingest/ingest-policy.ts";
import { Ingest } from "../../desk/ingest/ingest.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { unknownReference } from "../../desk/model/reference.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import { EventLine } from "./event-line.ts";
import { FeedVenue } from "./feed-venue.ts";

/** Faults of the line from the venue. */
export interface LineFaults {
  lost: number;
  doubled: number;
  /** Late by up to so much, each by itself: they overtake one another. */
  lateNs: Nanos;
  /** A number in it is damaged, and no number any more. */
  damaged: number;
}

export interface FeedRigOptions {
  readonly rules: FeedRules;
  readonly seed: number;
  readonly providers?: number;
  readonly streams?: readonly FeedStream[];
  readonly policy?: Partial<IngestPolicy>;
  readonly wire?: WireNumbers;
}

/** Odd numbers stand for open connections, each of its own. */
interface Session {
  number: number;
  readonly streams: Set<FeedStream>;
  frame: number;
}

/** How many trades a venue returns if no range is requested. */
const LATEST_TRADES = 50;
const WAY_NS = 5 * NS_PER_MILLISECOND;

/** An ingest with one market, and a venue whose feed reaches it over providers that fail. It may crash and live again. */
export class FeedRig {
  readonly line = new EventLine();
  readonly random: RandomStream;
  readonly venue: FeedVenue;
  readonly faults: LineFaults = { lost: 0, doubled: 0, lateNs: 0, damaged: 0 };
  readonly alarms: IngestAlarm[] = [];
  /** By provider: whether it can be reached. */
  readonly isReachable: boolean[];
  /** Whether there is a backlog of messages. */
  isBehind = false;
  /** Each subscription, with its provider's number. */
  readonly subscribed: string[] = [];
  reference = unknownReference();
  ingest: Ingest;
  /** Receives each clean event. */
  onEvent: (event: MarketEvent) => void = () => undefined;
  /** Receives each entry when it is written. */
  onWrite: (entry: IngestEntry) => void = () => undefined;
  readonly #options: FeedRigOptions;
  /** By provider. */
  readonly #sessions: Session[];

  constructor(options: FeedRigOptions) {
    this.#options = options;
    this.random = RandomStream.named(options.seed, "test", "feed life");
    this.venue = new FeedVenue(options.rules, RandomStream.named(options.seed, "test", "feed venue"), options.wire);
    const providers = options.providers ?? 1;
    this.isReachable = Array.from({ length: providers }, () => true);
    this.#sessions = this.isReachable.map(() => ({ number: 0, streams: new Set(), frame: 0 }));
    this.ingest = this.#open();
  }

  start(earlier: readonly IngestEntry[] = []): void {
    for (const entry of earlier) this.ingest.follow(entry);
    this.ingest.start();
    const tick = (): void => {
      this.ingest.tick();
      this.line.plan(NS_PER_SECOND, tick);
    };
    this.line.plan(NS_PER_SECOND, tick);
  }

  /** The process dies with everything in its memory, and starts again with what the journal holds. */
  crash(earlier: readonly IngestEntry[]): void {
    this.line.clear();
    for (const session of this.#sessions) this.#close(session);
    this.reference = unknownReference();
    this.ingest = this.#open();
    this.start(earlier);
  }

  /** Every provider that is subscribed to passes a message of the venue on. */
  publish(message: FeedMessage): void {
    const stream = message.kind === "trade" ? "trades" : "levels";
    for (const [provider, { streams }] of this.#sessions.entries()) {
      if (streams.has(stream)) this.#send(provider, message);
    }
  }

  /** A connection breaks; with it goes what was under way. */
  cut(provider: number): void {
    const session = this.#sessions[provider];
    if (session.number % 2 === 0) return;
    this.#close(session);
    this.ingest.onDown(provider);
  }

  /** From now on nothing is lost, and every provider can be reached. */
  calmDown(): void {
    Object.assign(this.faults, { lost: 0, doubled: 0, lateNs: 0, damaged: 0 });
    this.isReachable.fill(true);
  }

  #close(session: Session): void {
    if (session.number % 2 === 1) session.number++;
    session.streams.clear();
  }

  #send(provider: number, message: FeedMessage): void {
    const { faults, random } = this;
    const session = this.#sessions[provider];
    const { number } = session;
    const frame = ++session.frame;
    const copies = random.chance(faults.lost) ? 0 : random.chance(faults.doubled) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      const sent = random.chance(faults.damaged) ? damaged(message) : copyMessage(message);
      this.line.plan(WAY_NS + Math.floor(random.uniform() * faults.lateNs), () => {
        if (session.number !== number) return;
        if (this.#options.rules.countsFrames && !this.ingest.onFrame(provider, frame)) return;
        const received = { ...copyMessage(sent), receiveNs: this.line.nowNs };
        this.ingest.onMessage(provider, received);
        useAgain(received);
      });
    }
  }

  #connect(provider: number): void {
    const session = this.#sessions[provider];
    this.line.plan(WAY_NS, () => {
      if (!this.isReachable[provider]) {
        this.ingest.onDown(provider);
        return;
      }
      if (session.number % 2 === 0) session.number++;
      session.frame = 0;
      this.ingest.onUp(provider);
    });
  }

  #subscribe(provider: number, stream: FeedStream): void {
    this.subscribed.push(`${provider} ${stream}`);
    const session = this.#sessions[provider];
    const { number } = session;
    this.line.plan(WAY_NS, () => {
      if (session.number !== number || this.random.chance(this.faults.lost)) return;
      session.streams.add(stream);
      const isWithBook = stream === "levels" && this.#options.rules.start === "subscribed";
      if (isWithBook) this.#send(provider, this.venue.whole(this.line.nowNs));
    });
  }

  #open(): Ingest {
    const { line, random } = this;
    const { rules, wire, streams = ["levels", "trades"], policy } = this.#options;
    const { reference } = this;
    const isBehind = (): boolean => this.isBehind;
    const later = (provider: number, message: () => FeedMessage): void => {
      const { number } = this.#sessions[provider];
      line.plan(WAY_NS, () => {
        if (this.#sessions[provider].number === number) this.#send(provider, message());
      });
    };
    return new Ingest({
      venues: [{ rules }],
      markets: [{ venue: 0, streams, reference, wire }],
      providers: this.isReachable.map((_, number) => ({ name: `provider ${number}`, venue: 0 })),
      policy: { ...DEFAULT_INGEST_POLICY, ...policy },
      host: {
        get nowNs() {
          return line.nowNs;
        },
        random,
        get isBehind() {
          return isBehind();
        },
        emit: (event) => this.onEvent(event),
        connect: (provider) => this.#connect(provider),
        disconnect: (provider) => this.#close(this.#sessions[provider]),
        subscribe: (provider, _, stream) => this.#subscribe(provider, stream),
        requestSnapshot: (provider) => later(provider, () => this.venue.whole(line.nowNs)),
        requestTrades: (provider, _, first, last) => {
          const latest = this.venue.trades.length;
          const [from, to] = last === 0 ? [Math.max(1, latest - LATEST_TRADES + 1), latest] : [first, last];
          for (let trade = from; trade <= to; trade++) later(provider, () => this.venue.trade(line.nowNs, trade));
        },
        after: (delayNs, run) => line.plan(delayNs, run),
        cancelTimer: (timer) => line.callOff(timer),
        write: (entry) => this.onWrite(entry),
        alarm: (alarm) => this.alarms.push(alarm),
        onFeedState: () => undefined,
      },
    });
  }
}

/** Overwrites the message as an adapter would, which exposes any retained reference. */
function useAgain(message: FeedMessage): void {
  Object.assign(message, { sequence: -1, tradeId: "" });
  if (message.kind === "bookDelta") for (const update of message.updates) Object.assign(update, { lots: 1_000 });
}

function damaged(message: FeedMessage): FeedMessage {
  return message.kind === "trade" ? { ...message, qtyLots: NaN } : { ...message, sequence: message.sequence + 0.5 };
}
