import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Actor } from "../../kernel/actor.ts";
import { loadFiles } from "../../runs/inputs/load-files.ts";
import { scenarioText } from "../../testing/scenario-text.ts";
import { prepareDesk, StandaloneDesk } from "../../world/desk/standalone-desk.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { checkParity, findTapes } from "./parity.ts";
import { SessionRecorder } from "./session-recorder.ts";
import { readTape } from "./session-tape.ts";

const source = (qtyLots: string): string => `export default ({ market }) => ({
  onStart(agent) { agent.setTimer(1e9); },
  onTimer(agent) {
    agent.submit(market, { side: "buy", priceTicks: 99_000, qtyLots: agent.nowNs < 3e9 ? 1 : ${qtyLots} });
    agent.setTimer(1e9);
  },
});`;

/** Five orders of a desk whose timers each take a millisecond, and whose venue never answers. */
async function record(qtyLots: string, bytesMax = 1e6): Promise<{ tape: string; agent: string; logs: string[] }> {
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
  new StandaloneDesk(scenario, { desk, timed, startNs: 0, life: 1 }).kernel.run(5.5e9);
  recorder.close();
  return { tape: join(folder, "session-1.ndjson.gz"), agent, logs };
}

test("an agent that uses the run's clock and random numbers decides the same again", async () => {
  const { tape } = await record(`agent.random("size").integer(1, 1e6)`);
  expect(await checkParity(tape)).toMatchObject({ decisions: 5, equal: 5, difference: null, hasEnded: true });
});

test("the tape keeps the journal's numbering, which a restart continues", async () => {
  const { tape } = await record("2");
  const lines: unknown[] = [];
  for await (const line of readTape(tape)) lines.push(line);
  expect(lines).toContainEqual(["firstEntry", 501]);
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
