// `live FILE` ends while the exchange has orders that its journal's thread has not synced.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, onTestFinished, test } from "vitest";
import { ChatServer } from "../../src/testing/chat-server.ts";
import { eventually } from "../../src/testing/desk/connected-desk.ts";
import { type Body, ONLY_USDT, TestExchange } from "../../src/testing/test-exchange.ts";
import { LiveCommand } from "../positions/live-command.ts";

/** At each bid that ends in .50 it buys 0.01 ether, and leaves an order resting. */
const AGENT = `let last;
export default ({ market }) => ({
  onStart: (agent) => agent.subscribe(market),
  onQuote(agent, { bidTicks }) {
    if (bidTicks !== last && bidTicks % 100 === 50) {
      agent.submit(market, { side: "buy", qty: 0.01, price: 3002, timeInForce: "IOC" });
      agent.submit(market, { side: "buy", qty: 0.01, price: 2980 });
    }
    last = bidTicks;
  },
});`;

test("no order is lost by a kill, a power cut, or a second kill during the recovery", async () => {
  const exchange = await TestExchange.start({ market: "empty", limits: 20, holds: ONLY_USDT });
  const chats = await ChatServer.open();
  const path = mkdtempSync(join(tmpdir(), "sent-ahead-"));
  const [account, dealer] = [exchange.account(), exchange.account("dealer")];
  let said = "";
  const line = `taker.ts --exchange binance-usdm --address ${exchange.url} --symbol ETHUSDT --cash 10000`;
  const live = new LiveCommand({ name: "taker", path, line, account, chats, onOutput: (text) => (said += text) });
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail") process.stderr.write(said);
    await live.crash();
    await Promise.all([exchange.close(), chats.close()]);
    rmSync(path, { recursive: true });
  });
  let bid = 2_985;
  const quote = (side: string, price: number) =>
    dealer.call("POST /fapi/v1/order", {
      symbol: "ETHUSDT",
      side,
      price,
      quantity: 5,
      type: "LIMIT",
      timeInForce: "GTC",
    });
  const read = (list: string) => account.call<Body[]>(`GET /fapi/v1/${list}`, { symbol: "ETHUSDT" });
  const isTrading = (epoch: number) =>
    eventually(async () => {
      // A desk reads the book once it stirs.
      const { orderId } = await quote("BUY", 2_900);
      await dealer.call("DELETE /fapi/v1/order", { symbol: "ETHUSDT", orderId });
      expect(said).toContain(`trades, epoch ${epoch}`);
      expect((await live.status(5_000))?.blocks).toEqual([]);
    });
  const signal = async (): Promise<void> => {
    const before = (await read("allOrders")).length;
    await quote("BUY", ++bid + 0.5);
    await eventually(async () => expect(await read("allOrders")).toHaveLength(before + 2));
  };
  /** While the journal is locked, its thread syncs nothing. */
  const endWithUnsyncedOrders = async (): Promise<void> => {
    await signal();
    using journal = new DatabaseSync(join(path, "desk/journal.db"), { timeout: 30_000 });
    const placed = () => journal.prepare("SELECT count(*) AS n FROM entries WHERE body LIKE '%orderPlaced%'").get();
    journal.exec("BEGIN IMMEDIATE");
    const before = placed();
    await signal();
    await live.crash();
    journal.exec("ROLLBACK");
    await quote("BUY", ++bid);
    expect(placed()).toEqual(before);
  };
  const holds = (qty: string) =>
    eventually(async () => {
      expect((await live.status(5_000))?.holdings).toMatchObject([{ agent: "taker.ETHUSDT-1", qty }]);
      expect(await read("openOrders")).toEqual([]);
    });

  await Promise.all([quote("BUY", bid), quote("SELL", 3_001)]);
  live.write("taker.ts", AGENT);
  live.start();
  await isTrading(1);
  await endWithUnsyncedOrders();
  await live.run("status");
  expect(said).toContain("taker has 2 limit orders");

  live.start();
  await isTrading(2);
  await holds("0.020");
  expect(said).not.toContain("power cut");
  await endWithUnsyncedOrders();

  live.boot();
  await eventually(() => expect(said).toContain("as after a power cut"));
  await live.crash();
  await live.run("status");
  expect(said).toContain("may lack the last orders in ETHUSDT");
  live.start();
  await isTrading(4);
  expect(said).toContain("orders that the journal had lost: 2");
  await holds("0.040");
  await signal();
  const ids = (await read("allOrders")).map(({ clientOrderId }) => clientOrderId);
  expect(new Set(ids).size).toBe(10);
});
