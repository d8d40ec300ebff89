// Opens each member of a swarm as a desk's commands open one strategy, and checks how they fit together.
import { resolve } from "node:path";
import { memberColumnOf, publisherFor, readingOrder } from "../../agents/strategy/member-columns.ts";
import { UserError } from "../../core/errors.ts";
import { sourcesOf } from "../../data/followed/desk-sources.ts";
import { viewOf } from "../../loading/code/kept-code.ts";
import {
  isSwarmFile,
  isTrader,
  type Member,
  readSwarmFile,
  type Swarm,
  swarmOfFiles,
  withChanges,
} from "../../loading/inputs/swarm-file.ts";
import { ofMember } from "../../loading/inputs/swarm-module.ts";
import { pairs } from "../backtest/backtest-options.ts";
import { extraDataOf } from "./extra-data.ts";
import { layersFor, type OpenedMember, openStrategyFile, type StrategyFile, strategyNameOf } from "./strategy-file.ts";
import { isStrategyFile, type StrategyFlags } from "./strategy-options.ts";
import { openTraderMember } from "./trader-member.ts";
import { checkFullNames, checkKeptApart, joinedMarkets, listingsOfSwarm, symbolsAt } from "./exchange-listings.ts";

/** @returns undefined for the file of one strategy @throws {UserError} */
export function namedSwarm(files: readonly string[], { weight, set = [] }: StrategyFlags): Swarm | undefined {
  if (files.length === 1 && !isSwarmFile(files[0])) {
    if (weight !== undefined) throw new UserError(`--weight is for the members of a swarm, and ${files[0]} is alone`);
    return undefined;
  }
  const odd = files.find((file) => !isStrategyFile(file) && !isTrader({ file }));
  if (odd !== undefined)
    throw new UserError(
      `expected a strategy's .ts, .js or .py file as a member, found ${odd}. An option takes one value: repeat it for more`,
    );
  const swarm = files.length === 1 ? readSwarmFile(files[0]) : swarmOfFiles(files);
  const members = swarm.members.map((member) => ({ ...member, file: viewOf(member.file).original }));
  return withChanges(
    { ...swarm, members },
    { weights: pairs("--weight", weight ?? []), parameters: pairs("--set", set) },
  );
}

/**
 * The swarm as one strategy with all of its members' markets.
 * @param listed see `openStrategyFile`
 * @throws {UserError} with the name of a member that would be refused alone
 */
export async function openSwarm(swarm: Swarm, flags: StrategyFlags, listed?: readonly string[]): Promise<StrategyFile> {
  const opened: OpenedMember[] = [];
  const given = flags.exchanges ?? [];
  const own = swarm.members.flatMap(({ exchanges }) => exchanges ?? []);
  const homeless = swarm.members.find(({ exchanges }) => exchanges === undefined);
  if (own.length > 0 && given.length === 0 && homeless !== undefined)
    throw new UserError(`the member ${homeless.name} names no exchange: give it one, or add --exchange`);
  const symbol = flags.symbol?.flatMap((each) => each.split(","));
  checkFullNames("--symbol", symbol ?? [], [...new Set([...given, ...own])]);
  for (const member of swarm.members) opened.push(await openMember(member, { ...flags, symbol }, listed));
  const { symbols, watched } = joinedMarkets(opened);
  const ofMembers = opened.flatMap((member) => member.listings ?? []);
  const listings = listingsOfSwarm(ofMembers, given);
  for (const member of opened)
    if (member.namesSymbols !== true) checkKeptApart(member.name, member.listings ?? [], listings);
  const intervals = opened.flatMap(({ intervalMs }) => intervalMs ?? []);
  const fileColumns = await fileColumnsOf(opened, flags);
  if (fileColumns !== undefined) checkColumns(opened, fileColumns);
  return {
    path: "",
    name: strategyNameOf(`${swarm.name}.yaml`),
    symbols,
    watched,
    listings: listings.length === 0 ? undefined : listings,
    layers: layersFor(flags, [...symbols, ...watched]),
    parameters: {},
    isPortfolio: false,
    intervalMs: intervals.length === 0 ? undefined : Math.min(...intervals),
    lacksInterval: false,
    warnings: opened.flatMap(({ warnings }) => warnings),
    swarm: { ...swarm, opened, fileColumns },
  };
}

async function openMember(member: Member, flags: StrategyFlags, listed?: readonly string[]): Promise<OpenedMember> {
  const { exchanges = flags.exchanges } = member;
  const isWithin = (name: string): boolean => exchanges?.some((each) => symbolsAt([name], each).length > 0) ?? true;
  const own = {
    ...flags,
    exchanges,
    exchange: flags.exchange && (exchanges?.[0] ?? flags.exchange),
    symbol: member.symbols ?? flags.symbol?.filter(isWithin),
    interval: member.intervalMs ?? flags.interval,
  };
  try {
    const file = isTrader(member)
      ? openTraderMember(member, own)
      : await openStrategyFile(member.file, own, listed, member.parameters);
    return { ...file, name: member.name };
  } catch (error) {
    throw ofMember(member.name, error);
  }
}

async function fileColumnsOf(members: readonly OpenedMember[], flags: StrategyFlags): Promise<string[] | undefined> {
  const read = members.flatMap(({ columns = [] }) => columns).filter((name) => memberColumnOf(name) !== undefined);
  const found = new Set<string>();
  for (const source of read.length === 0 ? [] : sourcesOf({ extraData: extraDataOf(flags) }, resolve("."))) {
    const { readOwnData } = await import("../../data/own/read-own-data.ts");
    try {
      const { tables } = await readOwnData(source.path, source);
      for (const name of read) if (tables.some(({ columns }) => columns.has(name))) found.add(name);
    } catch (error) {
      // A first start refuses the file later. A desk that may hold positions starts whatever its files hold.
      if (error instanceof UserError) return undefined;
      throw error;
    }
  }
  return [...found];
}

/** @throws {UserError} for a circle of readers, an unknown member, or a publisher that cannot serve its reader */
function checkColumns(members: readonly OpenedMember[], fileColumns: readonly string[]): void {
  const readBy = ({ columns = [] }: OpenedMember): string[] => columns.filter((name) => !fileColumns.includes(name));
  readingOrder(new Map(members.map((member) => [member.name, readBy(member)])));
  for (const reader of members)
    for (const column of readBy(reader)) {
      const publisher = members.find(({ name }) => name === memberColumnOf(column)?.member);
      if (publisher === undefined) continue;
      if (publisher.trader !== undefined)
        throw new UserError(
          `${reader.name} reads ${column}, and ${publisher.name} is an AI trader, which plots nothing`,
        );
      const instances = publisher.isPortfolio ? [publisher.symbols] : publisher.symbols.map((symbol) => [symbol]);
      for (const symbol of reader.isPortfolio ? [] : reader.symbols)
        publisherFor({ reader: reader.name, column, symbol }, instances);
    }
}
