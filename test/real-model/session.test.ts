import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { join } from "node:path";

import { afterAll, beforeAll, expect, test } from "vitest";
import { parseDocument } from "yaml";

import { readDecisions } from "../../src/runs/decisions/decision-file.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import { EXAMPLES, firstDays, modelFlags } from "../advice/served-model.ts";
import { CACHE_FILE } from "../../src/backtest/model-calls/capped-model.ts";

/** What `fetch.sh` has filled. */
const FOLDER = process.env["TRADESWARM_TEST_MODEL"] ?? "";
const place = new Workplace();
let baseUrl = "";
let stopModel: (() => Promise<void>) | undefined;

beforeAll(async () => {
  baseUrl = await startModel();
}, 120_000);
afterAll(() => stopModel?.());

test("a real model sizes a rule's trades by the headlines, within the bounds", async () => {
  const free = { input: 0, output: 0 };
  const options = { provider: "llamaCpp", baseUrl, temperature: 0, outputTokensMax: 96, usdPerMillionTokens: free };
  const data = ["--data", place.write("ACME.csv", firstDays(60)), "--extra-data", join(EXAMPLES, "made-up-news.csv")];
  const strategy = join(EXAMPLES, "strategies/headlines.ts");
  const flags = [...modelFlags("SmolLM2-135M-Instruct", options), "--no-check", "--runs", "advised"];
  const { code, stderr } = await place.run("backtest", strategy, ...data, ...flags);
  expect(code, stderr).toBe(0);
  process.stdout.write((await place.run("decisions", "advised/latest")).stdout);

  const { records } = await readDecisions(place.file("advised/latest/decisions.jsonl"));
  const answered = records.filter(({ status }) => status === "concluded");
  expect(answered.length).toBeGreaterThan(0);
  for (const { answer, requests, fills } of answered) {
    const share = Number(answer?.["share"]);
    expect(answer).toEqual(JSON.parse(requests[0].text));
    expect(share >= 0 && share <= 1).toBe(true);
    expect(fills.length > 0).toBe(share >= 0.05);
  }
});

test("a real model places an order, and the desk judges it", async () => {
  const { code, stderr } = await place.run("run", place.write("real.yaml", scenarioText()));
  expect(stderr).toContain("key, model and tools work");
  process.stdout.write((await place.run("decisions", "runs/latest")).stdout);
  expect(code).toBe(0);

  const [{ isStandIn, requests, calls }] = (await readDecisions(place.file("runs/latest/decisions.jsonl"))).records;
  expect([isStandIn, requests[0].failure]).toEqual([false, null]);
  expect(calls[0].tool).toBe("place_market_order");
  // Only a verdict of the desk's risk stage has this field.
  expect(calls[0].result).toHaveProperty("allowed_quantity");
});

test("both runs replay without the model and its cache", async () => {
  await stopModel?.();
  rmSync(place.file(`advised/${CACHE_FILE}`));
  expect(await place.run("replay", "runs/latest")).toMatchObject({ code: 0 });
  expect(await place.run("replay", "advised/latest")).toMatchObject({ code: 0 });
});

/** One decision in the shipped market. */
function scenarioText(): string {
  const scenario = parseDocument(readFileSync(join(ROOT, "scenarios/ai/trader.yaml"), "utf8"));
  scenario.set("duration", "4m");
  const { population } = scenario.toJS() as { population: { kind: string }[] };
  scenario.setIn(["population", population.findIndex(({ kind }) => kind === "aiTrader"), "parameters"], {
    model: {
      provider: "openai",
      name: "SmolLM2-135M-Instruct",
      baseUrl,
      temperature: 0,
      outputTokensMax: 128,
      latency: "1s",
      usdPerMillionTokens: { input: 0, output: 0 },
    },
    tools: ["place_market_order"],
    timeframes: ["1m"],
    barsShown: 0,
    indicators: ["rsi"],
    requestsMax: 2,
    timeout: "10m",
    wake: { first: "3m", intervalMin: "10m" },
  });
  return String(scenario);
}

/** @returns its address */
async function startModel(): Promise<string> {
  if (FOLDER === "") throw new Error("Set TRADESWARM_TEST_MODEL to a folder that test/real-model/fetch.sh has filled.");
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  const files = [
    "--model",
    join(FOLDER, "model.gguf"),
    "--chat-template-file",
    join(import.meta.dirname, "tools.jinja"),
  ];
  const options =
    `--jinja --host 127.0.0.1 --port ${port} --ctx-size 4096 --parallel 1 --threads 1 --flash-attn off`.split(" ");
  // This build of llama.cpp has no instructions for 16-bit floats, and would spend most of its time converting them.
  const cacheTypes = ["--cache-type-k", "f32", "--cache-type-v", "f32"];
  const server = spawn(join(FOLDER, "llama/bin/llama-server"), [...options, ...cacheTypes, ...files], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const closed = once(server, "close");
  stopModel = async () => {
    server.kill("SIGKILL");
    await closed;
  };
  let log = "";
  await new Promise<void>((resolve, reject) => {
    server.stderr.setEncoding("utf8").on("data", (text: string) => {
      log += text;
      if (log.includes("server is listening")) resolve();
    });
    closed.then(() => reject(new Error(`llama-server ended: ${log}`)), reject);
  });
  return `http://127.0.0.1:${port}/v1`;
}
