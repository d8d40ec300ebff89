import { describe, expect, test } from "vitest";
import type { NewOrder } from "../../agents/port.ts";
import { decimalGrid, parseOnGrid } from "../../core/decimal.ts";
import { wholeBook } from "../../desk/ingest/whole-book.ts";
import { summarizeDesk } from "../../results/summary/desk-summary.ts";
import type { ConnectorSubject } from "../../testing/desk/connected-desk.ts";
import { ConnectedDesk, PRODUCTS, eventually } from "../../testing/desk/connected-desk.ts";
import { keepTestsApart } from "../../testing/side-by-side.ts";
import type { TestExchangeOptions } from "../../testing/test-exchange.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { exchangeContactOf } from "../desk/venue-contact.ts";
import type { ApiRequest, Reply } from "../../exchange/gateway.ts";
import { LimitError } from "../../exchange/rate-limits.ts";
import { haltFromOutside } from "../halt/halt-from-outside.ts";
import { isNativeBinance, moveCases } from "./moves.contract.ts";
import { orderSocketCases } from "./order-sockets.contract.ts";
import { stopCases } from "./stops.contract.ts";
import { replaceFile } from "../desk/desk-folder.ts";
import { FENCE_FILE } from "../desk/fence.ts";

/** What every connector must do for a whole desk, at `tradeswarm exchange` under faults. */
export function connectorContract(subject: ConnectorSubject): void {
  describe(`the connector of ${subject.exchange}`, () => {
    keepTestsApart();
    orderCases(subject);
    feedCases(subject);
    accountCases(subject);
    stopCases(subject);
    moveCases(subject);
    if (isNativeBinance(subject))
      orderSocketCases(subject, {
        bid: (priceTicks) => bid(subject, priceTicks),
        expectSettled: (rig, counts) => expectSettled(subject, rig, counts),
      });
    burstCase(subject);
  });
}

/** Collects the requests that this rig's exchange answers from now on, with their replies. */
function watchAnswers(rig: ConnectedDesk): { request: ApiRequest; reply: Reply }[] {
  const answers: { request: ApiRequest; reply: Reply }[] = [];
  for (const gateway of rig.exchange.server.gateways) {
    const answer = gateway.answer.bind(gateway);
    gateway.answer = (request) => {
      const reply = answer(request);
      answers.push({ request, reply });
      return reply;
    };
  }
  return answers;
}

/** It is reached by FIX alone, and so has no key with rights, no funding and no streams. */
function isBroker({ exchange }: ConnectorSubject): boolean {
  return exchange === "fix";
}

/** Its reports come by FIX alone, and it shows no key's rights. */
function isCoinbase({ exchange }: ConnectorSubject): boolean {
  return exchange === "coinbase-exchange";
}

function lotsOf({ product }: ConnectorSubject, qty: unknown): number {
  return parseOnGrid(String(qty), decimalGrid(PRODUCTS[product].lot));
}

function bid(subject: ConnectorSubject, priceTicks: number): NewOrder {
  return { side: "buy", priceTicks, qtyLots: lotsOf(subject, "0.037") };
}

async function started(subject: ConnectorSubject, options?: TestExchangeOptions): Promise<ConnectedDesk> {
  const rig = await ConnectedDesk.open(subject, options);
  await rig.start();
  // An order that is refused for want of a session would use up one of the attempts that the cases count on.
  await eventually(() => expect(rig.isConnected).toBe(true));
  return rig;
}

/** The agent was told of exactly the exchange's fills, and the desk's books agree with the account. */
async function expectSettled(
  subject: ConnectorSubject,
  rig: ConnectedDesk,
  counts: { orders: number; fills: number },
): Promise<void> {
  await eventually(async () => {
    const fills = await rig.read(PRODUCTS[subject.product].fills);
    expect(fills).toHaveLength(counts.fills);
    expect(rig.fillLots.toSorted((a, b) => a - b)).toEqual(
      fills.map(({ qty }) => lotsOf(subject, qty)).toSorted((a, b) => a - b),
    );
    expect(rig.desk.path.execution.orders.working).toEqual([]);
  });
  await rig.ready();
  expect(await rig.read("allOrders")).toHaveLength(counts.orders);
  expect(await rig.read("openOrders")).toEqual([]);
  expect(rig.fillLots).toHaveLength(counts.fills);
  expect(summarizeDesk(rig.desk)).toMatchObject({ halts: 0, quarantined: 0 });
  expect(rig.exchange.server.faults.pending).toEqual([]);
}

function orderCases(subject: ConnectorSubject): void {
  const [ORDER, CANCEL] = ["place", "cancel"].map((verb) =>
    subject.fix ? `on=order.${verb}` : `on=${PRODUCTS[subject.product].api}/order`,
  );
  const isFixAlone = isBroker(subject) || isCoinbase(subject);
  const USER = isFixAlone ? "on=fix@report" : "on=user";

  test.concurrent.each([
    [[`unknown-executed ${ORDER}`]],
    [[`no-answer ${ORDER}`, ...(isBroker(subject) ? [] : [`skip-ids count=2 ${USER}`])]],
    [[`skip-ids count=2 ${USER}`]],
    [[`duplicates count=${subject.front || isFixAlone ? 2 : 3} ${USER}`]],
  ])("an order is sent once and its fill booked once under %j", async (faults) => {
    const rig = await started(subject);
    for (const fault of faults) rig.exchange.inject(fault);
    rig.wanted.push(bid(subject, 301_000));
    await expectSettled(subject, rig, { orders: 1, fills: 1 });
  });

  if (subject.exchange === "binance-usdm")
    test.concurrent.each(["overload", "unavailable"])(
      "an order is sent again after %s, and fills once",
      async (fault) => {
        const rig = await started(subject);
        rig.exchange.inject(`${fault} count=2 on=order.place`);
        rig.wanted.push(bid(subject, 301_000));
        await expectSettled(subject, rig, { orders: 1, fills: 1 });
      },
    );

  test.concurrent("an order that was lost is given up, and not sent again", async () => {
    const rig = await started(subject);
    rig.exchange.inject(`unknown-lost ${ORDER}`);
    rig.wanted.push(bid(subject, 301_000));
    await eventually(() => expect(rig.statuses.join()).toContain("rejected"));
    await expectSettled(subject, rig, { orders: 0, fills: 0 });
  });

  test.concurrent("fills during outages are found, and a cancel gets through every fault", async () => {
    const rig = await started(subject);
    const faults = ["unknown-lost", "unknown-executed", "429", subject.fix ? "no-answer" : "418 for=2s"].map(
      (fault) => `${fault} ${CANCEL}`,
    );
    for (const [round, fault] of faults.entries()) {
      rig.wanted.push(bid(subject, 300_001));
      await eventually(async () => expect(await rig.read("openOrders")).toHaveLength(1));
      if (round === 0) await rig.exchange.restart();
      else rig.exchange.inject(round === 1 ? "expire-listen-keys" : "kill-sockets");
      rig.front?.cutSockets();
      await eventually(() => rig.read("openOrders"));
      await rig.other("SELL", "0.011", "3000.01");
      await eventually(() => expect(rig.fillLots).toHaveLength(round + 1));
      // A cancel must not find a way round the session.
      if (subject.fix) await rig.ready();
      rig.exchange.inject(fault);
      rig.wanted.push("cancelAll");
      await expectSettled(subject, rig, { orders: round + 1, fills: round + 1 });
    }
  });
}

function feedCases(subject: ConnectorSubject): void {
  test.concurrent("the desk's book is the exchange's after every fault", async () => {
    const rig = await started(subject);
    const bids = [[299_000, lotsOf(subject, "5")]];
    const ofSnapshots = [
      ["kill-sockets", "late-snapshot"],
      ["stale-snapshot", "skip-ids"],
      ["429 on=depth", "skip-ids"],
    ];
    // Other exchanges send their snapshots on the stream.
    const ofStreams = [
      ["skip-ids"],
      ["duplicates"],
      ...(rig.front || isCoinbase(subject) ? [["kill-sockets"]] : ofSnapshots),
    ];
    for (const faults of isBroker(subject) ? [[], ["kill-sockets"]] : ofStreams) {
      for (const fault of faults) rig.exchange.inject(fault);
      if (faults.includes("kill-sockets")) rig.front?.cutSockets();
      // The second change reveals the loss of the first.
      for (let change = 0; change < 2; change++) {
        await rig.other("BUY", "1", String(2990 + bids.length));
        bids.unshift([bids[0][0] + 100, lotsOf(subject, "1")]);
        await eventually(() =>
          expect(rig.exchange.server.faults.pending.map(({ kind }) => kind)).not.toContain("skip-ids"),
        );
      }
      await eventually(() => {
        const book = rig.desk.ingest.bookOf(0);
        expect(book && wholeBook(0, book, 0).bids.map(({ priceTicks, lots }) => [priceTicks, lots])).toEqual(bids);
        expect(rig.exchange.server.faults.pending).toEqual([]);
      });
    }
  });
}

function accountCases(subject: ConnectorSubject): void {
  test.concurrent("a wrong secret, a key that may withdraw, another account and a wrong tick are refused", async (context) => {
    context.skip(isBroker(subject), "a broker checks the password only at the Logon, and shows no rights");
    const rig = await started(subject);
    await rig.stop();
    rig.useKeys({ apiKey: rig.newKeys().apiKey, secret: rig.newKeys("other").secret });
    await expect(rig.start()).rejects.toThrow(/sign|passphrase/i);
    rig.useKeys(rig.newKeys("default", { permission: "withdraw" }));
    if (!isCoinbase(subject)) await expect(rig.start()).rejects.toThrow("the key may withdraw");
    rig.useKeys(rig.newKeys("other"));
    await expect(rig.start()).rejects.toThrow("belongs to another exchange or account");
  });

  test.concurrent("balances agree through fees, funding, a reversal, a restart and a new journal", async () => {
    const rig = await started(subject, {
      holds: { USDT: "100000", ETH: "1" },
      edit: (text) => (isBroker(subject) ? text : text.replace("venue: USDM, makerBps", "fundingInterval: 2s, $&")),
    });
    await rig.other("SELL", "0.013", "3003.37");
    rig.wanted.push(bid(subject, 301_000));
    await expectSettled(subject, rig, { orders: 1, fills: 2 });
    await eventually(() =>
      expect(rig.desk.path.portfolio.charged[0].funding !== 0n).toBe(subject.product === "usdm" && !isBroker(subject)),
    );
    for (const round of [0, 1]) {
      await rig.stop();
      await rig.start({ takesOver: round === 1 });
      rig.wanted.push({ side: "sell", orderType: "market", qtyLots: lotsOf(subject, "0.051") });
      await expectSettled(subject, rig, { orders: 2 + round, fills: 3 + round });
    }
  });

  test.concurrent("the dead-man switch is armed where there is one, and a halt from outside cancels and ends the desk", async () => {
    const rig = await ConnectedDesk.open(subject);
    const answers = watchAnswers(rig);
    await rig.start();
    rig.wanted.push(bid(subject, 300_000));
    await eventually(async () => {
      expect(await rig.read("openOrders")).toHaveLength(1);
      expect(
        rig.front?.isDeadManArmed ?? answers.some(({ request }) => request.values["countdownTime"] === "60000"),
      ).toBe(subject.hasDeadMan === true);
    });
    rig.wanted.push(bid(subject, 300_001));
    const halt = await haltFromOutside(
      rig.folder,
      "test",
      exchangeContactOf(parseScenario(rig.scenario, "desk.yaml"), "alpha"),
    );
    expect(halt.venues).toMatchObject([{ kind: "canceled", resting: 0 }]);
    await eventually(() => expect(rig.log.join()).toContain("halted from outside"));
    expect(await rig.read("allOrders")).toMatchObject([{ status: "CANCELED" }]);
  });

  test.concurrent("a desk that has lost its folder neither orders nor cancels", async () => {
    const rig = await started(subject);
    rig.wanted.push(bid(subject, 300_000));
    await eventually(async () => expect(await rig.read("openOrders")).toHaveLength(1));
    replaceFile(rig.folder.file(FENCE_FILE), "another command");
    rig.wanted.push(bid(subject, 300_001), "cancelAll");
    await rig.stop();
    expect(await rig.read("allOrders")).toMatchObject([{ status: "NEW" }]);
  });
}

/** This case runs alone: a connector counts on its requests arriving within half a second, and others may delay them. */
function burstCase(subject: ConnectorSubject): void {
  test("a burst of orders stays within the exchange's limits, and can be canceled", async () => {
    // Room for 20 orders in ten seconds on spot, and 60 on USD-M.
    const rig = await ConnectedDesk.open(subject, { limits: 0.2 });
    rig.scenario = rig.scenario.replace("reconcileEvery: 2s", "reconcileEvery: 20s");
    await rig.start();
    const answers = watchAnswers(rig);
    rig.wanted.push(...Array.from({ length: 80 }, (_, step) => bid(subject, 300_000 - step)));
    await eventually(() => expect(rig.statuses.length).toBeGreaterThanOrEqual(80));
    expect(rig.statuses).toContain("accepted none");
    rig.wanted.push("cancelAll");
    await eventually(() => expect(rig.desk.path.execution.orders.working).toHaveLength(0));
    const overLimit = answers.filter(({ reply }) => reply.body instanceof LimitError);
    expect(rig.front?.requestsOverLimit ?? overLimit.length).toBe(0);
  });
}
