// Watches a desk on the flight deck, and measures frames, latency and memory:
// node scripts/dashboard-frames.ts [MINUTES] [CLOSED,PANELS | blank]
// docs/dashboard.md explains the method.
import { readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, CDPSession, Page } from "playwright-core";

import { DashboardClient } from "../src/testing/dashboard-client.ts";
import { Harness, settled } from "../test/browser/harness.ts";
import { type Frame, FRAME_CATEGORIES, framesOf } from "./trace-frames.ts";

const EVENTS_PER_SECOND = 5_000;
const FRAME_MS_MAX = 16;
const LATENCY_MS_MAX = 100;
const PACE_MAX = 60;
const STEER_MS = 5_000;
const TRACE_MS = 10_000;
const RECOVERY_MS = 1_500;

// The positions are drawn with the book, and the chart with the orders. Each time one of these shows a later event, a dot
// is painted with it, and Element Timing reports when that frame was presented. The events are spread evenly since the
// update that the panel drew before.
const PROBE = `
  const sent = new Map();
  const fieldOf = (data, name) => parseInt(data.substr(data.indexOf('"' + name + '":') + name.length + 3, 20));
  window.probe = { latencies: [], isOn: false };
  window.EventSource = class extends EventSource {
    constructor(url) {
      super(url);
      this.addEventListener("message", ({ data }) => {
        if (!probe.isOn) return;
        for (const name of ["event", "timeNs", "sentMs", "memoryBytes"]) probe[name] = fieldOf(data, name);
        if (!sent.has(probe.event)) sent.set(probe.event, probe.sentMs);
        if (sent.size > 200) sent.delete(sent.keys().next().value);
      });
    }
  };
  window.watch = () => {
    const box = document.body.appendChild(document.createElement("div"));
    box.style.cssText = "position: fixed; top: 0; width: 9px; height: 199px; contain: strict; will-change: transform";
    const drawnMs = {};
    const mutations = new MutationObserver((records) => {
      for (const { target } of records) {
        const dot = Object.assign(document.createElement("div"), { textContent: "." });
        dot.setAttribute("elementtiming", target.ariaLabel + " " + sent.get(Number(target.dataset.event)));
        box.append(dot);
        if (box.children.length > 10) box.firstChild.remove();
      }
    });
    for (const name of ["Book", "Orders"])
      mutations.observe(document.querySelector(".panel[aria-label=" + name + "]"), { attributeFilter: ["data-event"] });
    const timings = new PerformanceObserver((list) => {
      for (const { identifier, renderTime } of list.getEntries()) {
        const [name, sentMs] = identifier.split(" ");
        const shownMs = Date.now() - performance.now() + renderTime;
        for (let ms = drawnMs[name]; ms < Number(sentMs); ms += 5) probe.latencies.push(shownMs - ms);
        drawnMs[name] = Number(sentMs);
      }
    });
    timings.observe({ type: "element" });
    probe.isOn = true;
    window.unwatch = () => {
      probe.isOn = false;
      mutations.disconnect();
      timings.disconnect();
      box.remove();
    };
  };`;

// Takes the place of the dashboard's script, to measure the browser, the machine and the run without it.
const BLANK = `
  document.body.innerHTML = "<p class=panel aria-label=Book></p><p class=panel aria-label=Orders></p>";
  let request;
  new EventSource("api/stream").addEventListener("message", () => {
    request ??= requestAnimationFrame(() => {
      request = undefined;
      for (const panel of document.querySelectorAll(".panel")) panel.textContent = panel.dataset.event = probe.event;
    });
  });`;

type Reading = Record<"event" | "sentMs" | "memoryBytes", number> & { latencies: number[] };

const minutes = Number(process.argv[2] ?? 3);
const closed = process.argv[3] ?? "";
const harness = new Harness();
try {
  const page = await harness.newPage();
  await page.addInitScript(PROBE);
  let pace = 10;
  const { url } = await harness.fly(longScenario(), pace);
  if (closed === "blank")
    await page.route("**/*.js", (route) => route.fulfill({ body: BLANK, contentType: "text/javascript" }));
  await page.goto(`${url}&closed=${closed}`);
  if (closed !== "blank") await settled(page);
  await stopRecordingTraffic(page);
  await page.evaluate("watch()");
  await sleep(RECOVERY_MS);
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
  const all = { frames: [] as Frame[][], latencies: [] as number[][] };
  const startMs = performance.now();
  print("Times are the median / 99th / 99.9th percentile / maximum.");
  for (let minute = 1; minute <= Math.ceil(minutes); minute++) {
    const before = await read();
    do await holdRate();
    while (performance.now() < startMs + Math.min(minute, minutes) * 60_000 - TRACE_MS);
    const { event, sentMs, memoryBytes, latencies } = await read();
    // The dots would add their own layout and painting to each frame.
    await page.evaluate("unwatch()");
    await browser.startTracing(page, { categories: FRAME_CATEGORIES });
    await sleep(TRACE_MS);
    const frames = framesOf(await browser.stopTracing());
    await session.send("HeapProfiler.collectGarbage");
    const { usedSize } = await session.send("Runtime.getHeapUsage");
    const { nodes } = await session.send("Memory.getDOMCounters");
    all.frames.push(frames);
    all.latencies.push(latencies);
    print(
      `minute ${minute}: ${Math.round((1e3 * (event - before.event)) / (sentMs - before.sentMs))} events/s`,
      `${Math.round((1e3 * frames.length) / TRACE_MS)} frames/s of ${spread(frames.map(({ workMs }) => workMs))}`,
      `event to pixel ${spread(latencies)}`,
      `heap ${(usedSize / 1e6).toFixed(1)} MB, ${nodes} nodes, run ${Math.round(memoryBytes / 1e6)} MB`,
      `load ${loadavg()[0].toFixed(1)}`,
    );
    // The page has yet to recover from this script's own trace and collection.
    await page.evaluate("watch()");
    await sleep(RECOVERY_MS);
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
