import { DAY_MS } from "../../../core/bar-interval.ts";
import type { ContractTerms } from "../../../model/contract-terms.ts";
import { type Definition, readDefinition, termsByName, termsOf } from "../dbn/definition.ts";
import { CME_DATASET, type DbnMetadata, type SymbolSpan } from "../dbn/metadata.ts";
import { type DbnRecord, RecordType } from "../dbn/record.ts";

export const CONTINUOUS_SYMBOL = /\.[cnv]\.\d+$/;
/** A contract stays listed at most this long after the month in its name: SOFR's names the start of its quarter. */
const LINGERS_MS = 120 * DAY_MS;

/** What an instrument's id means on a day. */
export interface NamedInstrument {
  readonly symbol: string;
  readonly instrumentId: number;
  /** A spread or an option that came along with a parent symbol such as ES.FUT. */
  readonly isIncidental: boolean;
  readonly contract: ContractTerms | undefined;
}

/** Names and describes the instruments of some files. Exchanges reuse both ids and symbols. */
export class Symbology {
  readonly #isCme: boolean;
  readonly #requested: ReadonlySet<string>;
  /** Symbols such as ESH4 that the files have for two decades. */
  readonly #ambiguous = new Set<string>();
  readonly #definitions = new Map<number, Map<string, Definition>>();
  readonly #today = new Map<number, readonly NamedInstrument[]>();
  #spans = new Map<number, SymbolSpan[]>();
  #day = NaN;

  constructor(files: readonly DbnMetadata[]) {
    this.#isCme = files[0].dataset === CME_DATASET;
    this.#requested = new Set(files.flatMap(({ symbols }) => symbols));
    const all = this.#isCme ? files.flatMap(({ spans }) => spans) : [];
    for (const [symbol, spans] of Map.groupBy(all, (span) => span.symbol))
      if (new Set(spans.map((span) => withDecade(span))).size > 1) this.#ambiguous.add(symbol);
  }

  get definitions(): Definition[] {
    return [...this.#definitions.values()].flatMap((each) => [...each.values()]);
  }

  beginFile({ spans }: DbnMetadata): void {
    this.#spans = Map.groupBy(spans, ({ instrumentId }) => instrumentId);
    this.#day = NaN;
  }

  /** Takes definitions and symbol mappings, and ignores other records. */
  learn(record: DbnRecord): void {
    const { type, instrumentId } = record;
    if (type === RecordType.definition) {
      const definition = readDefinition(record);
      const known = this.#definitions.get(instrumentId) ?? new Map<string, Definition>();
      this.#definitions.set(instrumentId, known.set(definition.symbol, definition));
    } else if (type === RecordType.symbolMapping && record.mappedSymbol !== "")
      this.#spans.set(instrumentId, [{ symbol: record.mappedSymbol, instrumentId, fromMs: 0, toMs: Infinity }]);
    else return;
    this.#today.delete(instrumentId);
  }

  /** There are several where two continuous symbols mean one contract. */
  instrumentsOf(instrumentId: number, timeMs: number): readonly NamedInstrument[] {
    const day = Math.floor(timeMs / DAY_MS);
    if (day !== this.#day) this.#today.clear();
    this.#day = day;
    return this.#today.get(instrumentId) ?? this.#lookUp(instrumentId, day * DAY_MS);
  }

  #lookUp(instrumentId: number, dayMs: number): readonly NamedInstrument[] {
    const alive = [...(this.#definitions.get(instrumentId)?.values() ?? [])].filter(
      ({ listedMs, expiresMs }) => !(dayMs < listedMs - 7 * DAY_MS || dayMs > expiresMs + 7 * DAY_MS),
    );
    const spans = this.#spans.get(instrumentId)?.filter(({ fromMs, toMs }) => fromMs <= dayMs && dayMs < toMs) ?? [];
    if (spans.length === 0)
      spans.push({
        symbol: alive.length === 1 ? alive[0].symbol : String(instrumentId),
        instrumentId,
        fromMs: dayMs,
        toMs: dayMs,
      });
    const named = spans.map((span) => {
      const { symbol } = span;
      const root = symbol.replace(CONTINUOUS_SYMBOL, "");
      const definition = alive.find((each) =>
        root === symbol ? each.symbol === symbol : each.symbol.startsWith(root),
      );
      const isOutright =
        definition === undefined ? !(this.#isCme && /[-: ]/.test(symbol)) : "FK".includes(definition.instrumentClass);
      return {
        symbol: this.#ambiguous.has(symbol) ? withDecade(span) : symbol,
        instrumentId,
        isIncidental: !isOutright && !this.#requested.has(symbol),
        contract: definition === undefined ? (this.#isCme ? termsByName(symbol) : undefined) : termsOf(definition),
      };
    });
    this.#today.set(instrumentId, named);
    return named;
  }
}

/** ESH4 is ESH14 or ESH24. */
function withDecade({ symbol, toMs }: SymbolSpan): string {
  const year = new Date(toMs - LINGERS_MS).getUTCFullYear();
  return symbol.replaceAll(/(?<=\w[FGHJKMNQUVXZ])\d\b(?!\.)/g, (digit) =>
    String(year + ((Number(digit) + 10 - (year % 10)) % 10)).slice(2),
  );
}
