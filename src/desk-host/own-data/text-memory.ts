import { AsOfTexts, textKey } from "../../agents/own-data/as-of-texts.ts";
import { TEXTS_A_CALL_MAX } from "../../agents/strategy/own-column.ts";
import type { DurableStage } from "../../desk/model/durable-stage.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { OwnTextsEntry } from "../../desk/model/entries/own-texts-entry.ts";
import { TEXTS_A_PAGE } from "./own-data-service.ts";
import { seriesId, type SeriesKey } from "./series-memory.ts";

/** Of one column and market. The characters suffice for the largest call on the longest texts. */
export const KEPT_TEXTS_MAX = 10_000;
const KEPT_CHARS_MAX = 4_000_000;

export interface KeptTexts {
  readonly key: SeriesKey;
  readonly texts: AsOfTexts;
  /** The `textKey` of each row. */
  readonly events: Set<string>;
  isSettled: boolean;
  /** Rows that were due by this time are no news. */
  horizonMs: number;
}

/** The oldest rows, which no close of a window can ask for, or for which there is no room. @returns undefined if none */
export function surplusOf(
  texts: AsOfTexts,
  { fromMs, nowMs }: Pick<SeriesWindow, "fromMs" | "nowMs">,
): { readonly forgets: number; readonly horizonMs: number } | undefined {
  const { rows } = texts;
  const known = texts.countAt(nowMs);
  const firstWanted = Math.max(0, texts.countAt(fromMs) - TEXTS_A_CALL_MAX, known - KEPT_TEXTS_MAX);
  let firstKept = known;
  for (let chars = 0; firstKept > firstWanted; firstKept--) {
    chars += rows[firstKept - 1].text.length;
    if (chars > KEPT_CHARS_MAX) break;
  }
  if (firstKept === 0) return undefined;
  const horizonMs = rows.slice(0, firstKept).reduce((latest, { dueMs }) => Math.max(latest, dueMs), -Infinity);
  return { forgets: firstKept, horizonMs };
}

/** The texts that have arrived at a desk. A restart and a standby get the past from here, not from the files. */
export class TextMemory implements DurableStage {
  readonly #kept = new Map<string, KeptTexts>();

  of({ agent, name, symbol }: SeriesKey): Readonly<KeptTexts> {
    const key: SeriesKey = { agent, name, symbol };
    const id = seriesId(key);
    const kept = this.#kept.get(id) ?? {
      key,
      texts: new AsOfTexts(),
      events: new Set(),
      isSettled: false,
      horizonMs: -Infinity,
    };
    this.#kept.set(id, kept);
    return kept;
  }

  follow(entry: DeskEntry): void {
    if (entry.kind !== "ownTextsKept") return;
    const kept: KeptTexts = this.of(entry);
    kept.texts.add(entry.rows);
    for (const row of entry.rows) kept.events.add(textKey(row));
    kept.isSettled ||= entry.isSettled === true;
    kept.horizonMs = Math.max(kept.horizonMs, entry.horizonMs ?? -Infinity);
    if (entry.forgets === undefined) return;
    for (const row of kept.texts.forgetOldest(entry.forgets)) kept.events.delete(textKey(row));
  }

  *remembered(): Iterable<OwnTextsEntry> {
    // A leader opens its columns in another order than its standby hears of them.
    for (const [, { key, texts, isSettled, horizonMs }] of [...this.#kept].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const empty: OwnTextsEntry = { kind: "ownTextsKept", ...key, rows: [] };
      for (let at = 0; at < texts.rows.length; at += TEXTS_A_PAGE)
        yield { ...empty, rows: texts.rows.slice(at, at + TEXTS_A_PAGE) };
      if (isSettled) yield { ...empty, isSettled, ...(horizonMs > -Infinity && { horizonMs }) };
    }
  }
}
