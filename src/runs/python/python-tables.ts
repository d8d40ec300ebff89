// A backtest's way to the function of a table. The other side is python/src/tradeswarm/tables/serve.py.
import { randomUUID } from "node:crypto";
import { closeSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Loaded, Made, RemoteRequest } from "../../agents/strategy/remote/remote-protocol.ts";
import { TABLE_MS_MAX } from "../../agents/strategy/tables/table-source.ts";
import type { Candles, SignalTable, WeightTable } from "../../agents/strategy/tables/table-rows.ts";
import type {
  CallOptions,
  MadeTable,
  TableJob,
  TableOutcomes,
  TableSource,
} from "../../agents/strategy/tables/table-source.ts";
import { assert } from "../../core/assert.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { AwaitedPython } from "./awaited-python.ts";

/** Says what the file of the reply holds: each column of numbers in this order, and then the flags. */
interface SignalsReply {
  readonly prices: readonly ("stopPrice" | "profitPrice")[];
  readonly tags: readonly (readonly [name: "enterTag" | "exitTag", texts: readonly string[]])[];
  readonly plots: readonly string[];
  readonly notice?: string;
}

/** A Python process that has loaded a table's file. It keeps no state but the candles, so it can serve many runs. */
export class PythonTables implements TableSource {
  readonly python: AwaitedPython;
  readonly loaded: Loaded;
  /** By symbol: what the other side has. */
  readonly #sent = new Map<string, Candles>();
  /** The parameters of the replies below. The reruns of a backtest's checks use the same table. */
  #parameters: string | undefined;
  #made: MadeTable | undefined;
  readonly #signals = new Map<string, { readonly table: SignalTable; readonly hasPlots: boolean }>();
  #weights: { readonly table: WeightTable; readonly symbols: readonly string[] } | undefined;

  constructor(python: AwaitedPython, loaded: Loaded) {
    this.python = python;
    this.loaded = loaded;
  }

  made(parameters: unknown): MadeTable {
    this.#choose(parameters, []);
    this.#made ??= (this.#ask({ kind: "make", parameters }) as Made).table;
    assert(this.#made !== undefined, "the file of a table makes tables");
    return this.#made;
  }

  signals(parameters: unknown, candles: Candles, options: CallOptions & { readonly hasPlots: boolean }): SignalTable {
    const { symbol } = candles;
    const { hasPlots } = options;
    this.#choose(parameters, [candles]);
    const last = this.#signals.get(symbol);
    if (last !== undefined && (last.hasPlots || !hasPlots))
      return hasPlots ? last.table : { ...last.table, plots: new Map(), notice: undefined };
    const table = withScratchFile((file) => {
      const reply = this.#ask({ kind: "signals", parameters, symbol, hasPlots, file }, options) as SignalsReply;
      return signalTableOf(reply, boundedFile(file, BytesMax.table), candles.openMs.length);
    });
    this.#signals.set(symbol, { table, hasPlots });
    return table;
  }

  weights(parameters: unknown, candles: readonly Candles[], options: CallOptions): WeightTable {
    const symbols = candles.map(({ symbol }) => symbol);
    this.#choose(parameters, candles);
    if (isDeepStrictEqual(this.#weights?.symbols, symbols) && this.#weights !== undefined) return this.#weights.table;
    const table = withScratchFile((file): WeightTable => {
      const reply = this.#ask({ kind: "weights", parameters, symbols, file }, options) as Pick<
        WeightTable,
        "blankRows"
      >;
      const { buffer, byteOffset, length } = boundedFile(file, BytesMax.table);
      const numbers = new Float64Array(buffer, byteOffset, length / Float64Array.BYTES_PER_ELEMENT);
      const rows = numbers.length / (symbols.length + 1);
      return { ...reply, rowMs: numbers.subarray(0, rows), weights: numbers.subarray(rows) };
    });
    this.#weights = { symbols, table };
    return table;
  }

  check({ candles, ...job }: TableJob, { isThorough }: { readonly isThorough: boolean }): TableOutcomes {
    const { parameters, startMs, ownColumns } = job;
    this.#choose(parameters, candles);
    const symbols = candles.map(({ symbol }) => symbol);
    const firstMs = candles.map(({ rowMs, closeMs }) => rowMs[closeMs.findIndex((ms) => ms > startMs)] ?? null);
    const request = { kind: "check", parameters, symbols, firstMs, ownColumns, isThorough } as const;
    // The check keeps its own time.
    return this.python.ask(request) as TableOutcomes;
  }

  /** Forgets the replies for other parameters or candles, and sends the candles that the other side lacks. */
  #choose(parameters: unknown, candles: readonly Candles[]): void {
    const text = JSON.stringify(parameters);
    if (text !== this.#parameters) {
      this.#parameters = text;
      this.#made = this.#weights = undefined;
      this.#signals.clear();
    }
    const fresh = candles.filter((each) => !areEqual(each, this.#sent.get(each.symbol)));
    if (fresh.length === 0) return;
    this.#weights = undefined;
    for (const { symbol } of fresh) this.#signals.delete(symbol);
    withScratchFile((file) => {
      for (const { rowMs, columns } of fresh)
        for (const numbers of [rowMs, ...columns.values()]) writeFileSync(file, numbers, { flag: "a" });
      this.#ask({ kind: "candles", file, markets: fresh.map((each) => descriptionOf(each)) });
    });
    for (const each of fresh) this.#sent.set(each.symbol, each);
  }

  #ask(request: RemoteRequest, { timeoutMs = 0 }: CallOptions = {}): unknown {
    return this.python.ask(request, Math.max(TABLE_MS_MAX, timeoutMs));
  }
}

function descriptionOf(candles: Candles): object {
  const { symbol, market, timeZone, hasDates, isDelisted, rowMs, columns, forms, adjustments } = candles;
  const { base, quote } = market.instrument;
  const ofRows = { count: rowMs.length, columns: [...columns.keys()], forms: [...forms], adjustments };
  return { symbol, base, quote, timeZone, hasDates, isDelisted, ...ofRows };
}

function areEqual(candles: Candles, other: Candles | undefined): boolean {
  if (other === undefined || !isDeepStrictEqual(descriptionOf(candles), descriptionOf(other))) return false;
  return isDeepStrictEqual([candles.rowMs, ...candles.columns.values()], [other.rowMs, ...other.columns.values()]);
}

function signalTableOf({ prices, tags, plots, notice }: SignalsReply, bytes: Buffer, rows: number): SignalTable {
  let offset = bytes.byteOffset;
  const nextColumn = (): Float64Array => {
    const column = new Float64Array(bytes.buffer, offset, rows);
    offset += column.byteLength;
    return column;
  };
  return {
    ...Object.fromEntries(prices.map((name) => [name, nextColumn()])),
    ...Object.fromEntries(tags.map(([name, texts]) => [name, { texts, codes: nextColumn() }])),
    plots: new Map(plots.map((name) => [name, nextColumn()])),
    flags: new Uint8Array(bytes.buffer, offset, rows),
    notice,
  };
}

/** Begins the names of the files in which a table's columns travel. */
export const SCRATCH_PREFIX = "tradeswarm-table-";

/** Columns travel in a file, since as text they would take longer than the function. */
function withScratchFile<Result>(use: (file: string) => Result): Result {
  const file = join(tmpdir(), SCRATCH_PREFIX + randomUUID());
  closeSync(openSync(file, "wx", 0o600));
  try {
    return use(file);
  } finally {
    rmSync(file, { force: true });
  }
}
