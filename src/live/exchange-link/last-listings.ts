import { parseExactJson } from "../../core/exact-json.ts";
import { type JournaledMarket, journaledMarkets } from "../../desk/journal/desk-identity.ts";
import type { IdentityEntry } from "../../desk/model/entries/identity-entry.ts";
import { lastOfKind } from "../../store/desk-journal/journal-database.ts";
import type { ExchangeSpec, InstrumentFilters } from "../../connectors/connector.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { type ExchangeContact, findContact } from "../desk/venue-contact.ts";
import { readJournal } from "./exchange-journal.ts";
import { kindOfName } from "../../model/venue-kind.ts";

/** Adds their last filters to those symbols that a folder's desk has had at the same exchange. */
export function withLastListings<Spec extends ExchangeSpec>(spec: Spec, folder: DeskFolder | undefined): Spec {
  const contact = folder && findContact(folder);
  if (folder === undefined || contact === undefined || !("exchanges" in contact)) return spec;
  const known = contact.exchanges
    .filter(({ exchange, testnet = false }) => exchange === spec.exchange && testnet === (spec.testnet ?? false))
    .flatMap((earlier) => lastListingOf(earlier, folder));
  const instruments = spec.instruments.map((instrument) => ({
    ...instrument,
    lastListed: known.find(({ symbol }) => symbol === instrument.symbol) ?? instrument.lastListed,
  }));
  return { ...spec, instruments };
}

/** The last filters of all of its instruments; undefined if one is new. A pool has none. */
export function lastFiltersOf({ instruments, wallet }: ExchangeSpec): InstrumentFilters[] | undefined {
  const filters = instruments.flatMap(({ lastListed }) => lastListed ?? []);
  return wallet === undefined && filters.length === instruments.length ? filters : undefined;
}

function lastListingOf({ name, exchange, instruments }: ExchangeContact, folder: DeskFolder): InstrumentFilters[] {
  const kept = instruments.flatMap(({ lastListed }) => lastListed ?? []);
  if (kept.length > 0) return kept;
  // Earlier releases kept no filters.
  const markets = marketsIn(folder).filter(({ venue }) => venue === name);
  return instruments.flatMap(({ symbol, base, quote }): InstrumentFilters[] => {
    const market = markets.find((each) => each.symbol === symbol);
    if (market === undefined) return [];
    const { tick, lot, multiplier } = market;
    const isContract = multiplier !== undefined || kindOfName(exchange) === "contract";
    // Without `stops` the desk would cancel one that still rests.
    return [{ symbol, base, quote, tick, lot, multiplier, isContract, stops: "alone" }];
  });
}

/** None if the journal cannot be read, which a start reports by itself. */
function marketsIn(folder: DeskFolder): JournaledMarket[] {
  try {
    const identity = readJournal(folder, (database) => lastOfKind(database, "deskOpened"));
    return identity === undefined ? [] : journaledMarkets(parseExactJson(identity) as IdentityEntry);
  } catch {
    return [];
  }
}
