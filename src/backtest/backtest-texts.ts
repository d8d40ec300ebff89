import { AsOfTexts, distinctTexts } from "../agents/own-data/as-of-texts.ts";
import type { KnownText, OwnTexts } from "../agents/strategy/own-column.ts";
import { UserError } from "../core/errors.ts";
import { namesText } from "../core/names-text.ts";
import type { BarSource } from "../data/bar-types.ts";
import { cutTextsNote, textsIn } from "../data/own/table-texts.ts";
import type { TextRow } from "../desk/model/entries/own-texts-entry.ts";
import type { Finding } from "../runs/performance/track-record.ts";
import { ownFinding } from "./extra-data.ts";
import { withBareSymbol } from "./venues/venue-names.ts";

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

  get names(): string[] {
    return [...new Set(Array.from(this.#opened, ({ name }) => name))];
  }

  /** @throws {UserError} if the column has a fault */
  open(source: BarSource, name: string): OwnTexts {
    const columns = built.get(source) ?? new Map<string, MarketTexts>();
    const column = columns.get(name) ?? build(withBareSymbol(source), name);
    built.set(source, columns.set(name, column));
    this.#opened.add(column);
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
