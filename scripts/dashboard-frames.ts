// Watches a desk on the flight deck, and measures frames, latency and memory:
// node scripts/dashboard-frames.ts [MINUTES] [CLOSED,PANELS | control]
// docs/internals/dashboard.md explains the method.
import { readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, CDPSession, Page } from "playwright-core";

import { DashboardClient } from "../src/testing/dashboard-client.ts";
import { Harness, settled } from "../test/browser/harness.ts";
import { StallWatch } from "./stall-watch.ts";
import { type Frame, FRAME_CATEGORIES, framesOf, latenciesOf, spansOf } from "./trace-frames.ts";

const EVENTS_PER_SECOND = 5_000;
const FRAME_MS_MAX = 16;
const LATENCY_MS_MAX = 100;
const PACE_MAX = 60;
const STEER_MS = 5_000;
const TRACE_MS = 45_000;
const RECOVERY_MS = 1_500;
const LIBRARY = new URL("./lightweight-charts.standalone.production.js", import.meta.resolve("lightweight-charts"));

// Each time the canvas of the chart, the book, the orders or the positions shows a later event, the trace gets a mark with
// the age of its update. The probe paints nothing, which would add a layout to the frame.
const PROBE = `
  const sent = new Map();
  const fieldOf = (data, name) => parseInt(data.substr(data.indexOf('"' + name + '":') + name.length + 3, 20));
  window.probe = {};
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener("message", ({ data }) => {
        for (const name of ["event", "timeNs", "sentMs", "memoryBytes"]) probe[name] = fieldOf(data, name);
        if (!sent.has(probe.event)) sent.set(probe.event, probe.sentMs);
        if (sent.size > 200) sent.delete(sent.keys().next().value);
      });
    }
  };
  window.watch = () => {
    const mutations = new MutationObserver((records) => {
      for (const { target } of records)
        console.timeStamp(target.closest(".panel").ariaLabel + " " + (Date.now() - sent.get(Number(target.dataset.event))));
    });
    for (const canvas of document.querySelectorAll(".panel [data-event]"))
      mutations.observe(canvas, { attributeFilter: ["data-event"] });
  };`;

// Takes the place of the dashboard's script, to measure the browser, the machine and the run without it. It shows the
// number of the event, and paints one candle with the chart library in every second frame.
const CONTROL = `${readFileSync(LIBRARY, "utf8")}
  document.body.innerHTML = "<div class=panel aria-label=Event><p data-event></p></div>";
  let request;
  new EventSource("api/stream").addEventListener("message", () => {
    request ??= requestAnimationFrame(() => {
      request = undefined;
      const line = document.querySelector("p");
      line.textContent = line.dataset.event = probe.event;
    });
  });
  const chart = LightweightCharts.createChart(document.body, { width: 800, height: 370, layout: { attributionLogo: false } });
  const candles = chart.addSeries(LightweightCharts.CandlestickSeries);
  setInterval(() => candles.update({ time: 0, open: 50, high: 100, low: 0, close: probe.event % 100 || 0 }), 34);`;

type Reading = Record<"event" | "sentMs" | "memoryBytes", number>;

const minutes = Number(process.argv[2] ?? 3);
const closed = process.argv[3] ?? "";
const harness = new Harness();
const stalls = new StallWatch();
try {
  const page = await harness.newPage();
  await page.addInitScript(PROBE);
  let pace = 10;
  const { url } = await harness.fly(longScenario(), pace);
  if (closed === "control")
    await page.route("**/*.js", (route) => route.fulfill({ body: CONTROL, contentType: "text/javascript" }));
  await page.goto(`${url}&closed=${closed}`);
  if (closed !== "control") await settled(page);
  await stopRecordingTraffic(page);
  await page.evaluate("watch()");
  await sleep(RECOVERY_MS);
  const session = await page.context().newCDPSession(page);
  const browser = page.context().browser() as Browser;
  const read = (): Promise<Reading> => page.evaluate("probe");
  // The market is busier at some hours than at others, so the pace follows it.
  const holdRate = async (): Promise<void> => {
    const count = (): Promise<number[]> => page.evaluate("[probe.event, probe.timeNs]");
    const [event, timeNs] = await count();
    await sleep(STEER_MS);
    const [laterEvent, laterNs] = await count();
    pace = Math.min(PACE_MAX, Math.ceil((EVENTS_PER_SECOND * (laterNs - timeNs)) / 1e9 / (laterEvent - event)) || pace);
    await new DashboardClient(url).post({ key: String(performance.now()), kind: "pace", pace });
  };
  await holdRate();
  const all = { frames: [] as Frame[][], latencies: [] as number[][], stallsMs: [] as number[] };
  const startMs = performance.now();
  print("Times are the median / 99th / 99.9th percentile / maximum.");
  for (let minute = 1; minute <= Math.ceil(minutes); minute++) {
    await browser.startTracing(page, { categories: FRAME_CATEGORIES });
    stalls.takeLongestMs();
    const before = await read();
    for (let ms = 0; ms < TRACE_MS; ms += STEER_MS) await holdRate();
    const { event, sentMs, memoryBytes } = await read();
    const stallMs = stalls.takeLongestMs();
    const trace = spansOf(await browser.stopTracing());
    const [frames, latencies] = [framesOf(trace), latenciesOf(trace)];
    await session.send("HeapProfiler.collectGarbage");
    const { usedSize } = await session.send("Runtime.getHeapUsage");
    const { nodes } = await session.send("Memory.getDOMCounters");
    all.frames.push(frames);
    all.latencies.push(latencies);
    all.stallsMs.push(stallMs);
    print(
      `minute ${minute}: ${Math.round((1e3 * (event - before.event)) / (sentMs - before.sentMs))} events/s`,
      `${Math.round((1e3 * frames.length) / (sentMs - before.sentMs))} frames/s of ${spread(frames.map(({ workMs }) => workMs))}`,
      `event to pixel ${spread(latencies)}`,
      `heap ${(usedSize / 1e6).toFixed(1)} MB, ${nodes} nodes, run ${Math.round(memoryBytes / 1e6)} MB`,
      `load ${loadavg()[0].toFixed(1)}, longest stall ${stallMs} ms`,
    );
    // The page has yet to recover from this script's own trace and collection.
    await sleep(Math.max(RECOVERY_MS, startMs + minute * 60_000 - performance.now()));
  }
  const frames = all.frames.flat();
  print(`In all, with ${frames.length} frames and ${harness.errors.length} console errors:`);
  printTotal(
    "a frame's work",
    frames.map(({ workMs }) => workMs),
    FRAME_MS_MAX,
  );
  printTotal(
    "with the collector's tasks",
    frames.map(({ workMs, collectorMs }) => workMs + collectorMs),
    FRAME_MS_MAX,
  );
  printTotal("event to pixel", all.latencies.flat(), LATENCY_MS_MAX);
  print(`the machine's longest stall: ${Math.max(...all.stallsMs)} ms`);
} finally {
  await harness.close();
}

/** Playwright has the page copy every update to it, which no user's page does. Only its internals can turn that off. */
async function stopRecordingTraffic(page: Page): Promise<void> {
  type Internals = { delegate: { _mainFrameSession: { _client: CDPSession } } };
  const connection = Reflect.get(page, "_connection") as { toImpl(page: Page): Internals };
  await connection.toImpl(page).delegate["_mainFrameSession"]["_client"].send("Network.disable");
}

function longScenario(): string {
  const path = join(harness.folder, "long.yaml");
  const hours = Math.ceil(minutes) + 1;
  const text = readFileSync(join(import.meta.dirname, "../scenarios/desk/two-strategies.yaml"), "utf8");
  const busy = text.replaceAll("30m", `${hours}h`).replace("ordersPerDay: 40", `ordersPerDay: ${320 * hours}`);
  // Days of losses must not stop the desk.
  writeFileSync(path, busy.replace(/.*drawdownMax.*\n/, "").replaceAll("USD: 5000000", "USD: 500000000"));
  return path;
}

function spread(values: readonly number[]): string {
  const sorted = Float64Array.from(values).sort();
  return `${[0.5, 0.99, 0.999, 1].map((share) => sorted.at(Math.ceil(share * sorted.length) - 1)?.toFixed(1)).join(" / ")} ms`;
}

function printTotal(name: string, times: readonly number[], targetMs: number): void {
  const percent = (100 * times.filter((ms) => ms > targetMs).length) / times.length;
  print(`${name}: ${spread(times)}`, `${percent.toFixed(3)} % above ${targetMs} ms`);
}

function print(...parts: readonly string[]): void {
  process.stdout.write(`${parts.join(", ")}\n`);
}
