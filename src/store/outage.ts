import { DAY_MS } from "../core/bar-interval.ts";
import { parseDuration } from "../core/duration.ts";
import { ExitCode, UserError } from "../core/errors.ts";
import { NS_PER_MILLISECOND } from "../core/units.ts";

/** How long a queue or a store may keep failing before a command gives up. @throws {UserError} */
export function outageMsMax(): number {
  const text = process.env["TRADESWARM_OUTAGE_TIMEOUT"] ?? "60s";
  const ms = (parseDuration(text) ?? 0) / NS_PER_MILLISECOND;
  if (ms >= 1_000 && ms <= DAY_MS) return ms;
  throw new UserError(`TRADESWARM_OUTAGE_TIMEOUT: expected a duration from 1s to 24h, found ${text}`);
}

/** How long a connection may stay silent before it counts as lost. */
export function silenceMsMax(): number {
  return Math.ceil(Math.min(15_000, Math.max(2_000, outageMsMax() / 4)));
}

/** Follows the failures of a server: reports each kind once, reports the recovery, and says when to give up. */
export class Outage {
  readonly #server: string;
  readonly #log: (text: string) => void;
  readonly #limitMs: number;
  readonly #reported = new Set<string>();
  #sinceMs: number | undefined;

  constructor(server: string, log: (text: string) => void, limitMs: number = outageMsMax()) {
    this.#server = server;
    this.#log = log;
    this.#limitMs = limitMs;
  }

  /** @param problem follows the server's name, as in "is full" @throws {UserError} once the outage is too long */
  failed(problem: string): void {
    const text = `${this.#server} ${problem}`;
    this.#sinceMs ??= performance.now();
    if (performance.now() - this.#sinceMs > this.#limitMs)
      throw new UserError(`${text}; gave up after ${this.#limitMs / 1000} s`, { exitCode: ExitCode.failed });
    if (!this.#reported.has(problem)) this.#log(`warning: ${text}; retrying`);
    this.#reported.add(problem);
  }

  succeeded(): void {
    if (this.#sinceMs !== undefined) this.#log(`${this.#server} works again`);
    this.#sinceMs = undefined;
    this.#reported.clear();
  }
}
