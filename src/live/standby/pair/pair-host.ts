import { setTimeout as sleep } from "node:timers/promises";
import type { Server } from "node:tls";
import { errorText } from "../../../core/errors.ts";
import { haltOfEverything } from "../../desk/kill-latch.ts";
import type { Address } from "../../session/open-session.ts";
import { LeaseKeeper } from "./lease-keeper.ts";
import type { PairFolderOptions } from "./pair-folder.ts";
import { PairFolder } from "./pair-folder.ts";
import { PairLeader } from "./pair-leader.ts";
import type { LeaseEvents, PairLeaseOptions } from "./pair-lease.ts";
import { PairLink } from "./pair-link.ts";
import type { Greeting } from "./pair-messages.ts";
import {
  BEATS,
  checkPeer,
  greetingSchema,
  outranks,
  PAIR_PROTOCOL,
  requestSchema,
  updateSchema,
} from "./pair-messages.ts";

const REFUSALS: Readonly<Record<string, string>> = {
  behind: "the lease does not name this host's journal as complete, so it waits for the other host",
  unknown: "Redis has no lease for this desk, so both hosts must meet and compare their journals",
};

export interface PairHostOptions
  extends PairFolderOptions, Pick<PairLeaseOptions, "leaseMs" | "withoutStandby" | "log"> {
  readonly listen: Address;
  /** The URL of the Redis server that keeps the lease. */
  readonly lease: string;
  /** Whether the other host should lead if their journals are the same. */
  readonly yields: boolean;
}

/** One of a desk's two hosts. Whenever it does not lead, it copies the journal of the other one. */
export class PairHost {
  readonly folder: PairFolder;
  /** Present from a successful `claim` until `resign`. */
  leader: PairLeader | undefined;
  readonly #options: PairHostOptions;
  readonly #keeper: LeaseKeeper;
  readonly #links = new Set<PairLink>();
  readonly #closed = new AbortController();
  readonly #logged = new Map<string, string>();
  #server: Server | undefined;
  #contact = Promise.withResolvers<void>();
  #claiming: Promise<unknown> | undefined;
  /** The leader relies on there being no claim before this time. */
  #promisedMs: number;
  #retryMs = 0;
  #keeperProblem: string | undefined;
  #hasResigned = false;
  #copiedMs = -Infinity;
  /** When the other host was last seen idle, with a journal that is not later than this one. */
  #agreedMs = -Infinity;

  private constructor(options: PairHostOptions, folder: PairFolder, keeper: LeaseKeeper) {
    this.#options = options;
    this.folder = folder;
    this.#keeper = keeper;
    // An earlier process in this folder may have just made a promise.
    this.#promisedMs = performance.now() + options.leaseMs;
  }

  /** @throws {UserError} if the folder, the address or the URL cannot be used */
  static async open(options: PairHostOptions): Promise<PairHost> {
    const keeper = await LeaseKeeper.open(options.lease, options);
    let host: PairHost | undefined;
    try {
      host = new PairHost(options, new PairFolder(options), keeper);
      await host.#start();
      return host;
    } catch (error) {
      (host ?? keeper).close();
      throw error;
    }
  }

  /** Settles once the host has copied the leader's journal, or has found no leader. */
  standBy(): Promise<void> {
    this.#hasResigned = false;
    return this.#contact.promise;
  }

  /** Whether it leads, or is copying the leader's journal. */
  get isReady(): boolean {
    return this.leader !== undefined || performance.now() - this.#copiedMs < this.#options.leaseMs;
  }

  /**
   * Takes the lead if it is vacant. It is cheap to call often.
   * @param lead makes the epoch the journal's, before any standby is fed
   * @returns the epoch
   */
  claim(events: LeaseEvents, lead: (epoch: number) => void): Promise<number | undefined> {
    if (performance.now() < Math.max(this.#promisedMs, this.#retryMs)) return Promise.resolve(undefined);
    return (this.#claiming = this.#claim(events, lead));
  }

  /** Gives up the lead, if it has it. The process may be ending, so it does not follow before `standBy`. */
  async resign(): Promise<void> {
    if (this.leader === undefined) return;
    await this.leader.resign();
    this.leader = undefined;
    this.#hasResigned = true;
    this.#contact = Promise.withResolvers();
    // Whatever ended this epoch may still be wrong here, so the other host goes first.
    this.#retryMs = performance.now() + this.#options.leaseMs;
  }

  close(): void {
    this.#closed.abort();
    this.#server?.close();
    for (const link of this.#links) link.close();
    this.#keeper.close();
    this.folder.close();
  }

  async #start(): Promise<void> {
    const { listen, leaseMs: silenceMs } = this.#options;
    const { key } = this.folder.pairing;
    this.#server = await PairLink.listen(listen, { key, silenceMs }, (link) => void this.#serve(link));
    void this.#keepFollowing();
    void this.#keepProbing();
  }

  /** Otherwise a standby would find a moved or unreachable Redis only when it has to take over. */
  async #keepProbing(): Promise<void> {
    const { signal } = this.#closed;
    while (!signal.aborted) {
      this.#keeperProblem = this.leader === undefined ? await this.#keeper.probe() : undefined;
      await sleep(this.#options.leaseMs / BEATS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #claim(events: LeaseEvents, lead: (epoch: number) => void): Promise<number | undefined> {
    const { host, term, entries, leaseMs } = this.#greeting();
    const claimedMs = performance.now();
    const keeper = this.#keeper;
    const answer = await keeper.claim({
      host,
      term,
      entries,
      leaseMs,
      isAgreed: claimedMs - this.#agreedMs < leaseMs / 2,
    });
    if (answer.kind !== "granted") {
      this.#retryMs = performance.now() + Math.min(leaseMs / BEATS, answer.kind === "held" ? answer.value : Infinity);
      if (answer.kind !== "held")
        this.#report("lease", `cannot lead: ${answer.kind === "failed" ? answer.problem : REFUSALS[answer.kind]}`);
      return undefined;
    }
    const epoch = answer.value;
    const { replica, latch } = this.folder;
    lead(epoch);
    this.leader = new PairLeader({
      ...this.#options,
      ...events,
      keeper,
      replica,
      latch,
      host,
      epoch,
      entries,
      claimedMs,
    });
    this.#logged.clear();
    return epoch;
  }

  async #serve(link: PairLink): Promise<void> {
    this.#links.add(link);
    try {
      const own = this.#greeting();
      link.send(own);
      const request = await link.receive(requestSchema).catch(() => undefined);
      if (request === undefined) return;
      if ("halt" in request) {
        this.folder.latch.engage(haltOfEverything(request.halt));
        link.send(own);
      } else if (own.leads) {
        checkPeer(own, request.follow);
        this.folder.pairWith(request.follow.host);
        const { host, code: received } = request.follow;
        await this.leader?.feed(
          link,
          host,
          received === undefined ? undefined : this.#options.code?.agentsFor(received),
        );
      }
    } catch (error) {
      this.leader?.lease.onStandbyLost(errorText(error));
    } finally {
      this.#links.delete(link);
      link.end();
    }
  }

  async #keepFollowing(): Promise<void> {
    const { peer, leaseMs } = this.#options;
    const { signal } = this.#closed;
    while (!signal.aborted) {
      if (this.leader === undefined && !this.#hasResigned) {
        const link = PairLink.connect(peer, { key: this.folder.pairing.key, silenceMs: leaseMs });
        this.#links.add(link);
        await this.#follow(link).catch((error: unknown) =>
          this.#report("peer", `cannot follow ${peer.host}:${peer.port}: ${errorText(error)}`),
        );
        this.#links.delete(link);
        link.end();
        this.#contact.resolve();
      }
      await sleep(leaseMs / BEATS, undefined, { signal }).catch(() => undefined);
    }
  }

  async #follow(link: PairLink): Promise<void> {
    const { peer, leaseMs } = this.#options;
    const { folder } = this;
    const askedMs = performance.now();
    const other = await link.receive(greetingSchema);
    const own = this.#greeting();
    link.send({ follow: own });
    checkPeer(own, other);
    if (!other.leads) {
      // The partner's journal may have been later than both of these.
      if (other.host !== (folder.pairing.partner ?? other.host))
        throw new Error("it has a new folder, and does not lead");
      if (outranks(own, other)) this.#agreedMs = askedMs;
      return;
    }
    folder.endHeartbeat();
    for (;;) {
      link.send({ ...folder.replica.position, keeper: this.#keeperProblem });
      const update = await link.receive(updateSchema);
      // A receipt is a promise not to claim, so none is given while a claim is undecided.
      await this.#claiming;
      if (this.leader !== undefined) return;
      if (update.resigns === true) {
        this.#promisedMs = this.#retryMs = 0;
        return;
      }
      this.#promisedMs = performance.now() + leaseMs;
      try {
        folder.store(update, other.host);
      } catch (error) {
        link.send({ problem: errorText(error) });
        this.#contact.resolve();
        // Each attempt may cost the leader a whole copy.
        await sleep(leaseMs, undefined, { signal: this.#closed.signal });
        throw error;
      }
      this.#copiedMs = performance.now();
      this.#logged.delete("lease");
      this.#report("peer", `copying the journal of ${peer.host}:${peer.port}, epoch ${other.term}`);
      this.#contact.resolve();
    }
  }

  #greeting(): Greeting {
    const { leaseMs, yields } = this.#options;
    const { term, number: entries } = this.folder.replica.position;
    const { host } = this.folder.pairing;
    const code = this.#options.code?.received;
    return { protocol: PAIR_PROTOCOL, host, leaseMs, leads: this.leader !== undefined, yields, term, entries, code };
  }

  /** Logs a standby's state when it changes. */
  #report(subject: "peer" | "lease", text: string): void {
    if (this.#logged.get(subject) === text || this.leader !== undefined || this.#closed.signal.aborted) return;
    this.#logged.set(subject, text);
    this.#options.log(text);
  }
}
