import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

import { DashboardClient } from "../../src/testing/dashboard-client.ts";
import { Harness, settled, WAIT_MS } from "./harness.ts";
import { button, panel, shownEvent, shows } from "./page.ts";

const DESK = "scenarios/desk/two-strategies.yaml";
const LIVE = ["Price", "Book", "Orders", "Positions"];
const MINUTE_NS = 60e9;

/** Keeps the texts that are on the live canvases, by panel. */
const READER = `
  const texts = new WeakMap();
  const { fillText, clearRect } = CanvasRenderingContext2D.prototype;
  Object.assign(CanvasRenderingContext2D.prototype, {
    fillText(text, x, y, room) {
      texts.set(this.canvas, [...(texts.get(this.canvas) ?? []), { text, x, y }]);
      fillText.call(this, text, x, y, room ?? 1e4);
    },
    clearRect(left, top, width, height) {
      const isKept = ({ x, y }) => x < left || x > left + width || y < top || y > top + height;
      texts.set(this.canvas, this.canvas.matches(".chart > *") ? [] : (texts.get(this.canvas) ?? []).filter(isKept));
      clearRect.call(this, left, top, width, height);
    },
  });
  window.canvasOf = (name) => document.querySelector(".panel[aria-label=" + name + "] [data-event]");
  window.textsOf = (name) => texts.get(canvasOf(name)).map(({ text }) => text);`;

const harness = new Harness();
let url: string;

beforeAll(async () => {
  ({ url } = await harness.serve(["dashboard", harness.record("test/browser/two-desks.yaml")]));
});
afterEach(async () => {
  await harness.closePages();
  expect(harness.errors.splice(0)).toEqual([]);
});
afterAll(() => harness.close());

test("each live panel paints the moment's figures, and lists them for screen readers", async () => {
  const page = await openWithReader(url);
  for (const timeNs of [MINUTE_NS, 1.25 * MINUTE_NS]) {
    await page.goto(`${url}&time=${timeNs}`);
    await shows(page.locator(".flag"), timeNs === MINUTE_NS ? /09:31:00/ : /09:31:15/);
    await settled(page);
    const { now } = await new DashboardClient(url).get(`/api/moment?timeNs=${timeNs}`);
    const [{ bids, asks, lastTicks }] = now.markets;
    const [{ orders, positions }] = now.desks;
    const [chart, book, working, held] = await page.evaluate<string[][]>(`${JSON.stringify(LIVE)}.map(textsOf)`);

    expect(chart).toEqual([price(lastTicks), price(positions[0].costTicks)]);
    const levels = [...bids, ...asks].flatMap(([ticks, lots]) => [price(ticks), lots.toLocaleString("en")]);
    expect(book).toEqual(expect.arrayContaining([...levels, `Spread ${price(asks[0][0] - bids[0][0])}`]));
    expect(working).toContain(
      price(Math.max(...orders.filter(({ market }) => market === 0).map(({ priceTicks }) => Number(priceTicks)))),
    );
    expect(held).toEqual(expect.arrayContaining(["ACME", price(lastTicks), `at ${price(positions[0].costTicks)}`]));

    expect(await panel(page, "Book").textContent()).toContain(`Bid ${bids[0][1]} at ${price(bids[0][0])}`);
    expect(await panel(page, "Orders").locator("li").count()).toBe(orders.length);
    expect(await panel(page, "Positions").textContent()).toContain(`Instrument, last: ACME, ${price(lastTicks)}`);
  }
});

test("the chart's edge follows the last bar when the user drags it", async () => {
  const page = await openWithReader(url);
  const leftOfEdge = async () => Number((await page.locator(".chart > canvas").boundingBox())?.x);
  const before = await leftOfEdge();
  await page.mouse.move(500, 250);
  await page.mouse.down();
  await page.mouse.move(490, 250);
  await page.mouse.move(400, 250, { steps: 5 });
  await page.mouse.up();
  await settled(page);
  expect(before - (await leftOfEdge())).toBeGreaterThan(60);
});

test("live panels share frames that nothing else uses, and leave no traces of earlier figures", async () => {
  const served = await harness.fly(DESK, 10);
  const page = await harness.open(served.url, { deviceScaleFactor: 1.25 });
  await shows(panel(page, "Orders"), /Working [1-9]/);
  // By what was drawn, the frames in which it was, until the slowest panel has been renewed three times.
  const frames = await page.evaluate<Record<string, number[]>>(`new Promise((resolve) => {
    const frames = {};
    const note = (name) => (frames[name] ??= []).push(document.timeline.currentTime);
    const chart = document.querySelector(".chart td canvas").getContext("2d");
    const { fillRect } = chart;
    chart.fillRect = (...box) => {
      if (frames.library?.at(-1) !== document.timeline.currentTime) note("library");
      fillRect.apply(chart, box);
    };
    new MutationObserver((records) => {
      for (const { target } of records) note(target.ariaLabel ?? "live " + target.closest(".panel").ariaLabel);
      if (frames.Agents?.length >= 3 && frames.library?.length >= 8) resolve(frames);
    }).observe(document.body, { subtree: true, attributeFilter: ["data-event"] });
  })`);
  const rounds = frames["live Book"];
  const sharing = (name: string): number =>
    frames[name].filter((frame) => rounds.includes(frame)).length / frames[name].length;
  for (const name of LIVE) expect(frames[`live ${name}`]).toEqual(expect.arrayContaining(rounds.slice(1, -1)));
  expect(["Price", "Orders", "Positions", "Decisions", "Agents", "Alerts"].map(sharing)).toEqual([0, 0, 0, 0, 0, 0]);
  expect(sharing("library")).toBeLessThan(0.5);

  await button(page, "Pause").click();
  await shows(page.getByRole("banner"), /Paused/);
  await settled(page);
  const events = await page.evaluate(
    "[...document.querySelectorAll('[data-event]')].map(({ dataset }) => dataset.event)",
  );
  expect(events).toEqual(Array.from({ length: 7 + LIVE.length }).fill(String(await shownEvent(page))));
  const pictures = "[...document.querySelectorAll('.canvas')].map((canvas) => canvas.toDataURL())";
  const repainted = await page.evaluate(pictures);
  await page.reload();
  await settled(page);
  expect(await page.evaluate(pictures)).toEqual(repainted);
  await page.close();
  await served.stop();
});

test("a panel that cannot paint says so, and the others go on", async () => {
  const served = await harness.fly(DESK, 10);
  const page = await openWithReader(served.url);
  await shows(panel(page, "Orders"), /Working [1-9]/);
  await page.evaluate(`void (canvasOf("Book").getContext("2d").fillText = () => { throw new Error("out of ink"); })`);
  await shows(panel(page, "Book"), /This panel failed.*out of ink/s);
  const paintedEvent = () => page.evaluate<number>(`Number(canvasOf("Positions").dataset.event)`);
  await expect.poll(paintedEvent, { timeout: WAIT_MS }).toBeGreaterThan((await paintedEvent()) + 1_000);
  await page.close();
  await served.stop();
  expect(new Set(harness.errors.splice(0).map((error) => error.includes("out of ink")))).toEqual(new Set([true]));
});

async function openWithReader(address: string): Promise<Page> {
  const page = await harness.newPage();
  await page.addInitScript(READER);
  await page.goto(address);
  await settled(page);
  return page;
}

function price(ticks: number | null): string {
  return (Math.round(Number(ticks)) / 100).toLocaleString("en", { minimumFractionDigits: 2 });
}
