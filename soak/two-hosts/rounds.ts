import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { DeskHost } from "../../src/testing/desk/desk-host.ts";
import type { ObservedMarket } from "../../src/testing/desk/observed-market.ts";
import { until } from "../../src/testing/desk/observed-market.ts";
import { LAUNCHER } from "../../src/testing/desk/spawned-desk.ts";
import { cut, on } from "./network.ts";
import { OrderChecker } from "./order-checker.ts";

const NAMES = ["desk-a", "desk-b"] as const;
const OVERDUE_MS = 3_000;
const LOOK_MS = 20;

/** What happens to the leader. `split`: it reaches the market, but neither the standby nor Redis. */
export const FAULTS = ["killed", "cut off", "split", "frozen"] as const;
export type Fault = (typeof FAULTS)[number];

interface Lease {
  readonly epoch?: number;
  readonly standby?: string;
  readonly untilMs: number;
}

/** A desk on the hosts of `makeHosts`, and the faults that it must survive. */
export class Rounds {
  readonly checker = new OrderChecker();
  readonly cuts = { tradedOn: 0, steppedDown: 0 };
  readonly hosts: readonly DeskHost[];
  readonly #market: ObservedMarket;
  readonly #leaseMs: number;
  readonly #redis = new Redis({ path: "/run/redis.sock" }).on("error", () => undefined);
  /** Identifies the venue's latest session that has brought an order. */
  #session: unknown;
  #firstOrderMs = 0;

  constructor(market: ObservedMarket, leaseMs: number) {
    this.#market = market;
    this.#leaseMs = leaseMs;
    const [enter, ...there] = on("broker");
    spawn(
      enter,
      [...there, "redis-server", "--protected-mode", "no", "--save", "", "--unixsocket", "/run/redis.sock"],
      { cwd: "/run", stdio: "ignore" },
    );
    this.hosts = NAMES.map(
      (name, index) =>
        new DeskHost(market, {
          command: [...on(name), process.execPath, LAUNCHER],
          address: { host: "market", port: market.server.address.port },
          flags:
            `--no-dashboard --listen 0.0.0.0:4710 --peer ${NAMES[1 - index]}:4710 --lease redis://broker --lease-time ${leaseMs}ms`.split(
              " ",
            ),
        }),
    );
    for (const host of this.hosts) host.start();
    market.onOrder = (orderId, qtyLots) => {
      this.checker.onOrder(orderId, qtyLots);
      const session = market.world.sessions[0].relay.outside ?? this.#session;
      if (session !== this.#session) this.#firstOrderMs = Date.now();
      this.#session = session;
    };
  }

  /** Waits until one host trades and the other could take over. @returns the leader's index */
  async whenPaired(): Promise<number> {
    let states: readonly DeskHost["state"][] = [];
    await until(async () => {
      await this.#market.receive(1);
      const { standby } = await this.#lease();
      states = this.hosts.map(({ state }) => state);
      return standby !== undefined && states.includes("trades") && states.includes("follows");
    }, LOOK_MS);
    return states.indexOf("trades");
  }

  /**
   * @returns the time from the end of the lease in Redis to the successor's first order at the venue; undefined if the
   *   leader had just dropped its standby as too slow or lost the lead, so that no takeover was due
   */
  async takeOver(fault: Fault): Promise<number | undefined> {
    const leader = await this.whenPaired();
    const { epoch } = await this.#lease();
    await sleep(Math.random() * 50);
    const session = this.#session;
    const mend = this.#inflict(fault, leader);
    await sleep(LOOK_MS);
    const lease = await this.#lease();
    let tookMs: number | undefined;
    if (lease.standby !== undefined && lease.epoch === epoch) {
      const successor = this.hosts[1 - leader];
      const hasOrdered = (): boolean => this.#session !== session;
      // A successor that lacks orders may halt instead.
      await until(
        () => successor.state === "trades" && (hasOrdered() || Date.now() > lease.untilMs + OVERDUE_MS),
        LOOK_MS,
      );
      this.checker.check(successor.folder.journal);
      if (this.checker.faults.length > 0) throw new Error(`stopped after the leader was ${fault}`);
      await until(hasOrdered, LOOK_MS);
      tookMs = this.#firstOrderMs - lease.untilMs;
    }
    await mend();
    return tookMs;
  }

  /** Restarts the leader in order. Only such an exit saves Node's compile cache, which makes later starts cheap. */
  async handOver(): Promise<void> {
    const host = this.hosts[await this.whenPaired()];
    await host.stop("SIGTERM");
    host.start();
  }

  /** Cuts the leader from its standby, and then both from Redis. Orders must keep coming. */
  async tradeThroughCuts(): Promise<void> {
    for (const [host, others] of [
      ["desk-a", ["desk-b"]],
      ["broker", NAMES],
    ] as const) {
      await this.whenPaired();
      const outputs = this.hosts.map(({ process }) => process.output.length);
      const mend = cut(host, others);
      await sleep(2 * this.#leaseMs);
      const { size } = this.#market.submitted;
      // On a busy machine the remaining party may be late too, and then the leader must step down.
      const hasLapsed = (): boolean =>
        this.hosts.some(({ process }, at) => process.output.includes("may not trade", outputs[at]));
      await until(() => this.#market.submitted.size > size || hasLapsed());
      this.cuts[hasLapsed() ? "steppedDown" : "tradedOn"]++;
      mend();
      await until(async () => (await this.#lease()).untilMs > Date.now(), LOOK_MS);
    }
  }

  #inflict(fault: Fault, leader: number): () => unknown {
    const host = this.hosts[leader];
    if (fault === "killed") {
      const stopped = host.stop();
      return () => stopped.then(() => host.start());
    }
    if (fault === "frozen") {
      host.process.kill("SIGSTOP");
      return () => host.process.wake();
    }
    return cut(NAMES[leader], [NAMES[1 - leader], "broker", ...(fault === "split" ? [] : (["market"] as const))]);
  }

  async #lease(): Promise<Lease> {
    return JSON.parse((await this.#redis.get("tradeswarm:lease:alpha")) ?? '{"untilMs":0}') as Lease;
  }
}
