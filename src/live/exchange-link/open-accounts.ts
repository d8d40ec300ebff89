import { assert } from "../../core/assert.ts";
import { printable } from "../../core/printable.ts";
import type { ExchangeSpec } from "../../connectors/connector.ts";
import { assumedFeeLines } from "../../connectors/remote/fee-rates.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { accountGaps } from "./account-gaps.ts";
import { accessExchange, checkAccount, type CheckedAccount, type ExchangeAccess } from "./exchange-access.ts";
import { exchangeText } from "./exchange-text.ts";
import { ExchangeDown } from "./exchange-wait.ts";
import { lastStartFor, lateAccount } from "./late-account.ts";

export interface ExchangeDeskOptions {
  readonly scenario: Scenario;
  readonly name: string;
  readonly folder: DeskFolder;
  /** Whether its accounts are kept in its folder, and no order goes to an exchange. */
  readonly isPaper?: boolean | undefined;
  readonly isWatched?: boolean | undefined;
  readonly takesOver?: boolean | undefined;
  /** Whether a lease decides which of two hosts trades. */
  readonly hasSecondHost?: boolean | undefined;
  readonly log: (text: string) => void;
}

interface Opening {
  /** By venue's name: the exchanges that this start has already found down. */
  readonly down: ReadonlyMap<string, ExchangeDown>;
  readonly announce: (text: string) => void;
}

interface OpenedAccounts {
  /** By venue. */
  readonly accounts: readonly CheckedAccount[];
  /** The journal's market, if some of the accounts are late. */
  readonly keptMarket: string | undefined;
}

/**
 * Checks and announces a desk's accounts. A desk that has traded starts with those that answer.
 * @throws {ExchangeDown} if none does, or the desk cannot do without the others
 * @throws {UserError} if an account is unfit
 */
export async function openAccounts(
  specs: readonly ExchangeSpec[],
  options: ExchangeDeskOptions,
  { down, announce }: Opening,
): Promise<OpenedAccounts> {
  const { scenario, name, folder, isPaper = false, takesOver = false, log } = options;
  const accesses: ExchangeAccess[] = [];
  for (const spec of specs) accesses.push(await accessExchange(spec));
  const checks = await Promise.allSettled(
    accesses.map(async (access, venue) => {
      const failure = down.get(access.spec.name);
      if (failure !== undefined) throw failure;
      return await checkAccount(access, scenario.venues[venue].instruments);
    }),
  );
  const checked = checks.map((check) => (check.status === "fulfilled" ? check.value : undefined));
  const failures = checks.flatMap((check): unknown[] => (check.status === "rejected" ? [check.reason] : []));
  const refusal = failures.find((failure) => !(failure instanceof ExchangeDown));
  const mayGoOn = failures.length > 0 && refusal === undefined && !takesOver;
  const last = mayGoOn ? lastStartFor(folder, accesses, checked) : undefined;
  if (failures.length > 0 && last === undefined) {
    for (const account of checked) await account?.connector.close();
    throw refusal ?? failures[0];
  }

  const accounts = checks.map((check, venue) => {
    const { spec } = accesses[venue];
    if (check.status === "rejected") {
      assert(last !== undefined && check.reason instanceof ExchangeDown, "any other failure has ended the start");
      const { message, retryAfterMs } = check.reason;
      announce(`${name} starts without ${spec.name}, which joins once it answers: ${message}`);
      const known = { market: last.market, digest: last.digests[venue], retryAfterMs };
      return lateAccount(accesses[venue], scenario.venues[venue].instruments, known);
    }
    const { facts } = check.value;
    announce(`${name} trades ${isPaper ? "on paper" : "LIVE"} at ${exchangeText(spec, facts.account)}`);
    for (const text of accountNotes(check.value, options)) announce(text);
    const remedy = isPaper ? "--fee and --maker-fee, or a venue's fees, replace them" : "fills bring the real ones";
    for (const line of assumedFeeLines(facts.instruments)) log(`${spec.name}: ${line}; ${remedy}`);
    return check.value;
  });
  return { accounts, keptMarket: last?.market };
}

/** What a desk's owner must know about one of its accounts. */
export function accountNotes(account: CheckedAccount, options: ExchangeDeskOptions): string[] {
  const { spec, facts } = account;
  const { deadManSwitch } = options.scenario.desks.find((desk) => desk.name === options.name) ?? {};
  return [
    ...(facts.caveats ?? []).map((caveat) => `${spec.name}: ${caveat}`),
    ...facts.instruments.flatMap(({ symbol, haltedAs }) =>
      haltedAs === undefined ? [] : `${spec.name}: ${symbol} does not trade: ${printable(haltedAs)}`,
    ),
    ...(options.isPaper === true ? [] : accountGaps(account, { ...options, deadManSwitch })),
  ];
}
