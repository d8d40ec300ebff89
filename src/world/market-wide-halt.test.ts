import { describe, expect, test } from "vitest";

import type { Agent, AgentFactory } from "../agents/port.ts";
import { formatDuration } from "../core/duration.ts";
import { NS_PER_SECOND } from "../core/units.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import { PHASE_NAMES, PhaseChangedWord, writeHaltMarket } from "../model/phase.ts";
import { reasonName } from "../model/reason.ts";
import { RECORD_WORDS, RecordKind } from "../model/record.ts";
import { scenarioOf } from "../testing/scenario-text.ts";
import { World } from "./world.ts";

const instruments = (symbol: string): string =>
  `instruments: [{ symbol: ${symbol}, base: ${symbol}, quote: USD, tick: 1, lot: 1, referencePrice: 100 }]`;
const MATRIX = "delays: [[1ms, 20ms, 50ms], [20ms, 1ms, 30ms], [50ms, 30ms, 1ms]]";
const NETWORK = `{ kind: matrix, places: [x, y, z], ${MATRIX}, at: { XSIM: x, YSIM: y, ZSIM: z } }`;

/** Sells to itself far too low after ten seconds, where it trades. */
const crash: AgentFactory = ({ market }) => ({
  onStart: (agent: Agent) => void agent.setTimer(10 * NS_PER_SECOND),
  onTimer: (agent: Agent) => {
    agent.submit(market, { side: "buy", qtyLots: 1, priceTicks: 90 });
    agent.submit(market, { side: "sell", qtyLots: 1, priceTicks: 90 });
  },
});

/** What became of three venues, of which the first has this rule: their phases in order of time. */
function live(marketHalt: string, prepare: (world: World) => void = () => {}): string[] {
  const venues = [
    `{ name: XSIM, rules: { marketHalt: ${marketHalt} }, ${instruments("AAA")} }`,
    `{ name: YSIM, ${instruments("BBB")} }`,
    `{ name: ZSIM, rules: { rateLimit: {} }, ${instruments("CCC")} }`,
  ];
  const agents = ["{ file: ./crash.ts, name: crash, symbol: AAA }"];
  const scenario = scenarioOf({ duration: "2m", venues, network: NETWORK, population: [], fundamentals: [], agents });
  const world = new World(scenario, { journal: discardingJournal, factories: new Map([["./crash.ts", crash]]) });
  const received: string[] = [];
  for (const actor of world.venues) {
    actor.listeners.add({
      report: (nowNs, words, at) => {
        const what = `${PHASE_NAMES[words[at + PhaseChangedWord.phase]]} ${reasonName(words[at + PhaseChangedWord.reason])}`;
        if (words[at] === RecordKind.phaseChanged)
          received.push(`${formatDuration(nowNs)} ${actor.venue.name} ${what}`);
      },
    });
  }
  prepare(world);
  world.kernel.run(world.endNs);
  return received;
}

describe("a halt of the whole market", () => {
  test("reaches each venue after the network's delay, and ends everywhere at the same time", () => {
    expect(live("{ levels: [{ declinePercent: 7, halt: 30s }], reopening: 5s }")).toEqual([
      "10.001s XSIM halted marketHalt",
      "10.021s YSIM halted marketHalt",
      "10.051s ZSIM halted marketHalt",
      "40.001s XSIM auction reopening",
      "40.001s YSIM auction reopening",
      "40.001s ZSIM auction reopening",
      "45.001s XSIM continuous scheduled",
      "45.001s YSIM continuous scheduled",
      "45.001s ZSIM continuous scheduled",
    ]);
  });

  test("stays at one venue where that is asked for", () => {
    const received = live("{ levels: [{ declinePercent: 7 }], venues: own }");
    expect(received).toEqual(["10.001s XSIM halted marketHalt"]);
  });

  test("is ordered by the operator of one venue, with one command", () => {
    const schedule = "schedule: [{ at: 5s, halt: 10s }, { at: 1m }]";
    expect(live(`{ levels: [{ declinePercent: 50 }], reopening: 0s, ${schedule} }`)).toEqual([
      "5s XSIM halted marketHalt",
      "5.02s YSIM halted marketHalt",
      "5.05s ZSIM halted marketHalt",
      "15s XSIM continuous scheduled",
      "15s YSIM continuous scheduled",
      "15s ZSIM continuous scheduled",
      "1m XSIM halted marketHalt",
      "1m20ms YSIM halted marketHalt",
      "1m50ms ZSIM halted marketHalt",
    ]);
  });

  test("is taken from outside, also by a venue without rules", () => {
    const words = new Int32Array(RECORD_WORDS);
    const halt = { untilNs: 4 * NS_PER_SECOND, reopeningNs: 0, venues: "all" } as const;
    writeHaltMarket(words, new Float64Array(words.buffer), 0, halt);
    const received = live("{ enabled: false }", ({ kernel }) => {
      kernel.inject(kernel.find("YSIM"), words, 3 * NS_PER_SECOND);
      // One that is over by then halts nothing.
      kernel.inject(kernel.find("ZSIM"), words, 5 * NS_PER_SECOND);
    });
    expect(received).toEqual([
      "3s YSIM halted marketHalt",
      "3.02s XSIM halted marketHalt",
      "3.03s ZSIM halted marketHalt",
      "4s YSIM continuous scheduled",
      "4s XSIM continuous scheduled",
      "4s ZSIM continuous scheduled",
    ]);
  });
});
