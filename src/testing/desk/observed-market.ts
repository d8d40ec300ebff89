import { setTimeout as sleep } from "node:timers/promises";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { CommandWord } from "../../model/command.ts";
import { RecordKind } from "../../model/record.ts";
import type { ControlRequest } from "../../live/control/control-requests.ts";
import { requestDesk } from "../../live/control/control-socket.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { DeskStatus } from "../../live/desk/desk-status.ts";
import { MarketServer } from "../../live/market/market-server.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { World } from "../../world/world.ts";
import { scenarioText } from "../scenario-text.ts";
import { statusFaults } from "./world-faults.ts";

export const DESK = "alpha";
/** However busy the machine is, by then something has happened or never will. */
const PATIENCE_MS = 300_000;
const LOOK_MS = 2;

const hasty = (name: string, fields: string, interval: string): string =>
  `{ kind: value, name: ${name}, ${fields}, parameters: { meanInterval: ${interval}, aggression: 0.4, typicalLots: 10 } }`;

const marketOf = (population: readonly string[]): string =>
  scenarioText({
    duration: "1d",
    network: "{ kind: uniform, low: 10us, high: 1ms }",
    population,
    desks: [`{ name: ${DESK}, cash: { USD: 100000000 }, credit: { USD: 100000000, ACME: 1000000 } }`],
  });

/** Scenarios whose desk decides 100 and 33 times a second. */
export const BUSY_DESK: string = marketOf([
  hasty("other", "count: 4", "40ms"),
  hasty("own", `count: 4, desk: ${DESK}`, "40ms"),
]);
const LIGHT_DESK = marketOf([hasty("other", "count: 4", "400ms"), hasty("own", `count: 1, desk: ${DESK}`, "30ms")]);

/** Serves a market in this process, and records the desk's orders as the venue gets them. */
export class ObservedMarket {
  readonly scenario: Scenario;
  readonly text: string;
  readonly world: World;
  readonly server: MarketServer;
  /** How often each order id has arrived. */
  readonly submitted = new Map<number, number>();
  onOrder: (orderId: number, qtyLots: number) => void = () => undefined;
  readonly #stop = new AbortController();
  readonly #ended: Promise<unknown>;

  private constructor(server: MarketServer, text: string) {
    this.text = text;
    this.scenario = parseScenario(text, "market.yaml");
    this.server = server;
    const desks = this.scenario.desks.map((desk) => ({ ...desk, remote: true }));
    const command = (_: number, words: Int32Array, at: number): void => this.#see(words, at);
    this.world = new World(
      { ...this.scenario, desks },
      { journal: { ...discardingJournal, command }, factories: new Map() },
    );
    this.#ended = server.drive(this.world).run({ signal: this.#stop.signal });
  }

  static async open({ host = "127.0.0.1", text = LIGHT_DESK } = {}): Promise<ObservedMarket> {
    return new ObservedMarket(await MarketServer.listen({ host, port: 0, secret: "a secret" }), text);
  }

  /** How many of the desk's orders are in the book. */
  get resting(): number {
    const { venues, sessions } = this.world;
    return venues[0].venue.books[0].orders().filter(({ owner }) => owner === sessions[0].account).length;
  }

  /** Waits for so many more orders. */
  async receive(orders: number): Promise<void> {
    const wanted = this.submitted.size + orders;
    await until(() => this.submitted.size >= wanted);
  }

  /** Halts the desk and has it reconcile. @returns where it then differs from the venue's records */
  async settle(folder: DeskFolder): Promise<readonly string[]> {
    const statusWhere = async (isRight: (status: DeskStatus) => boolean): Promise<DeskStatus> => {
      await until(async () => isRight(await askDesk(folder)));
      return askDesk(folder);
    };
    await askDesk(folder, { ask: "kill", scope: "portfolio", name: "portfolio", grade: "halt", by: "the test" });
    await statusWhere(({ kills, orders }) => kills.length > 0 && orders.working === 0);
    const { reconciliations } = await askDesk(folder, { ask: "reconcile" });
    const status = await statusWhere((now) => now.reconciliations > reconciliations);
    return [
      ...statusFaults(this.world, status),
      ...[...this.submitted].filter(([, times]) => times > 1).map(([id, times]) => `order ${id} came ${times} times`),
      ...(this.resting > 0 ? [`${this.resting} orders rest, of which the desk does not know`] : []),
    ];
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#ended;
    this.server.close();
  }

  #see(words: Int32Array, at: number): void {
    if (words[at] !== RecordKind.submitOrder || words[at + CommandWord.owner] !== this.world.sessions[0].account)
      return;
    const orderId = words[at + CommandWord.orderId];
    this.submitted.set(orderId, (this.submitted.get(orderId) ?? 0) + 1);
    this.onOrder(orderId, words[at + CommandWord.qtyLots]);
  }
}

/** Sends a control request. @returns the desk's status */
export async function askDesk(folder: DeskFolder, request: ControlRequest = { ask: "status" }): Promise<DeskStatus> {
  const answer = await requestDesk(folder, request, { patienceMs: PATIENCE_MS });
  if (typeof answer === "string" || "problem" in answer) throw new Error(`no answer: ${JSON.stringify(answer)}`);
  return answer.status;
}

export async function until(isTrue: () => boolean | Promise<boolean>, lookMs = LOOK_MS): Promise<void> {
  const endMs = performance.now() + PATIENCE_MS;
  while (!(await isTrue())) {
    if (performance.now() > endMs) throw new Error(`waited in vain until ${String(isTrue)}`);
    await sleep(lookMs);
  }
}
