import type { Nanos } from "../core/units.ts";
import { BLOCK_KINDS, BLOCK_NAMES, type Block, type BlockName, blockOf } from "../desk/model/block-kinds.ts";
import { LOSS_KINDS } from "../desk/model/limits.ts";
import type { DeskMarket } from "../desk/model/listing.ts";
import { splitText } from "../desk/model/share-split.ts";
import type { Scope } from "../desk/model/scope.ts";
import { FAILING_JOURNAL, SHUTDOWN, isAutomatic, isPassing, nextToRelease } from "../desk/monitor/kill-sources.ts";
import type { Kill } from "../desk/monitor/kill-switch.ts";
import { scopeTitle } from "../desk/monitor/scope-text.ts";
import { VOLATILITY_HALT } from "../desk/monitor/volatility-halts.ts";
import { unavailableLots } from "../desk/order-path/others-orders.ts";
import { isLossReached } from "../desk/risk/loss-limit.ts";
import { isClosing, isForcedOut, openForNs } from "../desk/risk/trading-window.ts";
import type { Desk } from "./desk.ts";
import { aboutOf } from "../desk/model/agent-names.ts";
import { gradeText } from "../desk/model/kill-grade.ts";
import { aboutMarket, type Subject } from "../desk/monitor/market-text.ts";

export const WHOLE_DESK = "the whole desk";
const FILE_FAILS = "Your broker's file has failed";
const REFUSES_ORDERS = "The venue has refused many orders in a row";

/** Why a desk is not trading, the gravest cause first. It only reads, so it may be called between events. */
export function blocksOf(desk: Desk, nowNs: Nanos): Block[] {
  const blocks = [
    ...killBlocks(desk.kill.engaged, (kill) => desk.passingHalts.endsByItself(kill)),
    ...limitBlocks(desk, nowNs),
    ...accessBlocks(desk),
    ...orderBlocks(desk, nowNs),
    ...desk.options.listing.venues.flatMap((_, venue) => venueBlocks(desk, venue, nowNs)),
    ...strategyBlocks(desk),
    ...desk.roster.agents.flatMap((_, agent) => agentBlock(desk, agent, nowNs) ?? []),
  ];
  if (desk.monitor.health.isJournalBehind && blocks.every(({ name }) => name !== "diskFailing"))
    blocks.push(blockOf("diskFailing", WHOLE_DESK));
  return blocks.toSorted((a, b) => BLOCK_NAMES.indexOf(a.name) - BLOCK_NAMES.indexOf(b.name));
}

type NamedKill = Pick<Kill, "grade" | "by"> & {
  readonly scope: Pick<Scope, "kind" | "name" | "title" | "member" | "symbol">;
};

/** Each names the command that ends just its kill. */
export function killBlocks<Each extends NamedKill>(
  kills: readonly Each[],
  endsByItself: (kill: Each) => boolean,
): Block[] {
  return kills.map((kill) => {
    const { scope, grade, by } = kill;
    const name = nameOfKill(kill, endsByItself(kill));
    const next = nextToRelease(
      kills.filter((other) => other.scope.kind === scope.kind && other.scope.name === scope.name),
    );
    const args = [
      ...((next?.grade ?? grade) === grade ? [] : ["--grade", grade]),
      ...(scope.kind === "portfolio" ? [] : ["--scope", scope.kind, "--of", scope.name]),
    ];
    const detail =
      name === "guardTripped" ? `${gradeText(grade)} by ${by}` : name === "killed" ? gradeText(grade) : undefined;
    return blockOf(name, aboutScope(scope), { detail, args });
  });
}

function nameOfKill(kill: NamedKill, endsByItself: boolean): BlockName {
  const { by } = kill;
  if (endsByItself) return by === FAILING_JOURNAL ? "diskFailing" : "stalled";
  if (isPassing(kill)) return "faultRepeats";
  if (by === SHUTDOWN) return "shutdown";
  if (by === VOLATILITY_HALT) return "volatilityHalt";
  return isAutomatic(by) ? "guardTripped" : "killed";
}

export function blockSubjectOf(scope: NamedKill["scope"]): string {
  return scope.kind === "portfolio" ? WHOLE_DESK : scopeTitle(scope);
}

function aboutScope(scope: NamedKill["scope"]): Subject {
  return { subject: blockSubjectOf(scope), ...aboutOf(scope) };
}

function* limitBlocks({ path, options }: Desk, nowNs: Nanos): Iterable<Block> {
  const { desk } = path.risk;
  for (const scope of desk.scopes.all) {
    for (const kind of LOSS_KINDS)
      if (isLossReached(desk, scope, kind)) yield blockOf(kind, aboutScope(scope), { args: [] });
    // A member without weight is meant to open nothing.
    const member =
      scope.kind === "strategy" ? options.swarm?.members.find(({ name }) => name === scope.name) : undefined;
    if (scope.limits.isRestricted === 1 && member?.weight !== 0) yield blockOf("restricted", aboutScope(scope));
    if (openForNs(scope, desk, nowNs) === 0 || isClosing([scope], desk, nowNs))
      yield blockOf("closed", aboutScope(scope));
  }
}

/** What an exchange has shown to be wrong with the desk's key, its account or its folder. */
export function* accessBlocks({ path: { portfolio, execution, accounts } }: Desk): Iterable<Block> {
  for (const [venue, subject] of portfolio.listing.venues.entries()) {
    const { keyRefusal, objection } = execution.health[venue];
    if (objection !== undefined) yield blockOf("entriesBarred", WHOLE_DESK, { detail: `${subject}: ${objection}` });
    if (keyRefusal !== undefined) yield blockOf("keyRefused", subject, { detail: keyRefusal.words });
    const detail = accounts.unknownPast.waitingText(venue);
    if (detail !== undefined) yield blockOf("unknownPast", subject, { detail, args: [] });
  }
}

/** A cut line leaves many orders and fills in doubt, so only the first of each is named. */
function* orderBlocks({ path: { portfolio, execution, givenUp } }: Desk, nowNs: Nanos): Iterable<Block> {
  const { venues, markets } = portfolio.listing;
  const stray = portfolio.quarantine.list().at(0);
  if (stray !== undefined)
    yield blockOf("strayFills", venues[markets[stray.fill.market].venue], {
      args: [String(stray.number), "--agent", "NAME"],
    });
  const unknown = execution.orders.unfinished.find(({ status, plan }) => {
    const { keyRefusal, state } = execution.health[markets[plan.market].venue];
    return status === "unknown" && keyRefusal === undefined && state.account !== "awaited";
  });
  if (unknown !== undefined) yield blockOf("orderUnknown", `order ${unknown.clientOrderId}`);
  const awaited = givenUp.awaitedEntries(nowNs).at(0);
  if (awaited !== undefined) yield blockOf("mayArriveLate", `order ${awaited.clientOrderId}`);
}

function venueBlocks(desk: Desk, venue: number, nowNs: Nanos): Block[] {
  const { listing, health } = desk.path.risk.desk;
  const subject = listing.venues[venue];
  const markets = listing.markets.filter((market) => market.venue === venue);
  const blocks = markets.flatMap((market) => marketBlock(desk, market, nowNs) ?? []);
  if (desk.record.haltedVenues.has(venue)) return [blockOf("accountDiffers", subject, { args: [] }), ...blocks];
  // A venue that is down has no prices either, and one whose markets are all closed need not answer.
  if (blocks.filter(({ name }) => name === "closed").length === markets.length) return blocks;
  if (health[venue].keyRefusal !== undefined) return blocks;
  const detail = health[venue].exclusionWords(nowNs);
  if (detail !== undefined) return [{ ...blockOf("venueDown", subject, { detail }), cause: REFUSES_ORDERS }, ...blocks];
  const { fault } = health[venue];
  const down = {
    ...blockOf("venueDown", subject, { detail: fault }),
    ...(fault !== undefined && { cause: FILE_FAILS }),
  };
  if (!health[venue].isAnswering(nowNs)) return [down, ...blocks.filter(({ name }) => name !== "noPrices")];
  return health[venue].isReconciled ? blocks : [blockOf("reconciling", subject), ...blocks];
}

function marketBlock(
  { path, record }: Desk,
  { number, venue, listed, terms }: DeskMarket,
  nowNs: Nanos,
): Block | undefined {
  const { desk } = path.risk;
  const { symbol } = listed.instrument;
  const subject = aboutMarket(desk, number);
  const { isHalted, isDegraded, bidTicks, askTicks, updatedNs } = desk.references[number];
  const haltedAs = desk.rules[number]?.haltedAs;
  const giveUpArgs = [symbol, "--price", "PRICE"];
  if (haltedAs !== undefined) {
    const isHeld = desk.exposure.held(desk.scopes.portfolio.row, number) !== 0;
    return blockOf("suspended", subject, { detail: haltedAs, args: isHeld ? giveUpArgs : undefined });
  }
  const split = desk.splits.get(number);
  if (split !== undefined) return blockOf("shareSplit", subject, { detail: splitText(split), args: ["--accept"] });
  if (desk.missingLots[number] > 0 && unavailableLots(desk, number) > 0 && !record.haltedVenues.has(venue))
    return blockOf("coinsLocked", subject, { args: giveUpArgs });
  if (desk.marginCalls.has(number)) return blockOf("marginCall", subject);
  const opensNs = terms === undefined ? -Infinity : Math.max(terms.opensNs(), terms.sessionStartNs(nowNs));
  if (isHalted || nowNs < opensNs || isForcedOut(desk, number, nowNs)) return blockOf("closed", subject);
  const isStale = desk.scopes.all.some(
    ({ limits, markets }) => nowNs - updatedNs > (limits.referenceAgeMax ?? Infinity) && markets.includes(number),
  );
  return isDegraded || isStale || bidTicks === 0 || askTicks === 0 ? blockOf("noPrices", subject) : undefined;
}

function* strategyBlocks({ roster, strategies }: Desk): Iterable<Block> {
  for (const [strategy, name] of roster.strategies.entries()) {
    const state = strategies.switches.stateOf(strategy);
    if (state !== "enabled")
      yield blockOf("switchedOff", aboutScope({ kind: "strategy", name, member: name }), {
        detail: state,
        args: [name, "enabled"],
      });
  }
}

function agentBlock(
  { roster, record, strategies, agents, monitor }: Desk,
  agent: number,
  nowNs: Nanos,
): Block | undefined {
  const subject = aboutScope({ kind: "agent", name: roster.agents[agent], ...roster.names[agent] });
  const failure = monitor.agentFailures.get(agent);
  if (failure !== undefined && nowNs < failure.untilNs)
    return blockOf(failure.untilNs === Infinity ? "agentOut" : "agentRestarts", subject, { detail: failure.message });
  if (strategies.benched.has(agent)) return blockOf("inReserve", subject);
  if (agents.onBars.bars.awaitsPast(agent)) return blockOf("warmingUp", subject);
  const refusal = record.lastRefusals[agent];
  if (refusal !== undefined) return blockOf("refused", subject, { detail: refusal });
  const denial = record.lastDenials[agent];
  if (denial === undefined) return undefined;
  const name = BLOCK_NAMES.find(
    (each) => BLOCK_KINDS[each].waitsFor === "nextOrder" && BLOCK_KINDS[each].denials.includes(denial),
  );
  return name && blockOf(name, subject, { detail: denial });
}
