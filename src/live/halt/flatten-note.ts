import { z } from "zod";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";
import type { JournaledBooks } from "./journaled-books.ts";

const FILE = "flatten.json";

const position = z.object({
  venue: z.string(),
  symbol: z.string(),
  left: z.string(),
  problem: z.string().optional(),
  /** Set while the flatten works on it, and so also after the flatten was killed. */
  isUnfinished: z.boolean().optional(),
});
const note = z.object({ market: z.string(), entries: z.number(), positions: z.array(position) });

export type NotedPosition = z.output<typeof position>;

/** Keeps what flattens have done for `status`, since only the desk writes to the journal. */
export class FlattenNote {
  readonly #folder: DeskFolder;
  readonly #books: JournaledBooks;
  #positions: readonly NotedPosition[];

  constructor(folder: DeskFolder, books: JournaledBooks) {
    this.#folder = folder;
    this.#books = books;
    this.#positions = flattenedSince(folder, books);
  }

  /** Replaces what was noted of the same market. */
  keep(latest: NotedPosition): void {
    const { market, entries } = this.#books;
    const others = this.#positions.filter(({ venue, symbol }) => venue !== latest.venue || symbol !== latest.symbol);
    this.#positions = [...others, latest];
    const text = JSON.stringify({ market, entries, positions: this.#positions }, undefined, 2);
    try {
      replaceFile(this.#folder.file(FILE), `${text}\n`);
    } catch {
      // A full disk must not stop a flatten. The kill reports it when it cannot write its latch.
    }
  }
}

/** What a flatten has done after the journal's last entry. */
export function flattenedSince(folder: DeskFolder, books: JournaledBooks): readonly NotedPosition[] {
  try {
    const { market, entries, positions } = note.parse(JSON.parse(readText(folder.file(FILE)) ?? ""));
    return market === books.market && entries === books.entries ? positions : [];
  } catch {
    return [];
  }
}
