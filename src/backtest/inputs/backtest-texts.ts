import { AsOfTexts, distinctTexts } from "../../agents/own-data/as-of-texts.ts";
import type { KnownText, OwnTexts, TextsRequest } from "../../agents/strategy/own-column.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import type { BarSource } from "../../data/bar-types.ts";
import { cutTextsNote, textsIn } from "../../data/own/table-texts.ts";
import type { TextRow } from "../../desk/model/entries/own-texts-entry.ts";
import type { Finding } from "../../model/finding.ts";
import { ownFinding } from "./extra-data.ts";
import { withBareSymbol } from "../venues/venue-names.ts";
import { intervalText, timeText } from "../../data/time/bar-time.ts";

interface MarketTexts {
  readonly name: string;
  readonly facts: BarSource["facts"];
  readonly texts: AsOfTexts;
  readonly cut: readonly TextRow[];
}

/** The runs of a sweep, and the checks of a backtest, share each column. */
const built = new WeakMap<BarSource, Map<string, MarketTexts>>();

/** The columns of text that one backtest reads. */
export class BacktestTexts {
  readonly #opened = new Set<MarketTexts>();
  readonly #staleAfterMs = new Map<MarketTexts, number>();

  get names(): string[] {
    return [...new Set(Array.from(this.#opened, ({ name }) => name))];
  }

  /** @throws {UserError} if the column has a fault */
  open(source: BarSource, { name, staleAfterMs = Infinity }: TextsRequest): OwnTexts {
    const columns = built.get(source) ?? new Map<string, MarketTexts>();
    const column = columns.get(name) ?? build(withBareSymbol(source), name);
    built.set(source, columns.set(name, column));
    this.#opened.add(column);
    this.#staleAfterMs.set(column, Math.min(staleAfterMs, this.#staleAfterMs.get(column) ?? Infinity));
    return column.texts;
  }

  *findings(): Generator<Finding> {
    for (const [name, columns] of Map.groupBy(this.#opened, (column) => column.name)) {
      const silent = columns.filter((column) => isSilent(column)).map(({ facts }) => facts.symbol);
      if (silent.length > 0)
        yield ownFinding(
          "warning",
          `The column ${name} has no text for ${namesText(silent)} in the period of the prices: check its dates and symbols.`,
        );
      yield* columns.flatMap((column) => gapFinding(column, this.#staleAfterMs.get(column)) ?? []).slice(0, 1);
      const cuts = distinctTexts(columns.flatMap(({ cut }) => cut)).length;
      if (cuts > 0) yield ownFinding("note", cutTextsNote(name, cuts));
    }
  }
}

/** Shows at each close of another history the texts of the real close that it stands for. */
export function movedTexts(texts: OwnTexts, realTimeOf: (closeMs: number) => number): OwnTexts {
  return { last: (closeMs, count, withinMs): KnownText[] => texts.last(realTimeOf(closeMs), count, withinMs) };
}

function build({ facts, extra = [], cutMs = Infinity }: BarSource, name: string): MarketTexts {
  const { rows, cut, fault } = textsIn(extra, { name, symbols: [...(facts.formerly ?? []), facts.symbol] });
  if (fault !== undefined) throw new UserError(fault);
  return { name, facts, cut, texts: new AsOfTexts(rows.filter(({ dueMs }) => dueMs <= cutMs)) };
}

function isSilent({ facts, texts }: MarketTexts): boolean {
  return texts.countAt(facts.lastMs + facts.intervalMs) === texts.countAt(facts.firstMs - 1);
}

/** On the first silence that is too long, within the period of the prices. */
function gapFinding({ name, facts, texts }: MarketTexts, limitMs = Infinity): Finding | undefined {
  if (limitMs === Infinity) return undefined;
  const endMs = facts.lastMs + facts.intervalMs;
  const rows = texts.rows.slice(texts.countAt(facts.firstMs), texts.countAt(endMs));
  const timesMs = [facts.firstMs, ...rows.map(({ dueMs }) => dueMs), endMs];
  const end = timesMs.findIndex((timeMs, at) => at > 0 && timeMs - timesMs[at - 1] > limitMs);
  if (end < 0) return undefined;
  const spell = `it has no text from ${timeText(timesMs[end - 1])} to ${timeText(timesMs[end])}`;
  return ownFinding(
    "warning",
    `The column ${name} of ${facts.symbol} was stale: ${spell}, and the limit is ${intervalText(limitMs)}.`,
  );
}
