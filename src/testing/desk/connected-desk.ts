import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, vi } from "vitest";
import type { AgentFactory, NewOrder } from "../../agents/port.ts";
import { assert } from "../../core/assert.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { type DeskAction, deskOperation } from "../../model/desk-control.ts";
import { summarizeDesk } from "../../results/summary/desk-summary.ts";
import { ExchangeDesk } from "../../live/exchange-link/exchange-desk.ts";
import { DeskFolder } from "../../live/desk/desk-folder.ts";
import { DeskProcess } from "../../live/desk/desk-process.ts";
import { haltOfEverything, KillLatch } from "../../live/desk/kill-latch.ts";
import { LatchKeeper } from "../../live/desk/latch-keeper.ts";
import { paperContactOf, writeContact } from "../../live/desk/venue-contact.ts";
import type { KeyRequest } from "../../exchange/api-keys.ts";
import { PaperAccount } from "../../live/paper/paper-account.ts";
import { headOf, openJournalDatabase } from "../../store/desk-journal/journal-database.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { ExchangeKeys } from "../../connectors/connector.ts";
import { passphraseOf } from "../../connectors/local.ts";
import { parseScenario } from "../../world/scenario/parse.ts";
import { OwnKeys } from "../own-keys.ts";
import { onTestFinished } from "../side-by-side.ts";
import type { Body, TestAccount, TestExchangeOptions } from "../test-exchange.ts";
import { ONLY_USDT, TestExchange } from "../test-exchange.ts";

/** A connector, and the part of `tradeswarm exchange` that it trades in. */
export interface ConnectorSubject {
  /** The venue's `exchange`. */
  readonly exchange: string;
  readonly product: "spot" | "usdm";
  readonly hasDeadMan?: boolean;
  /** The venue's `fix` without its port, if orders go that way. */
  readonly fix?: object;
  /** For a connector that does not speak Binance's protocol. */
  readonly front?: (exchange: TestExchange) => Promise<Front>;
}

/** A server that translates between another exchange's protocol and `tradeswarm exchange`. */
export interface Front {
  readonly isDeadManArmed: boolean;
  readonly requestsOverLimit: number;
  /** Points a scenario at the front. */
  adapt(scenario: string): string;
  keysFor(account: Pick<TestAccount, "apiKey" | "secret">): ExchangeKeys;
  cutSockets(): void;
}

export const PRODUCTS = {
  spot: { api: "/api/v3", fills: "myTrades", lot: "0.0001" },
  usdm: { api: "/fapi/v1", fills: "userTrades", lot: "0.001" },
} as const;

/** A desk whose agent, in `agent.ts`, trades ether at a local exchange with the keys `LOCAL_API_…`, or others. */
export function connectedScenario({ exchange, product }: ConnectorSubject, address: string, keys = "LOCAL"): string {
  return `
version: 1
name: connected
duration: 1h
venues:
  - name: LOCAL
    exchange: ${exchange}
    address: ${address}
    keys: ${keys}${exchange === "coinbase-exchange" ? "\n    uncheckedKey: true" : ""}
    instruments: [{ symbol: ETHUSDT, base: ETH, quote: USDT, tick: 0.01, lot: ${PRODUCTS[product].lot}, referencePrice: 3000 }]
agents: [{ name: trader, file: agent.ts, desk: alpha, timeout: 1m }]
desks: [{ name: alpha, reconcileEvery: 2s, cash: { USDT: 100000 }, credit: { ETH: 10 } }]
`;
}

/** Retries a check until it passes. On a busy machine a feed may count as degraded for a minute. */
export function eventually(check: () => unknown): Promise<unknown> {
  return vi.waitFor(check, { timeout: 90_000, interval: 100 });
}

/** A whole desk in this process, at the exchange that its scenario names. */
export class LiveDesk {
  readonly folder = new DeskFolder(mkdtempSync(join(tmpdir(), "connected-")));
  /** Orders that the agent will send, and what it was told. */
  readonly wanted: (NewOrder | "cancelAll")[] = [];
  readonly statuses: string[] = [];
  readonly fillLots: number[] = [];
  readonly feeUnits: number[] = [];
  readonly log: string[] = [];
  scenario: string;
  /** Takes the place of the agent that sends `wanted`. */
  agent: AgentFactory | undefined;
  #process: DeskProcess | undefined;
  #exchanges: ExchangeDesk | undefined;
  #stop = (): Promise<void> => Promise.resolve();

  constructor(scenario: string) {
    this.scenario = scenario;
  }

  get desk(): Desk {
    assert(this.#process !== undefined, "the desk has started");
    return this.#process.standalone.desk;
  }

  /** Whether the session with every exchange is up. Until then the desk refuses entries, though it can read the account. */
  get isConnected(): boolean {
    return this.#process?.sessions.every(({ isUp }) => isUp) === true;
  }

  async start(options: Parameters<LiveDesk["launch"]>[0] = {}): Promise<void> {
    await this.launch(options);
    await this.ready();
  }

  /** Like `start`, without waiting for the exchange. */
  async launch({ takesOver = false, isPaper = false } = {}): Promise<void> {
    const log = (text: string): void => void this.log.push(text);
    const { folder } = this;
    const exchanges = await ExchangeDesk.open(
      { scenario: parseScenario(this.scenario, "desk.yaml"), name: "alpha", folder, takesOver, isPaper, log },
      log,
    );
    const ended = new AbortController();
    const factories = new Map([["agent.ts", this.agent ?? this.#agent]]);
    this.#process = await DeskProcess.start(
      {
        scenario: exchanges.scenario,
        name: "alpha",
        factories,
        venues: exchanges,
        journal: folder.journal,
        role: "leader",
        log,
      },
      ended.signal,
    );
    const running = this.#process?.run(ended.signal).catch((error: unknown) => log(String(error)));
    this.#stop = async () => {
      ended.abort();
      await running;
      await exchanges.close();
    };
    this.#exchanges = exchanges;
  }

  /** Leaves what `kill` needs in the folder, as `live` does. */
  writeContact(): void {
    assert(this.#exchanges !== undefined, "the desk has started");
    writeContact(this.folder, this.#exchanges.contact);
  }

  /** Leaves the journal as `kill -9` would now: what is not yet committed is lost. Cut the desk's connections first. */
  async crash(): Promise<void> {
    const database = openJournalDatabase(this.folder.journal, "alpha");
    const { number } = headOf(database);
    if (this.#exchanges !== undefined) this.#exchanges.cancelLast = () => Promise.resolve();
    await this.stop();
    database.exec(`DELETE FROM entries WHERE number > ${number}; DELETE FROM checkpoints WHERE after > ${number}`);
    database.close();
  }

  /** Reads the first venue's paper account past the desk. */
  paperBalances(): Record<string, number> {
    const [{ paper }] = paperContactOf(parseScenario(this.scenario, "desk.yaml"), "alpha", this.folder).exchanges;
    assert(paper !== undefined, "a paper contact names its account");
    const account = new PaperAccount(paper);
    const { balances } = account;
    account.close();
    return Object.fromEntries(balances.map(({ asset, total }) => [asset, Number(total)]));
  }

  operate(action: DeskAction): void {
    this.#process?.hand(this.#process.standalone.actor, deskOperation(action));
  }

  flatten(): void {
    this.#keeper().engage({ ...haltOfEverything("test"), grade: "flatten" });
  }

  release(): void {
    this.#keeper().release(haltOfEverything("test"));
  }

  #keeper(): LatchKeeper {
    return new LatchKeeper(new KillLatch(this.folder), this.desk, (operation) =>
      this.#process?.hand(this.#process.standalone.actor, operation),
    );
  }

  stop(): Promise<void> {
    return this.#stop();
  }

  /** Waits for the next reconciliation, and until the desk may trade. */
  async ready(): Promise<void> {
    const { reconciliations } = summarizeDesk(this.desk);
    const { references, health } = this.desk.path.risk.desk;
    await eventually(() => {
      expect(summarizeDesk(this.desk).reconciliations).toBeGreaterThan(reconciliations);
      expect([!health[0].isReconciled, references[0].isDegraded, references[0].bidTicks === 0]).toEqual([
        false,
        false,
        false,
      ]);
    });
  }

  readonly #agent: AgentFactory = ({ market }) => ({
    onStart: (agent) => {
      agent.subscribe(market, { depth: "levels" });
      agent.setTimer(1);
    },
    onTimer: (agent) => {
      agent.setTimer(20 * NS_PER_MILLISECOND);
      const { references, health } = this.desk.path.risk.desk;
      if (!health[0].isReconciled || references[0].isDegraded) return;
      for (const order of this.wanted.splice(0)) {
        if (order === "cancelAll") agent.cancelAll(market);
        else agent.submit(market, order);
      }
    },
    onOrder: (_agent, { status, reason }) => void this.statuses.push(`${status} ${reason}`),
    onFill: (_agent, { qtyLots, feeUnits }) => {
      this.fillLots.push(qtyLots);
      this.feeUnits.push(feeUnits);
    },
  });
}

/** A desk at an exchange where only one other account trades. */
export class ConnectedDesk extends LiveDesk {
  readonly exchange: TestExchange;
  readonly keys: OwnKeys;
  front: Front | undefined;
  readonly #api: string;
  readonly #needsKeyPair: boolean;

  private constructor(subject: ConnectorSubject, exchange: TestExchange) {
    const keys = new OwnKeys();
    super(connectedScenario(subject, exchange.url, keys.prefix));
    this.keys = keys;
    this.exchange = exchange;
    this.#needsKeyPair = subject.exchange === "binance" && subject.fix !== undefined;
    const fix = JSON.stringify({ ...subject.fix, port: exchange.server.fix?.port });
    if (subject.fix)
      this.scenario = this.scenario.replace(`keys: ${keys.prefix}`, (line) => `${line}\n    fix: ${fix}`);
    this.#api = PRODUCTS[subject.product].api;
  }

  /** Opens the exchange with a market of 2990 to 3010, and only USDT in the account. Everything ends with the test. */
  static async open(subject: ConnectorSubject, options: TestExchangeOptions = {}): Promise<ConnectedDesk> {
    const rig = new ConnectedDesk(
      subject,
      await TestExchange.start({
        market: "empty",
        limits: 20,
        holds: ONLY_USDT,
        ...(subject.fix && { fixPort: 0 }),
        ...options,
      }),
    );
    rig.front = await subject.front?.(rig.exchange);
    rig.scenario = rig.front?.adapt(rig.scenario) ?? rig.scenario;
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") process.stderr.write(`${[...rig.log, ...rig.statuses].join("\n")}\n`);
      await rig.stop();
      await rig.exchange.close();
      rmSync(rig.folder.path, { recursive: true });
    });
    rig.useKeys(rig.newKeys());
    await rig.other("BUY", "5", "2990");
    await rig.other("SELL", "5", "3010");
    return rig;
  }

  newKeys(account = "default", key: Omit<KeyRequest, "account"> = {}): Pick<TestAccount, "apiKey" | "secret"> {
    if (!this.#needsKeyPair) return this.exchange.account(account, key);
    const { publicKey, privateKey } = generateKeyPairSync("ed25519", {
      publicKeyEncoding: { type: "spki", format: "pem" },
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
    });
    return { apiKey: this.exchange.account(account, { ...key, publicKey }).apiKey, secret: privateKey };
  }

  useKeys({ apiKey, secret }: Pick<TestAccount, "apiKey" | "secret">): void {
    const keys = this.front?.keysFor({ apiKey, secret }) ?? { key: apiKey, secret, passphrase: passphraseOf(secret) };
    this.keys.set(keys);
  }

  async other(side: "BUY" | "SELL", quantity: string, price: string): Promise<void> {
    const order = { symbol: "ETHUSDT", type: "LIMIT", timeInForce: "GTC", side, quantity, price };
    expect(await this.exchange.account("other").call(`POST ${this.#api}/order`, order)).toHaveProperty("orderId");
  }

  /** Reads the desk's account past the connector. */
  read(path: string): Promise<Body[]> {
    return this.exchange.account().call(`GET ${this.#api}/${path}`, { symbol: "ETHUSDT" });
  }
}
