import { UserError } from "../../core/errors.ts";
import { journaledMarkets } from "../../desk/journal/desk-identity.ts";
import { ListingChange } from "../../desk-host/relisting/listing-change.ts";
import { relisted } from "../../desk-host/relisting/relisted.ts";
import type { DeskEntry } from "../../desk/model/entries/desk-entry.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { reportsOf } from "../scenario/check-desks.ts";
import type { Scenario } from "../scenario/schema.ts";
import { vacantDesk } from "./standalone-desk.ts";

/**
 * A desk without agents that can follow a journal of other instruments than the scenario's.
 * @param opened the journal's identity, with its `pairs`
 * @throws {UserError} if the venues or the reporting asset have changed
 */
export function earlierDesk(scenario: Scenario, { name, options }: Desk, opened: IdentityEntry): Desk {
  const markets = journaledMarkets(opened);
  const [before, now] = [[...new Set(markets.map(({ venue }) => venue))], options.listing.venues].map((names) =>
    names.join(", "),
  );
  if (before !== now) throw new UserError(`venues: expected ${before} as in the journal, found ${now}`);
  const venues = scenario.venues.map((venue) => ({
    ...venue,
    instruments: markets
      .filter((market) => market.venue === venue.name)
      .map((market) => ({ ...market, rules: venue.instruments[0].rules, isExternal: true })),
  }));
  const isKnown = (symbol: string): boolean => markets.some((market) => market.symbol === symbol);
  const desks = scenario.desks
    .filter((spec) => spec.name === name)
    .map((spec) => {
      const reports = opened.reports ?? spec.reports ?? markets[0].quote;
      if (reports !== reportsOf(scenario, spec))
        throw new UserError(`${name} has counted its losses in ${reports}: give the desk \`reports: ${reports}\``);
      const { monitor } = spec;
      return {
        ...spec,
        reports,
        credit: {},
        limits: [],
        monitor: {
          ...monitor,
          breakers: monitor.breakers.filter(({ scope, of }) => scope !== "instrument" || isKnown(of)),
          volatilityHalts: monitor.volatilityHalts.filter(({ instrument }) => isKnown(instrument)),
        },
      };
    });
  return vacantDesk({ ...scenario, venues, desks }, { name, journal: options.journal });
}

export interface CarryOver {
  readonly from: Desk;
  readonly to: Desk;
  readonly opened: IdentityEntry;
  /** Whether to adopt the accounts' balances even if the markets are the same. */
  readonly reopens: boolean;
  readonly log: (text: string) => void;
}

/** What one desk remembers, in the terms of another. @throws {UserError} if a position or an order would be lost */
export function carriedOver({ from, to, opened, reopens, log }: CarryOver): DeskEntry[] {
  const change = new ListingChange({ from: from.options.listing, to: to.options.listing });
  const entries = relisted({
    change,
    entries: [...from.memory.entries()],
    identity: opened,
    reportingAsset: from.options.reportingAsset,
    reopens: reopens || change.hasOtherMarkets,
    folder: to.options.folder,
    log,
  });
  for (const { number, listed } of change.from.markets)
    if (change.markets[number] === undefined) log(`${listed.instrument.symbol} is removed`);
  for (const { number, listed } of change.to.markets) {
    const { symbol, tick, lot } = listed.instrument;
    const moved = change.markets.find((each) => each?.number === number);
    if (moved === undefined) log(`${symbol} is added`);
    else if (moved.ticks * moved.lots > 1)
      log(
        `${symbol} now counts in ticks of ${tick.text} and lots of ${lot.text}. Positions and stops are converted; check what the scenario gives in ticks or lots`,
      );
  }
  return entries;
}
