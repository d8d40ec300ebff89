import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { onTestFinished } from "../../src/testing/side-by-side.ts";
import type { Started, Workplace } from "../e2e/command-line.ts";

/** It holds five shares for two bars, with a stop and a target, and then buys again. */
const LOOP = `export const bars = { interval: "2s" };
export default ({ market }) => ({ onBar(agent) {
  const held = agent.holding(market);
  if (held.qty === 0 && agent.orders.length === 0) agent.buy(market, { qty: 5, exits: { stopLoss: "9%", takeProfit: "9%" } });
  else if (held.barsHeld >= 2) agent.close(market);
} });`;

interface Trade {
  readonly ref: string;
  readonly side: string;
  readonly at: string;
}

/** Writes the files of `new broker bank`, and starts their server with these options. */
export async function tinyBroker(place: Workplace, ...options: string[]) {
  expect((await place.run("new", "broker", "bank")).stdout).toContain("BANK_API_KEY=practice");
  place.write("loop.mjs", LOOP);
  place.env["BANK_API_KEY"] = "practice";
  const server = spawn(process.execPath, [place.file("bank-server.mjs"), "--port=0", ...options]);
  onTestFinished(() => void server.kill());
  const [address] = /http\S+/.exec(String(await once(server.stdout, "data"))) ?? [""];
  const read = async <Body>(path: string): Promise<Body> =>
    (await fetch(address + path, { headers: { authorization: "test" } })).json() as Body;
  const at = ["--exchange", "./bank.ts", "--address", address, "--symbol", "ACME"];
  const trades = () => read<Trade[]>("/trades/ACME?since=0");

  return {
    at,
    read,
    trades,
    startDesk(): Started {
      const desk = place.start(
        "live",
        "loop.mjs",
        ...at,
        ..."--cash 5000 --confirm=loop --desk desk --no-dashboard".split(" "),
      );
      onTestFinished(() => void desk.child.kill("SIGTERM"));
      return desk;
    },
    /** For a desk that has ended flat. */
    async expectEqualBooks(): Promise<void> {
      const { cash, shares } = await read<{ cash: number; shares: object }>("/account");
      const all = await trades();
      const summary = JSON.parse(readFileSync(place.file("desk/results/summary.json"), "utf8")) as {
        halts: number;
        profit: string;
      };
      const fills = readFileSync(place.file("desk/results/fills.csv"), "utf8").trim().split("\n").slice(1);
      expect([shares, summary.halts, fills.length]).toEqual([{ ACME: 0 }, 0, all.length]);
      expect(new Set(all.map(({ ref }) => ref)).size).toBe(all.length);
      expect(Number(summary.profit)).toBeCloseTo(cash - 10_000, 6);
    },
  };
}
