import type { DatabaseSync, StatementSync } from "node:sqlite";

/** A journal keeps this format for as long as the first release could continue it. */
export const JOURNAL_FORMAT = 3;
export const JOURNAL_FORMAT_MAX = 15;
/** From this format on, a journal's last entries may be only in its tail. */
export const FORMAT_WITH_TAIL = 15;

/** A version that reads only format 3 would skip any other kind of entry, and trade without it. Never add to this. */
const KINDS_OF_FORMAT_3: ReadonlySet<string> = new Set(
  `accountCharged accountOpened accountSettled accountTakenOver balanceTaken balancesKept cancelWanted contingentEnded
  contingentHeld contingentTrailed contingentTriggered deskOpened drawdownForgiven equityMarked expensesKept fillBooked
  fillClaimed fillFinalized fillQuarantined fillReverted fillUnconfirmed hashed intentsKept killEngaged killReleased
  knownOrderKept limitsChanged marketIngested orderAdopted orderClosed orderKept orderPlaced orderRetried ordersForgotten
  parentCanceled parentEnded parentHeld parentsCounted paymentsKept positionKept positionTaken positionTransferred
  provisionalKept quarantineKept replaceEnded replaceWanted reserveChanged riskKept scoreKept strategySwitched`.split(
    /\s+/,
  ),
);
const KIND = /^\{"kind":"(\w+)"/;
/** Nor does it know a resting stop, or profit in a market that is gone. */
const LATER_FIELD = /"(?:stop|delisted)":[[{]/;
/** A position's plan of exits, a strategy's trades and orders, or an entry order that has carried its stop, in any line of an entry. */
const OF_FORMAT_6 = /^\{"kind":"positionPlanned"|"joins":"|"trades":\{"open"|"(?:carriedBy|earlierLots)":\d/m;
/** Somebody else's trade on a shared account, a holding's last price, a loss limit as a share, or a halt that has ended by itself. */
const OF_FORMAT_7 = /"isOfOthers":true|"limit":"\w+ShareMax"|"lastPrices":\[|^\{"kind":"recoveriesKept"/m;
/** Rows of the user's own data. */
const OF_FORMAT_8 = /^\{"kind":"ownDataKept"/m;
/** An order that waits for a close, which an older reader would send at once, or bars that count from a market's opening. */
const OF_FORMAT_9 = /"heldSinceMs":\d|"barsFromOpening":\[/;
/** The money of a swarm's members. It comes before any other entry that only a swarm has. */
const OF_FORMAT_10 = /^\{"kind":"capitalKept"/m;
/** A rule of `agent.hedge`, or money by venue. An older reader would close one leg without the other, or pool the money. */
const OF_FORMAT_11 = /^\{"kind":(?:"hedgeKept"|"paymentsKept".*"receivedAt":|"capitalKept".*"place":)/m;
/** Coins of `holds`. An older reader would leave the house short of them. */
const OF_FORMAT_12 = /^\{"kind":(?:"holdsKept"|"positionTransferred","cause":"holds")/m;
/** Texts of the user's own data. */
const OF_FORMAT_13 = /^\{"kind":"ownTextsKept"/m;
/** Funding between members, or a hedge of another size than 1. An older reader would skip the one, and hedge the other one to one. */
const OF_FORMAT_14 = /^\{"kind":(?:"fundingOffset"|"hedgeKept".*"size":(?!1[,}]))/m;
/** Orders that leave ahead of the disk. An older reader would know neither the tail, nor what to ask for after a power cut. */
const OF_FORMAT_15 = /^\{"kind":"(?:aheadGranted|lostWindowsKept)"/m;
/** A reader that skips these loses no order, position or money, so they do not stand in the way of a rollback. */
const SKIPPABLE: ReadonlySet<string> = new Set(["signalPooled", "signalsKept", "pastHoldingsKept", "tradesKept"]);

/** Prepared once, since each order of a strategy waits for one. */
const FORMAT_QUERIES = new WeakMap<DatabaseSync, StatementSync>();

/**
 * An entry of several lines holds a desk's whole state under another listing, and replaces all before it. Unlike a
 * checkpoint it is part of the chain, so no follower or replica can miss it.
 */
export function isRestatement(body: string): boolean {
  return body.includes("\n");
}

/** Raises the format if an entry needs that. Call it in the transaction that writes the entry. */
export function raiseFormatFor(database: DatabaseSync, body: string): void {
  const format = formatFor(body);
  if (format === JOURNAL_FORMAT) return;
  const query = FORMAT_QUERIES.get(database) ?? database.prepare("PRAGMA user_version");
  FORMAT_QUERIES.set(database, query);
  if (Number(query.get()?.["user_version"]) < format) database.exec(`PRAGMA user_version = ${format}`);
}

function formatFor(body: string): number {
  if (OF_FORMAT_15.test(body)) return FORMAT_WITH_TAIL;
  if (OF_FORMAT_14.test(body)) return 14;
  if (OF_FORMAT_13.test(body)) return 13;
  if (OF_FORMAT_12.test(body)) return 12;
  if (OF_FORMAT_11.test(body)) return 11;
  if (OF_FORMAT_10.test(body)) return 10;
  if (OF_FORMAT_9.test(body)) return 9;
  if (OF_FORMAT_8.test(body)) return 8;
  if (OF_FORMAT_7.test(body)) return 7;
  if (OF_FORMAT_6.test(body)) return 6;
  const kind = KIND.exec(body)?.[1];
  if (kind === "sessionKept") return 5;
  if (isRestatement(body)) return 4;
  if (kind !== undefined && SKIPPABLE.has(kind)) return JOURNAL_FORMAT;
  const isKnownKind = kind === undefined || KINDS_OF_FORMAT_3.has(kind);
  return isKnownKind && !LATER_FIELD.test(body) ? JOURNAL_FORMAT : 4;
}
