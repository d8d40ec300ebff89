import { unknownColumn } from "../../agents/own-data/column-names.ts";
import { ReadColumns } from "../../agents/own-data/read-columns.ts";
import type { ColumnRequest, OwnColumn, OwnTexts, TextsRequest } from "../../agents/strategy/own-column.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { OwnDataEntry, SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { DeskAgentsDependencies } from "../agents/agents-dependencies.ts";
import type { DeskQuestions } from "../agents/desk-questions.ts";
import { DeskSeries } from "./desk-series.ts";
import { ownDataService } from "./own-data-service.ts";
import type {
  HistoryAnswer,
  HistoryQuestion,
  NamesQuestion,
  NewsAnswer,
  NewsQuestion,
  SeriesReport,
} from "./own-data-service.ts";
import { seriesId, SeriesMemory } from "./series-memory.ts";
import { type SeriesStanding, SeriesWatch, standingOf } from "./series-watch.ts";
import { DeskTexts } from "./desk-texts.ts";
import { TextMemory } from "./text-memory.ts";

const RETRY_NS = NS_PER_SECOND;
/** How long a strategy with a position waits for the history of a column that is new to it. */
const PATIENCE_MS = 3_000;
/** How long a restarted desk gives its files before a series counts as stale. */
const FIRST_READ_MS = 30_000;
const ADDED_A_QUESTION = 500;

/** One life of a strategy that reads columns. */
export interface SeriesReader {
  /** The closes that it would read if it started now. */
  readonly window: () => SeriesWindow;
  /** The latest close that it can have read. */
  seenMs(): number;
  /** Whether it has a position or a working order. */
  isExposed(): boolean;
  start(): void;
}

interface Loading {
  readonly agent: string;
  readonly reader: SeriesReader;
  readonly window: SeriesWindow;
  readonly series: readonly DeskSeries[];
}

/** Brings the user's own data to a desk's strategies: the history before their warm-up, and then the news. */
export class DeskOwnData {
  readonly memory = new SeriesMemory();
  readonly textMemory = new TextMemory();
  readonly #desk: DeskAgentsDependencies;
  readonly #questions: DeskQuestions;
  readonly #nowMs: () => number;
  readonly #watch: SeriesWatch;
  /** All by the id of the series. */
  readonly #ofMembers = new Map<string, DeskSeries>();
  readonly #series = new Map<string, DeskSeries>();
  readonly #followed = new Map<string, { readonly series: DeskSeries; readonly reader: SeriesReader }>();
  /** By agent. */
  readonly #loading = new Map<string, Loading>();
  readonly #read = new Map<string, ReadColumns>();
  readonly #told = new Set<string>();
  /** The followed series of which the service has not heard yet. */
  #unannounced: DeskSeries[] = [];

  constructor(desk: DeskAgentsDependencies, questions: DeskQuestions, nowMs: () => number) {
    this.#desk = desk;
    this.#questions = questions;
    this.#nowMs = nowMs;
    this.#watch = new SeriesWatch((cause) => desk.alerts.raise(cause, desk.nowNs()));
  }

  /** It never refuses, since the strategy may have a position to close. A command checks the names before a first start. */
  open(agent: string, request: ColumnRequest): OwnColumn {
    const series = this.#openIn(this.#series, agent, request);
    series.mayHoldText = request.mayHoldText === true;
    if (series.mayHoldText && this.textMemory.of(series.kept.key).isSettled) this.#readAsText(series);
    return this.readBy(agent).add(request, series);
  }

  /** Like `open`. */
  openTexts(agent: string, request: TextsRequest): OwnTexts {
    const texts = this.#readAsText(this.#openIn(this.#series, agent, { ...request, isText: true }));
    return this.readBy(agent).addTexts(request, texts);
  }

  readBy(agent: string): ReadColumns {
    const read = this.#read.get(agent) ?? new ReadColumns();
    this.#read.set(agent, read);
    return read;
  }

  #readAsText(series: DeskSeries): DeskTexts {
    series.texts ??= new DeskTexts(this.textMemory.of(series.kept.key), (entry) => {
      this.#desk.write(entry);
      this.textMemory.follow(entry);
    });
    return series.texts;
  }

  /** A series that the caller feeds with what a member of a swarm plots. */
  openOfMember(agent: string, request: ColumnRequest): DeskSeries {
    return this.readBy(agent).add(request, this.#openIn(this.#ofMembers, agent, request));
  }

  #openIn(all: Map<string, DeskSeries>, agent: string, request: ColumnRequest & { isText?: true }): DeskSeries {
    const { name, market, staleAfterMs, isText } = request;
    if (this.#series.size + this.#ofMembers.size === 0) this.#desk.observers.add({ onValued: () => this.#look() });
    const key = { agent, name, symbol: market.symbol };
    const id = isText === true ? `texts ${seriesId(key)}` : seriesId(key);
    const series = all.get(id) ?? new DeskSeries(id, this.memory.of(key), (entry) => this.#write(entry));
    all.set(id, series);
    if (staleAfterMs !== undefined) series.staleAfterMs = Math.min(staleAfterMs, series.staleAfterMs ?? Infinity);
    return series;
  }

  /** Names the columns of the desk's files that hold numbers. If those are slow or lost, the agent keeps the ones that it had. */
  listColumns(agent: string, onNames: (names: readonly string[]) => void): void {
    const { options, timers } = this.#desk;
    if (options.ownData === undefined) return void timers.after(0, () => onNames([]));
    const known = this.memory.namesOf(agent);
    let isAnswered = false;
    const answerOnce = (names: readonly string[]): void => {
      if (!isAnswered) onNames(names);
      isAnswered = true;
    };
    this.#ask({ kind: "names", known }, (answer, fault) => answerOnce(fault === null ? (answer as string[]) : known));
    if (known.length > 0) timers.after(PATIENCE_MS * NS_PER_MILLISECOND, () => answerOnce(known));
  }

  isReadBy(agent: string): boolean {
    return [...this.#series.values()].some(({ kept }) => kept.key.agent === agent);
  }

  /** Starts a strategy once its columns have their history. After a restart the journal has that, so nothing waits. */
  load(agent: string, reader: SeriesReader): void {
    const series = [...this.#series.values()].filter(({ kept }) => kept.key.agent === agent);
    const loading = { agent, reader, series, window: reader.window() };
    this.#loading.set(agent, loading);
    this.#loadNext(loading, 0);
  }

  standings(nowMs: number): SeriesStanding[] {
    return [...this.#series.values(), ...this.#ofMembers.values()].map((series) => standingOf(series, nowMs));
  }

  #loadNext(loading: Loading, offset: number): void {
    const { agent, window } = loading;
    if (this.#loading.get(agent) !== loading) return;
    const series = loading.series.find((each) => each.lacksHistory(window));
    if (series === undefined || this.#desk.options.ownData === undefined) return this.#start(loading);
    this.#ask({ kind: "history", ...series.wanted, window, offset }, (answer, fault) => {
      if (this.#loading.get(agent) !== loading) return;
      const page = (answer ?? { rows: [], notes: [], fault, hasMore: false }) as HistoryAnswer;
      if (turnsOutText(series, page)) {
        this.#readAsText(series);
        return this.#loadNext(loading, 0);
      }
      this.#hear(series, page);
      if (page.fault !== null) return this.#retry(() => this.#loadNext(loading, 0));
      addHistory(series, page, window);
      this.#loadNext(loading, page.hasMore ? offset + (page.texts ?? page.rows).length : 0);
    });
  }

  #start({ agent, reader, window, series: all }: Loading): void {
    const { ownData } = this.#desk.options;
    const isAsking = this.#followed.size > 0;
    this.#loading.delete(agent);
    for (const series of all) {
      const { id } = series;
      if (ownData === undefined) series.onRead(unknownColumn(series.kept.key.name, []).message, window.nowMs);
      else series.settle(window);
      series.judgedFromMs = Math.min(series.judgedFromMs, window.nowMs + FIRST_READ_MS);
      if (!this.#followed.has(id)) this.#unannounced.push(series);
      this.#followed.set(id, { series, reader });
    }
    if (ownData === "followed" && !isAsking) this.#askForNews();
    reader.start();
  }

  #askForNews(): void {
    const added = this.#unannounced.splice(0, ADDED_A_QUESTION).map(({ id, wanted }) => Object.assign({ id }, wanted));
    this.#ask({ kind: "news", nowMs: this.#nowMs(), added }, (answer, fault) => {
      if (fault !== null) return this.#onReaderLost(fault);
      for (const report of answer as NewsAnswer) {
        const followed = this.#followed.get(report.id);
        if (followed !== undefined) this.#onNews(followed.series, followed.reader, report);
      }
      this.#askForNews();
    });
  }

  #onNews(series: DeskSeries, reader: SeriesReader, report: SeriesReport): void {
    if (turnsOutText(series, report)) {
      this.#readAsText(series).settle(undefined);
      this.#unannounced.push(series);
      return;
    }
    this.#hear(series, report);
    if (series.texts === undefined) series.addNews(report.rows, reader.seenMs(), reader.window);
    else series.texts.addNews(report.texts ?? [], reader.seenMs(), reader.window);
  }

  /** The next question goes to a new reader, which knows of no series. */
  #onReaderLost(fault: string): void {
    this.#unannounced = Array.from(this.#followed.values(), ({ series }) => series);
    for (const series of this.#unannounced) series.onRead(fault, this.#nowMs());
    this.#retry(() => this.#askForNews());
  }

  #hear(series: DeskSeries, { fault, notes }: SeriesReport): void {
    series.onRead(fault, this.#nowMs());
    for (const note of notes) this.#tellOnce(note);
  }

  #tellOnce(note: string): void {
    // A count of rows that has grown makes no new rule.
    const gist = note.replaceAll(/\(\d+\)/g, "");
    if (!this.#told.has(gist)) this.#desk.record.notice(note);
    this.#told.add(gist);
  }

  #look(): void {
    const nowMs = this.#nowMs();
    for (const loading of this.#loading.values()) {
      if (nowMs < loading.window.nowMs + PATIENCE_MS) continue;
      if (!loading.reader.isExposed()) {
        this.#tellOnce(`${loading.agent} waits until its own data has been read`);
        continue;
      }
      this.#desk.record.notice(
        `${loading.agent} starts without the history of its own data (--extra-data), because its open position cannot wait for that to load`,
      );
      this.#start(loading);
    }
    // Series in the middle of their history would look stale.
    this.#watch.look(this.standings(nowMs).filter(({ agent, fault }) => fault !== null || !this.#loading.has(agent)));
  }

  /** Files that are read once cannot heal. */
  #retry(run: () => void): void {
    if (this.#desk.options.ownData === "followed") this.#desk.timers.after(RETRY_NS, run);
  }

  #ask(
    question: HistoryQuestion | NamesQuestion | NewsQuestion,
    onAnswer: (answer: unknown, fault: string | null) => void,
  ): void {
    const service = ownDataService(this.#desk.options.name);
    this.#questions.ask(service, question, { latencyNs: 0 }, ({ answer, error }) => onAnswer(answer, error ?? null));
  }

  #write(entry: OwnDataEntry): void {
    this.#desk.write(entry);
    this.memory.follow(entry);
  }
}

/** A file without rows does not tell what a column holds. Once a column has had a number, text in it is a fault. */
function turnsOutText({ mayHoldText, texts, kept }: DeskSeries, { holdsText }: SeriesReport): boolean {
  return holdsText === true && mayHoldText && texts === undefined && kept.rows.length === 0;
}

function addHistory(series: DeskSeries, page: HistoryAnswer, window: SeriesWindow): void {
  if (series.texts === undefined) {
    series.addHistory(page.rows);
    if (!page.hasMore) series.settle(window);
  } else {
    series.texts.addHistory(page.texts ?? []);
    if (!page.hasMore) series.texts.settle(page.horizonMs);
  }
}
