import type { Scenario } from "./schema.ts";

const SOURCES = ["recorded", "twin"] as const;

/** A section of a scenario that fills one book with the order flow of a whole market. */
export interface DrivenSection {
  readonly source: (typeof SOURCES)[number];
  readonly symbol: string;
  readonly venue: string | undefined;
  /** The names of the accounts of its resting orders and of its takers. */
  readonly owners: { readonly maker: string; readonly taker: string };
}

export function drivenSectionsOf(scenario: Scenario): DrivenSection[] {
  return SOURCES.flatMap((source) => {
    const section = scenario[source];
    if (section === undefined) return [];
    const owners = { maker: `${source}-maker`, taker: `${source}-taker` };
    return { source, symbol: section.symbol, venue: section.venue, owners };
  });
}
