// Watches a desk on the flight deck, and measures frames, latency and memory: node scripts/dashboard-frames.ts [MINUTES]
// docs/dashboard.md explains the method.
import { readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, CDPSession, Page } from "playwright-core";

import { DashboardClient } from "../src/testing/dashboard-client.ts";
import { Harness, settled } from "../test/browser/harness.ts";

const EVENTS_PER_SECOND = 5_000;
const PACE_MAX = 60;
const STEER_MS = 5_000;
const TRACE_MS = 10_000;
const RECOVERY_MS = 1_500;

// The event counter is drawn with the book, the orders and the positions. Each time it changes, a probe is painted with it, and
// Element Timing reports when that frame was presented. Its events are spread evenly since the update drawn before.
const PROBE = `
  const sent = new Map();
  window.probe = { latencies: [] };
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener("message", ({ data }) => {
        const field = (name) => Number(new RegExp('"' + name + '":([0-9]+)').exec(data)[1]);
        Object.assign(probe, { event: field("event"), timeNs: field("timeNs"), atMs: field("sentMs"), serverBytes: field("memoryBytes") });
        sent.set(probe.event, probe.atMs);
        if (sent.size > 200) sent.delete(sent.keys().next().value);
      });
    }
  };
  window.watch = () => {
    const counter = document.querySelector(".event");
    const box = document.body.appendChild(document.createElement("div"));
    box.style.cssText = "position: fixed; top: 0; width: 9px; height: 99px; contain: strict";
    let beforeMs;
    new MutationObserver(() => {
      const dot = Object.assign(document.createElement("div"), { textContent: "." });
      dot.setAttribute("elementtiming", sent.get(Number(counter.textContent.replace(/[^0-9]/g, ""))));
      box.append(dot);
      if (box.children.length > 5) box.firstChild.remove();
    }).observe(counter, { characterData: true, subtree: true });
    new PerformanceObserver((list) => {
      for (const { identifier, renderTime } of list.getEntries()) {
        const shownMs = Date.now() - performance.now() + renderTime;
        for (let ms = beforeMs; ms < Number(identifier); ms += 5) probe.latencies.push(shownMs - ms);
        beforeMs = Number(identifier);
      }
    }).observe({ type: "element" });
  };`;

type Reading = Record<"event" | "atMs" | "serverBytes", number> & { latencies: number[] };

const minutes = Number(process.argv[2] ?? 3);
const harness = new Harness();
try {
  const page = await harness.newPage();
  await page.addInitScript(PROBE);
  await stopRecordingTraffic(page);
  let pace = 10;
  const { url } = await harness.fly(longScenario(), pace);
  await page.goto(url);
  await settled(page);
  await page.evaluate("watch()");
  const session = await page.context().newCDPSession(page);
  const browser = page.context().browser() as Browser;
  const read = (): Promise<Reading> => page.evaluate("({ ...probe, latencies: probe.latencies.splice(0) })");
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
  const all = { frames: [] as number[][], latencies: [] as number[][] };
  const startMs = performance.now();
  print("Times are the median / 95th / 99th percentile / maximum.");
  for (let minute = 1; minute <= Math.ceil(minutes); minute++) {
    // The page has yet to recover from this script's own trace and collection.
    await sleep(RECOVERY_MS);
    const before = await read();
    do await holdRate();
    while (performance.now() < startMs + Math.min(minute, minutes) * 60_000 - TRACE_MS);
    const { event, atMs, serverBytes, latencies } = await read();
    await browser.startTracing(page, { categories: ["devtools.timeline"] });
    await sleep(TRACE_MS);
    const frames = frameTimes(await browser.stopTracing());
    await session.send("HeapProfiler.collectGarbage");
    const { usedSize } = await session.send("Runtime.getHeapUsage");
    const { nodes } = await session.send("Memory.getDOMCounters");
    all.frames.push(frames);
    all.latencies.push(latencies);
    print(
      `minute ${minute}: ${Math.round((1e3 * (event - before.event)) / (atMs - before.atMs))} events/s`,
      `${Math.round((1e3 * frames.length) / TRACE_MS)} frames/s of ${spread(frames)}`,
      `event to pixel ${spread(latencies)}`,
      `heap ${(usedSize / 1e6).toFixed(1)} MB, ${nodes} nodes, run ${Math.round(serverBytes / 1e6)} MB`,
      `load ${loadavg()[0].toFixed(1)}`,
    );
  }
  print(
    `in all: frames ${spread(all.frames.flat())}`,
    `event to pixel ${spread(all.latencies.flat())}`,
    `${harness.errors.length} console errors`,
  );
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

/** All CPU time of the page's main thread from one frame to the next, in milliseconds. */
function frameTimes(trace: Buffer): number[] {
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: { name: string; tts?: number }[] };
  const ends = traceEvents
    .flatMap(({ name, tts }) => (name === "Layerize" && tts !== undefined ? [tts / 1e3] : []))
    .sort((a, b) => a - b);
  return ends.slice(1).map((end, index) => end - ends[index]);
}

function spread(values: readonly number[]): string {
  const sorted = Float64Array.from(values).sort();
  return `${[0.5, 0.95, 0.99, 1].map((share) => sorted.at(Math.ceil(share * sorted.length) - 1)?.toFixed(1)).join(" / ")} ms`;
}

function print(...parts: readonly string[]): void {
  process.stdout.write(`${parts.join(", ")}\n`);
}
