import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { AgentFactory } from "../src/agents/port.ts";
import { assert } from "../src/core/assert.ts";
import { NS_PER_SECOND } from "../src/core/units.ts";
import { RunDeskJournal } from "../src/desk/journal/desk-journal.ts";
import { KILL_GRADES } from "../src/desk/model/kill-grade.ts";
import { discardingJournal } from "../src/kernel/journal-port.ts";
import { DeskAction, deskOperation } from "../src/model/desk-control.ts";
import { RECORD_WORDS, RecordKind } from "../src/model/record.ts";
import { DeskFolder } from "../src/live/desk/desk-folder.ts";
import { writeContact } from "../src/live/desk/venue-contact.ts";
import { haltFromOutside } from "../src/live/halt/halt-from-outside.ts";
import { MarketServer } from "../src/live/market/market-server.ts";
import { prepareDesk, StandaloneDesk } from "../src/world/desk/standalone-desk.ts";
import { parseScenario } from "../src/world/scenario/parse.ts";
import { World } from "../src/world/world.ts";
import type { BenchRow } from "./row.ts";

export interface KillBenchOptions {
  /** Orders that rest when the switch is hit. */
  readonly orders?: number;
  readonly rounds?: number;
}

/** An agent that has so many orders resting after a few seconds. */
const SCENARIO = `
version: 1
name: kill
duration: 1h
venues:
  - { name: XSIM, instruments: [{ symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000 }] }
network: { kind: constant, delay: 1us }
agents: [{ file: rester, name: rester, desk: alpha }]
desks: [{ name: alpha, cash: { USD: 100000000000 } }]
`;

function resterOf(orders: number): AgentFactory {
  return ({ market }) => ({
    onStart: (agent) => void agent.setTimer(4 * NS_PER_SECOND),
    onTimer: (agent) => {
      for (let order = 0; order < orders; order++)
        agent.submit(market, { side: "buy", qtyLots: 1, priceTicks: 90_000 - (order % 1_000) });
    },
  });
}

/** Time from the trigger to the last cancel that leaves, in microseconds: by the desk itself, and without it. The best round counts. */
export async function benchKill({ orders = 1_000, rounds = 9 }: KillBenchOptions = {}): Promise<BenchRow[]> {
  const scenario = parseScenario(SCENARIO, "kill.yaml");
  const factories = new Map([["rester", resterOf(orders)]]);
  const own = Array.from({ length: rounds }, () => killByDesk(scenario, factories, orders));
  const outside: number[] = [];
  for (let round = 0; round < rounds; round++) outside.push(await killFromOutside(scenario));
  const bench = "kill switch";
  const text = orders.toLocaleString("en-US");
  return [
    {
      bench,
      case: "everything at a venue, by one message",
      value: Math.min(...own.map(({ allUs }) => allUs)),
      unit: "us",
    },
    {
      bench,
      case: `and each of ${text} orders by its own`,
      value: Math.min(...own.map(({ lastUs }) => lastUs)),
      unit: "us",
    },
    { bench, case: "without the desk: latched, session taken, canceled", value: Math.min(...outside), unit: "us" },
  ];
}

type Parts = Parameters<typeof prepareDesk>;

/** A desk and its market in turns, each in a kernel of its own, as two processes are. */
function killByDesk(
  scenario: Parts[0],
  factories: Parts[1]["factories"],
  orders: number,
): { readonly allUs: number; readonly lastUs: number } {
  const desks = scenario.desks.map((desk) => ({ ...desk, remote: true }));
  const market = new World({ ...scenario, desks }, { journal: discardingJournal, factories });
  const desk = prepareDesk(scenario, { name: "alpha", factories, journal: new RunDeskJournal() });
  const { kernel, venues, actor } = new StandaloneDesk(scenario, { desk, startNs: 0, life: 1 });
  const [{ relay, actor: venue }] = venues;
  const [session] = market.sessions;
  const toMarket: Int32Array[] = [];
  const toDesk: Int32Array[] = [];
  const into =
    (mail: Int32Array[]) =>
    (words: Int32Array, records: number): void =>
      void mail.push(words.slice(0, records * RECORD_WORDS));
  relay.outside = into(toMarket);
  session.relay.outside = into(toDesk);
  for (let second = 1; second <= 8; second++) {
    kernel.run(second * NS_PER_SECOND);
    for (const records of toMarket.splice(0)) market.kernel.inject(session.actor, records, second * NS_PER_SECOND);
    market.kernel.run(second * NS_PER_SECOND + 1e6);
    for (const records of toDesk.splice(0)) kernel.inject(venue, records, second * NS_PER_SECOND + 1e6);
  }
  const working = desk.path.execution.orders.working.length;
  assert(working === orders, () => `${orders} orders rest, found ${working}`);
  const times: number[] = [];
  relay.outside = (words) => {
    if (words[0] === RecordKind.cancelAllOrders || words[0] === RecordKind.cancelOrder) times.push(cpuUs());
  };
  const scope = desk.path.risk.desk.scopes.find("portfolio", "portfolio")?.number;
  const startUs = cpuUs();
  kernel.inject(
    actor,
    deskOperation(DeskAction.engageKill, { scope, grade: KILL_GRADES.indexOf("halt") }),
    kernel.nowNs,
  );
  kernel.run(kernel.nowNs);
  assert(times.length === orders + 1, () => `${orders + 1} cancels leave, found ${times.length}`);
  return { allUs: times[0] - startUs, lastUs: times[times.length - 1] - startUs };
}

/** Over loopback; the market runs in this process too, so its share of the time is in it. */
async function killFromOutside(scenario: Parts[0]): Promise<number> {
  const server = await MarketServer.listen({ host: "127.0.0.1", port: 0, secret: "bench" });
  const desks = scenario.desks.map((desk) => ({ ...desk, remote: true }));
  const world = new World({ ...scenario, desks }, { journal: discardingJournal, factories: new Map() });
  const stop = new AbortController();
  const ended = server.drive(world).run({ signal: stop.signal });
  const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "tradeswarm-kill-")));
  try {
    const venues = [{ name: "XSIM", symbols: ["ACME"] }];
    writeContact(folder, { desk: "alpha", key: server.keyOf("alpha"), address: server.address, venues });
    const startMs = performance.now();
    const {
      venues: [halt],
    } = await haltFromOutside(folder, "bench");
    assert(halt.kind === "canceled" && halt.resting === 0, "the venue has canceled everything");
    return (halt.canceledMs - startMs) * 1e3;
  } finally {
    stop.abort();
    await ended;
    server.close();
    rmSync(folder.path, { recursive: true, force: true });
  }
}

/** Of the processor, in microseconds: others may use the machine meanwhile. */
function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
