import { setTimeout as sleep } from "node:timers/promises";
import { TransactionRefused } from "../../chain/errors.ts";
import { SETTINGS_FILE } from "../../chain/wallet/settings.ts";
import { databasePath, POLL_MS, Wallet, type OpenSettings } from "../../chain/wallet/wallet.ts";
import { assert } from "../../core/assert.ts";
import type {
  AccountFacts,
  AccountListener,
  Connector,
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  OrderReference,
} from "../connector.ts";
import { ConnectorError } from "../connector.ts";
import type { EtherPrices } from "./ether-prices.ts";
import { ExitReserves } from "./exit-reserves.ts";
import { keepsAllowance, repeatOf } from "./failed-exits.ts";
import type { PoolMarket } from "./pool-market.ts";
import { RangeKeeper } from "./range-keeper.ts";
import { orderOf, type Swap, SwapBook } from "./swap-book.ts";
import { readBalances, SwapFollower } from "./swap-follower.ts";
import { whyNoEntry } from "./wallet-fitness.ts";

/** A single poll may fail because a block was replaced while it was read. */
const FAILURES_MAX = 3;

const REFUSALS = [
  [/perDay|reserve|gas need/, "insufficientFunds"],
  [/the base fee of/, "gasTooDear"],
] as const;

interface Account {
  readonly wallet: Wallet;
  readonly book: SwapBook;
  readonly keeper: RangeKeeper;
}

/** A wallet as an account at an exchange. An order is one swap, which fills in full or not at all, or a V3 position. */
export class SwapConnector implements Connector {
  readonly arrivalMs = 5_000;
  readonly refusesLateOrders = true;
  readonly #settings: OpenSettings;
  readonly #markets: Readonly<Record<string, PoolMarket>>;
  readonly #etherPrices: EtherPrices;
  readonly #traded = new Set<PoolMarket>();
  #opened: Account | undefined;
  #listener: AccountListener | undefined;
  /** Only a desk has one. `kill` and the watcher open the same wallet, and leave the fills to the desk. */
  #follower: SwapFollower | undefined;
  #reserves: ExitReserves | undefined;
  #following: Promise<void> | undefined;
  #lastSent: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  constructor(settings: OpenSettings, markets: Readonly<Record<string, PoolMarket>>, etherPrices: EtherPrices) {
    this.#settings = settings;
    this.#markets = markets;
    this.#etherPrices = etherPrices;
  }

  get #account(): Account {
    assert(this.#opened !== undefined, "a connector is synchronized first");
    return this.#opened;
  }

  nowMs(): number {
    return Date.now();
  }

  async synchronize(): Promise<void> {
    if (this.#opened === undefined) {
      const wallet = await Wallet.open(this.#settings, (text) => this.#notify(text));
      const book = new SwapBook(databasePath(this.#settings, wallet.address, "swaps"));
      this.#opened = { wallet, book, keeper: new RangeKeeper(wallet, book, this.#markets) };
    }
    await this.#opened.wallet.sender.refresh();
  }

  async describe(): Promise<AccountFacts> {
    const { wallet, book } = this.#account;
    const { address, endpoints } = wallet;
    const unfit = Object.entries(this.#markets).flatMap(([symbol, market]) => {
      const why = whyNoEntry(wallet, market);
      return why === undefined ? [] : `${SETTINGS_FILE} allows no entry in ${symbol}: ${why}`;
    });
    // A wallet that has traded may still have a position to close.
    const isUseless = unfit.length === Object.keys(this.#markets).length && book.all().length === 0;
    // Local chains share an id.
    const genesis = await endpoints.header(0n);
    return {
      account: `${address} on chain ${this.#settings.chainId}, genesis ${genesis.hash.slice(0, 10)}`,
      // The signer's policy decides who may be paid.
      withdrawalRights: [],
      ...(isUseless ? { whyUnfit: unfit.join("; ") } : { caveats: unfit }),
      instruments: Object.entries(this.#markets).map(([symbol, { base, quote }]) => ({
        symbol,
        base: base.symbol,
        quote: quote.symbol,
        tick: "0",
        lot: "0",
      })),
    };
  }

  async listen(listener: AccountListener): Promise<void> {
    const { wallet, book } = this.#account;
    this.#listener = listener;
    this.#follower ??= new SwapFollower(wallet, book, this.#markets, this.#etherPrices);
    await this.#follower.step(listener);
    this.#reserves ??= new ExitReserves(wallet, book, this.#markets, this.#follower);
    await this.#reserves.update();
    this.#following = this.#follow(this.#follower, listener);
  }

  /** Orders are planned one at a time, since each must know the allowances of those before it. */
  submit(order: ExchangeOrderRequest): Promise<ExchangeOrder | undefined> {
    const sent = this.#lastSent.then(() => this.#send(order));
    this.#lastSent = sent.catch(() => undefined);
    return sent;
  }

  async #send(order: ExchangeOrderRequest): Promise<ExchangeOrder | undefined> {
    const { wallet, book, keeper } = this.#account;
    const { clientOrderId: id, symbol, timeInForce } = order;
    if (timeInForce === "GTC")
      throw new ConnectorError("refused", "a pool expects IOC, FOK or post-only, found GTC", {
        reason: "invalidFlags",
      });
    if (book.find(id) !== undefined) throw new ConnectorError("unknown", `${id} was sent before`);
    try {
      const market = this.#markets[symbol];
      const repeat = await repeatOf(order, { wallet, book, market });
      const swap: Swap = { order, repeat, status: "open", isFinal: false, excess: "0" };
      book.save(swap);
      const plan = timeInForce === "postOnly" ? undefined : await market.plan(wallet, swap);
      // A range order may be canceled, and would then have used up the reserve for nothing.
      const isWayOut = plan !== undefined && (order.isExit === true || this.#reserves?.closes(order) === true);
      if (!isWayOut) await this.#reserves?.secure(order, plan?.calls);
      await (plan === undefined ? keeper.deposit(swap) : wallet.sender.submit({ id, isWayOut, ...plan }));
    } catch (error) {
      book.remove(id);
      throw refusalOf(error as Error);
    }
    this.#traded.add(this.#markets[symbol]);
    return this.order(order);
  }

  async cancel({ clientOrderId, orderId = "" }: OrderReference): Promise<undefined> {
    await this.#cancel([clientOrderId ?? orderId]);
  }

  async cancelAll(symbol: string): Promise<void> {
    await this.#cancel((await this.openOrders(symbol)).map(({ orderId }) => orderId));
  }

  order({ clientOrderId, orderId = "" }: OrderReference): Promise<ExchangeOrder | undefined> {
    const { wallet, book } = this.#account;
    const id = clientOrderId ?? orderId;
    // After a crash the book may hold an order that was never signed.
    const swap = wallet.sender.status(id) && book.find(id);
    return Promise.resolve(swap && orderOf(swap));
  }

  openOrders(symbol: string): Promise<readonly ExchangeOrder[]> {
    const { book, keeper } = this.#account;
    const isOpen = (swap: Swap): boolean =>
      swap.status === "open" &&
      (this.#follower === undefined ? keeper.isWorking(swap) : keeper.statusesOf(swap).length > 0);
    const open = book.unsettled().filter((swap) => swap.order.symbol === symbol && isOpen(swap));
    return Promise.resolve(open.map(orderOf));
  }

  fills(symbol: string, of: { sinceMs: number } | { orderId: string }): Promise<readonly ExchangeFill[]> {
    const { book } = this.#account;
    const swaps = "orderId" in of ? [book.find(of.orderId)] : book.filledSince(of.sinceMs);
    return Promise.resolve(swaps.flatMap((swap) => (swap?.fill?.symbol === symbol ? [swap.fill] : [])));
  }

  async holdings(): Promise<ExchangeHoldings> {
    if (this.#follower !== undefined) return this.#follower.holdings;
    const { wallet } = this.#account;
    const balances = await readBalances(wallet, this.#markets, (await wallet.endpoints.head()).hash);
    return { balances: Array.from(balances, ([asset, total]) => ({ asset, total })) };
  }

  /** Gas is valued at the price of the wrapped coin. */
  async feePrices(): Promise<ReadonlyMap<string, string>> {
    const { endpoints } = this.#account.wallet;
    const head = await endpoints.head();
    const prices = new Map<string, string>();
    for (const { quote } of Object.values(this.#markets))
      prices.set(
        `${this.#settings.coin.symbol}/${quote.symbol}`,
        await this.#etherPrices.read(quote.symbol, endpoints, head),
      );
    return prices;
  }

  async close(): Promise<void> {
    if (this.#isClosed || this.#opened === undefined) return;
    this.#isClosed = true;
    await this.#following;
    this.#listener = undefined;
    this.#reserves?.release();
    await this.#revokeAllowances().catch((error: unknown) =>
      this.#notify(`an allowance may be left: ${(error as Error).message}`),
    );
    await this.#opened.wallet.close();
    this.#opened.book.close();
  }

  async #cancel(ids: readonly string[]): Promise<void> {
    const { wallet, book, keeper } = this.#account;
    const swaps = ids.flatMap((id) => book.find(id) ?? []);
    const ranges = swaps.filter(({ range }) => range !== undefined);
    const exits = swaps.filter(keepsAllowance).map(({ order }) => order.clientOrderId);
    for (const { order } of ranges) book.requestCancel(order.clientOrderId);
    await wallet.sender.cancel(ids, { onlyLastOf: exits });
    if (ranges.length === 0) return;
    const { head } = await wallet.sender.poll();
    // One withdrawal that is refused must not hold up the others.
    const withdrawals = ranges.map((swap) => keeper.tend(swap, head));
    await Promise.allSettled(withdrawals);
    await Promise.all(withdrawals);
  }

  async #follow(follower: SwapFollower, listener: AccountListener): Promise<void> {
    for (let failures = 0; !this.#isClosed;) {
      await sleep(POLL_MS);
      try {
        await follower.step(listener);
        await this.#reserves?.update();
        failures = 0;
      } catch (error) {
        if (++failures === FAILURES_MAX) return listener.onLost((error as Error).message);
      }
    }
  }

  /** A purchase leaves its unused slippage approved, and a failed swap or deposit its whole amount. */
  async #revokeAllowances(): Promise<void> {
    const { wallet, book } = this.#account;
    const { contracts } = this.#settings;
    // The next start may have to repeat a failed exit.
    const failed = book.unsettled().filter(keepsAllowance);
    const kept = new Set(failed.map(({ order }) => this.#markets[order.symbol]?.base.symbol));
    for (const { base, quote, router } of this.#traded) {
      const tokens = [base, quote].filter(({ symbol }) => !kept.has(symbol));
      await wallet.revoke(tokens, router);
      if ("v3Positions" in contracts) await wallet.revoke([base, quote], contracts["v3Positions"].address);
    }
  }

  #notify(text: string): void {
    if (this.#listener === undefined) process.stderr.write(`${text}\n`);
    else this.#listener.onNotice?.(text);
  }
}

/** The wallet's own refusals get a reason. Without one they would count against the venue, which exits still need. */
function refusalOf(error: Error): ConnectorError {
  if (error instanceof ConnectorError) return error;
  const [, reason = "notPermitted"] = REFUSALS.find(([words]) => words.test(error.message)) ?? [];
  return new ConnectorError("refused", error.message, error instanceof TransactionRefused ? { reason } : {});
}
