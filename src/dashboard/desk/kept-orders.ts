import { join } from "node:path";
import { errorText } from "../../core/errors.ts";
import type { DeskObserver } from "../../desk/model/desk-observer.ts";
import type { DeskResultsOptions } from "../../live/results/desk-results.ts";
import { RowFile } from "../../live/results/row-file.ts";
import type { DashboardFeed } from "../../runs/dashboard/feed.ts";
import { belowZero, ROWS_MAX } from "../../runs/dashboard/reduce.ts";
import type { IntentRow, RunInfo } from "../../runs/dashboard/state.ts";
import { RESULT_FILES } from "../../results/summary/session-results.ts";
import { writeAtomically } from "../../store/write-atomically.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { resultRows } from "../trades/result-rows.ts";

/** The file is written anew once it has this many lines. */
const LINES_MAX = 3 * ROWS_MAX.intents;

/** A row with its market spelled out, because a later start may have other markets or a finer grid. */
interface StoredOrder extends Omit<IntentRow, "market"> {
  readonly epoch: number;
  readonly market: Pick<RunInfo["markets"][number], "venue" | "symbol" | "tick" | "lot">;
}

type KeptOrdersOptions = Pick<DeskResultsOptions, "folder" | "epoch" | "isLeader" | "log">;

/**
 * Keeps a desk's latest orders in its results, and gives those of earlier starts back to its feed. A row is appended
 * when it changes, at the next fill or valuation, and its last line counts.
 */
export class KeptOrders implements DeskObserver {
  readonly #feed: DashboardFeed;
  readonly #options: KeptOrdersOptions;
  readonly #path: string;
  readonly #file: RowFile<StoredOrder>;
  #earlier: readonly StoredOrder[] = [];
  #lines = 0;
  #sequence = 0;
  #isFailing = false;

  private constructor(feed: DashboardFeed, options: KeptOrdersOptions) {
    this.#feed = feed;
    this.#options = options;
    this.#path = join(options.folder, RESULT_FILES.latestOrders);
    this.#file = new RowFile(this.#path);
  }

  /** A file that cannot be read or written is logged, and never stops the desk. */
  static async open(desk: Desk, feed: DashboardFeed, options: KeptOrdersOptions): Promise<KeptOrders> {
    const kept = new KeptOrders(feed, options);
    await kept.#recall().catch((error: unknown) => {
      options.log(`the orders of earlier starts cannot be shown: ${errorText(error)}`);
      kept.#earlier = [];
      kept.#lines = Infinity;
    });
    desk.observers.add(kept);
    return kept;
  }

  onFill(): void {
    this.onValued();
  }

  onValued(): void {
    if (this.#options.isLeader()) this.write();
  }

  /** Writes what has changed. Call it once more when the desk has ended. */
  write(): void {
    const { rows, sequence } = this.#feed.ordersSince(this.#sequence);
    this.#sequence = sequence;
    this.#lines += rows.length;
    try {
      if (this.#lines > LINES_MAX) this.#writeAnew();
      else {
        for (const row of rows) this.#file.add(this.#stored(row));
        this.#file.flush();
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) this.#options.log(`${this.#path} cannot be written: ${errorText(error)}`);
      this.#isFailing = true;
    }
  }

  #writeAnew(): void {
    const own = this.#feed.ordersSince(0).rows.map((row) => this.#stored(row));
    const latest = [...this.#earlier, ...own].slice(-ROWS_MAX.intents);
    this.#file.flush();
    writeAtomically(this.#path, latest.map((order) => `${JSON.stringify(order)}\n`).join(""));
    this.#lines = latest.length;
  }

  async #recall(): Promise<void> {
    this.#file.recover();
    const latest = new Map<string, StoredOrder>();
    for await (const order of resultRows<StoredOrder>(this.#options.folder, "latestOrders")) {
      latest.set(`${order.epoch} ${order.id}`, order);
      this.#lines++;
    }
    this.#earlier = [...latest.values()].slice(-ROWS_MAX.intents);
    this.#feed.recallOrders(belowZero(this.#earlier.flatMap((order) => rowOf(order, this.#feed.run) ?? [])));
  }

  #stored(row: IntentRow): StoredOrder {
    const { venue, symbol, tick, lot } = this.#feed.run.markets[row.market];
    return { epoch: this.#options.epoch, ...row, market: { venue, symbol, tick, lot } };
  }
}

/** @returns undefined if the desk no longer has the market */
function rowOf(order: StoredOrder, { markets }: RunInfo): IntentRow | undefined {
  const { epoch: _, market: then, ...row } = order;
  const market = markets.findIndex(({ venue, symbol }) => venue === then.venue && symbol === then.symbol);
  if (market < 0) return undefined;
  const ticks = (count: number | null): number | null =>
    count === null ? null : count * (Number(then.tick) / Number(markets[market].tick));
  const lots = (count: number): number => Math.round(count * (Number(then.lot) / Number(markets[market].lot)));
  const wasOpen = row.status === "working" || row.status === "waiting";
  const statusAtEnd = row.filledLots >= row.allowedLots ? "filled" : "openAtRestart";
  return {
    ...row,
    event: 0,
    market,
    priceTicks: ticks(row.priceTicks),
    midTicks: ticks(row.midTicks),
    bidTicks: ticks(row.bidTicks),
    askTicks: ticks(row.askTicks),
    lots: lots(row.lots),
    positionLots: lots(row.positionLots),
    allowedLots: lots(row.allowedLots),
    filledLots: lots(row.filledLots),
    status: wasOpen ? statusAtEnd : row.status,
  };
}
