import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { IdentityEntry } from "../model/entries/identity-entry.ts";
import { type Commitment, commitmentsOf, refusalOf } from "./left-behind.ts";
import type { DeskListing } from "../model/listing.ts";
import type { Roster } from "../model/roster.ts";

/** An exchange's lists may be late, so a position counts as held only after this time. */
const LOOK_NS = 5 * NS_PER_SECOND;
const PATIENCE_NS = 30 * NS_PER_SECOND;

export interface DeskIdentityOptions {
  readonly roster: Roster;
  readonly listing: DeskListing;
  /** The first market's quote asset if left out. */
  readonly reportingAsset?: number;
  /** The desk's durable state. */
  readonly remembered: () => Iterable<DeskEntry>;
  /** Whether it trades at real exchanges, where a stop or a person may have closed a position while the desk was away. */
  readonly followsAccounts?: boolean;
  /** The desk's folder, for the command in a refusal. */
  readonly folder?: string | undefined;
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
  #removals: { sinceNs: Nanos | undefined } | undefined;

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

  /** Whether removed agents have something in the journal, and their exchange has yet to tell what has become of it. */
  get awaitsRemovals(): boolean {
    return this.#removals !== undefined;
  }

  /** @throws {UserError} if removed agents still have positions or orders, and no exchange can have closed them */
  takeOver(): void {
    const { write, followsAccounts } = this.#options;
    const left = this.#leftBehind();
    if (left.length > 0 && followsAccounts !== true) throw refusalOf(left, this.#options);
    if (left.length > 0) this.#removals = { sinceNs: undefined };
    if (JSON.stringify(this.#written) === JSON.stringify(this.#own)) return;
    this.#written = this.#own;
    write(this.#own);
  }

  /**
   * Lets removed agents go once the account's fills have closed what they had. Call it at intervals.
   * @throws {UserError} if the account still has it, or does not answer
   */
  confirmRemovals(nowNs: Nanos, isInDoubt: (left: Commitment) => boolean): void {
    if (this.#removals === undefined) return;
    const waitedNs = nowNs - (this.#removals.sinceNs ??= nowNs);
    const left = this.#leftBehind();
    if (left.length === 0) this.#removals = undefined;
    if (left.length === 0 || waitedNs < LOOK_NS) return;
    if (!left.some(isInDoubt)) throw refusalOf(left, this.#options);
    if (waitedNs >= PATIENCE_NS)
      throw refusalOf(left, this.#options, "the exchange has not confirmed what it holds, and by the journal ");
  }

  #leftBehind(): readonly Commitment[] {
    const { roster, remembered } = this.#options;
    if (roster.former.size === 0) return [];
    return commitmentsOf(remembered(), journaledMarkets(this.#own)).filter(({ agent }) => roster.former.has(agent));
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
