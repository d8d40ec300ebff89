import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Actor } from "../../kernel/actor.ts";
import { loadFiles } from "../../loading/inputs/load-files.ts";
import { scenarioText } from "../../testing/scenario-text.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { checkParity } from "./parity.ts";
import { findTapes } from "../../runs/tapes/find-tapes.ts";
import { SessionRecorder } from "../../runs/tapes/session-recorder.ts";
import { readTape, type TapeLine } from "../../runs/tapes/session-tape.ts";

const source = (qtyLots: string): string => `export default ({ market }) => ({
  onStart(agent) { agent.setTimer(1e9); },
  onTimer(agent) {
    agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: agent.nowNs < 3e9 ? 1 : ${qtyLots} });
    agent.setTimer(1e9);
  },
});`;

/** Five orders of a desk whose timers each take a millisecond, and whose venue never answers. */
async function record(qtyLots: string, bytesMax = 1e6): Promise<{ tape: string; agent: string; logs: string[] }> {
  const { kernel, recorder, ...session } = await openSession(qtyLots, bytesMax);
  kernel.run(5.5e9);
  recorder.close();
  return session;
}

async function openSession(qtyLots: string, bytesMax = 1e6) {
  const folder = mkdtempSync(join(tmpdir(), "parity-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const agent = join(folder, "bidder.mjs");
  writeFileSync(agent, source(qtyLots));
  const parts = {
    population: [],
    agents: ["{ file: ./bidder.mjs, name: bidder, desk: alpha }"],
    desks: ["{ name: alpha }"],
  };
  const scenario = parseScenario(scenarioText(parts), "test");
  const { factories, files } = await loadFiles(scenario, agent, undefined);
  let entries = 500;
  const desk = prepareDesk(scenario, {
    name: "alpha",
    factories,
    journal: { earlier: [], onDurable: () => undefined, write: () => ++entries },
  });
  const logs: string[] = [];
  const recorder = new SessionRecorder(desk, {
    folder,
    scenario,
    files,
    epoch: 1,
    startNs: 0,
    bytesMax,
    log: (text) => logs.push(text),
  });
  const timed = (actor: Actor): Actor => ({
    onStart: (context) => actor.onStart?.(context),
    onMessage: () => undefined,
    onTimer(context, tag) {
      actor.onTimer?.(context, tag);
      recorder.onHandled(context.nowNs, 1e6);
      context.spend(1e6);
    },
  });
  const { kernel } = new StandaloneDesk(scenario, { desk, timed, startNs: 0, life: 1 });
  return { kernel, recorder, tape: join(folder, "session-1.ndjson.gz"), agent, logs };
}

async function linesOf(tape: string): Promise<TapeLine[]> {
  const lines: TapeLine[] = [];
  for await (const line of readTape(tape)) lines.push(line);
  return lines;
}

test("nothing is written during an event, and each second is on disk a turn later", async () => {
  const { kernel, recorder, tape } = await openSession("2");
  for (const second of [1, 2, 3]) {
    const before = readFileSync(tape);
    kernel.run((second + 0.5) * 1e9);
    expect(readFileSync(tape)).toEqual(before);
    await nextTurn();
    expect(await checkParity(tape)).toMatchObject({ decisions: second, difference: null, hasEnded: false });
  }
  recorder.close();
});

test("a burst of inputs is written within its second, as each was when it came", async () => {
  const { recorder, tape } = await openSession("2");
  const records = new Int32Array(16 * 100);
  for (let at = 1; at <= 10; at++) recorder.journal.input(at, 0, records.fill(at));
  recorder.onHandled(10, 0);
  await nextTurn();
  const inputs = (await linesOf(tape)).filter((line) => line[0] === "input");
  expect(inputs).toHaveLength(10);
  for (const [, at, , base64] of inputs) expect(base64).toBe(Buffer.from(records.fill(at).buffer).toString("base64"));
  recorder.close();
});

test("an agent that uses the run's clock and random numbers decides the same again", async () => {
  const { tape } = await record(`agent.random("size").integer(1, 1e6)`);
  expect(await checkParity(tape)).toMatchObject({ decisions: 5, equal: 5, difference: null, hasEnded: true });
});

test("the tape keeps the journal's numbering, which a restart continues", async () => {
  const { tape } = await record("2");
  expect(await linesOf(tape)).toContainEqual(["firstEntry", 501]);
});

test("after an edit the session's own copy is run, and that is said", async () => {
  const { tape, agent } = await record("2");
  writeFileSync(agent, source("3"));
  const { difference, keptCode } = await checkParity(tape);
  expect(difference).toBeNull();
  expect(keptCode).toContain("bidder.mjs has changed");
});

test("a changed file that is asked for is named, with the first decision that it changes", async () => {
  const { tape, agent } = await record("2");
  writeFileSync(agent, source("3"));
  const { equal, difference, cause } = await checkParity(tape, dirname(agent));
  expect(equal).toBe(2);
  expect(difference?.session?.action).toMatch(/^buy 2 /);
  expect(difference?.backtest?.action).toMatch(/^buy 3 /);
  expect(cause).toEqual({ kind: "code", sentence: "bidder.mjs changed after the session began." });
});

test("unseeded randomness is told from reading outside state", async () => {
  const random = await record("Math.ceil(Math.random() * 2e9)");
  expect((await checkParity(random.tape)).cause?.kind).toBe("chance");
  const reading = await record("globalThis.bidderLots ?? 2");
  vi.stubGlobal("bidderLots", 3);
  onTestFinished(() => void vi.unstubAllGlobals());
  expect((await checkParity(reading.tape)).cause?.kind).toBe("outside");
});

test("a torn tape is compared as far as it goes, and a damaged one is refused", async () => {
  const { tape } = await record("2");
  const bytes = readFileSync(tape);
  writeFileSync(tape, bytes.subarray(0, -60));
  expect(await checkParity(tape)).toMatchObject({ difference: null, hasEnded: false });
  writeFileSync(tape, bytes.with(200, bytes[200] ^ 1));
  await expect(checkParity(tape)).rejects.toThrow("is damaged");
});

test("a tape at its limit goes on in parts, and its beginning can still be rerun", async () => {
  const { tape, logs } = await record("2", 10);
  expect(logs[0]).toContain("goes on in parts");
  expect(findTapes(join(tape, ".."))).toEqual([tape]);
  expect(await checkParity(tape)).toMatchObject({ difference: null, hasEnded: false });
});
