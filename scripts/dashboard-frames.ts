import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

import { Harness } from "../test/browser/harness.ts";

// Watches a desk on the flight deck for some minutes. For each it prints the CPU time of the page's main thread per
// drawn update, and the heap after a garbage collection.

const PACE = 60;
const minutes = Number(process.argv[2] ?? 3);

const harness = new Harness();
try {
  const scenario = join(harness.folder, "long.yaml");
  const text = readFileSync(join(import.meta.dirname, "../scenarios/desk/two-strategies.yaml"), "utf8");
  const hours = minutes + 1;
  writeFileSync(
    scenario,
    text.replaceAll("30m", `${hours}h`).replace("ordersPerDay: 40", `ordersPerDay: ${80 * hours}`),
  );
  const page = await harness.open((await harness.fly(scenario, PACE)).url);
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  await page.evaluate(
    "window.drawn = 0; new MutationObserver(() => drawn++).observe(document.querySelector('.event'), { characterData: true, subtree: true })",
  );
  const read = async (): Promise<Record<string, number>> => ({
    ...(await page.evaluate<object>(
      "({ drawn, ms: performance.now(), events: +document.querySelector('.event').textContent.replace(/\\D/g, '') })",
    )),
    ...Object.fromEntries(
      (await session.send("Performance.getMetrics")).metrics.map(({ name, value }) => [name, value]),
    ),
  });
  for (let minute = 1; minute <= minutes; minute++) {
    const before = await read();
    await sleep(60_000);
    const after = await read();
    const ratio = (of: string, per: string): string =>
      ((1e3 * (after[of] - before[of])) / (after[per] - before[per])).toFixed(1);
    await session.send("HeapProfiler.collectGarbage");
    const heap = ((await read())["JSHeapUsedSize"] / 1e6).toFixed(1);
    process.stdout.write(
      `minute ${minute}: ${ratio("events", "ms")} events/s, ${ratio("drawn", "ms")} updates/s, ${ratio("TaskDuration", "drawn")} ms an update (${ratio("ScriptDuration", "drawn")} in scripts), heap ${heap} MB\n`,
    );
  }
} finally {
  await harness.close();
}
