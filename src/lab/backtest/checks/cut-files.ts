import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { parseInstant } from "../../../store/import/instant-text.ts";
import { Calendar } from "../../../runs/performance/calendar.ts";
import { wallToUtc } from "../../data/bar-time.ts";
import { unixMs } from "../../data/field-text.ts";

const TABLE_NAME = /\.(?:csv|tsv|txt|json|ndjson|jsonl)(?:\.gz)?$/i;
/** An ISO date with an optional time, or a Unix time in seconds or finer. */
const STAMP = /\d{4}-\d\d-\d\d(?:[T ][\d:.]+(?:Z|[+-]\d\d:?\d\d)?)?|(?<![\d.])\d{10}(?:\d{3}){0,3}(?!\d)/;

/**
 * Hides the future in the tables that an agent reads by itself. The engine never shows a bar early, so such a file is the
 * only way to look ahead. While `during` runs, Node's `readFileSync` and promise `readFile` leave out the later rows.
 */
export class FileCutter {
  /** The files in which dated rows were seen. */
  readonly files = new Set<string>();
  readonly #calendar: Calendar;
  readonly #times = new Map<string, number>();

  constructor(timeZone = "UTC") {
    this.#calendar = new Calendar({ timeZone });
  }

  async during<Result>(cutMs: number, work: () => Promise<Result>): Promise<Result> {
    const [readSync, read] = [fs.readFileSync, fs.promises.readFile];
    install(
      (...given: Parameters<typeof readSync>) => this.#cut(given[0], readSync(...given), cutMs),
      async (...given: Parameters<typeof read>) => this.#cut(given[0], await read(...given), cutMs),
    );
    try {
      return await work();
    } finally {
      install(readSync, read);
    }
  }

  #cut(path: unknown, content: string | Buffer, cutMs: number): string | Buffer {
    const name = basename(String(path));
    if (!TABLE_NAME.test(name)) return content;
    const isPast = (row: string): boolean => {
      const timeMs = this.#timeOf(row);
      if (Number.isNaN(timeMs)) return true;
      this.files.add(name);
      return timeMs < cutMs;
    };
    const cut = (text: string): string =>
      /\.json(?:\.gz)?$/i.test(name)
        ? cutJson(text, isPast)
        : text
            .split(/(?<=\n)/)
            .filter(isPast)
            .join("");
    if (typeof content === "string") return cut(content);
    return name.endsWith(".gz")
      ? gzipSync(cut(gunzipSync(content).toString()), { level: 0 })
      : Buffer.from(cut(content.toString()));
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
        instant.isZoneAssumed === true ? wallToUtc(this.#calendar, instant.seconds * 1000) : instant.seconds * 1000;
      this.#times.set(stamp, timeMs);
    }
    return timeMs;
  }
}

function cutJson(text: string, isPast: (row: string) => boolean): string {
  if (!text.trimStart().startsWith("[")) return text;
  const rows = (JSON.parse(text) as unknown[]).map((row) => JSON.stringify(row));
  return `[${rows.filter(isPast).join(",")}]`;
}

function install(readFileSync: unknown, readFile: unknown): void {
  Object.assign(fs, { readFileSync });
  Object.assign(fs.promises, { readFile });
  syncBuiltinESMExports();
}
