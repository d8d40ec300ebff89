import fs from "node:fs";
import { registerHooks, syncBuiltinESMExports } from "node:module";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync, gzipSync } from "node:zlib";
import { parseInstant } from "../../store/import/instant-text.ts";
import { Calendar } from "../../core/calendar.ts";
import { runningOwner } from "../../loading/watchdog/watched-call.ts";
import { unixMs } from "../../data/formats/field-text.ts";
import { PYTHON_FILES } from "../../loading/python/awaited-python.ts";
import { SCRATCH_PREFIX } from "../../loading/python/posted-requests.ts";
import { holdsSeries } from "./unseen-data.ts";

const TABLE_NAME = /\.(?:csv|tsv|txt|json|ndjson|jsonl)(?:\.gz)?$/i;
const CODE_NAME = /\.[cm]?[jt]s(?:$|\?)/;
/** A file this small and without dates holds settings, not a series. */
const SETTINGS_BYTES_MAX = 1_024;
/** A table reaches Python as one string. */
const PIPED_BYTES_MAX = 256 * 2 ** 20;
/** An ISO date with an optional time, or a Unix time in seconds or finer. */
const STAMP = /\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-]\d\d:?\d\d)?)?|(?<![\d.])\d{10}(?:\d{3}){0,3}(?!\d)/;

interface DatedLines {
  readonly text: string;
  readonly lines: readonly string[];
  /** NaN for a line without a time. */
  readonly timesMs: readonly number[];
}

/**
 * Hides the future in the tables that an agent reads by itself.
 * While `during` runs, JSON imports, `require`, `readFileSync` and promise `readFile` omit later rows.
 */
export class FileCutter {
  /** The files in which dated rows were seen. */
  readonly files = new Set<string>();
  /** Whether the agent has read any file, if only its settings. */
  hasSeenReading = false;
  readonly #calendar: Calendar;
  readonly #times = new Map<string, number>();
  /** By file. Each cut reads the same text again, and to find its times costs more than a short rerun. */
  readonly #lines = new Map<string, DatedLines>();
  readonly #uncut = new Set<string>();
  #depth = 0;

  constructor(timeZone = "UTC") {
    this.#calendar = new Calendar({ timeZone });
  }

  /** The data that the agent has read past the cut: by a stream, in another format, or without dates. */
  get uncut(): string[] {
    return [...this.#uncut].sort();
  }

  async during<Result>(cutMs: number, work: () => Promise<Result>): Promise<Result> {
    const { readFileSync, readFile, open, openSync, promises } = fs;
    const promised = { readFile: promises.readFile, open: promises.open };
    install(
      {
        readFileSync: (...given: Parameters<typeof readFileSync>) =>
          this.#cut(
            given[0],
            this.#unobserved(() => readFileSync(...given)),
            cutMs,
          ),
        readFile: this.#observed(readFile),
        open: this.#observed(open),
        openSync: this.#observed(openSync),
      },
      {
        readFile: async (...given: Parameters<typeof promised.readFile>) =>
          this.#cut(given[0], await promised.readFile(...given), cutMs),
        open: this.#observed(promised.open),
      },
    );
    const hooks = registerHooks({
      load: (url, context, next) => {
        const loaded = this.#unobserved(() => next(url, context));
        if (loaded.format !== "json" || !url.startsWith("file:")) return loaded;
        return { ...loaded, source: fs.readFileSync(fileURLToPath(url), "utf8") };
      },
    });
    PYTHON_FILES.read = (path) => this.#readForPython(path);
    try {
      return await work();
    } finally {
      PYTHON_FILES.read = undefined;
      hooks.deregister();
      install({ readFileSync, readFile, open, openSync }, promised);
    }
  }

  #readForPython(path: string): Buffer | undefined {
    if (basename(path).startsWith(SCRATCH_PREFIX)) return undefined;
    const [name, { size }] = [basename(path), fs.statSync(path)];
    const past = TABLE_NAME.test(name) && size <= PIPED_BYTES_MAX ? fs.readFileSync(path) : undefined;
    this.hasSeenReading = true;
    if (this.files.has(name)) return past;
    if (size > SETTINGS_BYTES_MAX || !isSettings(past ?? fs.readFileSync(path))) this.#uncut.add(name);
    return undefined;
  }

  #observed(open: (...given: never[]) => unknown): (...given: never[]) => unknown {
    return (...given) => {
      if (!/^[wa][xs]?\+?$/.test(String(given[1]))) this.#noteReading(given[0], true);
      return open(...given);
    };
  }

  /** Node reads a whole file through the public `openSync`. */
  #unobserved<Result>(read: () => Result): Result {
    this.#depth++;
    try {
      return read();
    } finally {
      this.#depth--;
    }
  }

  #noteReading(path: unknown, isUncut: boolean): void {
    const name = basename(String(path));
    if (this.#depth > 0 || runningOwner() === undefined || CODE_NAME.test(name)) return;
    this.hasSeenReading = true;
    if (isUncut) this.#uncut.add(name);
  }

  #cut(path: unknown, content: string | Buffer, cutMs: number): string | Buffer {
    if (this.#depth > 0) return content;
    const name = basename(String(path));
    const past = TABLE_NAME.test(name) ? this.#cutTable(name, content, cutMs) : content;
    this.#noteReading(path, !this.files.has(name) && !isSettings(content));
    return past;
  }

  #cutTable(name: string, content: string | Buffer, cutMs: number): string | Buffer {
    const isPast = (timeMs: number): boolean => {
      if (Number.isNaN(timeMs)) return true;
      this.files.add(name);
      return timeMs < cutMs;
    };
    const cut = (text: string): string => {
      if (/\.json(?:\.gz)?$/i.test(name)) return cutJsonText(text, (row) => isPast(this.#timeOf(row)));
      const { lines, timesMs } = this.#linesOf(name, text);
      return lines.filter((_, at) => isPast(timesMs[at])).join("");
    };
    if (typeof content === "string") return cut(content);
    return name.endsWith(".gz")
      ? gzipSync(cut(gunzipSync(content).toString()), { level: 0 })
      : Buffer.from(cut(content.toString()));
  }

  #linesOf(name: string, text: string): DatedLines {
    const known = this.#lines.get(name);
    if (known?.text === text) return known;
    const lines = text.split(/(?<=\n)/);
    const dated = { text, lines, timesMs: lines.map((line) => this.#timeOf(line)) };
    this.#lines.set(name, dated);
    return dated;
  }

  /** The first time in a row, or NaN. */
  #timeOf(row: string): number {
    const stamp = STAMP.exec(row)?.[0];
    if (stamp === undefined) return NaN;
    if (!stamp.includes("-")) return unixMs(Number(stamp));
    let timeMs = this.#times.get(stamp);
    if (timeMs === undefined) {
      const instant = parseInstant(stamp);
      if ("code" in instant) return NaN;
      timeMs =
        instant.isZoneAssumed === true ? this.#calendar.instantOf(instant.seconds * 1000) : instant.seconds * 1000;
      this.#times.set(stamp, timeMs);
    }
    return timeMs;
  }
}

function isSettings(content: string | Buffer): boolean {
  return content.length <= SETTINGS_BYTES_MAX && !content.includes("\0") && !holdsSeries(content.toString());
}

/** Rows are the items of an array, or entries under a date. Parallel columns are left whole, as only one has the dates. */
function cutJson(value: unknown, isPast: (row: string) => boolean): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.filter((row) => typeof row !== "object" || isPast(JSON.stringify(row)));
  const entries = Object.entries(value).filter(([key]) => isPast(key));
  return Object.fromEntries(entries.map(([key, part]) => [key, cutJson(part, isPast)]));
}

function cutJsonText(text: string, isPast: (row: string) => boolean): string {
  try {
    return JSON.stringify(cutJson(JSON.parse(text), isPast));
  } catch {
    // The agent may have a more lenient parser.
    return text;
  }
}

function install(plain: object, promised: object): void {
  Object.assign(fs, plain);
  Object.assign(fs.promises, promised);
  syncBuiltinESMExports();
}
