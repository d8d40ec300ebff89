import type { Units } from "../../core/units.ts";
import type { Kernel } from "../../kernel/kernel.ts";
import type { Ledger } from "../../market/ledger.ts";
import type { AssetTable } from "../../model/listing.ts";
import { Relay } from "../../connectors/remote/relay.ts";
import type { VenueActor } from "../../venues/simulated/venue-actor.ts";
import { wholeUnits } from "../scenario/amounts.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";
import { agentNameOf } from "../scenario/groups.ts";
import type { PeerRouter } from "../../agents/peers/peer-router.ts";
import { PeerGateway } from "../peers.ts";
import { MARGIN_CREDIT_UNITS, marginedAssets } from "../scenario/described-instruments.ts";
import { reportsOf } from "../scenario/check-desks.ts";
import type { Scenario } from "../scenario/schema.ts";
import { cashAt } from "../scenario/division.ts";

/** The parts of a run that hold a desk's money. */
export interface AccountSurroundings {
  readonly scenario: Scenario;
  readonly venues: readonly VenueActor[];
  readonly assets: AssetTable;
  readonly ledger: Ledger;
}

/** A standalone desk's session at one venue, which sees it as an ordinary actor. */
export interface DeskSession {
  readonly desk: string;
  readonly venue: string;
  readonly actor: number;
  readonly account: number;
  readonly relay: Relay;
  /** Peer messages use the session with the first venue. */
  readonly gateway: PeerGateway;
}

/**
 * Opens the desk's account at each venue, with the scenario's holdings.
 * @param actorOf the actor that trades on it at a venue
 * @returns the accounts, by venue
 */
export function openDeskAccounts(
  spec: DeskSpec,
  { scenario, venues, assets, ledger }: AccountSurroundings,
  actorOf: (venue: number) => number,
): readonly number[] {
  return venues.map((venue, number) => {
    const account = ledger.openAccount();
    // An account holds only assets that its venue knows.
    const isKnown = (asset: number): boolean =>
      venue.venue.listed.some(({ baseAsset, quoteAsset }) => baseAsset === asset || quoteAsset === asset);
    for (const [asset, units] of amountsOf(cashAt(scenario, spec, number), assets))
      if (isKnown(asset)) ledger.deposit(account, asset, units);
    for (const [asset, units] of creditOf(spec, scenario, assets)) ledger.grantCredit(account, asset, units);
    venue.admit(actorOf(number), account);
    venue.keepHistory(account);
    if (spec.cancelOnDisconnect) venue.venue.cancelOnDisconnect(account);
    return account;
  });
}

/** Lets a desk that runs elsewhere trade here. Its sessions are numbered by venue, and stand where the desk does. */
export function openSessions(
  spec: DeskSpec,
  world: AccountSurroundings & { readonly kernel: Kernel; readonly peers: PeerRouter },
): readonly DeskSession[] {
  const relays = world.venues.map(({ venue }) => new Relay(venue.name));
  const gateways = relays.map((relay) => new PeerGateway(world.peers, relay));
  const actors = gateways.map((gateway, venue) => world.kernel.add(agentNameOf(spec.name, venue + 1), gateway));
  const accounts = openDeskAccounts(spec, world, (venue) => actors[venue]);
  return relays.map((relay, number) => {
    const { venue } = world.venues[number];
    venue.nameOwner(accounts[number], spec.name);
    return {
      desk: spec.name,
      venue: venue.name,
      actor: actors[number],
      account: accounts[number],
      relay,
      gateway: gateways[number],
    };
  });
}

/** By asset: how far below 0 a desk's account at each venue may go. */
export function creditOf(spec: DeskSpec, scenario: Scenario, assets: AssetTable): ReadonlyMap<number, Units> {
  const share = Math.floor(MARGIN_CREDIT_UNITS / (scenario.desks.length * scenario.venues.length));
  const lent = Array.from(marginedAssets(scenario), (code) => [assets.indexOf(code), share] as const);
  return new Map([...amountsOf(spec.credit, assets), ...lent]);
}

/** Where venues lend for margins, only a budget holds a desk to its own cash. */
export function budgetOf(spec: DeskSpec, scenario: Scenario): number | undefined {
  if (marginedAssets(scenario).size === 0) return spec.budget;
  const code = reportsOf(scenario, spec);
  const funded = scenario.venues.filter(({ instruments }) =>
    instruments.some(({ base, quote }) => base === code || quote === code),
  );
  const copies = spec.division === undefined ? funded.length : 1;
  return Math.min(spec.budget ?? Infinity, copies * Number(spec.cash[code]));
}

/** Amounts as a scenario has them, in smallest units. */
export function amountsOf(
  amounts: Readonly<Record<string, string>>,
  table: AssetTable,
): readonly (readonly [asset: number, units: Units])[] {
  return Object.entries(amounts).map(([code, text]) => {
    const asset = table.indexOf(code);
    return [asset, wholeUnits(text, table.assets[asset].decimals)];
  });
}
