// What one member of a swarm plots, the others read as the column `member.name`.
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";

export interface MemberColumn {
  readonly member: string;
  readonly plot: string;
}

/** Members' names have no dot, so the first one divides. @returns undefined for a name without one */
export function memberColumnOf(name: string): MemberColumn | undefined {
  const dot = name.indexOf(".");
  return dot <= 0 ? undefined : { member: name.slice(0, dot), plot: name.slice(dot + 1) };
}

/**
 * The order in which members decide at a common close: each after those that it reads, and otherwise by name.
 * @param reads by member, the columns that it reads and no file has
 * @throws {UserError} for a circle of readers, or an unknown member
 */
export function readingOrder(reads: ReadonlyMap<string, readonly string[]>): string[] {
  const names = [...reads.keys()].sort(byName);
  const order = new Set<string>();

  function visit(reader: string, path: readonly string[]): void {
    if (order.has(reader)) return;
    if (path.includes(reader)) {
      const circle = [...path.slice(path.indexOf(reader)), reader];
      throw new UserError(`members read each other in a circle, so none can go first: ${circle.join(" reads ")}`);
    }
    for (const column of (reads.get(reader) ?? []).toSorted(byName)) {
      const publisher = memberColumnOf(column)?.member;
      if (publisher === undefined) continue;
      if (!reads.has(publisher))
        throw new UserError(
          `${reader} reads the column ${column}, and the swarm has no member ${publisher}${didYouMean(publisher, names) || `; its members are ${names.join(", ")}`}`,
        );
      visit(publisher, [...path, reader]);
    }
    order.add(reader);
  }

  for (const name of names) visit(name, []);
  return [...order];
}

/**
 * The instance of a publisher whose values a reader takes: the only one, or that of the reader's symbol.
 * @param instances the symbols that each instance trades
 * @throws {UserError} if there is none
 */
export function publisherFor(
  { reader, column, symbol }: Readonly<Record<"reader" | "column" | "symbol", string>>,
  instances: readonly (readonly string[])[],
): number {
  if (instances.length === 1) return 0;
  const own = instances.findIndex((symbols) => symbols.includes(symbol));
  if (own >= 0) return own;
  throw new UserError(
    `${reader} reads ${column} for ${symbol}, and its publisher runs only on ${instances.flat().join(", ")}: give the publisher that symbol too, or only one`,
  );
}

function byName(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
