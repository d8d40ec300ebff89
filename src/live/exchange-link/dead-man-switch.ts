import type { OutgoingOrder } from "../../desk/model/venue-port.ts";
import { isImmediate } from "../../model/order-flags.ts";
import type { CheckedAccount } from "./exchange-access.ts";
import type { LineParts } from "./line-parts.ts";
import { mayRest } from "./line-parts.ts";

const RENEWAL_MS = 15_000;
/** With many switches each is renewed less often: at USD-M that takes at most a tenth of the request limit. */
const RENEWAL_MS_EACH = 2_500;
/** The countdown survives two missed renewals. */
const RENEWALS = 4;
/** A stop that the switch might cancel is better than none, so it waits no longer. */
const DISARM_MS = 2_000;
/** The pause after a failure, doubled up to the time between renewals. */
const RETRY_MS = 500;
/** The scope of a switch for all symbols. */
const ACCOUNT = "";

export type DeadManPolicy = "unlessStops" | "always" | "never";

/** A switch for the whole of a shared account is not the desk's: it cancels others' orders, and they may rely on it. */
export function usualDeadManPolicy({
  spec,
  connector,
}: Pick<CheckedAccount, "spec" | "connector">): DeadManPolicy | "untouched" {
  return spec.isShared === true && connector.isDeadManBySymbol !== true ? "untouched" : "unlessStops";
}

/** After how long the exchange cancels, while so many switches are armed. */
export function countdownMs(switches: number): number {
  return RENEWALS * Math.max(RENEWAL_MS, switches * RENEWAL_MS_EACH);
}

/** Keeps an exchange's dead-man switch armed where it protects, and disarmed where it would cancel a stop. */
export class DeadManSwitch {
  readonly #parts: LineParts;
  readonly #policy: DeadManPolicy | "untouched";
  /** By scope, for those that this line may have armed: when to renew it. */
  readonly #dueMs = new Map<string, number>();
  /** Scopes known to be off. An earlier process may have left any other armed. */
  readonly #disarmed = new Set<string>();
  /** By scope: the last request. They go one by one, so that a renewal cannot overtake a disarming. */
  readonly #requests = new Map<string, Promise<void>>();
  #retry = { atMs: -Infinity, pauseMs: RETRY_MS };

  constructor(parts: LineParts, policy: DeadManPolicy | "untouched") {
    this.#parts = parts;
    this.#policy = policy;
  }

  /** @returns what the order must wait for, if anything */
  before({ market, stop, timeInForce }: OutgoingOrder): Promise<unknown> | undefined {
    const { connector, pause } = this.#parts;
    if (connector.armDeadMan === undefined || this.#policy === "untouched") return undefined;
    const scope = this.#scopeOf(market);
    if (stop === undefined) {
      if (!isImmediate(timeInForce) && !this.#dueMs.has(scope)) this.tend();
      return undefined;
    }
    if (!this.#yieldsToStops || this.#disarmed.has(scope)) return undefined;
    return Promise.race([this.#set(scope, 0), pause(DISARM_MS)]);
  }

  /** Called each second. Without the account's events nothing is renewed, so the switch fires. */
  tend(): void {
    const { connector, terms, books, isUp } = this.#parts;
    if (connector.armDeadMan === undefined || this.#policy === "untouched" || performance.now() < this.#retry.atMs)
      return;
    const plans = books.working().map(({ plan }) => plan);
    const stopped = new Set(
      plans.filter(({ stop }) => stop !== undefined && this.#yieldsToStops).map(({ market }) => this.#scopeOf(market)),
    );
    const markets =
      this.#policy === "always" || connector.isDeadManBySymbol !== true
        ? Array.from(terms.markets.values(), ({ number }) => number)
        : plans.filter(mayRest).map(({ market }) => market);
    const wanted = new Set(
      this.#policy === "never"
        ? []
        : markets.map((market) => this.#scopeOf(market)).filter((scope) => !stopped.has(scope)),
    );
    for (const scope of new Set([...stopped, ...wanted, ...this.#dueMs.keys()])) {
      if (this.#requests.has(scope)) continue;
      const isDue = performance.now() >= (this.#dueMs.get(scope) ?? -Infinity);
      if (!wanted.has(scope)) {
        if (stopped.has(scope) || isDue) void this.#set(scope, 0);
      } else if (isDue && isUp()) void this.#set(scope, countdownMs(wanted.size) / RENEWALS);
    }
  }

  /** For an orderly end, after which it could only cancel other people's orders. */
  async release(): Promise<void> {
    await Promise.all(Array.from(this.#dueMs.keys(), (scope) => this.#set(scope, 0)));
  }

  get #yieldsToStops(): boolean {
    return this.#policy !== "always" && this.#parts.connector.deadManSparesStops !== true;
  }

  #scopeOf(market: number): string {
    return this.#parts.connector.isDeadManBySymbol === true ? this.#parts.terms.symbolOf(market) : ACCOUNT;
  }

  #set(scope: string, renewalMs: number): Promise<void> {
    const { connector, report } = this.#parts;
    if (renewalMs > 0) {
      this.#disarmed.delete(scope);
      this.#dueMs.set(scope, -Infinity);
    }
    const send = async (earlier: Promise<void> | undefined): Promise<void> => {
      await earlier;
      if (this.#disarmed.has(scope)) return;
      await connector.armDeadMan?.(RENEWALS * renewalMs, scope === ACCOUNT ? undefined : [scope]);
      this.#retry.pauseMs = RETRY_MS;
      if (renewalMs > 0) return void this.#dueMs.set(scope, performance.now() + renewalMs);
      this.#dueMs.delete(scope);
      this.#disarmed.add(scope);
    };
    const request: Promise<void> = send(this.#requests.get(scope))
      .catch((error: unknown) => {
        const { pauseMs } = this.#retry;
        this.#retry = { atMs: performance.now() + pauseMs, pauseMs: Math.min(2 * pauseMs, RENEWAL_MS) };
        report(`the dead-man switch cannot be ${renewalMs > 0 ? "armed" : "disarmed"}, trying again`, error);
      })
      .finally(() => {
        if (this.#requests.get(scope) === request) this.#requests.delete(scope);
      });
    this.#requests.set(scope, request);
    return request;
  }
}
