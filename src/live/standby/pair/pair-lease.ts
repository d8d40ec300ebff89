import type { LeaseKeeper, Renewal } from "./lease-keeper.ts";
import { BEATS } from "./pair-messages.ts";

/** The leader counts this share of a lease as its own, because clocks run at slightly different rates. */
const OWN_SHARE = 0.98;
/** A desk that must not trade alone halts after this many leases without a standby. */
const ALONE_LEASES = 2;

/** `lapsed`: nobody has renewed the lease. `overslept`: the same, but so long ago that a successor may be trading. */
export type LeaseLoss = "replaced" | "lapsed" | "overslept";

export interface LeaseEvents {
  /** Every host that could lead next has the entries up to this one. */
  readonly onSafe: (entry: number) => void;
  readonly onLost: (loss: LeaseLoss) => void;
  /** The desk must halt, because it may not trade without a standby. */
  readonly onAlone: () => void;
}

export interface PairLeaseOptions extends LeaseEvents {
  readonly keeper: Pick<LeaseKeeper, "renew">;
  readonly host: string;
  readonly epoch: number;
  /** The journal's length at the claim. */
  readonly entries: number;
  readonly claimedMs: number;
  readonly leaseMs: number;
  readonly withoutStandby: "trade" | "halt";
  readonly log: (text: string) => void;
}

/** What is wrong with each part; null if it works. */
export interface PairStatus {
  readonly standby: string | null;
  readonly keeper: string | null;
}

/** A standby's receipt for the update that was sent at `sentMs`. */
export interface Receipt {
  readonly host: string;
  readonly entries: number;
  readonly sentMs: number;
  /** Why the standby cannot reach the keeper. */
  readonly keeper?: string | undefined;
}

/**
 * A leader's lease, and the rule for when an entry is safe: as long as the keeper may name a standby as successor,
 * entries wait for that standby. Either of the two extends the lease, since a successor needs the consent of both.
 */
export class PairLease {
  readonly #options: PairLeaseOptions;
  readonly #beats: NodeJS.Timeout;
  /** Set before the keeper is told, and cleared only when the keeper has confirmed the removal. */
  #successor: string | undefined;
  /** The successor according to the keeper's last answer. */
  #listed: string | undefined;
  #receipt: Receipt | undefined;
  #durable: number;
  #safe: number;
  #grantedMs: number;
  #beatMs: number;
  #pairedMs: number;
  #wokenMs = -Infinity;
  #serial = 0;
  #isRenewing = false;
  #isOver = false;
  #standbyProblem = "none has connected";
  #keeperProblem: string | null = null;

  constructor(options: PairLeaseOptions) {
    this.#options = options;
    this.#durable = this.#safe = options.entries;
    this.#grantedMs = this.#beatMs = this.#pairedMs = options.claimedMs;
    this.#beats = setInterval(() => this.#beat(), options.leaseMs / BEATS);
  }

  /** Whether the other host cannot have taken over. */
  get isValid(): boolean {
    return !this.#isOver && performance.now() - this.#grantedMs < OWN_SHARE * this.#options.leaseMs;
  }

  /** Whether a standby that answers in time still lacks entries. */
  get isCopying(): boolean {
    return this.isValid && (this.#timelyReceipt()?.entries ?? Infinity) < this.#durable;
  }

  get status(): PairStatus {
    const theirs = this.#receipt?.keeper;
    const keeper = this.#keeperProblem ?? (theirs === undefined ? null : `on the standby: ${theirs}`);
    return { standby: this.#listed === undefined ? this.#standbyProblem : null, keeper };
  }

  /** The leader's own disk has the entries up to this one. */
  onDurable(entry: number): void {
    this.#durable = entry;
    this.#advance();
  }

  onReceipt(receipt: Receipt): void {
    this.#receipt = receipt;
    this.#standbyProblem = "it is still catching up";
    if (this.#successor === undefined && this.#timelyReceipt() !== undefined) this.#successor = receipt.host;
    if (this.#successor === receipt.host) this.#grantedMs = Math.max(this.#grantedMs, receipt.sentMs);
    this.#advance();
  }

  onStandbyLost(problem: string): void {
    if (this.#listed === undefined && problem !== this.#standbyProblem && !this.#isOver)
      this.#options.log(`no standby: ${problem}`);
    this.#receipt = undefined;
    this.#standbyProblem = problem;
    void this.#renew();
  }

  /** Ends the lease at once, so that the standby need not wait for it. */
  async resign(): Promise<void> {
    if (this.#isOver) return;
    const renewal = { ...this.#renewal(), leaseMs: 0 };
    this.#stop();
    await this.#options.keeper.renew(renewal);
  }

  #beat(): void {
    const { leaseMs, withoutStandby, onAlone } = this.#options;
    const nowMs = performance.now();
    // A process that was suspended gets time to find out whether it still leads.
    if (nowMs - this.#beatMs > leaseMs / 2) this.#wokenMs = nowMs;
    this.#beatMs = nowMs;
    if (!this.isValid && nowMs - this.#wokenMs > leaseMs / 2)
      return this.#lose(nowMs - this.#grantedMs > 2 * leaseMs ? "overslept" : "lapsed");
    if (this.#timelyReceipt() !== undefined) this.#pairedMs = nowMs;
    else if (this.#receipt !== undefined) this.#standbyProblem = `it takes more than ${leaseMs / 2} ms to answer`;
    if (withoutStandby === "halt" && nowMs - Math.max(this.#pairedMs, this.#wokenMs) > ALONE_LEASES * leaseMs) {
      // Repeated, because an operator may resume the desk too early.
      this.#pairedMs = nowMs;
      this.#options.log(`the desk is halted, as --without-standby asks: ${this.#standbyProblem}`);
      onAlone();
    }
    void this.#renew();
  }

  async #renew(): Promise<void> {
    if (this.#isRenewing || this.#isOver) return;
    const { keeper, log, withoutStandby } = this.#options;
    const renewal = this.#renewal();
    const sentMs = performance.now();
    this.#isRenewing = true;
    const answer = await keeper.renew(renewal);
    this.#isRenewing = false;
    if (this.#isOver) return;
    if (answer.kind === "failed") {
      if (this.#keeperProblem === null)
        log(`the lease cannot be renewed, so the desk trades only while its standby answers: ${answer.problem}`);
      this.#keeperProblem = answer.problem;
      return;
    }
    if (answer.kind !== "granted") return this.#lose("replaced");
    if (this.#keeperProblem !== null) log("the lease is being renewed again");
    this.#keeperProblem = null;
    this.#grantedMs = Math.max(this.#grantedMs, sentMs);
    if (renewal.standby !== this.#listed) {
      const alone = withoutStandby === "trade" ? "the desk trades on alone" : "orders wait for it";
      log(
        renewal.standby === undefined
          ? `the standby is lost, and ${alone}: ${this.#standbyProblem}`
          : "the standby is ready to take over",
      );
    }
    this.#listed = renewal.standby;
    if (renewal.standby === undefined) this.#successor = this.#timelyReceipt()?.host;
    this.#advance();
  }

  #renewal(): Renewal {
    const { host, epoch, leaseMs } = this.#options;
    // A pause of this process is not the standby's fault.
    const receipt = performance.now() - this.#wokenMs < leaseMs / 4 ? this.#receipt : this.#timelyReceipt();
    const isCurrent = receipt !== undefined && receipt.host === this.#successor && receipt.entries >= this.#safe;
    const standby = isCurrent ? receipt.host : undefined;
    return { host, epoch, leaseMs, standby, serial: ++this.#serial, entries: this.#safe, isValid: this.isValid };
  }

  #timelyReceipt(): Receipt | undefined {
    const receipt = this.#receipt;
    return receipt && performance.now() - receipt.sentMs < this.#options.leaseMs / 2 ? receipt : undefined;
  }

  #advance(): void {
    const isAlone = this.#successor === undefined && this.#options.withoutStandby === "trade";
    const receipt = this.#receipt;
    const copied = receipt !== undefined && receipt.host === this.#successor ? receipt.entries : 0;
    const safe = isAlone ? this.#durable : Math.min(this.#durable, copied);
    if (safe <= this.#safe || !this.isValid) return;
    this.#safe = safe;
    this.#options.onSafe(safe);
  }

  #lose(loss: LeaseLoss): void {
    this.#stop();
    this.#options.onLost(loss);
  }

  #stop(): void {
    this.#isOver = true;
    clearInterval(this.#beats);
  }
}
