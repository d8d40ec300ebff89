import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { RandomStream } from "../../src/core/random.ts";

/** Writes a random walk around 30,000 in steps of 0.1, with about the volatility of bitcoin. @returns the path */
export function writeCandles(
  path: string,
  { count, intervalMs, seed = 1 }: { count: number; intervalMs: number; seed?: number },
): string {
  const random = RandomStream.named(seed, "bench", "candles");
  const reach = Math.round(1.5 * Math.sqrt(intervalMs));
  let close = 300_000;
  let lines = "";
  writeFileSync(path, "time,open,high,low,close,volume\n");
  for (let row = 0; row < count; row++) {
    const open = close + random.integer(-5, 5);
    close = open + random.integer(-reach, reach) + Math.round(((300_000 - open) * intervalMs) / 4e9);
    const high = Math.max(open, close) + random.integer(0, reach);
    const low = Math.min(open, close) - random.integer(0, reach);
    lines += `${Date.UTC(2018, 0) + row * intervalMs},${open / 10},${high / 10},${low / 10},${close / 10},${random.integer(100, 999)}\n`;
    if (lines.length < 100_000 && row < count - 1) continue;
    appendFileSync(path, lines);
    lines = "";
  }
  return path;
}

/** Writes a folder with a file of daily bars for each share. @returns the folder */
export function writeShares(folder: string, { count, days }: { count: number; days: number }): string {
  const dates = sessionDays(days).map((ms) => new Date(ms).toISOString().slice(0, 10));
  mkdirSync(folder);
  for (let share = 0; share < count; share++) {
    const random = RandomStream.named(share, "bench", "shares");
    const moved = (cents: number, least: number, most: number): number =>
      Math.round(cents * (1 + random.integer(least, most) / 10_000));
    let close = random.integer(2_000, 20_000);
    const lines = dates.map((date) => {
      const open = moved(close, -80, 80);
      close = moved(open, -200, 205);
      const prices = [open, moved(Math.max(open, close), 0, 100), moved(Math.min(open, close), -100, 0), close];
      return `${date},${prices.map((cents) => cents / 100).join(",")},${random.integer(100_000, 9_000_000)}\n`;
    });
    writeFileSync(join(folder, `S${share}.csv`), `date,open,high,low,close,volume\n${lines.join("")}`);
  }
  return folder;
}

/** The same as a vendor has it: shares list late, end early, miss days, split and pay dividends. @returns the folder */
export function writeUniverse(folder: string, { count, days }: { count: number; days: number }): string {
  const dates = sessionDays(days).map((ms) => new Date(ms).toISOString().slice(0, 10));
  mkdirSync(folder);
  for (let share = 0; share < count; share++) {
    const random = RandomStream.named(share, "bench", "universe");
    const moved = (cents: number, least: number, most: number): number =>
      Math.round(cents * (1 + random.integer(least, most) / 10_000));
    const first = share % 3 === 1 ? random.integer(1, days >> 1) : 0;
    const end = share % 7 === 2 ? days - random.integer(1, days >> 2) : days;
    const lines: string[] = [];
    let close = random.integer(2_000, 20_000);
    for (let day = first; day < end; day += random.integer(0, 200) === 0 ? 3 : 1) {
      const split = close > 20_000 && day > first ? 2 : 1;
      const dividend = share % 2 === 0 && day % 63 === 40 ? Math.round(close / 300) : 0;
      const open = moved(close / split - dividend, -80, 80);
      close = moved(open, -200, 210);
      const prices = [open, moved(Math.max(open, close), 0, 100), moved(Math.min(open, close), -100, 0), close];
      const cells = [...prices.map((cents) => cents / 100), random.integer(100_000, 9_000_000), split, dividend / 100];
      lines.push(`${dates[day]},${cells.join(",")}\n`);
    }
    writeFileSync(join(folder, `S${share}.csv`), `date,open,high,low,close,volume,split,dividend\n${lines.join("")}`);
  }
  return folder;
}

/** Writes a score for each share and day of `writeShares`. @returns the path */
export function writeScores(path: string, { count, days }: { count: number; days: number }): string {
  const random = RandomStream.named(1, "bench", "scores");
  writeFileSync(path, "date,symbol,score\n");
  for (const ms of sessionDays(days)) {
    const date = new Date(ms).toISOString().slice(0, 10);
    const lines = Array.from({ length: count }, (_, share) => `${date},S${share},${random.integer(0, 9_999) / 1e4}\n`);
    appendFileSync(path, lines.join(""));
  }
  return path;
}

/** Writes a funding rate for every eight hours of `writeCandles`. @returns the path */
export function writeFunding(path: string, { count }: { count: number }): string {
  const random = RandomStream.named(1, "bench", "funding");
  const lines = Array.from(
    { length: count },
    (_, at) => `${Date.UTC(2018, 0) + at * 8 * 3_600_000},${random.integer(-100, 300) / 1e6}\n`,
  );
  writeFileSync(path, `time,funding_rate\n${lines.join("")}`);
  return path;
}

/** The midnights of weekdays from 2014 on, of which every 29th is a holiday. */
export function sessionDays(count: number): number[] {
  return Array.from({ length: count }, (_, session) => {
    const weekday = session + Math.floor(session / 28);
    return Date.UTC(2014, 0, 6 + weekday + 2 * Math.floor(weekday / 5));
  });
}
