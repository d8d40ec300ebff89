import { z } from "zod";
import { errorText, UserError } from "../../core/errors.ts";
import { CHARTS_FILE } from "../../runs/charts/chart-file.ts";
import { ChartReader } from "../../runs/charts/chart-reader.ts";
import type { RunResult, Update } from "../../runs/dashboard/protocol.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import type { Trades, TradeSource } from "../../runs/dashboard/trades/trade-views.ts";
import { BACKTEST_FILE, hasFile, readRunJson } from "../../results/kinds/run-files.ts";
import { storedResult } from "../run-result.ts";
import { StoredCharts, chartWithoutCandles } from "./stored-charts.ts";
import { endOfCharts, endOfTables, type StoredEnd, NO_HISTORY } from "./stored-end.ts";
import { allTrades, indexedTrades } from "../trades/stored-trades.ts";

const SEQUENCE = 1;

/** A backtest on bars, from its stored files alone. Nothing of it runs here: a `RunArchive` replays past moments. */
export class BacktestSource {
  readonly events = 0;
  readonly status: Omit<RunStatus, "sentMs" | "eventsPerSecond" | "memoryBytes" | "commands">;
  readonly charts: StoredCharts | undefined;
  readonly trades: TradeSource;
  readonly #folder: string;
  readonly #result: RunResult | undefined;
  readonly #reader: ChartReader | undefined;
  readonly #end: StoredEnd;
  readonly #problems: string[] = [];
  #trades: Trades | undefined;

  /** @throws {UserError} if neither its charts nor its table of equity can be read */
  constructor(folder: string) {
    this.#folder = folder;
    this.#result = storedResult(folder);
    const charted = this.#openCharts();
    this.#reader = charted?.reader;
    this.#end = charted?.end ?? endOfTables(folder);
    this.charts = charted && new StoredCharts(folder, charted.reader, () => this.#readTrades());
    this.trades = {
      trades: () => this.#readTrades(),
      chart: (leg) => this.charts?.ofTrade(leg) ?? chartWithoutCandles(leg),
    };
    const abilities = {
      report: hasFile(folder, "report.html"),
      summary: this.#result !== undefined,
      seek: charted !== undefined,
    };
    if (!abilities.report) this.#problems.push("There is no report, because report.html is missing.");
    if (!abilities.summary)
      this.#problems.push(
        "There is no verdict, because performance.json is missing, damaged or of an earlier release.",
      );
    if (this.#problems.length > 0) this.#problems.push(`${this.#problems.pop()} ${this.#nextStep()}`);
    this.status = {
      phase: "ended",
      folder,
      pace: null,
      can: (["report", "seek", "summary"] as const).filter((ability) => abilities[ability]),
      ...(this.#result?.summary.madeUp !== undefined && { hasMadeUpPrices: true }),
      ...(charted === undefined && { showsStoredTrades: true }),
      problems: this.#problems,
    };
  }

  result(): Promise<RunResult | undefined> {
    return Promise.resolve(this.#result);
  }

  update(status: RunStatus, after?: number): Update {
    const { run, now, history } = this.#end;
    if (after !== SEQUENCE) return { kind: "snapshot", sequence: SEQUENCE, run, status, now, history };
    return { kind: "changes", after, sequence: SEQUENCE, status, now, history: NO_HISTORY };
  }

  #openCharts(): { readonly reader: ChartReader; readonly end: StoredEnd } | undefined {
    let cause = `${CHARTS_FILE} is missing. Releases before 0.5.0 did not store it`;
    try {
      const reader = hasFile(this.#folder, CHARTS_FILE) ? new ChartReader(this.#folder) : undefined;
      if (reader !== undefined) return { reader, end: endOfCharts(reader) };
    } catch (error) {
      cause = errorText(error);
    }
    this.#problems.push(`There are no candles, indicators or timeline, because ${cause}.`);
    return undefined;
  }

  #readTrades(): Trades {
    const originMs = this.#reader?.index.originMs ?? Math.round(this.#end.run.startNs / 1e6);
    try {
      this.#trades ??= {
        ...((this.#reader && indexedTrades(this.#folder, this.#reader)) ?? allTrades(this.#folder, originMs)),
        originMs,
        problems: [],
      };
    } catch (error) {
      throw new UserError(`${errorText(error)}. ${this.#nextStep()}`);
    }
    return this.#trades;
  }

  #nextStep(): string {
    try {
      const { command } = readRunJson(this.#folder, BACKTEST_FILE, z.object({ command: z.string() }));
      return `To get all of it, run the backtest again: ${command}`;
    } catch {
      return `To get all of it, run the backtest again.`;
    }
  }
}
