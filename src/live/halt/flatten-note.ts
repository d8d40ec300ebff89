import { z } from "zod";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { readText, replaceFile } from "../desk/desk-folder.ts";
import type { JournaledBooks } from "./journaled-books.ts";
import type { ClosedPosition } from "./position-closer.ts";

const FILE = "flatten.json";

const position = z.object({ venue: z.string(), symbol: z.string(), left: z.string(), problem: z.string().optional() });
const note = z.object({ market: z.string(), entries: z.number(), positions: z.array(position) });

export type NotedPosition = z.output<typeof position>;

/** Keeps the outcome of a flatten for `status`, since only the desk writes to the journal. */
export function noteFlatten(
  folder: DeskFolder,
  { market, entries }: JournaledBooks,
  positions: readonly ClosedPosition[],
): void {
  try {
    replaceFile(folder.file(FILE), `${JSON.stringify({ market, entries, positions }, undefined, 2)}\n`);
  } catch {
    // A full disk must not hide the outcome. The kill reports it when it cannot write its latch.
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
