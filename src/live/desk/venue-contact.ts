import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { isAccountShared } from "../../world/scenario/desk-schema.ts";
import type { DeskFolder } from "./desk-folder.ts";
import { readText, replaceFile } from "./desk-folder.ts";
import { fixSettings } from "../../connectors/fix/fix-settings.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { InstrumentDescription } from "../../model/instrument-description.ts";
import { type InstrumentFilters, ORDER_WAYS } from "../../connectors/connector.ts";
import { movedCopy } from "../../loading/code/kept-code.ts";
import { cashAt } from "../../world/scenario/division.ts";
import { isSpotExchange } from "../../world/scenario/exchange-venues.ts";

const FILE = "venues.json";

const contact = z.strictObject({
  desk: z.string(),
  key: z.string(),
  address: z.strictObject({ host: z.string(), port: z.int() }),
  /** With the symbols of what is traded there, in the venue's order. */
  venues: z.array(z.strictObject({ name: z.string(), symbols: z.array(z.string()) })),
});

const leastFilters = z.object({
  symbol: z.string(),
  base: z.string(),
  quote: z.string(),
  tick: z.string(),
  lot: z.string(),
});

const exchange = z.strictObject({
  name: z.string(),
  exchange: z.string(),
  brokerFile: z.string().optional(),
  brokerCopies: z.record(z.string(), z.string()).optional(),
  uncheckedKey: z.boolean().optional(),
  testnet: z.boolean().optional(),
  address: z.string().optional(),
  providers: z.array(z.strictObject({ feed: z.string().optional(), address: z.string().optional() })).optional(),
  keys: z.string().optional(),
  wallet: z.string().optional(),
  fix: fixSettings.optional(),
  orders: z.enum(ORDER_WAYS).optional(),
  isShared: z.boolean().optional(),
  /** Identifies the account on which the desk last traded there. */
  accountDigest: z.string().optional(),
  paper: z
    .strictObject({
      file: z.string(),
      cash: z.record(z.string(), z.string()),
      fees: z.strictObject({ makerFee: z.string(), takerFee: z.string() }).optional(),
      chargesBoughtAsset: z.boolean(),
    })
    .optional(),
  instruments: z.array(
    z.strictObject({
      symbol: z.string(),
      base: z.string(),
      quote: z.string(),
      lot: z.string(),
      tick: z.string().optional(),
      described: z.custom<InstrumentDescription>().optional(),
      sharesOf: z.string().optional(),
      via: z.array(z.strictObject({ token: z.string(), fee: z.number().optional() })).optional(),
      lastListed: z.custom<InstrumentFilters>((value) => leastFilters.safeParse(value).success).optional(),
    }),
  ),
});
const exchangesContact = z.strictObject({ desk: z.string(), exchanges: z.array(exchange) });
const deskContact = contact.or(exchangesContact);

/** A real exchange, and the name under which its keys are found. */
export type ExchangeContact = z.output<typeof exchange>;
export type DeskContact = VenueContact | z.output<typeof exchangesContact>;

/** Addresses and credentials of a desk's venues, for halting the desk from outside. */
export type VenueContact = z.output<typeof contact>;

export function writeContact(folder: DeskFolder, venues: DeskContact): void {
  replaceFile(folder.file(FILE), `${JSON.stringify(venues, undefined, 2)}\n`);
}

/** @throws {UserError} where no desk ever left one, or another version did */
export function readContact(folder: DeskFolder): DeskContact {
  const text = readText(folder.file(FILE));
  if (text === undefined)
    throw new UserError(
      `${folder.path} is no desk's folder: there is no ${FILE}; tradeswarm paper or live makes one below desks/`,
    );
  try {
    const found = deskContact.parse(JSON.parse(text));
    // The folder may have moved.
    for (const { name, paper, brokerCopies = {} } of "exchanges" in found ? found.exchanges : []) {
      if (paper !== undefined) paper.file = paperFile(folder, name);
      for (const [original, copy] of Object.entries(brokerCopies))
        brokerCopies[original] = movedCopy(copy, folder.path);
    }
    return found;
  } catch {
    throw new UserError(`${folder.file(FILE)} cannot be understood; the desk writes it anew when it starts`);
  }
}

/** Like `readContact`, but undefined if the file is missing or unreadable. */
export function findContact(folder: DeskFolder): DeskContact | undefined {
  try {
    return readContact(folder);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return undefined;
  }
}

/** The contact of a scenario's desk. @throws {UserError} if its key is not in the environment */
export function contactOf(scenario: Scenario, desk: string, address: VenueContact["address"]): VenueContact {
  const key = process.env["TRADESWARM_KEY"];
  if (key === undefined)
    throw new UserError(
      `the venue's key of ${desk} is expected in the environment, as TRADESWARM_KEY: tradeswarm serve shows it`,
    );
  const venues = scenario.venues.map(({ name, instruments }) => ({
    name,
    symbols: instruments.map(({ symbol }) => symbol),
  }));
  return { desk, key, address, venues };
}

/** The contact of a desk at real exchanges. @throws {UserError} if a venue names none */
export function exchangeContactOf({ venues, desks }: Scenario, desk: string): z.output<typeof exchangesContact> {
  const isShared = desks.some((spec) => spec.name === desk && isAccountShared(spec));
  const exchanges = venues.map(
    ({
      name,
      exchange: id,
      brokerFile,
      testnet,
      address,
      keys,
      wallet,
      uncheckedKey,
      fix,
      orders,
      providers,
      instruments,
    }) => {
      if (id === undefined)
        throw new UserError(
          `${name} names no exchange: add one to the scenario, or give a served market's address with --venue`,
        );
      return {
        name,
        exchange: id,
        ...(brokerFile !== undefined && { brokerFile }),
        testnet,
        address,
        keys,
        wallet,
        uncheckedKey,
        ...(fix && { fix }),
        ...(orders && { orders }),
        ...(providers && { providers }),
        ...(isShared && { isShared }),
        instruments: instruments.map(({ symbol, base, quote, lot, tick, via, sharesOf, described }) => ({
          symbol,
          base,
          quote,
          lot,
          ...(described && { described }),
          ...(fix && { tick }),
          ...(wallet !== undefined && { tick, via, sharesOf }),
        })),
      };
    },
  );
  return { desk, exchanges };
}

/** The contact of a desk whose accounts at those exchanges are on paper. @throws {UserError} */
export function paperContactOf(
  scenario: Scenario,
  desk: string,
  folder: DeskFolder,
): z.output<typeof exchangesContact> {
  const own = scenario.desks.find(({ name }) => name === desk);
  const exchanges = exchangeContactOf(scenario, desk).exchanges.map((spec, venue) => {
    if (spec.wallet !== undefined)
      throw new UserError(`${spec.name} is a pool, which has no paper accounts: start it with tradeswarm paper`);
    const { ofExchange, makerBps, takerBps } = scenario.venues[venue].fees;
    const [makerFee, takerFee] = [makerBps, takerBps].map((bps) => (bps / 10_000).toFixed(6));
    const fees = ofExchange === true ? undefined : { makerFee, takerFee };
    const cash =
      own === undefined ? {} : { ...(isSpotExchange(spec.exchange) && own.holds), ...cashAt(scenario, own, venue) };
    const chargesBoughtAsset = spec.brokerFile === undefined && /binance|^local|okx|bybit/.test(spec.exchange);
    return { ...spec, paper: { file: paperFile(folder, spec.name), cash, fees, chargesBoughtAsset } };
  });
  return { desk, exchanges };
}

function paperFile(folder: DeskFolder, venue: string): string {
  return folder.file(`paper-${venue}.db`);
}

/** Whether the folder's desk last traded at exchanges, and how. */
export function exchangeModeOf(folder: DeskFolder): "live" | "paper" | undefined {
  const found = findContact(folder);
  if (found === undefined || !("exchanges" in found)) return undefined;
  return found.exchanges.every(({ paper }) => paper !== undefined) ? "paper" : "live";
}

/** A simulated market would replace the journal, and the contact that `kill` needs. @throws {UserError} */
export function refuseExchangeFolder(folder: DeskFolder, flag: string): void {
  const mode = exchangeModeOf(folder);
  if (mode === "paper")
    throw new UserError(
      `${folder.path} holds a paper account at an exchange: name another folder with ${flag}, or put it aside with paper --fresh`,
    );
  if (mode === "live")
    throw new UserError(`${folder.path} belongs to a desk at a real exchange: name another folder with ${flag}`);
}
