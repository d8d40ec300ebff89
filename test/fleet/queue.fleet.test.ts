import { once } from "node:events";
import { appendFileSync, cpSync, globSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";

import type { ScenarioSweepResult } from "../../src/lab/scenario-sweep/sweep-result.ts";
import { scenarioText } from "../../src/testing/scenario-text.ts";
import { keepTestsApart, onTestFinished } from "../../src/testing/side-by-side.ts";
import { ROOT, type Started, Workplace } from "../e2e/command-line.ts";
import { describeWithPrograms } from "../programs.ts";
import { PASSWORD, RealRedis, REDIS, startIn, until } from "./servers.ts";

const places = new Workplace();

/** It logs each start, and stops on day 4 for as long as the file `gate` exists. */
const agentText = (signals: Workplace): string => `import { appendFileSync, existsSync } from "node:fs";
import { qty } from "../lib/qty.ts";
let bars = 0;
export default ({ market, parameters: { day = 1, fault } }) => ({
  onBar(agent) {
    if (fault === "throw") throw new Error("no");
    if (fault === "crash") process.getBuiltinModule("child_process").execSync("kill -9 " + process.pid);
    if (++bars !== day) return;
    appendFileSync(${JSON.stringify(signals.file("starts"))}, String(day));
    while (day === 4 && existsSync(${JSON.stringify(signals.file("gate"))}))
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
    agent.submit(market, { side: "buy", qty: qty(agent), orderType: "market" });
  },
});`;
const SWEEP = "sweep agents/a.ts --data days.csv --vary day=1..8 --walk-forward 100:100 --timeout 10m --json";
const BACKTEST = "backtest agents/a.ts --data days.csv --json";

type Act = (redis: RealRedis) => unknown;

describeWithPrograms(REDIS, "work on a real Redis", () => {
  keepTestsApart();
  let localSweep: unknown;

  beforeAll(async () => {
    localSweep = await openHome().local(SWEEP);
  });

  test("a worker gets the user's own data, with its delay", async () => {
    const { home, local, worker, submit } = await setUp();
    const days = Array.from({ length: 28 }, (_, day) => day + 1);
    home.write(
      "scored.csv",
      ["date,close,score", ...days.map((day) => `2024-01-${day},${100 + (day % 5)},${day % 3}`)].join("\n"),
    );
    home.write("mood.csv", ["date,mood", ...days.map((day) => `2024-01-${day},${day % 2}`)].join("\n"));
    home.write(
      "agents/own.ts",
      `export const bars = {};
      export default ({ market, indicators }) => {
        const mood = indicators.column("mood");
        const score = indicators.column("score");
        return { onBar: (agent) => void agent.target({ [market.symbol]: (mood.value + score.value) / 4 }) };
      };`,
    );
    const line = "backtest agents/own.ts --data scored.csv --extra-data mood.csv --extra-delay 1d --json";
    const expected = await local(line);
    worker();
    expect(await resultOf(submit(line))).toEqual(expected);
    expect(JSON.stringify(expected)).toContain("how you computed mood, score");
  });

  test("a worker gets all members of a swarm", async () => {
    const { home, local, worker, submit } = await setUp();
    home.write("more/b.ts", readFileSync(home.file("agents/a.ts")));
    const line = "backtest agents/a.ts more/b.ts --weight b=3 --set b.day=2 --data days.csv --luck 3 --json";
    const expected = await local(line);
    worker();
    expect(await resultOf(submit(line))).toEqual(expected);
    expect(expected).toMatchObject({ members: [{ weight: 0.25 }, { weight: 0.75 }] });
  });

  test.each([
    "backtest agents/a.ts --data days.csv --luck 19 --json",
    "sweep agents/a.ts --data days.csv --vary day=1..2 --luck 3 --json",
    "stress agents/a.ts --data days.csv --histories 3 --json",
  ])("a worker makes the same other histories: %s", async (line) => {
    const { local, worker, submit } = await setUp();
    const expected = (await local(line)) as object;
    worker();
    const submitted = submit(line);
    expect({ ...((await resultOf(submitted)) as object), command: "" }).toEqual({ ...expected, command: "" });
    expect((await submitted.ended).stderr).toMatch(/\d jobs run/);
  });

  test("two workers run each job once for two submitters, and no password is printed or stored", async () => {
    const { home, worker, submit, starts } = await setUp();
    const workers = [worker(), worker()];
    for (const sweep of [submit(SWEEP), submit(`${SWEEP} --runs runs/second`)])
      expect(await resultOf(sweep)).toEqual(localSweep);
    for (const { child } of workers) child.kill("SIGTERM");
    const outputs = await Promise.all(workers.map(({ ended }) => ended));
    expect(outputs).toMatchObject([{ code: 0 }, { code: 0 }]);
    const ids = outputs.flatMap(({ stderr }) => stderr.match(/job-\w+/g) ?? []);
    // One more job reads the variants' warm-ups.
    expect(new Set(ids).size).toBe(starts().length + 1);
    const stored = globSync(home.file("runs/**/*.*")).map((path) => readFileSync(path, "latin1"));
    expect(stored.join()).toContain("tradeswarm sweep");
    expect(JSON.stringify([stored, outputs])).not.toContain(PASSWORD);
  });

  test("a backtest runs without the submitter's files, equals a local one, and replays", async () => {
    const { home, writeFiles, local, worker, submit } = await setUp();
    const line = `${BACKTEST} --compare`;
    const expected = await local(line);
    const backtest = submit(line);
    await backtest.waitForLog("waiting for a worker");
    for (const name of ["agents", "lib", "days.csv"]) rmSync(home.file(name), { recursive: true });
    worker();
    expect(await resultOf(backtest)).toEqual(expected);
    writeFiles();
    expect(await home.json("replay", "runs/latest")).toMatchObject({ proof: "equal" });
    expect(readFileSync(home.file("runs/latest/backtest.json"), "utf8")).not.toContain(PASSWORD);
    await expectEnd(submit(line), 0, /0 jobs run, 1 already done/);
    await expectEnd(submit(`${line} --no-cache`), 0, /1 job run, 0 already done/);
    home.write("lib/table.json", `{ "most": 2 }`);
    await expectEnd(submit(line), 0, /1 job run, 0 already done/);
  });

  test("a study takes its scenario and agents along, and equals a local one", async () => {
    const { home, local, worker, submit } = await setUp();
    cpSync(join(ROOT, "examples/touch-maker.ts"), home.file("agents/maker.ts"));
    home.write("worlds/s.yaml", scenarioText({ duration: "1h", agents: ["{ file: ../agents/maker.ts, name: own }"] }));
    const line = "study stylised-facts worlds/s.yaml --seeds 2 --set impact=0 --json";
    const expected = await local(`${line} --workers 1`);
    const study = submit(line);
    await study.waitForLog("waiting for a worker");
    for (const name of ["agents", "worlds"]) rmSync(home.file(name), { recursive: true });
    worker();
    expect(await resultOf(study)).toEqual(expected);
  });

  test("a scenario's sweep takes the agents of all its values along, and equals a local one", async () => {
    const { home, local, worker, submit } = await setUp();
    cpSync(join(ROOT, "examples/touch-maker.ts"), home.file("agents/inner.ts"));
    home.write("agents/maker.ts", 'export { default } from "./inner.ts";');
    home.write("agents/idle.ts", "export default () => ({ onStart() {} });");
    home.write("worlds/s.yaml", scenarioText({ duration: "1m", agents: ["{ file: ../agents/idle.ts, name: own }"] }));
    const line = "sweep worlds/s.yaml --vary own.file=../agents/idle.ts,../agents/maker.ts --seeds 1 --json";
    const expected = await local(line);
    const sweep = submit(line);
    await sweep.waitForLog("waiting for a worker");
    for (const name of ["agents", "worlds"]) rmSync(home.file(name), { recursive: true });
    worker();
    expect(await resultOf(sweep)).toEqual(expected);
    const { measures } = expected as ScenarioSweepResult;
    const profits = measures.find(({ name }) => name === "P&L of own (USD)")?.points.map(({ mean }) => mean !== 0);
    expect(profits).toEqual([false, true]);
  });

  // The next cases wait for outages and lost locks. The others compute, and would starve them.
  test.concurrent("another worker takes over the job of a killed one", async () => {
    const { worker, starts, openGate, sweepUpToGate } = await setUp();
    const { first, sweep } = await sweepUpToGate();
    first.child.kill("SIGKILL");
    await until(() => first.child.signalCode);
    openGate();
    worker();
    expect(await resultOf(sweep)).toEqual(localSweep);
    expect(starts().slice(0, 9).split("").sort().join("")).toBe("123445678");
  });

  test.concurrent("a killed submitter resumes from the queue alone", async () => {
    const { home, submit, starts, openGate, sweepUpToGate } = await setUp();
    const { sweep } = await sweepUpToGate();
    sweep.child.kill("SIGKILL");
    await sweep.ended;
    rmSync(home.file("runs"), { recursive: true, force: true });
    openGate();
    await until(() => starts().includes("7"));
    const again = submit(SWEEP);
    expect(await resultOf(again)).toEqual(localSweep);
    expect((await again.ended).stderr).toMatch(/[89] already done/);
  });

  test.concurrent("an interrupt withdraws waiting jobs, and a stopped worker finishes its own", async () => {
    const { redis, starts, openGate, sweepUpToGate } = await setUp();
    const { first, sweep } = await sweepUpToGate();
    sweep.child.kill("SIGINT");
    expect((await sweep.ended).code).toBe(130);
    expect(await redis.call("keys *:wait")).toBe("");
    first.child.kill("SIGTERM");
    await first.waitForLog("stopping after");
    openGate();
    // The first job reads the variants' warm-ups.
    expect((await first.ended).stderr.match(/finished/g)).toHaveLength(5);
    expect(starts()).toBe("1234");
  });

  test.concurrent.each<[string, string, Act, Act]>([
    ["killed and restarted empty", "is unreachable", (redis) => redis.kill(), (redis) => redis.start()],
    [
      "killed and restarted from a snapshot",
      "is unreachable",
      (redis) => redis.call("save").then(() => redis.kill()),
      (redis) => redis.start(),
    ],
    [
      "cut off, then slow",
      "does not answer",
      (redis) => (redis.line.isSilent = true),
      (redis) => Object.assign(redis.line, { isSilent: false, pauseMs: 100 }),
    ],
    [
      "full",
      "is full",
      (redis) => redis.call("config set maxmemory 1"),
      (redis) => redis.call("config set maxmemory 0"),
    ],
  ])("a sweep survives a Redis that is %s", async (_name, warning, fail, recover) => {
    const { redis, openGate, sweepUpToGate } = await setUp();
    const { first, sweep } = await sweepUpToGate();
    await fail(redis);
    openGate();
    await Promise.all([sweep.waitForLog(warning), first.waitForLog(warning)]);
    await recover(redis);
    expect(await resultOf(sweep)).toEqual(localSweep);
  });

  test.concurrent("a submitter gives up on a Redis that stays away, and a worker can still be stopped", async () => {
    const { redis, home, away, sweepUpToGate } = await setUp();
    for (const { env } of [home, away]) env["TRADESWARM_OUTAGE_TIMEOUT"] = "6s";
    const { first, sweep } = await sweepUpToGate();
    await redis.kill();
    await expectEnd(sweep, 1, /is unreachable .*gave up after 6 s/);
    first.child.kill("SIGTERM");
    await expectEnd(first, 0, /is unreachable/);
  });

  test("a worker of another version gets no job, and both sides say so", async () => {
    const { home, worker, submit, starts } = await setUp();
    const checkout = new Workplace({ within: places });
    for (const name of ["bin", "src", "package.json"])
      cpSync(join(ROOT, name), checkout.file(name), { recursive: true });
    symlinkSync(join(ROOT, "node_modules"), checkout.file("node_modules"));
    appendFileSync(checkout.file("src/backtest/engine/bar-loop.ts"), "// edited\n");
    const other = worker(patientPlace({ launcher: checkout.file("bin/tradeswarm.js") }));
    await other.waitForLog("takes jobs");
    home.env["TRADESWARM_OUTAGE_TIMEOUT"] = "3s";
    await expectEnd(submit(BACKTEST), 1, /expected version .*, found .*has no worker of version/s);
    await other.waitForLog("another version");
    expect(starts()).toBe("");
  });

  test("an agent that throws or crashes fails its command, and not the worker", async () => {
    const { worker, submit } = await setUp();
    worker();
    await expectEnd(submit(`${BACKTEST} --set fault=crash`), 1, /failed 3 times.*SIGKILL/);
    await expectEnd(submit(`${BACKTEST} --set fault=throw`), 2, /failed in onBar.*\(agents\/a\.ts:\d/s);
    expect(await resultOf(submit("sweep agents/a.ts --data days.csv --vary fault=none,throw --json"))).toMatchObject({
      failures: [{ parameters: { fault: "throw" } }],
      variants: [{ parameters: { fault: "none" } }],
    });
  });

  test("a worker that lacks a package leaves the jobs to one that has it", async () => {
    const { home, signals, worker, submit } = await setUp();
    for (const place of [home, signals]) place.write("node_modules/extra/index.js", "");
    home.write("agents/a.ts", `import "extra";\n${agentText(signals)}`);
    await Promise.all([worker(), worker(signals)].map((each) => each.waitForLog("takes jobs")));
    const sweep = submit(SWEEP);
    expect(await resultOf(sweep)).toEqual(localSweep);
    expect((await sweep.ended).stderr).toMatch(/worker .* package extra: expected .*, found none/);
  });

  test("a server of another protocol is an error", async () => {
    const { away } = await setUp();
    await using server = createServer((socket) =>
      socket.on("error", () => undefined).once("data", () => socket.write("HTTP/1.1 400 Bad Request\r\n\r\n")),
    ).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    await expectEnd(startIn(away, `worker --queue redis://127.0.0.1:${port}`), 2, /does not speak the Redis protocol/);
  });

  test("a wrong password or database is an error at once", async () => {
    const { redis, home, away } = await setUp();
    await expectEnd(startIn(away, `worker --queue ${redis.url.replace("@", "x@")}`), 2, /refused the login/);
    home.env["TRADESWARM_QUEUE_PASSWORD"] = PASSWORD;
    await expectEnd(startIn(home, `${BACKTEST} --queue ${redis.url.replace(`:${PASSWORD}@`, "")}/99`), 2, /DB index/);
  });
});

/** A submitter's folder with an agent and its data, and the folder through which that agent signals. */
function openHome() {
  const [home, signals] = [patientPlace(), patientPlace()];

  function writeFiles(): void {
    home.write("agents/a.ts", agentText(signals));
    home.write(
      "lib/qty.ts",
      `import most from "./most.cjs";\nexport const qty = (agent): string => String(agent.random("qty").integer(1, most));`,
    );
    home.write("lib/most.cjs", `module.exports = require("./table").most;`);
    home.write("lib/table.json", `{ "most": 20 }`);
    home.write("days.csv", `${readFileSync(join(ROOT, "examples/synthetic-1d.csv"), "utf8")}a damaged line\n`);
  }

  async function local(line: string): Promise<unknown> {
    const result = await resultOf({ ended: home.run(...line.split(" ")) });
    rmSync(home.file("runs"), { recursive: true });
    return result;
  }

  writeFiles();
  signals.write("starts", "");
  return { home, signals, writeFiles, local };
}

/** A Redis, a submitter's folder and a worker's, for the length of a test. */
async function setUp() {
  const { home, signals, writeFiles, local } = openHome();
  const away = patientPlace();
  const redis = await new RealRedis().start();
  const worker = (place = away): Started => startIn(place, `worker --queue ${redis.url} --workers 1`);
  const submit = (line: string): Started => startIn(home, `${line} --queue ${redis.url}`);
  const starts = (): string => readFileSync(signals.file("starts"), "utf8");
  const openGate = (): void => rmSync(signals.file("gate"), { force: true });
  onTestFinished(async () => {
    openGate();
    await redis.close();
  });

  async function sweepUpToGate(): Promise<{ first: Started; sweep: Started }> {
    signals.write("gate", "");
    const [first, sweep] = [worker(), submit(SWEEP)];
    await until(() => starts().includes("4"));
    return { first, sweep };
  }

  return { redis, home, away, signals, writeFiles, local, worker, submit, starts, openGate, sweepUpToGate };
}

/** Its commands bear an outage of 12 s. */
function patientPlace(options: { readonly launcher?: string } = {}): Workplace {
  const place = new Workplace({ ...options, within: places });
  place.env["TRADESWARM_OUTAGE_TIMEOUT"] = "12s";
  return place;
}

async function resultOf({ ended }: Pick<Started, "ended">): Promise<unknown> {
  const { code, stdout, stderr } = await ended;
  if (code !== 0) throw new Error(`ended with ${code}: ${stderr}`);
  expect(stdout + stderr).not.toContain(PASSWORD);
  return { ...(JSON.parse(stdout) as object), run: undefined };
}

async function expectEnd({ ended }: Started, expected: number, message: RegExp): Promise<void> {
  const { code, stderr } = await ended;
  expect(stderr).toMatch(message);
  expect(stderr).not.toContain(PASSWORD);
  expect(code).toBe(expected);
}
