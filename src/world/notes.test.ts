import { describe, expect, test } from "vitest";

import type { Agent, AgentFactory, Note } from "../agents/port.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../core/units.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import { scenarioOf, scenarioText } from "../testing/scenario-text.ts";
import { parseScenario } from "./scenario/parse.ts";
import { World } from "./world.ts";

const NOTES = 100;
const FIRST_NS = NS_PER_SECOND;
const EVERY_NS = 10 * NS_PER_MILLISECOND;
/** Between the 50th note and the one after it. */
const LATE_NS = FIRST_NS + 49.5 * EVERY_NS;
const TOPIC = -7;
const LISTENERS = 12;

/** A note that an agent received, and when. */
interface Receipt {
  readonly by: string;
  readonly atNs: number;
  readonly note: Note;
}

interface Run {
  readonly world: World;
  readonly received: readonly Receipt[];
  readonly digest: string;
}

/** Publishes its notes at regular times; it listens too, and must not receive its own. */
const speaker: AgentFactory = () => ({
  onStart: (agent) => {
    agent.listen(TOPIC);
    for (let note = 0; note < NOTES; note++) agent.setTimer(FIRST_NS + note * EVERY_NS, note);
  },
  onTimer: (agent, note) => agent.publish(TOPIC, [note, 0.1 * note, -1e300, 2 ** -1074, 5].slice(0, 1 + (note % 5))),
  onNote: () => {
    throw new Error("an agent must not receive its own note");
  },
});

function listeners(received: Receipt[], start: (agent: Agent) => void, late?: (agent: Agent) => void): AgentFactory {
  return () => ({
    onStart: start,
    ...(late === undefined ? {} : { onTimer: late }),
    onNote: (agent, note) => {
      received.push({ by: agent.name, atNs: agent.nowNs, note });
    },
  });
}

function run(network: string, { publishes = true } = {}): Run {
  const received: Receipt[] = [];
  const factories = new Map<string, AgentFactory>([
    ["speaker", publishes ? speaker : () => ({})],
    [
      "listener",
      listeners(received, (agent) => {
        agent.listen(TOPIC);
        agent.listen(TOPIC);
      }),
    ],
    ["deaf", listeners(received, (agent) => agent.listen(TOPIC + 1))],
    [
      "late",
      listeners(
        received,
        (agent) => void agent.setTimer(LATE_NS),
        (agent) => agent.listen(TOPIC),
      ),
    ],
  ]);
  const agents = [
    `{ file: listener, name: listener, count: ${LISTENERS} }`,
    "{ file: deaf, name: deaf, count: 2 }",
    "{ file: late, name: late, count: 1 }",
    "{ file: speaker, name: speaker, count: 1 }",
  ];
  // Under heavy loss a stream seldom measures its round trip, and so backs off for up to a minute at a time.
  const scenario = scenarioOf({ network, agents, population: [], duration: "1h" });
  const world = new World(scenario, { journal: discardingJournal, factories });
  world.kernel.run(world.endNs);
  return { world, received, digest: world.kernel.tape.digest() };
}

/** All actors are one millisecond apart. */
function routed(intelligence: string, loss = 0): string {
  const link = `{ delay: 1ms, loss: { kind: bernoulli, probability: ${loss} } }`;
  const at = "{ speaker: a, listener: [b, c, d], late: b, deaf: c }";
  return `{ kind: routed, topology: { kind: mesh, places: [a, b, c, d] }, local: 1ms, link: ${link}, at: ${at}, transport: { ${intelligence} } }`;
}

const CONSTANT = "{ kind: constant, delay: 1ms }";

/** By listener, the numbers of the notes that it has received, as they came. */
function notesOf(received: readonly Receipt[]): Map<string, number[]> {
  const notes = new Map<string, number[]>();
  for (const { by, note } of received) notes.set(by, [...(notes.get(by) ?? []), note.values[0]]);
  return notes;
}

const delayOf = ({ atNs, note }: Receipt): number => atNs - note.sentNs;
const ALL = Array.from({ length: NOTES }, (_, note) => note);

describe.each([
  ["a constant link", CONSTANT],
  ["streams", routed("intelligence: reliable")],
  ["datagrams", routed("intelligence: datagram")],
])("over %s without loss", (_, network) => {
  const { received } = run(network);

  test("each note reaches exactly the current subscribers, once and in order", () => {
    const notes = notesOf(received);
    expect(notes.size).toBe(LISTENERS + 1);
    for (let number = 1; number <= LISTENERS; number++) expect(notes.get(`listener-${number}`)).toEqual(ALL);
    expect(notes.get("late-1")).toEqual(ALL.slice(50));
  });

  test("a note takes the link's delay and carries its content, time and sender", () => {
    expect(new Set(received.map(delayOf))).toEqual(new Set([NS_PER_MILLISECOND]));
    for (const { note } of received) {
      const [number] = note.values;
      const values = [number, 0.1 * number, -1e300, 2 ** -1074, 5].slice(0, 1 + (number % 5));
      expect(note).toEqual({ from: "speaker-1", topic: TOPIC, values, sentNs: FIRST_NS + number * EVERY_NS });
    }
  });
});

describe("over a network that loses three packets in ten", () => {
  test("streams, the default, retransmit: every note arrives in order, some late", () => {
    const { received, digest } = run(routed("intelligence: reliable", 0.3));
    const notes = notesOf(received);
    for (let number = 1; number <= LISTENERS; number++) expect(notes.get(`listener-${number}`)).toEqual(ALL);
    expect(notes.get("late-1")).toEqual(ALL.slice(50));
    expect(Math.min(...received.map(delayOf))).toBe(NS_PER_MILLISECOND);
    expect(Math.max(...received.map(delayOf))).toBeGreaterThan(200 * NS_PER_MILLISECOND);
    expect(run(routed("orders: reliable", 0.3)).digest).toBe(digest);
  });

  test("datagrams are either lost or on time", () => {
    const { received, world } = run(routed("intelligence: datagram", 0.3));
    const sent = LISTENERS * NOTES + NOTES / 2;
    expect(new Set(received.map(delayOf))).toEqual(new Set([NS_PER_MILLISECOND]));
    expect(Math.abs(received.length - 0.7 * sent)).toBeLessThan(5 * Math.sqrt(0.21 * sent));
    expect(world.network?.counts.lost).toBe(sent - received.length);
  });
});

describe("by gossip", () => {
  const network = routed("intelligence: gossip, fanOut: 2");
  const { received, world } = run(network);

  test("each node forwards a note to two more, and none receives it twice", () => {
    const notes = notesOf(received);
    expect([...notes.keys()].every((by) => by === "late-1" || by.startsWith("listener-"))).toBe(true);
    for (const numbers of notes.values()) expect(new Set(numbers).size).toBe(numbers.length);
    expect(notes.get("late-1")?.every((number) => number >= 50)).toBe(true);
    const hops = received.map((one) => delayOf(one) / NS_PER_MILLISECOND);
    expect(hops.every((count) => Number.isInteger(count) && count >= 1)).toBe(true);
    expect(hops.filter((count) => count === 1)).toHaveLength(2 * NOTES);
    expect(Math.max(...hops)).toBeGreaterThan(3);
  });

  test("a subscriber that is never reached counts as missed", () => {
    const missed = world.network?.counts.missed ?? 0;
    expect(missed).toBeGreaterThan(0);
    expect(missed + received.length).toBe(LISTENERS * NOTES + NOTES / 2);
  });

  test("forgers of market data leave notes alone, signed or not", () => {
    for (const signed of ["", ", signed: true"]) {
      const forged = run(routed(`marketData: gossip, intelligence: gossip, fanOut: 2, forgers: [listener-1]${signed}`));
      expect(forged.received).toEqual(received);
      expect(forged.world.network?.counts.believed).toBe(0);
    }
  });
});

test.each([CONSTANT, routed("intelligence: datagram", 0.3), routed("intelligence: gossip, fanOut: 2", 0.3)])(
  "the same run again has the same hash, and notes are part of it: %s",
  (network) => {
    const { digest } = run(network);
    expect(run(network).digest).toBe(digest);
    expect(run(network, { publishes: false }).digest).not.toBe(digest);
  },
);

const MESH =
  "{ kind: routed, topology: { kind: mesh, places: [a, b] }, local: 1ms, link: { delay: 1ms }, at: { speaker: a } }";

test.each([CONSTANT, MESH])("a note holds any value that JSON can: %s", (network) => {
  const thesis = { symbol: "ACME", reasons: ["volume", "trend"], size: 2n ** 70n, levels: Array(200).fill(1.5) };
  const received: Note[] = [];
  const factories = new Map<string, AgentFactory>([
    [
      "speaker",
      () => ({ onStart: (agent) => void agent.setTimer(1), onTimer: (agent) => agent.publish(TOPIC, thesis) }),
    ],
    ["listener", () => ({ onStart: (agent) => agent.listen(TOPIC), onNote: (_, note) => void received.push(note) })],
  ]);
  const agents = ["{ file: listener, name: listener }", "{ file: speaker, name: speaker }"];
  const world = new World(scenarioOf({ network, agents, population: [] }), { journal: discardingJournal, factories });
  world.kernel.run(NS_PER_SECOND);
  expect(received).toEqual([{ from: "speaker-1", topic: TOPIC, values: [], content: thesis, sentNs: 1 }]);
});

describe("what is no note stops the run", () => {
  const publishing = (act: (agent: Agent) => void): (() => void) => {
    const factories = new Map<string, AgentFactory>([["bad", () => ({ onStart: act })]]);
    const scenario = scenarioOf({ network: CONSTANT, agents: ["{ file: bad, name: bad }"], population: [] });
    const world = new World(scenario, { journal: discardingJournal, factories });
    return () => world.kernel.run(1);
  };
  test.each<[string, (agent: Agent) => void, RegExp | undefined]>([
    ["five values", (agent) => agent.publish(1, [1, 2, 3, 4, 5]), undefined],
    ["a text", (agent) => agent.publish(1, "the price is too high"), undefined],
    ["no number", (agent) => agent.publish(1, [Number.NaN]), /a note on topic 1: .* found NaN at "content\[0\]"/],
    ["a function", (agent) => agent.publish(1, { act: () => 1 }), /found function at "content.act"/],
    ["more than a megabyte", (agent) => agent.publish(1, "x".repeat(1 << 20)), /expected at most 1048568 bytes/],
    ["half a topic", (agent) => agent.publish(0.5, []), /topic: expected a whole number/],
    ["a topic that is too large", (agent) => agent.listen(2 ** 31), /topic: expected a whole number/],
  ])("%s", (_, act, message) => {
    const problem = problemOf(publishing(act));
    if (message === undefined) expect(problem).toBe("none");
    else expect(problem).toMatch(message);
  });
});

test("agents of a desk exchange notes at once and by name; to others the desk is one subscriber and one sender", () => {
  const received: Receipt[] = [];
  let isSpeaking = false;
  const chatty: AgentFactory = () => ({
    onStart: (agent) => {
      agent.listen(TOPIC);
      agent.setTimer(FIRST_NS);
    },
    onTimer: (agent) => {
      isSpeaking = true;
      agent.publish(TOPIC, [1]);
      isSpeaking = false;
    },
    onNote: (agent, note) => {
      // A note is an event of its own, as for agents without a desk: never one within another.
      expect(isSpeaking).toBe(false);
      received.push({ by: agent.name, atNs: agent.nowNs, note });
    },
  });
  const agents = ["{ file: chatty, name: inside, count: 2, desk: alpha }", "{ file: chatty, name: outside, count: 1 }"];
  const scenario = parseScenario(
    `${scenarioText({ network: CONSTANT, agents, population: [] })}desks: [{ name: alpha }]\n`,
    "notes.yaml",
  );
  new World(scenario, { journal: discardingJournal, factories: new Map([["chatty", chatty]]) }).kernel.run(
    2 * FIRST_NS,
  );
  const lines = received.map(
    ({ by, atNs, note }) => `${by} from ${note.from} after ${(atNs - note.sentNs) / NS_PER_MILLISECOND} ms`,
  );
  expect(lines.toSorted()).toEqual([
    "inside-1 from inside-2 after 0 ms",
    "inside-1 from outside-1 after 1 ms",
    "inside-2 from inside-1 after 0 ms",
    "inside-2 from outside-1 after 1 ms",
    "outside-1 from alpha after 1 ms",
    "outside-1 from alpha after 1 ms",
  ]);
});

function problemOf(act: () => void): string {
  try {
    act();
    return "none";
  } catch (error) {
    return error instanceof Error ? `${error.message} ${String(error.cause)}` : String(error);
  }
}
