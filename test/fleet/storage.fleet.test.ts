import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { cpSync, globSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from "vitest";

import { mirror } from "../../src/store/s3/mirror.ts";
import { openStore } from "../../src/store/s3/open-store.ts";
import { scenarioText } from "../../src/testing/scenario-text.ts";
import { hoursCsv } from "../data/files.ts";
import { ROOT, type Started, Workplace } from "../e2e/command-line.ts";
import { WHOLE_RECORDING } from "../import/binance-lines.ts";
import { describeWithPrograms } from "../programs.ts";
import { PASSWORD, RealRedis, RealStore, REDIS, SEAWEED, startIn, until } from "./servers.ts";

// Each has its own staging folder, like two machines.
const [home, away] = [new Workplace(), new Workplace()];

async function run(place: Workplace, line: string): Promise<string> {
  const { code, stdout, stderr } = await place.run(...line.split(" "));
  expect(stdout + stderr).not.toContain(PASSWORD);
  if (code !== 0) throw new Error(stderr);
  expect(stdout + stderr).not.toContain("staging area");
  return stdout;
}

async function json(place: Workplace, line: string): Promise<Record<string, unknown>> {
  return JSON.parse(await run(place, `${line} --json`)) as Record<string, unknown>;
}

const outboxes = (): string[] => globSync("staging area/s3-outbox-*", { cwd: home.path });

describeWithPrograms({ ...SEAWEED, ...REDIS }, "storage on a real S3 server", () => {
  const store = new RealStore();

  /** Slows the line, and returns once the run's first object is in the store. */
  async function startUploading(prefix: string): Promise<{ started: Started; url: string }> {
    store.line.pauseMs = 500;
    const started = startIn(home, `run s.yaml --runs s3://lab/${prefix}`);
    await until(async () => (await store.keys(prefix)).length > 0);
    return { started, url: `s3://lab/${(await store.keys(prefix))[0].replace(/\/[^/]+$/, "")}` };
  }

  async function expectRecovery(prefix: string): Promise<void> {
    vi.stubEnv("TRADESWARM_OUTAGE_TIMEOUT", "60s");
    await expect(run(away, `replay s3://lab/${prefix}/latest`)).rejects.toThrow("no such file or folder");
    expect(await run(home, "upload")).toContain("journal.tsj");
    expect(await run(away, `replay s3://lab/${prefix}/latest`)).toContain("equal");
    expect(outboxes()).toEqual([]);
  }

  beforeAll(async () => {
    await store.start();
    store.useInCommands();
    home.write("s.yaml", scenarioText({}));
    cpSync(join(ROOT, "examples/synthetic-1d.csv"), home.file("days.csv"));
    for (const place of [home, away]) cpSync(join(ROOT, "examples/ema-cross.ts"), place.file("a.ts"));
    await run(home, "upload days.csv s3://lab/data/");
  });
  beforeEach(() => {
    Object.assign(store.line, { pauseMs: 0, isSilent: false });
    store.useInCommands();
  });
  afterAll(() => store.close());

  test("a store that refuses checksums gets an upload in parts without them", async () => {
    await using front = createServer((asked, answer) => {
      const { method, url: path, headers } = asked;
      if (Object.keys(headers).some((name) => /checksum|trailer/.test(name)))
        asked.resume().on("end", () => answer.writeHead(501).end("<Error><Code>NotImplemented</Code></Error>"));
      else
        asked.pipe(
          request({ host: "127.0.0.1", port: store.port, method, path, headers }, (far) =>
            far.pipe(answer.writeHead(far.statusCode ?? 500, far.headers)),
          ),
        );
    }).listen(0, "127.0.0.1");
    await once(front, "listening");
    vi.stubEnv("AWS_ENDPOINT_URL", `http://127.0.0.1:${(front.address() as AddressInfo).port}`);
    vi.stubEnv("TRADESWARM_STAGING", home.file("staging area"));
    home.write("parts", randomBytes(4.5 * 2 ** 20).toString("hex"));
    const logged: string[] = [];
    using client = await openStore((text) => void logged.push(text));
    await client.upload(home.file("parts"), "s3://lab/unchecked/parts");
    await client.download("s3://lab/unchecked/parts", home.file("copy"));
    expect(readFileSync(home.file("copy")).equals(readFileSync(home.file("parts")))).toBe(true);
    expect(logged).toContainEqual(expect.stringMatching(/501 .*WHEN_REQUIRED/));
  });

  test("another machine replays, forks and exports a stored run", async () => {
    const { run: url } = await json(home, "run s.yaml --runs s3://lab/runs");
    expect(url).toMatch(/^s3:\/\/lab\/runs\/.*Z-\w{8}$/);
    expect(outboxes()).toEqual([]);
    expect(await run(away, `replay ${String(url)}/journal.tsj`)).toContain("equal");
    await run(away, "surveil s3://lab/runs/latest");
    await run(away, "export s3://lab/runs/latest --out s3://lab/logs/day.ndjson");
    await run(home, "run s.yaml");
    await run(home, "export runs/latest --out day.ndjson");
    const { Body } = await store.client.getObject({ Bucket: "lab", Key: "logs/day.ndjson" });
    expect((await Body?.transformToString()) === readFileSync(home.file("day.ndjson"), "utf8")).toBe(true);
    await run(away, "replay s3://lab/runs/latest --until 100 --fork --runs s3://lab/forks");
    await run(home, "upload runs/latest s3://lab/copy");
    for (const each of ["forks/latest", "copy"]) expect(await run(home, `replay s3://lab/${each}`)).toContain("equal");
  });

  test("a replay fetches the stored data of its run", async () => {
    home.write("frames.gz", gzipSync(`${WHOLE_RECORDING.join("\n")}\n`));
    const venues = ["{ name: X, instruments: [{ symbol: BTCUSDT, base: BTC, quote: USDT, tick: 0.01, lot: 0.001 }] }"];
    home.write("r.yaml", scenarioText({ venues, fundamentals: [], population: [], recorded: "{ symbol: BTCUSDT }" }));
    await run(home, "data import frames.gz --out s3://lab/data/btc.tsd");
    await run(home, "run r.yaml --data s3://lab/data/btc.tsd --runs s3://lab/driven");
    await run(home, "backtest a.ts --data s3://lab/data/days.csv --runs s3://lab/tested");
    rmSync(home.file("staging area"), { recursive: true });
    for (const each of ["driven", "tested"])
      expect(await run(away, `replay s3://lab/${each}/latest`)).toContain("equal");
  });

  test("data commands follow changes in the store", async () => {
    const put = (Key: string, hours: number[]): Promise<unknown> =>
      store.client.putObject({ Bucket: "lab", Key, Body: hoursCsv(hours) });
    const convert = (): Promise<unknown> => json(home, "data export s3://lab/hours/ --out s3://lab/tables/ä+b.parquet");
    await Promise.all([put("hours/a-1.csv", [0, 1]), put("hours/a-2.csv", [2, 3])]);
    expect(await convert()).toMatchObject({ count: 4, outputPath: "s3://lab/tables/ä+b.parquet" });
    await Promise.all([
      put("hours/a-1.csv", [0, 1, 2]),
      store.client.deleteObject({ Bucket: "lab", Key: "hours/a-2.csv" }),
    ]);
    expect(await convert()).toMatchObject({ count: 3 });
    expect(await run(away, "data list s3://lab/tables")).toContain("ä+b.parquet");
  });

  test("workers read data from the store, and trials add up over machines", async () => {
    const redis = await new RealRedis().start();
    onTestFinished(() => redis.close());
    startIn(away, `worker --queue ${redis.url} --workers 1`);
    const { variants } = await json(home, "sweep a.ts --data days.csv --vary fast=3,6");
    const line = "sweep a.ts --data s3://lab/data/days.csv --runs s3://lab/sweeps";
    expect(await json(home, `${line} --vary fast=3,6 --queue ${redis.url}`)).toMatchObject({
      variants,
      trials: 2,
      cached: 0,
    });
    // The agent and the description of the work.
    expect((await redis.call("keys *:blob:*")).split("\n")).toHaveLength(2);
    expect(await json(away, `${line} --vary fast=6,9`)).toMatchObject({ trials: 3 });
  });

  test("record uploads each finished file while it runs", async () => {
    const exchange = startIn(away, "exchange --port 0");
    let printed = "";
    for (const stream of [exchange.child.stdout, exchange.child.stderr])
      stream?.on("data", (text: string) => (printed += text));
    const address = String(await until(() => /http:\/\/127\.0\.0\.1:\d+/.exec(printed)?.[0]));
    const record = startIn(home, `record binance BTCUSDT --address ${address} --rotate 1s --out s3://lab/frames`);
    const [, url] = await record.finds(/uploaded (\S+)\n/);
    await run(away, `data import ${url}`);
    expect(await run(home, "upload")).toBe("");
    record.child.kill("SIGINT");
    const { stdout } = await record.ended;
    expect(await store.keys("frames/")).toEqual(stdout.match(/frames\/\S+/g));
  });

  test("a large file survives a line that is cut or falls silent in the middle", async () => {
    vi.stubEnv("TRADESWARM_STAGING", away.file("direct"));
    vi.stubEnv("TRADESWARM_OUTAGE_TIMEOUT", "12s");
    const bytes = randomBytes(17 * 2 ** 20);
    const lines: string[] = [];
    using client = await openStore((text) => lines.push(text));
    store.line.pauseMs = 5;
    const upload = client.upload(home.file(home.write("large.bin", bytes)), "s3://lab/large.bin");
    await until(async () => (await store.client.listMultipartUploads({ Bucket: "lab" })).Uploads?.length);
    await store.line.cut("request");
    expect(await store.keys("large")).toEqual([]);
    await upload;
    const download = mirror(client, "s3://lab/large.bin");
    await until(() => globSync(away.file("direct/versions/*.partial")).length);
    store.line.isSilent = true;
    await until(() => lines.some((line) => line.startsWith("warning")));
    expect(globSync(away.file("direct/s3-mirror/lab/*"))).toEqual([]);
    store.line.isSilent = false;
    expect(readFileSync(await download).equals(bytes)).toBe(true);
  });

  test.each([
    ["run s.yaml --runs s3://missing/runs", "NoSuchBucket"],
    ["data inspect s3://lab/nothing.csv", "no such file"],
    ["data export s3://lab/data/days.csv --out s3://lab/data/days.csv", "is an input file"],
    ["data export days.csv --out s3://lab", "expected a file"],
    ["replay s3://lab/../runs", "expected s3://bucket/path"],
    [`replay s3://tests:${PASSWORD}/x@lab/runs`, "takes no credentials"],
    ["status --desk s3://lab/desk", "--desk: expected a path on disk"],
  ])("%s is refused", async (line, message) => {
    await expect(run(home, line)).rejects.toThrow(message);
    expect(outboxes()).toEqual([]);
  });

  test("a wrong key is refused before the run starts", async () => {
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", `${PASSWORD}x`);
    await expect(run(home, "run s.yaml --runs s3://lab/runs")).rejects.toThrow("SignatureDoesNotMatch");
    expect(outboxes()).toEqual([]);
  });

  test("a run whose command is killed during the upload stays hidden until it is finished", async () => {
    const { started, url } = await startUploading("killed");
    started.child.kill("SIGKILL");
    await started.ended;
    store.line.pauseMs = 0;
    await expect(run(away, `replay ${url}`)).rejects.toThrow("is incomplete");
    await expectRecovery("killed");
  });

  test("a run is kept on disk when the store is cut off", async () => {
    vi.stubEnv("TRADESWARM_OUTAGE_TIMEOUT", "4s");
    const { started } = await startUploading("cut");
    store.line.isSilent = true;
    await started.finds(/does not answer; gave up.*\nThe files are kept/);
    expect((await started.ended).code).toBe(1);
    Object.assign(store.line, { pauseMs: 0, isSilent: false });
    await expectRecovery("cut");
  });

  test("an upload outlasts a restart of the store", async () => {
    const { started } = await startUploading("restart");
    await store.kill();
    store.line.pauseMs = 0;
    await started.waitForLog("is unreachable");
    await store.start();
    expect(await started.ended).toMatchObject({ code: 0 });
    expect(await run(away, "replay s3://lab/restart/latest")).toContain("equal");
  });

  test("a run is kept on disk when the store is full", async () => {
    await store.kill();
    // It then waits a while for free space before it answers with an error.
    await store.start("-volume.minFreeSpace=100");
    vi.stubEnv("TRADESWARM_OUTAGE_TIMEOUT", "1s");
    await expect(run(home, "run s.yaml --runs s3://lab/full")).rejects.toThrow(
      /(?:is full or failing|does not answer).*The files are kept/s,
    );
    await store.kill();
    await store.start();
    await expectRecovery("full");
  });
});
