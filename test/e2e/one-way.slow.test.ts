import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { DeskFolder } from "../../src/live/desk/desk-folder.ts";
import { readHeartbeat } from "../../src/live/desk/heartbeat.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { keepTestsApart, onTestFinished } from "../../src/testing/side-by-side.ts";
import { type Started, Workplace } from "./command-line.ts";

const places = new Workplace();
const LEVERED = `export const bars = { interval: "1s" };
export default ({ market }) => ({
  onBar(agent) {
    const { qty } = agent.holding(market);
    if (qty === 0) agent.buy(market, { equity: "500%" });
    else console.error("is worth " + Math.round(qty * agent.history(market, 1)[0].close));
  },
});`;

keepTestsApart();

function start(place: Workplace, line: string): Started {
  const started = place.start(...line.split(" "));
  onTestFinished(async () => void (await end(started)));
  return started;
}

function end({ child, ended }: Started): Started["ended"] {
  child.kill("SIGTERM");
  return ended;
}

test.concurrent("a new trader goes live on its cash, with terms, a watcher and restarts", async () => {
  const place = new Workplace({ within: places });
  await place.run("new", "trader", "mine");
  place.write("mine.yaml", readFileSync(place.file("mine.yaml"), "utf8").replace("wake: {", "wake: { first: 1s,"));
  const live = start(place, "live mine.yaml --confirm=mine --cash 500 --no-dashboard --json");
  await live.finds(/budget +500 USDT.*watcher of mine: watching/s);
  await eventually(() =>
    expect(readFileSync(place.file("desks/mine/decisions.jsonl"), "utf8")).toMatch(/"mode":"live".*"free":"500\.0/),
  );
  process.kill(Number(readHeartbeat(new DeskFolder(place.file("desks/mine")))?.pid), "SIGKILL");
  await live.waitForLog("mine trades, epoch 2");
  const { code, stdout } = await end(live);
  expect([code, JSON.parse(stdout)]).toEqual([130, expect.objectContaining({ name: "mine" })]);
});

test.concurrent("leverage on paper holds that multiple of the cash, and a start names what a lower cash no longer covers", async () => {
  const place = new Workplace({ within: places });
  place.write("lever.mjs", LEVERED);
  const line = "paper lever.mjs --exchange local-usdm --symbol ETHUSDT --leverage 3 --cash";
  const first = start(place, `${line} 500`);
  const [, worth] = await first.finds(/is worth (\d+)/);
  expect(Number(worth)).toSatisfy((value: number) => value > 1_350 && value <= 1_510);
  await end(first);
  await start(place, `${line} 100`).finds(/warning: lever holds 1\d{3}.* more than its budget of 100/);
});
