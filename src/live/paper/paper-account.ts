import { randomBytes } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { connect } from "../../store/desk-journal/journal-database.ts";
import type {
  ExchangeFill,
  ExchangeHoldings,
  ExchangeOrder,
  ExchangeOrderRequest,
  FundingPayment,
  InstrumentFilters,
  OrderReference,
  PaperTerms,
} from "../../connectors/connector.ts";
import { FINEST_DECIMALS, finestText, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";

const FORMAT = 1;
const TABLES = `
  CREATE TABLE account (name TEXT NOT NULL) STRICT;
  CREATE TABLE balances (asset TEXT PRIMARY KEY, total TEXT NOT NULL) STRICT;
  CREATE TABLE positions (symbol TEXT PRIMARY KEY, qty TEXT NOT NULL, cost TEXT NOT NULL) STRICT;
  CREATE TABLE orders (id TEXT PRIMARY KEY, closed_ms REAL, body TEXT NOT NULL) STRICT;
  CREATE TABLE fills (time_ms REAL NOT NULL, symbol TEXT NOT NULL, order_id TEXT NOT NULL, body TEXT NOT NULL) STRICT;
  CREATE TABLE funding (time_ms REAL NOT NULL, body TEXT NOT NULL) STRICT;
  CREATE INDEX orders_by_end ON orders (closed_ms);
  CREATE INDEX fills_by_time ON fills (time_ms);
  CREATE INDEX fills_by_order ON fills (order_id);
  CREATE INDEX funding_by_time ON funding (time_ms);
  PRAGMA user_version = ${FORMAT};
`;
/** The time up to which each perpetual's funding is paid. Earlier releases ignore this table, so the format stays. */
const FUNDED_TABLE = "CREATE TABLE IF NOT EXISTS funded (symbol TEXT PRIMARY KEY, until_ms REAL NOT NULL) STRICT";
/** One row: when a desk last followed the market, and up to when the resting orders have met all of its prices. */
const WATCHED_TABLE =
  "CREATE TABLE IF NOT EXISTS watched (id INTEGER PRIMARY KEY, seenMs REAL NOT NULL, metMs REAL NOT NULL) STRICT";
const ONE = 10n ** BigInt(FINEST_DECIMALS);

/** Its `orderId` is its client id. */
export interface PaperOrder
  extends ExchangeOrder, Pick<ExchangeOrderRequest, "timeInForce" | "stop" | "reduceOnly" | "cancelsOwn"> {
  readonly isTriggered?: true;
  /** When it got its prices. Earlier releases have not noted it. */
  readonly placedMs?: number;
}

type Watched = Readonly<Record<"seenMs" | "metMs", number>>;

interface PaperPayment extends FundingPayment {
  /** The sum of the rates of its time that are paid with it or before it. Earlier releases have not noted that. */
  readonly rate?: number;
}

/** What an exchange would keep of an account, in a file that the desk, its watcher and `kill` share. */
export class PaperAccount {
  /** Ties a journal to this account. */
  readonly name: string;
  readonly #database: DatabaseSync;

  /** Opens the account, or makes it with its cash. @throws {UserError} if the file is something else */
  constructor({ file, cash }: PaperTerms) {
    const database = connect(file);
    this.#database = database;
    try {
      database.exec("PRAGMA journal_mode = WAL");
      this.#durably(() => {
        const format = Number(database.prepare("PRAGMA user_version").get()?.["user_version"]);
        if (format === FORMAT) return;
        if (format !== 0) throw new UserError(`${file} has format ${format}; this version reads format ${FORMAT}`);
        database.exec(TABLES);
        database.prepare("INSERT INTO account VALUES (?)").run(randomBytes(8).toString("hex"));
        for (const [asset, amount] of Object.entries(cash)) this.#add(asset, finest(amount));
      });
      database.exec(FUNDED_TABLE);
      database.exec(WATCHED_TABLE);
      this.name = String(database.prepare("SELECT name FROM account").get()?.["name"]);
    } catch (error) {
      database.close();
      throw new UserError(
        `the paper account ${file} cannot be opened: ${(error as Error).message}; --fresh begins anew`,
      );
    }
  }

  get balances(): ExchangeHoldings["balances"] {
    return this.#database.prepare("SELECT asset, total FROM balances").all() as { asset: string; total: string }[];
  }

  /** Oldest first. */
  get openOrders(): PaperOrder[] {
    return this.#bodies("orders WHERE closed_ms IS NULL ORDER BY rowid");
  }

  get watched(): Watched | undefined {
    return this.#database.prepare("SELECT seenMs, metMs FROM watched").get() as Watched | undefined;
  }

  /** When an order last ended, as each does that a stop follows or replaces. */
  get lastChangeMs(): number | undefined {
    return (
      (this.#database.prepare("SELECT max(closed_ms) AS ms FROM orders").get()?.["ms"] as number | null) ?? undefined
    );
  }

  watch({ seenMs, metMs }: Watched): void {
    this.#database.prepare("INSERT OR REPLACE INTO watched VALUES (1, ?, ?)").run(seenMs, metMs);
  }

  order({ orderId, clientOrderId }: OrderReference): PaperOrder | undefined {
    return this.#bodies<PaperOrder>("orders WHERE id = ?", orderId ?? clientOrderId ?? "").at(0);
  }

  fills(symbol: string, of: { readonly sinceMs: number } | { readonly orderId: string }): ExchangeFill[] {
    return "orderId" in of
      ? this.#bodies("fills WHERE order_id = ?", of.orderId)
      : this.#bodies("fills WHERE time_ms >= ? AND symbol = ?", of.sinceMs, symbol);
  }

  /** Those booked since a time, which may have been due much earlier. */
  funding(sinceMs: number): FundingPayment[] {
    const payments = this.#bodies<PaperPayment>("funding WHERE time_ms >= ?", sinceMs);
    return payments.map(({ symbol, amount, timeMs }) => ({ symbol, amount, timeMs }));
  }

  position(symbol: string): NonNullable<ExchangeHoldings["positions"]>[number] {
    const [qty, cost] = this.#held(symbol);
    return { symbol, qty: finestText(qty), entryPrice: qty === 0n ? "0" : finestText((cost * ONE) / qty) };
  }

  save(order: PaperOrder, nowMs: number): void {
    this.#database
      .prepare(
        "INSERT INTO orders VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET closed_ms = excluded.closed_ms, body = excluded.body",
      )
      .run(order.orderId, order.status === "open" ? null : nowMs, JSON.stringify(order));
  }

  /** Books fills together with the state in which they leave their order. */
  book(
    order: PaperOrder,
    fills: readonly ExchangeFill[],
    { base, quote, isContract, multiplier = "1" }: InstrumentFilters,
  ): void {
    this.#durably(() => {
      this.save(order, fills[0].timeMs);
      for (const fill of fills) {
        const qty = (fill.side === "buy" ? 1n : -1n) * finest(fill.qty);
        this.#database
          .prepare("INSERT INTO fills VALUES (?, ?, ?, ?)")
          .run(fill.timeMs, fill.symbol, fill.orderId, JSON.stringify(fill));
        this.#add(fill.feeAsset, -finest(fill.fee));
        if (isContract !== true) this.#add(base, qty);
        this.#add(
          quote,
          isContract === true
            ? (this.#realize(fill, qty) * finest(multiplier)) / ONE
            : (-qty * finest(fill.price)) / ONE,
        );
      }
    });
  }

  /** Notes from when on a perpetual is owed funding. In an earlier release's account, that is its last fill or payment. */
  beginFunding(symbol: string, nowMs: number): void {
    this.#database
      .prepare(
        `INSERT OR IGNORE INTO funded SELECT :symbol, coalesce(max(time_ms), :nowMs) FROM (
          SELECT time_ms FROM fills WHERE symbol = :symbol
          UNION ALL SELECT time_ms FROM funding WHERE body ->> 'symbol' = :symbol
        )`,
      )
      .run({ symbol, nowMs });
  }

  /** The time after which a payment may be owed. Undefined if nothing has been held since the last one. */
  unfundedSince(symbol: string): number | undefined {
    const untilMs = this.#fundedUntil(symbol);
    if (Number(this.heldBefore(symbol, untilMs)) !== 0) return untilMs;
    const first = this.#database.prepare("SELECT min(time_ms) AS ms FROM fills WHERE time_ms >= ? AND symbol = ?");
    return (first.get(untilMs, symbol)?.["ms"] as number | null) ?? undefined;
  }

  /** A contract's position just before a time that is not earlier than its last funding. */
  heldBefore(symbol: string, timeMs: number): string {
    let [held] = this.#held(symbol);
    for (const { side, qty } of this.fills(symbol, { sinceMs: timeMs }))
      held -= (side === "buy" ? 1n : -1n) * finest(qty);
    return finestText(held);
  }

  /** The sum of the rates of a time that are paid; undefined if that time is closed to further payments. */
  ratePaidAt(symbol: string, timeMs: number): number | undefined {
    const untilMs = this.#fundedUntil(symbol);
    if (timeMs !== untilMs) return timeMs > untilMs ? 0 : undefined;
    const rows = "funding WHERE time_ms >= ? AND body ->> 'symbol' = ? AND body ->> 'timeMs' = ? ORDER BY rowid";
    const last = this.#bodies<PaperPayment>(rows, timeMs, symbol, timeMs).at(-1);
    return last === undefined ? 0 : last.rate;
  }

  /** Books a payment, unless its rate or a later time is booked already. @returns whether money has moved */
  pay(payment: PaperPayment, asset: string, nowMs: number): boolean {
    const units = finest(payment.amount);
    let isNew = false;
    this.#durably(() => {
      const paidRate = this.ratePaidAt(payment.symbol, payment.timeMs);
      const addsRate = paidRate !== undefined && payment.rate !== undefined && payment.rate !== paidRate;
      isNew = addsRate || payment.timeMs > this.#fundedUntil(payment.symbol);
      if (!isNew) return;
      this.#database.prepare("UPDATE funded SET until_ms = ? WHERE symbol = ?").run(payment.timeMs, payment.symbol);
      if (units === 0n) return;
      this.#database.prepare("INSERT INTO funding VALUES (?, ?)").run(nowMs, JSON.stringify(payment));
      this.#add(asset, units);
    });
    return isNew && units !== 0n;
  }

  /** Drops old closed orders, and old fills that no funding waits for. The desk's results keep every fill. */
  forgetBefore(timeMs: number): void {
    const isAwaited = "EXISTS (SELECT 1 FROM funded WHERE funded.symbol = fills.symbol AND until_ms <= time_ms)";
    this.#database.prepare("DELETE FROM orders WHERE closed_ms < ?").run(timeMs);
    this.#database.prepare(`DELETE FROM fills WHERE time_ms < ? AND NOT ${isAwaited}`).run(timeMs);
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }

  /** Moves a contract's position. @returns the profit in points that this realizes at average cost */
  #realize({ symbol, price }: ExchangeFill, qty: bigint): bigint {
    const [held, cost] = this.#held(symbol);
    const [left, paid] = [held + qty, (qty * finest(price)) / ONE];
    let costLeft = cost + paid;
    if (held * qty < 0n) costLeft = held * left > 0n ? (cost * left) / held : (left * finest(price)) / ONE;
    this.#database
      .prepare("INSERT OR REPLACE INTO positions VALUES (?, ?, ?)")
      .run(symbol, finestText(left), finestText(costLeft));
    return costLeft - cost - paid;
  }

  #fundedUntil(symbol: string): number {
    const row = this.#database.prepare("SELECT until_ms FROM funded WHERE symbol = ?").get(symbol);
    assert(row !== undefined, "funding has begun for each perpetual that is paid");
    return Number(row["until_ms"]);
  }

  #held(symbol: string): bigint[] {
    const row = this.#database.prepare("SELECT qty, cost FROM positions WHERE symbol = ?").get(symbol);
    return ["qty", "cost"].map((column) => finest(String(row?.[column] ?? 0)));
  }

  #add(asset: string, units: bigint): void {
    const total = this.#database.prepare("SELECT total FROM balances WHERE asset = ?").get(asset)?.["total"] ?? 0;
    this.#database
      .prepare("INSERT OR REPLACE INTO balances VALUES (?, ?)")
      .run(asset, finestText(finest(String(total)) + units));
  }

  #bodies<Body>(rows: string, ...values: readonly (string | number)[]): Body[] {
    return this.#database
      .prepare(`SELECT body FROM ${rows}`)
      .all(...values)
      .map(({ body }) => JSON.parse(String(body)) as Body);
  }

  /** Money waits for the disk, or a power cut could leave the journal with a fill that the account lacks. */
  #durably(write: () => void): void {
    const database = this.#database;
    database.exec("PRAGMA synchronous = FULL; BEGIN IMMEDIATE");
    try {
      write();
      database.exec("COMMIT");
    } finally {
      if (database.isTransaction) database.exec("ROLLBACK");
      database.exec("PRAGMA synchronous = NORMAL");
    }
  }
}

function finest(text: string): bigint {
  return nearestUnits(FINEST_DECIMALS, text);
}
