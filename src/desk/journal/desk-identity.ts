import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { IdentityEntry } from "../model/entries/identity-entry.ts";
import { handlerAdvice, leftBehind } from "./left-behind.ts";
import type { DeskListing } from "../model/listing.ts";
import type { Roster } from "../model/roster.ts";

export interface DeskIdentityOptions {
  readonly roster: Roster;
  readonly listing: DeskListing;
  /** The first market's quote asset if left out. */
  readonly reportingAsset?: number;
  /** The desk's durable state. */
  readonly remembered: () => Iterable<DeskEntry>;
  /** Appends to the journal. */
  readonly write: (entry: IdentityEntry) => number;
}

/**
 * Stops a desk from resuming an incompatible journal. Agents may be added or removed, but a removed agent must have no
 * positions or orders. The markets must match the journal's.
 */
export class DeskIdentity implements DurableStage {
  readonly #options: DeskIdentityOptions;
  readonly #own: IdentityEntry;
  /** The last that was written: this desk's, or that of one with fewer agents. */
  #written: IdentityEntry | undefined;

  constructor(options: DeskIdentityOptions) {
    const { agents, strategies, strategyOf } = options.roster;
    this.#options = options;
    this.#own = {
      kind: "deskOpened",
      agents,
      strategies,
      strategyOf,
      ...listingIdentity(options.listing, options.reportingAsset ?? options.listing.markets[0].listed.quoteAsset),
    };
  }

  /** @throws {UserError} where markets are others than they were, or agents have other numbers */
  follow(entry: DeskEntry): void {
    if (entry.kind !== "deskOpened") return;
    const own = this.#own;
    const problems: Problem[] = [];
    for (const list of ["agents", "strategies"] as const) {
      if (entry[list].some((name, number) => own[list][number] !== name))
        problems.push({ path: list, message: `expected ${entry[list].join(", ")}, found ${own[list].join(", ")}` });
    }
    for (const market of entry.markets)
      if (!own.markets.includes(market)) problems.push({ path: "markets", message: `${market} is gone` });
    for (const market of own.markets)
      if (!entry.markets.includes(market)) problems.push({ path: "markets", message: `${market} is new` });
    if (problems.length === 0 && entry.markets.join() !== own.markets.join())
      problems.push({ path: "markets", message: `expected them in this order: ${entry.markets.join(", ")}` });
    if (problems.length > 0)
      throw new UserError(
        "the desk is not the one that has written its journal: restore its configuration, or start a new journal",
        { problems },
      );
    this.#written = entry;
  }

  remembered(): readonly IdentityEntry[] {
    return this.#written === undefined ? [] : [this.#written];
  }

  /** @throws {UserError} if removed agents still have positions or orders */
  takeOver(): void {
    const { roster, remembered, write } = this.#options;
    const problems = roster.former.size === 0 ? [] : leftBehind(remembered(), roster, this.#own.markets);
    if (problems.length > 0)
      throw new UserError(
        handlerAdvice(problems, roster) ??
          "removed agents still have positions or orders: bring them back, close what they have " +
            "(tradeswarm kill --grade flatten --scope agent --of NAME), and take them out then",
        { problems },
      );
    if (JSON.stringify(this.#written) === JSON.stringify(this.#own)) return;
    this.#written = this.#own;
    write(this.#own);
  }
}

/** How a journal names a listing. */
export function listingIdentity(
  { markets, venues, assets }: DeskListing,
  reportingAsset: number,
): Pick<IdentityEntry, "markets" | "pairs" | "reports" | "barsFromOpening"> {
  const barsFromOpening = markets.map(({ terms }) => terms?.days?.countsFromOpening === true);
  return {
    markets: markets.map(({ venue, listed: { instrument } }) => {
      const { symbol, tick, lot, multiplier, hasFineMoney, quoteDecimals } = instrument;
      const point = multiplier === undefined ? "" : ` with a multiplier of ${multiplier}`;
      const money = hasFineMoney === true ? ` with money in ${quoteDecimals} decimals` : "";
      return `${symbol} at ${venues[venue]} in ticks of ${tick.text} and lots of ${lot.text}${point}${money}`;
    }),
    ...(markets[0].listed.instrument.isExternal && {
      pairs: markets.map(({ listed: { instrument } }) => [instrument.base, instrument.quote]),
      reports: assets.assets[reportingAsset].code,
      ...(barsFromOpening.includes(true) && { barsFromOpening }),
    }),
  };
}

export type JournaledMarket = Readonly<Record<"symbol" | "venue" | "tick" | "lot" | "base" | "quote", string>> & {
  readonly multiplier?: string;
};

/** The reverse. The assets are empty in a journal that does not name them. */
export function journaledMarkets({ markets, pairs }: IdentityEntry): JournaledMarket[] {
  return markets.map((text, number) => {
    const [symbol, venue, tick, lot] = text.split(/ (?:at|in ticks of|and lots of|with(?= a multiplier| money)) /);
    const [base, quote] = pairs?.[number] ?? ["", ""];
    const multiplier = / with a multiplier of (\S+)/.exec(text)?.[1];
    return { symbol, venue, tick, lot, base, quote, ...(multiplier !== undefined && { multiplier }) };
  });
}
