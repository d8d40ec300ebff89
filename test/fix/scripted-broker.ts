import { rmSync } from "node:fs";
import type { TestContext } from "vitest";
import type { FixMessage } from "../../src/fix/message.ts";
import { timestampOf } from "../../src/fix/message.ts";
import type { NamedFields } from "../../src/fix/trading-tags.ts";
import { Tag } from "../../src/fix/trading-tags.ts";
import { LiveDesk } from "../../src/testing/desk/connected-desk.ts";
import type { FixSettings } from "../../src/connectors/fix/fix-settings.ts";
import type { QuickFixAcceptor } from "./quickfix-acceptor.ts";

const CONTRACT = { symbol: "ES", securityType: "FUT", maturityMonthYear: "209903" };

interface BrokerOrder {
  readonly orderId: number;
  readonly clOrdId: string;
  readonly side: string;
  readonly orderQty: number;
  readonly price: number;
  cumQty: number;
  avgPx: number;
  ordStatus: number;
}

/** The application behind QuickFIX. It writes prices in hundredths, and would take a repeated order again. */
export class ScriptedBroker {
  readonly orders: BrokerOrder[] = [];
  readonly acceptor: QuickFixAcceptor;
  #execId = 0;

  constructor(acceptor: QuickFixAcceptor) {
    this.acceptor = acceptor;
    acceptor.onMessage = (message) => this.#answer(message);
  }

  get open(): BrokerOrder[] {
    return this.orders.filter(({ ordStatus }) => ordStatus < 2);
  }

  /** @returns its ExecID */
  fill(order: BrokerOrder, lastQty: number, lastPx = order.price): number {
    order.avgPx = (order.avgPx * order.cumQty + lastPx * lastQty) / (order.cumQty += lastQty);
    order.ordStatus = order.cumQty < order.orderQty ? 1 : 2;
    return this.report(order, "F", { lastQty, lastPx, commission: 2, commType: 1 });
  }

  /** @param type ExecType in FIX 4.4 */
  report(order: Partial<BrokerOrder>, type: string, more: NamedFields = {}): number {
    const isOld = this.acceptor.version === "FIX.4.2";
    const kind = isOld ? { execTransType: "HGI".indexOf(type) + 1, execType: order.ordStatus } : { execType: type };
    const avgPx = order.avgPx?.toFixed(4);
    this.acceptor.send("8", {
      ...CONTRACT,
      ...order,
      ...kind,
      avgPx,
      execId: ++this.#execId,
      transactTime: timestampOf(Date.now()),
      ...more,
    });
    return this.#execId;
  }

  #answer(message: FixMessage): void {
    if (message.type === "V") return this.#quote(message);
    const [clOrdId, side, origClOrdId] = [
      message.required(Tag.clOrdId),
      message.required(Tag.side),
      message.get(Tag.origClOrdId),
    ];
    const order = this.orders.find((each) => each.clOrdId === (origClOrdId ?? clOrdId) && each.side === side);
    if (message.type === "D") {
      const terms = { orderQty: message.count(Tag.orderQty), price: message.count(Tag.price) };
      const taken = { orderId: this.orders.length + 1, clOrdId, side, ...terms, cumQty: 0, avgPx: 0, ordStatus: 0 };
      this.orders.push(taken);
      this.report(taken, "A", { orderId: "NONE", ordStatus: "A" });
      this.report(taken, "0");
    } else if (message.type === "H")
      this.report(
        order ?? { clOrdId, side, cumQty: 0, ordStatus: 8 },
        "I",
        order ? {} : { orderId: "NONE", ordRejReason: 5 },
      );
    else if (order !== undefined && order.ordStatus < 2)
      this.report(Object.assign(order, { ordStatus: 4 }), "4", { clOrdId, origClOrdId });
    else this.acceptor.send("9", { orderId: "NONE", clOrdId, origClOrdId, cxlRejReason: order ? 0 : 1 });
  }

  #quote(request: FixMessage): void {
    const levels = [480_000, 480_025].map((mdEntryPx, mdEntryType) => ({ mdEntryType, mdEntryPx, mdEntrySize: 50 }));
    if (request.get(Tag.subscriptionRequestType) === "1")
      this.acceptor.send(
        "W",
        [{ mdReqId: request.get(Tag.mdReqId), ...CONTRACT, noMdEntries: 2 }, ...levels],
        "DESK-MD",
      );
  }
}

/** A whole desk that can ask for no list, so that only the session tells it of fills. */
export async function deskAtBroker(
  acceptor: QuickFixAcceptor,
  { onTestFinished }: TestContext,
  settings: FixSettings = {},
) {
  const fix: FixSettings = {
    host: "127.0.0.1",
    port: acceptor.wirePort,
    tls: false,
    version: acceptor.version,
    senderCompId: "DESK",
    targetCompId: "BROKER",
    marketData: { port: acceptor.port },
    asks: ["status"],
    cash: "100000000",
    symbols: { ESH99: { priceScale: 100 } },
    // The dictionaries are older than this tag.
    tags: { order: { 1028: "" } },
    ...settings,
  };
  const broker = new ScriptedBroker(acceptor);
  const rig = new LiveDesk(`
version: 1
name: broker
instruments: { ES: { margin: { initial: 12000 }, fees: { perContract: 2 } } }
venues: [{ name: CME, exchange: fix, keys: QUICKFIX, fix: ${JSON.stringify(fix)}, instruments: [{ symbol: ESH99 }] }]
agents: [{ name: trader, file: agent.ts, desk: alpha, timeout: 1m }]
desks: [{ name: alpha, reconcileEvery: 1s, feeds: [{ venue: CME, maxAge: 10m }] }]`);
  onTestFinished(async ({ task }) => {
    if (task.result?.state === "fail")
      process.stderr.write(`${[...rig.log.slice(-30), ...rig.statuses.slice(-10)].join("\n")}\n`);
    await rig.stop();
    await acceptor.close();
    rmSync(rig.folder.path, { recursive: true });
  });
  await rig.start();
  /** The agent's contracts, and the change of the desk's dollars as if contracts were paid for in full. */
  const books = (): number[] => {
    const { subAccounts, balances } = rig.desk.path.portfolio;
    return [subAccounts[1].positions[0].lots, Number(balances[0].of(1)) / 1e6 - 1e8];
  };
  return { broker, rig, books };
}
