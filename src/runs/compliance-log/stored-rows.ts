// The log of a simulation past its last matching hash, of what the run has stored.
import { globSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { RECORD_WORDS } from "../../core/hash.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { Market } from "../../agents/market.ts";
import { CommandWord, EVERY_INSTRUMENT } from "../../model/command.ts";
import type { Listed } from "../../model/listing.ts";
import { RecordKind, recordKindName } from "../../model/record.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { EntryKind } from "../../store/journal/entry-kind.ts";
import { openJournal } from "../../store/journal/recovery.ts";
import { agentNamesOf, groupsOf } from "../../world/scenario/groups.ts";
import { originMsOf } from "../../world/scenario/origin-of.ts";
import type { World } from "../../world/world.ts";
import { accountNames } from "../../results/events/account-names.ts";
import { decodeRecord, hasInstrument } from "../../results/events/record-decoder.ts";
import type { EventDraft, RunEventKind } from "../../results/events/run-event.ts";
import { type StoredRow, storedTable } from "../../results/kinds/stored-table.ts";
import { type FillRow, RESULT_FILES } from "../../results/summary/session-results.ts";
import { decimalText } from "./decimal-text.ts";
import type { LoggedFills } from "./logged-fills.ts";

/** A row that no replay has made. */
export interface StoredEvent {
  readonly timeNs: number;
  readonly kind: RunEventKind;
  readonly fields: EventDraft;
  /** The instrument that its amounts are of, unless they are text. */
  readonly listed?: Listed | undefined;
  /** Where it may have happened. Neither the journal nor fills.csv always names the venue. */
  readonly places: readonly Place[];
}

interface Place {
  readonly venue: string;
  readonly instrument?: string | undefined;
  readonly allInstruments?: true | undefined;
}

export interface StoredRun {
  readonly journal: string;
  readonly folder: string;
  /** It gives the names and the grids, and need not have run. */
  readonly world: World;
  /** The journal's entries up to this one are in the log already, as are the `logged` fills. */
  readonly afterSequence: number;
  readonly logged: LoggedFills;
}

/** The journal's commands and the rows of fills.csv that the log still lacks, in order of time. @throws {UserError} */
export function* storedEvents(run: StoredRun): Generator<StoredEvent> {
  const fills = storedFills(run);
  let next = 0;
  for (const command of storedCommands(run)) {
    // A fill's time is cut to the millisecond, so it follows the commands of that millisecond, which may have caused it.
    while (next < fills.length && fills[next].timeNs + NS_PER_MILLISECOND <= command.timeNs) yield fills[next++];
    yield command;
  }
  yield* fills.slice(next);
}

function* storedCommands({ journal, world, afterSequence }: StoredRun): Generator<StoredEvent> {
  const names = accountNames(world);
  const venuesOfAccounts = venuesByAccount(world);
  const words = new Int32Array(RECORD_WORDS);
  const doubles = new Float64Array(words.buffer);
  const { reader } = openJournal(journal);
  try {
    while (reader.advance()) {
      if (reader.entryKind !== EntryKind.command || reader.sequence <= afterSequence) continue;
      words.set(reader.words.subarray(reader.at, reader.at + RECORD_WORDS));
      const hasOwner = words[CommandWord.kind] !== RecordKind.phaseChanged;
      const venue = hasOwner ? venuesOfAccounts.get(words[CommandWord.owner]) : undefined;
      const { places, listed } = placesOf(words, venue, world);
      const fields: EventDraft = { ...sharedBy(places), basis: "journal" };
      decodeRecord(fields, { words, doubles, at: 0, listed, names });
      const kind = recordKindName(words[CommandWord.kind]) as RunEventKind;
      yield { timeNs: reader.timeNs, kind, fields, listed, places };
    }
  } finally {
    reader.close();
  }
}

/** The accounts that trade at one venue only. Those of agents without a desk are open at all of them. */
function venuesByAccount({ desks, sessions, driven, venues, markets }: World): Map<number, string> {
  const byAccount = new Map<number, string>();
  for (const { accounts } of desks)
    for (const [venue, account] of accounts.entries()) byAccount.set(account, venues[venue].venue.name);
  for (const { account, venue } of sessions) byAccount.set(account, venue);
  for (const { accounts, market } of driven)
    for (const account of [accounts.maker, accounts.taker]) byAccount.set(account, markets[market].venue);
  return byAccount;
}

/** A command has the number of its instrument at its venue. Its amounts are known if all venues in question have the same grids. */
function placesOf(words: Int32Array, known: string | undefined, world: World): Pick<StoredEvent, "places" | "listed"> {
  const venues = world.venues.map(({ venue }) => venue).filter(({ name }) => known === undefined || name === known);
  const index = hasInstrument(words[CommandWord.kind]) ? words[CommandWord.instrument] : undefined;
  const listing = index === undefined ? [] : venues.filter(({ listed }) => index in listed);
  if (index === undefined || listing.length === 0)
    return {
      places: venues.map(({ name }) => ({ venue: name, allInstruments: index === EVERY_INSTRUMENT || undefined })),
    };
  const all = listing.map(({ listed }) => listed[index]);
  const grids = new Set(all.map(({ instrument: { tick, lot, quote } }) => `${tick.text} ${lot.text} ${quote}`));
  return {
    places: listing.map(({ name }, at) => ({ venue: name, instrument: all[at].instrument.symbol })),
    listed: grids.size === 1 ? all[0] : undefined,
  };
}

/** The columns in which all places agree. */
function sharedBy(places: readonly Place[]): EventDraft {
  const shared = (name: "venue" | "instrument"): string | undefined =>
    places.every((place) => place[name] === places[0][name]) ? places.at(0)?.[name] : undefined;
  return { venue: shared("venue"), instrument: shared("instrument") };
}

function storedFills({ folder, world, logged }: StoredRun): StoredEvent[] {
  const { scenario, markets } = world;
  const { recorded } = scenario;
  const rows = storedTable(folder, "fills.csv");
  const startMs = startMsOf(folder, world, Date.parse(rows.at(0)?.["time"] ?? ""));
  const deskOf = new Map(groupsOf(scenario).flatMap(({ spec }) => agentNamesOf(spec).map((name) => [name, spec.desk])));
  return rows.flatMap((row, at): StoredEvent[] => {
    const { agent = "", instrument = "", side = "", liquidity } = row;
    const [qty, price, fee] = [row["qty"], row["price"], row["fee"]].map((cell) => Number(cell));
    const timeMs = Date.parse(row["time"] ?? "");
    if (![timeMs, qty, price, fee].every((value) => Number.isFinite(value)))
      throw new UserError(`${folder}: fills.csv is damaged in line ${at + 2}`);
    if (logged.take({ agent, instrument, side, qty })) return [];

    const desk = deskOf.get(agent);
    const places = markets
      .filter((market) => isMarketOf(row, market))
      .map(({ venue, symbol }) => ({ venue, instrument: symbol }));
    const fields = {
      ...sharedBy(places),
      instrument,
      agent: desk ?? agent,
      by: desk === undefined ? undefined : agent,
      side,
      qty: decimalText(qty),
      price: decimalText(price),
      fee: decimalText(fee),
      liquidity: liquidity || undefined,
      basis: "fills",
    };
    const timeNs = Math.max(0, Math.round(((timeMs - startMs) * NS_PER_MILLISECOND) / (recorded?.speed ?? 1)));
    return [{ timeNs, kind: "fill", fields, places }];
  });
}

/** The time of fills.csv at which the run began. */
function startMsOf(folder: string, { scenario, endNs }: World, firstFillMs: number): number {
  const { recorded } = scenario;
  const startMs = recorded?.startsAt === undefined ? originMsOf(scenario) : Date.parse(recorded.startsAt);
  if (Math.abs(firstFillMs - startMs) <= endNs / NS_PER_MILLISECOND) return startMs;

  // The first paper runs dated their fills by the wall clock. Their desks have the same fills in the market's time.
  const timesNs = globSync(`desks/*/${RESULT_FILES.fills}`, { cwd: folder }).flatMap((file) => {
    const [firstLine] = boundedFile(join(folder, file), BytesMax.table).toString().split("\n", 1);
    return firstLine.endsWith("}") ? (JSON.parse(firstLine) as FillRow).timeNs : [];
  });
  return timesNs.length === 0 ? startMs : firstFillMs - Math.floor(Math.min(...timesNs) / NS_PER_MILLISECOND);
}

function isMarketOf({ instrument, venue }: StoredRow, market: Market): boolean {
  return market.symbol === instrument && (venue === undefined || market.venue === venue);
}
