import { isBuiltin } from "node:module";
import { basename } from "node:path";

import { isPythonFile } from "../../loading/python/python-modules.ts";
import { strategySources } from "../replay/strategy-sources.ts";

/** So many dates, or so many values in one list, are a series and no settings. */
const SERIES_DATES = 8;
const SERIES_VALUES = 40;
const DATE = /\b(?:19|20)\d\d([-/]?)[01]\d\1[0-3]\d(?!\d)|(?<![\d.])1\d{9}(?:\d{3})?(?![\d.])/g;
const VALUE = /(?<![\w.])(?:\d[\d.]*|true|false)\b|["'](?:buy|sell|long|short|flat|up|down)["']/gi;
/** What ends a list in code. */
const LIST_END = /=|\w\(|;\s*\n/;
const PACKED = /[\w+/]{200}/;

const IMPORTED =
  /(?:^(?!import type\b)(?:import|export|\}).{0,400}\bfrom|\b(?:import|require)\() ?["']([^."'][^"'\n]*)["']/gm;
const HARMLESS_PACKAGE = /^(?:tradeswarm|zod)(?:\/|$)|\/src\/api\/\w+\.ts$/;
const NODE_CHANNEL = /^(?:node:)?(?:sqlite|child_process|worker_threads|https?|http2|net|tls)$/;
/** Packages that reach data without Python's `open`. */
const PYTHON_CHANNEL =
  /^[ \t]*(?:from|import) (?:[\w. ]+, ?)*(sqlite3|sqlalchemy|psycopg2?|duckdb|polars|pyarrow|h5py|tables|shelve|redis|pymongo|subprocess|socket|urllib|requests|httpx|yfinance|ccxt|pandas_datareader)\b|\.(read_(?:parquet|feather|hdf|sql\w*|orc))\(/gm;
const READS_FILES =
  /\b(?:readFile(?:Sync)?|createReadStream|read_[a-z]+|readlines|loadtxt|genfromtxt|(?:json|np|numpy)\.load|csv\.\w*[rR]eader)\(/;

/** The ways to the future that an agent's code shows, and that cutting files does not close. */
export interface UnseenData {
  /** Each as a phrase, such as "the data in mood.ts". */
  readonly sources: readonly string[];
  /** Whether it is a notebook's class, which brings along the variables that it uses. */
  readonly hasVariables: boolean;
  readonly readsFiles: boolean;
}

/** @param file undefined for a program's function */
export function unseenDataOf(file: string | undefined): UnseenData {
  if (file === undefined)
    return {
      sources: ["the variables that the strategy's function can reach"],
      hasVariables: false,
      readsFiles: false,
    };
  const sources: string[] = [];
  let hasVariables = false;
  let readsFiles = false;
  for (const { path, text, code } of strategySources(file)) {
    if (text.startsWith("# Written by tradeswarm")) {
      hasVariables = true;
      continue;
    }
    if (holdsSeries(code)) sources.push(`the data in ${basename(path)}`);
    sources.push(...channelsOf(path, code).map((name) => `what comes from ${name}`));
    readsFiles ||= READS_FILES.test(code);
  }
  return { sources: [...new Set(sources)], hasVariables, readsFiles };
}

/** Whether code or a small file holds more data than settings would. */
export function holdsSeries(text: string): boolean {
  if ((text.match(DATE)?.length ?? 0) >= SERIES_DATES || PACKED.test(text)) return true;
  return text.split(LIST_END).some((part) => (part.match(VALUE)?.length ?? 0) >= SERIES_VALUES);
}

function channelsOf(path: string, code: string): string[] {
  if (isPythonFile(path)) return Array.from(code.matchAll(PYTHON_CHANNEL), (match) => match.at(1) ?? match[2]);
  const imported = Array.from(code.matchAll(IMPORTED), ([, name]) => name);
  const channels = imported.filter((name) =>
    isBuiltin(name) ? NODE_CHANNEL.test(name) : !HARMLESS_PACKAGE.test(name),
  );
  const required = Array.from(code.matchAll(/\brequire\(["'](\.[^"'\n]+)(?<!\.json)["']/g), ([, name]) => name);
  return [...channels, ...required, ...(/\bfetch\(/.test(code) ? ["fetch"] : [])];
}
