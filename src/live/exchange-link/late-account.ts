import { UserError } from "../../core/errors.ts";
import type { InstrumentSpec } from "../../model/instrument.ts";
import { type AccountFacts, type Connector, ConnectorError } from "../../connectors/connector.ts";
import { withMethods } from "../../connectors/connector-methods.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { findContact } from "../desk/venue-contact.ts";
import { marketOf } from "../../store/desk-journal/journal-database.ts";
import { type CheckedAccount, type ExchangeAccess, factsOfFitAccount, type LateAccount } from "./exchange-access.ts";
import { accountDigestIn, readJournal } from "./exchange-journal.ts";
import { lastFiltersOf } from "./last-listings.ts";

const RETRY_MS = 1_000;
/** All that a connector asks of an account. None of it may reach one that has not been recognized. */
const REQUESTS = [
  "synchronize",
  "describe",
  "filters",
  "band",
  "movements",
  "listen",
  "submit",
  "cancel",
  "move",
  "cancelAll",
  "order",
  "openOrders",
  "allOpenOrders",
  "fills",
  "holdings",
  "funding",
  "otherIncome",
  "liquidationCharges",
  "feePrices",
  "armDeadMan",
] as const satisfies readonly (keyof Connector)[];

/** The failure of a request that has not left, because its account has yet to join. */
export class NotJoined extends ConnectorError {
  constructor() {
    super("limited", "it has not answered since the desk's start", { retryAfterMs: RETRY_MS });
  }
}

/** What a desk's last start has noted of its accounts. */
export interface LastStart {
  /** See `BoundJournal`. */
  readonly market: string;
  /** By venue: see `accountDigestIn`. */
  readonly digests: readonly string[];
}

/**
 * Whether a desk can go on with some of its exchanges alone. For that it must recognize each account by itself, and know the
 * instruments of those that are silent.
 * @param accounts by venue; undefined where the exchange does not answer
 */
export function lastStartFor(
  folder: DeskFolder,
  accesses: readonly ExchangeAccess[],
  accounts: readonly (CheckedAccount | undefined)[],
): LastStart | undefined {
  const contact = findContact(folder);
  const known = contact !== undefined && "exchanges" in contact ? contact.exchanges : [];
  if (known.length !== accesses.length || accounts.every((account) => account === undefined)) return undefined;
  const market = marketIn(folder);
  const digests = known.flatMap(({ accountDigest }) => accountDigest ?? []);
  if (market === undefined || digests.length < known.length) return undefined;
  const isKnown = ({ spec }: ExchangeAccess, venue: number): boolean => {
    const account = accounts[venue];
    if (account !== undefined) return accountDigestIn(market, account) === digests[venue];
    const isSame = spec.name === known[venue].name && spec.exchange === known[venue].exchange;
    return isSame && lastFiltersOf(spec) !== undefined;
  };
  return accesses.every(isKnown) ? { market, digests } : undefined;
}

function marketIn(folder: DeskFolder): string | undefined {
  try {
    return readJournal(folder, marketOf);
  } catch {
    // A start with all of its exchanges says what is wrong with the journal.
    return undefined;
  }
}

/** An account whose exchange was silent at the desk's start. It has its last known instruments, and sends nothing until it has joined. */
export function lateAccount(
  access: ExchangeAccess,
  instruments: readonly InstrumentSpec[],
  { market, digest, retryAfterMs }: Omit<LateAccount, "join"> & { readonly market: string },
): CheckedAccount {
  const connector = access.connect();
  let hasJoined = false;
  const guarded = REQUESTS.flatMap((name) => {
    const request = (connector[name] as ((...args: unknown[]) => Promise<unknown>) | undefined)?.bind(connector);
    if (request === undefined) return [];
    return [[name, (...args: unknown[]) => (hasJoined ? request(...args) : Promise.reject(new NotJoined()))]];
  });
  const join = async (): Promise<AccountFacts> => {
    const facts = await factsOfFitAccount(connector, instruments);
    if (accountDigestIn(market, { spec: access.spec, facts }) !== digest)
      throw new UserError("the key is of another account than the desk's journal: check the keys");
    hasJoined = true;
    return facts;
  };
  return {
    ...access,
    connector: withMethods(connector, Object.fromEntries(guarded) as Partial<Connector>),
    facts: { account: "", withdrawalRights: [], instruments: lastFiltersOf(access.spec) ?? [] },
    late: { digest, retryAfterMs, join },
  };
}
