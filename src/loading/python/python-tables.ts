// A backtest's way to the function of a table. The other side is python/src/tradeswarm/tables/serve.py.
import { rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { Loaded, Made, RemoteRequest } from "../../agents/strategy/remote/remote-protocol.ts";
import { TABLE_MS_MAX } from "../../agents/strategy/tables/table-source.ts";
import type { Candles, SignalTable, WeightTable } from "../../agents/strategy/tables/table-rows.ts";
import type {
  CallOptions,
  CheckDepth,
  MadeTable,
  TableJob,
  TableOutcomes,
  TableSource,
} from "../../agents/strategy/tables/table-source.ts";
import { assert } from "../../core/assert.ts";
import type { AwaitedPython } from "./awaited-python.ts";
import { PostedRequests, scratchPath, type TableReply } from "./posted-requests.ts";

/** The flags of a row take four bits. */
const FLAG_BITS = 4;

/** Says what the file of the reply holds: each column of numbers in this order, and then the changes of the flags. */
interface SignalsReply {
  /** The changes in base64, if they are few and there is no file. Each has 32 bits: its row, and then the new flags. */
  readonly changes?: string;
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
  readonly #requests: PostedRequests;
  /** How long one call of the function may take. */
  #callMsMax = TABLE_MS_MAX;
  /** What was asked with those parameters. Undefined if they needed new candles, as the next ones then may. */
  #asked: RemoteRequest[] | undefined;

  constructor(python: AwaitedPython, loaded: Loaded) {
    this.python = python;
    this.loaded = loaded;
    this.#requests = new PostedRequests(python);
  }

  get hasFailedAhead(): boolean {
    return this.#requests.hasFailedAhead;
  }

  computeAhead(variants: readonly unknown[]): void {
    const asked = this.#asked ?? [];
    if (asked.length === 0) return;
    for (const parameters of variants) {
      if (JSON.stringify(parameters) === this.#parameters) continue;
      if (!this.#requests.post(asked.map((request) => ({ ...request, parameters })))) return;
    }
  }

  close(): void {
    this.#requests.close();
  }

  made(parameters: unknown): MadeTable {
    this.#choose(parameters, []);
    this.#made ??= (this.#ask({ kind: "make", parameters }).fields as Made).table;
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
    const { fields, bytes } = this.#ask({ kind: "signals", parameters, symbol, hasPlots }, options);
    const table = signalTableOf(fields as SignalsReply, bytes, candles.openMs.length);
    this.#signals.set(symbol, { table, hasPlots });
    return table;
  }

  weights(parameters: unknown, candles: readonly Candles[], options: CallOptions): WeightTable {
    const symbols = candles.map(({ symbol }) => symbol);
    this.#choose(parameters, candles);
    if (isDeepStrictEqual(this.#weights?.symbols, symbols) && this.#weights !== undefined) return this.#weights.table;
    const { fields, bytes } = this.#ask({ kind: "weights", parameters, symbols }, options);
    const { blankRows } = fields as Pick<WeightTable, "blankRows">;
    const numbers = new Float64Array(bytes.buffer, bytes.byteOffset, bytes.length / Float64Array.BYTES_PER_ELEMENT);
    const rows = numbers.length / (symbols.length + 1);
    const table = {
      ...(blankRows && { blankRows }),
      rowMs: numbers.subarray(0, rows),
      weights: numbers.subarray(rows),
    };
    this.#weights = { symbols, table };
    return table;
  }

  offer(parameters: unknown, candles: readonly Candles[]): void {
    this.#choose(parameters, candles);
  }

  computeColumns({ timeoutMs, isPlain }: CallOptions & { readonly isPlain: boolean }): void {
    this.#ask({ kind: "columns", isPlain }, { timeoutMs: Math.max(timeoutMs ?? 0, TABLE_MS_MAX) * this.#sent.size });
  }

  check({ candles, ...job }: TableJob, depth: CheckDepth): TableOutcomes {
    const { parameters, startMs, ownColumns } = job;
    this.#choose(parameters, candles);
    const symbols = candles.map(({ symbol }) => symbol);
    const firstMs = candles.map(({ rowMs, closeMs }) => rowMs[closeMs.findIndex((ms) => ms > startMs)] ?? null);
    const request = { kind: "check", parameters, symbols, firstMs, ownColumns, ...depth } as const;
    // Unless it is thorough, the check stops after some seconds. It cannot end a call of the function that hangs.
    const limitMs = depth.isThorough ? Infinity : 2 * this.#callMsMax;
    const { lookAhead, warmUp, usedColumns } = this.#requests.ask(request, limitMs).fields as TableOutcomes;
    return { lookAhead, warmUp, usedColumns };
  }

  why(parameters: unknown, run: object): ReturnType<TableSource["why"]> {
    // It may call the function once for each market.
    const { fields } = this.#requests.ask({ kind: "why", parameters, ...run }, this.#callMsMax * (1 + this.#sent.size));
    return (fields as { readonly findings: ReturnType<TableSource["why"]> }).findings;
  }

  /** Forgets the replies for other parameters or candles, and sends the candles that the other side lacks. */
  #choose(parameters: unknown, candles: readonly Candles[]): void {
    const text = JSON.stringify(parameters);
    if (text !== this.#parameters) {
      this.#parameters = text;
      this.#made = this.#weights = undefined;
      this.#signals.clear();
      this.#asked = [];
    }
    const fresh = candles.filter((each) => !areEqual(each, this.#sent.get(each.symbol)));
    if (fresh.length === 0) return;
    this.#weights = undefined;
    // A table may read the other markets too.
    if (fresh.some(({ symbol }) => this.#sent.has(symbol))) this.#signals.clear();
    this.#asked = undefined;
    const file = scratchPath();
    try {
      writeFileSync(file, "", { flag: "wx", mode: 0o600 });
      for (const { rowMs, columns } of fresh)
        for (const numbers of [rowMs, ...columns.values()]) writeFileSync(file, numbers, { flag: "a" });
      this.#ask({ kind: "candles", file, markets: fresh.map((each) => descriptionOf(each)) });
    } finally {
      rmSync(file, { force: true });
    }
    for (const each of fresh) this.#sent.set(each.symbol, each);
  }

  #ask(request: RemoteRequest, { timeoutMs = 0 }: CallOptions = {}): TableReply {
    this.#asked?.push(request);
    this.#callMsMax = Math.max(this.#callMsMax, timeoutMs);
    return this.#requests.ask(request, this.#callMsMax);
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

function signalTableOf(reply: SignalsReply, bytes: Buffer, rows: number): SignalTable {
  const { changes, prices, tags, plots, notice } = reply;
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
    flags: flagsOf(
      changes === undefined ? bytes.subarray(offset - bytes.byteOffset) : Buffer.from(changes, "base64"),
      rows,
    ),
    notice,
  };
}

function flagsOf(changes: Buffer, rows: number): Uint8Array {
  const flags = new Uint8Array(rows);
  let endRow = rows;
  for (let at = changes.length - Uint32Array.BYTES_PER_ELEMENT; at >= 0; at -= Uint32Array.BYTES_PER_ELEMENT) {
    const change = changes.readUInt32LE(at);
    const row = change >>> FLAG_BITS;
    flags.fill(change - row * 2 ** FLAG_BITS, row, endRow);
    endRow = row;
  }
  return flags;
}
