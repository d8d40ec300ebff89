import type { DeskSummary } from "../summary/desk-summary.ts";
import { grouped } from "../../core/grouped.ts";

export const BOOK_HEAD = ["books", "realized", "unrealized", "fees paid", "funding"];

/** Where a desk's profit came from, by strategy. */
export function bookRows({ books }: Pick<DeskSummary, "books">): readonly (readonly string[])[] {
  return books.map(({ name, realized, unrealized, fees, funding }) => [
    name,
    grouped(realized),
    grouped(unrealized),
    grouped(fees),
    grouped(funding),
  ]);
}
