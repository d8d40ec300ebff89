import { execFile, execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test, vi } from "vitest";
import { canMakeNamespaces } from "../../soak/two-hosts/network.ts";
import { sum } from "../../src/core/statistics/descriptive.ts";
import { connectedScenario, eventually } from "../../src/testing/desk/connected-desk.ts";
import { askDesk, until } from "../../src/testing/desk/observed-market.ts";
import { extent } from "../../src/testing/extent.ts";
import { TestExchange } from "../../src/testing/test-exchange.ts";
import { ROOT, Workplace } from "../e2e/command-line.ts";
import type { DeskPair } from "./desk-pair.ts";
import { openPair, pairFlags, startRedis, whenLeading, whenLogged } from "./desk-pair.ts";
import { describeWithPrograms } from "../programs.ts";
import { REDIS } from "./servers.ts";

const place = new Workplace();
const ALONE = { standby: /none has connected/ };
const BUYER = `export default ({ market }) => ({
  onStart: (agent) => void agent.subscribe(market, { mode: "snapshots", intervalNs: 3e8 }),
  onQuote: (agent) => void agent.submit(market, { side: "buy", qtyLots: 101, orderType: "market" }),
});`;

async function startPair(...flags: readonly string[]): Promise<DeskPair> {
  const pair = await openPair(...flags);
  pair.a.start();
  pair.b.start();
  await whenLeading(pair.a);
  await pair.market.receive(5);
  return pair;
}

/** Makes a process's writes to files fail, as on a full disk, or lets them succeed again. */
function limitFiles(pid: number | undefined, bytes: "0" | "unlimited"): void {
  execFileSync("prlimit", [`--pid=${pid}`, `--fsize=${bytes}:`]);
}

describeWithPrograms(REDIS, "a desk on two hosts", () => {
  test("trades on while Redis is full, slow, away or restarted, and stops if the standby fails too", async () => {
    const { market, redis, a, b } = await startPair("--metrics", "0");
    const faults: readonly [keeper: RegExp, inflict: () => unknown, mend: () => unknown][] = [
      [/OOM/, () => redis.call("config set maxmemory 1"), () => redis.call("config set maxmemory 0")],
      [/time/i, () => (redis.line.isSilent = true), () => (redis.line.isSilent = false)],
      [/closed|ECONN|EPIPE/, () => redis.kill(), () => redis.start()],
    ];
    const [metrics] = /http:\S+/.exec(a.process.output)!;
    for (const [keeper, inflict, mend] of faults) {
      await inflict();
      await whenLeading(a, { keeper });
      await market.receive(10);
      expect(await (await fetch(metrics)).text()).toContain('tradeswarm_pair_up{desk="alpha",part="keeper"} 0');
      await mend();
      await whenLeading(a);
    }
    expect((await askDesk(a.folder)).life).toBe(1);
    await redis.kill();
    await b.stop();
    await whenLogged(a, "its lease has run out");
    await until(() => market.resting === 0);
    await redis.start();
    await whenLogged(a, "both hosts must meet");
    b.start();
    await whenLeading(a);
    await market.receive(5);
    expect(await market.settle(a.folder)).toEqual([]);
  });

  test("trades on while the standby is slow or full, and a standby that is behind does not take over", async () => {
    const { market, a, b } = await startPair();
    b.process.kill("SIGSTOP");
    await whenLeading(a, { standby: /more than 1000 ms/ });
    await market.receive(5);
    b.process.wake();
    await whenLeading(a);
    limitFiles(b.process.pid, "0");
    await whenLeading(a, { standby: /journal.db cannot be used/ });
    await market.receive(5);
    await a.stop();
    limitFiles(b.process.pid, "unlimited");
    await whenLogged(b, "waits for the other host");
    a.start();
    await whenLeading(a);
    expect(b.process.output).not.toContain("alpha trades");

    limitFiles(a.process.pid, "0");
    expect([await a.process.end(), a.process.output]).toEqual([1, expect.stringContaining("its disk fails")]);
    await whenLeading(b, ALONE);
    await market.receive(5);
    expect(await market.settle(b.folder)).toEqual([]);
  });

  test("halts without a standby if told to, until that is back", async () => {
    const { market, a, b } = await startPair("--without-standby", "halt");
    await b.stop();
    await whenLogged(a, "the desk is halted");
    await until(() => market.resting === 0);
    expect((await place.run("status", "--desk", a.folder.path)).stdout).toMatch(/standby +NOT READY/);
    b.start();
    await whenLeading(a);
    await market.receive(5);
    expect(await market.settle(a.folder)).toEqual([]);
  });

  test("keeps a kill through a takeover, and the old leader's watcher leaves the successor alone", async () => {
    const { market, a, b } = await startPair();
    const watcher = place.start("watch", "--desk", a.folder.path, "--gone-after", "5s");
    await watcher.waitForLog("watching");
    expect((await place.run("kill", "--desk", a.folder.path)).code).toBe(0);
    expect((await place.run("resume", "--desk", b.folder.path)).stderr).toContain("localhost leads this desk");
    await a.stop();
    await watcher.waitForLog("localhost has taken over");
    watcher.child.kill();
    await eventually(async () => expect((await askDesk(b.folder)).kills).toMatchObject([{ grade: "halt" }]));
    await place.run("resume", "--desk", b.folder.path);
    a.start();
    await whenLeading(b);
    await b.stop();
    await whenLeading(a, ALONE);
    await market.receive(5);
    await a.stop();
    const { code, stdout } = await place.run("kill", "--desk", a.folder.path);
    expect([code, stdout]).toEqual([1, expect.stringContaining("the other host is NOT HALTED")]);
  });

  test("at an exchange, replaces a frozen leader, is halted from the standby, and books every fill", async () => {
    const exchange = await TestExchange.start({ limits: 20 });
    onTestFinished(() => exchange.close());
    vi.stubEnv("LOCAL_API_KEY", exchange.account().apiKey);
    vi.stubEnv("LOCAL_API_SECRET", exchange.account().secret);
    place.write("desk.yaml", connectedScenario({ exchange: "binance", product: "spot" }, exchange.url));
    place.write("agent.ts", BUYER);
    const [a, b] = (await pairFlags(await startRedis())).map((flags, host) =>
      place.start(...`live desk.yaml --confirm=alpha --desk host${host} --no-supervise`.split(" "), ...flags),
    );
    const orders = (): Promise<{ clientOrderId: string; executedQty: string }[]> =>
      exchange.account().call("GET /api/v3/allOrders", { symbol: "ETHUSDT" });
    const whenTrading = async (): Promise<void> => {
      const { length } = await orders();
      await eventually(async () => expect((await orders()).length).toBeGreaterThan(length + 2));
    };
    await a.waitForLog("the standby is ready");
    await whenTrading();
    a.child.kill("SIGSTOP");
    await b.waitForLog("alpha trades, epoch 2");
    await whenTrading();
    a.child.kill("SIGCONT");
    await b.waitForLog("the standby is ready");
    expect((await place.run("kill", "--desk", "host0")).code).toBe(0);
    expect(readFileSync(place.file("host1/kill.json"), "utf8")).toContain("halt");
    await eventually(async () => {
      const sent = await orders();
      const bought = sum(sent.map(({ executedQty }) => Math.round(Number(executedQty) * 1e4)));
      // The exchange takes its fee of 0.1 % from the coins.
      const lots = bought - Math.ceil(bought / 1_000);
      expect(new Set(sent.map(({ clientOrderId }) => clientOrderId)).size).toBe(sent.length);
      expect(await place.json("status", "--desk", "host1")).toMatchObject({
        kills: [{ grade: "halt" }],
        positions: [{ holders: { "trader-1": lots } }],
        halts: 0,
      });
    });
    for (const { child } of [a, b]) child.kill("SIGKILL");
  });

  test("loses and doubles no order over kills and cuts between network namespaces", async (context) => {
    if (!canMakeNamespaces()) {
      process.stderr.write("\nSKIPPED: network namespaces need root and iproute2, so not proven: kills and cuts\n");
      context.skip();
    }
    const takeovers = extent({ suite: 4, soak: 14 });
    const args = [join(ROOT, "soak/two-hosts/main.ts"), "--rounds", String(takeovers), "--lease-time", "600ms"];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    expect(JSON.parse(stdout)).toMatchObject({ takeovers, faults: [] });
  });
});
