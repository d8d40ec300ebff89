import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { ExitCode, UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { CANDLE_SERVICE } from "../../agents/strategy/candle-service.ts";
import type { Services } from "../../kernel/outside.ts";
import { exchangesOf } from "../../world/scenario/exchange-venues.ts";
import { publicCandleService } from "../exchange-link/candle-service.ts";
import { isExchangeMarket } from "../exchange-link/exchange-journal.ts";
import type { Hello } from "../session/handshake.ts";
import type { Address, OpenedSession } from "../session/open-session.ts";
import { openSession } from "../session/open-session.ts";
import type { DeskLead, DeskVenues, LineHost } from "./desk-venues.ts";
import { isPassing, VenueLine } from "./venue-line.ts";

/** How long a desk that starts waits for a market that does not answer yet. */
const PATIENCE_MS = 15_000;
const PAUSE_MS = 100;

type Identity = Omit<Hello, "protocol">;

export interface ServedVenuesOptions {
  readonly desk: string;
  readonly address: Address;
  readonly key: string;
  readonly log: (text: string) => void;
}

/** A desk's sessions with the venues of a market that `tradeswarm serve` runs. */
export class ServedVenues implements DeskVenues {
  readonly endNs: Nanos;
  readonly services: Services;
  readonly #names: readonly string[];
  readonly #options: ServedVenuesOptions;
  readonly #opened: { readonly identity: Identity; readonly session: OpenedSession }[] = [];

  constructor(scenario: Scenario, options: ServedVenuesOptions) {
    const { venues, duration } = scenario;
    this.endNs = duration;
    this.services = { [CANDLE_SERVICE]: publicCandleService(exchangesOf(scenario)) };
    this.#names = venues.map(({ name }) => name);
    this.#options = options;
  }

  get originMs(): number {
    return this.#opened[0].session.originMs;
  }

  checkJournal(path: string, market: string): void {
    if (isExchangeMarket(market))
      throw new UserError(`${path} belongs to a desk at a real exchange: use another folder`);
  }

  async connect({ epoch, market, role }: DeskLead, signal: AbortSignal): Promise<string | undefined> {
    const { desk, key } = this.#options;
    const lifeId = randomBytes(8).toString("hex");
    // An operator may have mistyped the address. A standby knows that there is a market, and waits as its leader would.
    const patienceMs = role === "standby" ? Infinity : PATIENCE_MS;
    for (const venue of this.#names) {
      const identity = { desk, key, life: epoch, lifeId, venue };
      const session = await this.#openPatiently({ ...identity, market }, patienceMs, signal);
      if (session === undefined) return undefined;
      this.#opened.push({ identity, session });
    }
    return this.#opened[0].session.market;
  }

  disconnect(): void {
    for (const { session } of this.#opened) session.socket.destroy();
  }

  openLines({ standalone, hand, mayTrade, onRefused }: LineHost): readonly VenueLine[] {
    const { address, log } = this.#options;
    return standalone.venues.map(({ relay, actor }, venue) => {
      const { identity, session } = this.#opened[venue];
      const line = new VenueLine({
        address,
        identity,
        relay,
        hand: (records) => hand(actor, records),
        mayTrade,
        log,
        onRefused: ({ message }) => onRefused(message),
      });
      line.begin(session);
      return line;
    });
  }

  async #openPatiently(
    identity: Identity,
    patienceMs: number,
    signal: AbortSignal,
  ): Promise<OpenedSession | undefined> {
    const { address, log } = this.#options;
    const untilMs = performance.now() + patienceMs;
    let hasLogged = false;
    while (!signal.aborted) {
      const opened = await openSession(address, identity);
      if (!("refusal" in opened)) return opened;
      if (!isPassing(opened) || performance.now() > untilMs)
        throw new UserError(`no session with ${identity.venue}: ${opened.message}`, {
          // A competing process may be gone at the next start; a usage error is permanent.
          exitCode: opened.refusal === "fenced" ? ExitCode.failed : ExitCode.usage,
        });
      if (!hasLogged) log(`no session with ${identity.venue} yet, trying again: ${opened.message}`);
      hasLogged = true;
      await sleep(PAUSE_MS);
    }
    return undefined;
  }
}
