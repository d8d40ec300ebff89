import { expect, test } from "vitest";
import { type RigMember, SwarmRig } from "./swarm-rig.ts";

/** Plots each close's time. */
const CLOCK: RigMember = { weight: 0, onBar: (agent, close) => agent.plot("time", close) };
const between = (rows: readonly (readonly number[])[], from: number, to: number) =>
  rows.filter(([close]) => close >= from && close <= to).map(([, value]) => value);

test("a reader gets the value of the same close, whatever its place and its interval", () => {
  const relay: RigMember = { reads: "m.time", onBar: (agent, close) => agent.plot("time", close) };
  const members = {
    a: { reads: "b.time" },
    b: relay,
    fast: { reads: "m.time", barSeconds: 1 },
    m: CLOCK,
    slow: { reads: "m.time", barSeconds: 10 },
    z: { reads: "m.time" },
  };
  const { read, notices } = new SwarmRig({ members }).until(22);
  for (const name of ["a", "b", "z"]) expect(between(read[name], 0, 20)).toEqual([5, 10, 15, 20]);
  expect(between(read["slow"], 0, 20)).toEqual([10, 20]);
  expect(between(read["fast"], 5, 11)).toEqual([5, 5, 5, 5, 5, 10, 10]);
  expect(notices.filter((text) => text.includes("late"))).toEqual([]);
});

test("a late publisher costs its reader one wait, and its value counts from the next close", () => {
  const rig = new SwarmRig({ members: { a: { reads: "m.time" }, m: { ...CLOCK, barSeconds: 10 } } }).until(19);
  rig.lateSeconds.add(10);
  rig.until(22);
  expect(between(rig.read["a"], 20, 20)).toEqual([]);
  rig.until(22.5).lateSeconds.clear();
  expect(between(rig.until(27).read["a"], 15, 25)).toEqual([10, 10, 20]);
  expect(rig.notices).toContain(
    "a: m has failed, or had not finished that bar in time, so the values that it plotted earlier were used",
  );
});

test("a handler that fails publishes nothing, and the others trade on", () => {
  let hasFailed = false;
  const onBar: RigMember["onBar"] = (agent, close) => {
    const fails = close === 15 && !hasFailed;
    agent.plot("time", fails ? -1 : close);
    hasFailed ||= fails;
    if (fails) throw new Error("a bug");
  };
  const rig = new SwarmRig({ members: { a: { reads: "m.time" }, m: { onBar } } }).until(27);
  expect(hasFailed).toBe(true);
  expect(JSON.stringify(rig.journal.entries.filter(({ entry }) => entry.kind === "plotsKept"))).not.toContain(",-1]");
  expect(between(rig.read["a"], 20, 25)).toEqual([20, 25]);
});

test("a value that is plotted after a close counts from the next one, even if the reader gets that close later", () => {
  const m: RigMember = {
    barSeconds: 1,
    onBar: (agent, close, eth) => (close === 10 ? agent.buy(eth, { qty: 0.1 }) : close === 4 && agent.plot("n", 0)),
    onFill: (agent) => agent.plot("n", 1),
  };
  const rig = new SwarmRig({ members: { a: { reads: "m.n" }, m } }).until(10.4);
  expect([rig.fills, between(rig.read["a"], 10, 10)]).toEqual([["m buy 0.1"], []]);
  expect(between(rig.until(17).read["a"], 5, 15)).toEqual([0, 0, 1]);
});

test("values outlive a crash, also for a new reader, and a catch-up publishes none", () => {
  const m: RigMember = { ...CLOCK, barSeconds: 20 };
  const rig = new SwarmRig({ members: { a: { reads: "m.time" }, m } }).until(22);
  rig.restart({ members: { a: { reads: "m.time" }, b: { reads: "m.time" }, m } });
  expect([rig.read["a"].at(-1), rig.read["b"].at(-1)]).toEqual([
    [30, 20],
    [30, 20],
  ]);

  rig.crash().until(81).restart();
  const published = rig.journal.entries.flatMap(({ entry }) => (entry.kind === "plotsKept" ? entry.rows : []));
  expect(published.map(([, , value]) => value)).toEqual([20, 80]);
  expect(between(rig.read["a"], 35, 85)).toEqual([80, 80]);
  expect(rig.standbyHash()).toBe(rig.desk.memory.hash());
});

test("a column that never comes is named", () => {
  const rig = new SwarmRig({ members: { a: { reads: "m.tiem" }, m: CLOCK } }).until(12);
  expect(rig.notices).toContain("a: the column m.tiem has no value yet; that member plots time");
});

test("a publisher's past bars reach no onSignal", () => {
  let signals = 0;
  const members: Record<string, RigMember> = {
    a: { onStart: (agent) => agent.desk?.follow({ name: "call" }), onSignal: () => signals++ },
    m: {
      onBar: (agent, _, market) =>
        agent.desk?.publish({ name: "call", market, side: "buy", confidence: 1, horizonNs: 1e9 }),
    },
  };
  const rig = new SwarmRig({ members });
  expect(signals).toBe(1);
  // Of the closes from 10 to 30, only the last is fresh.
  rig.crash().until(31).start().run(3);
  expect(signals).toBe(2);
});
