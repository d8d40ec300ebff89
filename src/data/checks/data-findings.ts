import { namesText } from "../../core/names-text.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { DAY_MS } from "../time/bar-time.ts";
import type { BarFacts } from "../bar-types.ts";
import { DEFECT_ADVICE } from "./defects.ts";
import { hasExpiry } from "../folders/symbol-names.ts";
import { dayText } from "../time/time-zones.ts";
import { matchingNotes } from "../../model/matching-notes.ts";
import { printable } from "../../core/printable.ts";
import { isGuess } from "../columns/source-conventions.ts";

/** The check of notes on what was guessed or chosen while reading. Commands print them. */
export const READING = "reading";
/** Symbols whose sentence is given in full. */
const EXAMPLES = 3;

/** What is wrong with the data and what was assumed about it, in one finding of each kind for all symbols. */
export function dataFindings(series: readonly BarFacts[]): Finding[] {
  const defects = series.flatMap(({ symbol, defects: own }) => own.map((defect) => ({ symbol, ...defect })));
  const ofKinds = Array.from(
    Map.groupBy(defects, ({ kind }) => kind),
    ([kind, group]) => {
      const findingOf = (sentence: string): Finding =>
        kind === "widened" ? readingNote(sentence) : dataFinding("warning", sentence);
      if (series.length === 1) return findingOf(group.map(({ sentence }) => sentence).join(" "));
      const advice = DEFECT_ADVICE[kind] ?? "";
      const shown = group
        .slice(0, EXAMPLES)
        .map(({ symbol, sentence }) => `${symbol}: ${sentence.replace(advice, "").trim()}`);
      const rest = group.slice(EXAMPLES);
      const places = namesText(rest.map(({ symbol, firstLine }) => `${symbol} (line ${firstLine})`));
      const more = `${rest.reduce((sum, { count }) => sum + count, 0)} more in ${places}: tradeswarm data inspect lists them.`;
      return findingOf([...shown, ...(rest.length > 0 ? [more] : []), advice].join(" ").trim());
    },
  );
  for (const alike of Map.groupBy(series, ({ contract }) => contract?.matching).values())
    for (const note of matchingNotes(namesText(alike.map(({ symbol }) => symbol)), alike[0].contract))
      ofKinds.push(dataFinding("warning", `${note}.`));
  return [
    ...ofKinds,
    ...assumptionNotes(series).map((sentence) =>
      isGuess(sentence) ? readingNote(sentence) : dataFinding("note", sentence),
    ),
    ...[...holidayNotes(series), ...successionNotes(series)].map((sentence) => dataFinding("note", sentence)),
  ];
}

export function dataFinding(severity: Finding["severity"], sentence: string): Finding {
  return { check: "data", severity, sentence };
}

export function readingNote(sentence: string): Finding {
  return { check: READING, severity: "note", sentence: printable(sentence) };
}

/** Assumptions are of one kind where they agree up to their colon. */
function assumptionNotes(series: readonly BarFacts[]): string[] {
  const all = series.flatMap(({ symbol, assumptions }) =>
    assumptions
      .filter((sentence) => isGuess(sentence) || !sentence.startsWith("Times have no zone"))
      .map((sentence) => ({ symbol, sentence })),
  );
  return Array.from(
    Map.groupBy(all, ({ sentence }) => sentence.split(": ")[0]),
    ([kind, group]) => {
      const symbols = group.map(({ symbol }) => symbol);
      if (group.every(({ sentence }) => sentence === group[0].sentence))
        return group.length === series.length ? group[0].sentence : `${namesText(symbols)}: ${group[0].sentence}`;
      const details = group.slice(0, EXAMPLES).map(({ sentence }) => sentence.slice(kind.length + 2, -1));
      return `${kind}: ${details.join("; ")}${group.length > EXAMPLES ? `; likewise ${namesText(symbols.slice(EXAMPLES))}` : ""}.`;
    },
  );
}

export function holidayNotes(series: readonly BarFacts[]): string[] {
  const closed = new Map<number, BarFacts[]>();
  for (const facts of series)
    for (const dayMs of facts.holidays ?? [])
      if (closed.get(dayMs)?.push(facts) === undefined) closed.set(dayMs, [facts]);
  if (closed.size === 0) return [];
  const days = [...closed].sort(([a], [b]) => a - b);
  const lonely = days.flatMap(([dayMs, resting]) => {
    const alive = series.filter(
      ({ firstMs, lastMs, timeZone }) => firstMs < dayMs && dayMs < lastMs && timeZone === resting[0].timeZone,
    );
    return resting.length * 2 <= alive.length ? [`${resting[0].symbol} on ${dayText(dayMs, "UTC")}`] : [];
  });
  const doubt =
    lonely.length === 0
      ? ""
      : ` On ${lonely.length} of them other symbols traded, so rows may be missing: ${namesText(lonely)}.`;
  return [
    `These days were taken as holidays, not as gaps in the data: ${plural(days.length, "weekday")} without bars or with an early close, from ${dayText(days[0][0], "UTC")}.${doubt}`,
  ];
}

/** Symbols of which one begins where another ends may have been meant as one. */
function successionNotes(series: readonly BarFacts[]): string[] {
  const shares = series.filter(({ symbol }) => !hasExpiry(symbol));
  const byFirstDay = Map.groupBy(shares, ({ firstMs }) => Math.floor(firstMs / DAY_MS));
  const pairs = shares.flatMap(({ symbol, lastMs }) => {
    const soon =
      shares.length === 2
        ? shares
        : [0, 1, 2, 3].flatMap((days) => byFirstDay.get(Math.floor(lastMs / DAY_MS) + days) ?? []);
    const next = soon.find(({ firstMs }) => firstMs > lastMs);
    return next === undefined ? [] : [`${next.symbol} begins after ${symbol} ends`];
  });
  return pairs.length === 0
    ? []
    : [
        `Kept as separate instruments: ${namesText(pairs)}. \`formerly\` in the --instruments file joins two names, and --symbol all files.`,
      ];
}
