import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import { FEE_ACCOUNT } from "../../market/ledger.ts";
import { madeUpText } from "../../model/made-up-kinds.ts";
import type { NetworkAlert } from "../../network/faults/network-alerts.ts";
import type { DropCause, NetworkCounts } from "../../network/network-counts.ts";
import { DROP_CAUSES } from "../../network/network-counts.ts";
import type { RecordedFlowCounts } from "../../venues/simulated/recorded-flow.ts";
import { inputNotes } from "./input-notes.ts";
import type { Group, World } from "../../world/world.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import { eventsOf } from "../events/event-stream.ts";
import type { RunState } from "../events/run-state.ts";
import type { SurveillanceSummary } from "./alerts.ts";
import { summarizeAlerts } from "./alerts.ts";
import type { DeskSummary } from "./desk-summary.ts";
import { auditOf } from "./audit-summary.ts";
import { summarizeDesk } from "./desk-summary.ts";
import type { LedgerSummary } from "./ledger-summary.ts";
import { summarizeLedger } from "./ledger-summary.ts";
import type { Expectation } from "./expectations.ts";
import { expectationsMet } from "./expectations.ts";
import { marketStatistics } from "./market-statistics.ts";
import { profitMeter } from "./profit-meter.ts";
import type { HistorySummary } from "./history-summary.ts";
import { summarizeHistory } from "./history-summary.ts";
import type { Performance } from "../performance/performance.ts";
import { faultNotes, summarizeFaults } from "./fault-summary.ts";
import { type HeadlineSummary, summarizeHeadlines } from "./headline-summary.ts";
import type { Incident } from "./incident.ts";
import { type LeaderSummary, summarizeLeaders } from "./leader-summary.ts";
import { type AuctionSummary, summarizeAuctions, summarizeHalts } from "./phase-summary.ts";
import { type PlaceSummary, summarizePlaces } from "./place-summary.ts";
import type { PeersSummary } from "./peers-summary.ts";
import { summarizePeers } from "./peers-summary.ts";
import type { BehaviourSummary } from "../behaviour/behaviour.ts";
import { type ChainSummary, summarizeChains } from "./chain-summary.ts";
import type { BenchmarkPerformance } from "../performance/benchmark-performance.ts";
import type { TradeGroups } from "../performance/trade-groups.ts";
import { deskImpactUnits } from "./own-impact.ts";
import type { RivalsSummary } from "./rivals.ts";
import type { MakerResult } from "../performance/maker/maker-result.ts";

/** What a run came to, for people and programs. Amounts are decimal text. */
export interface Summary {
  /** Set if the run plays a recording of made-up prices: one sentence that says so. */
  readonly madeUp?: string;
  readonly scenario: string;
  readonly seed: number;
  /** Why: its time was over, nothing was left to happen, so many events were asked for, Ctrl-C, or an actor failed. */
  readonly ended: "time" | "idle" | "events" | "interrupted" | "failed";
  /** The time of day at which the run began. All other times count from there. */
  readonly startNs?: number;
  readonly simulatedNs: number;
  readonly events: number;
  readonly messages: number;
  readonly agents: number;
  /** Agents that failed, and that the run went on without; left out if there are none. */
  readonly setAside?: readonly SetAsideSummary[] | undefined;
  /** A warning, if a user's agent has read the future. */
  readonly lookAhead?: string;
  readonly instruments: readonly InstrumentSummary[];
  readonly groups: readonly GroupSummary[];
  /** These lists are left out when they are empty. */
  readonly places?: readonly PlaceSummary[] | undefined;
  readonly halts?: readonly Incident[] | undefined;
  readonly faults?: readonly Incident[] | undefined;
  /** Faults that never happened, or are not listed. */
  readonly faultNotes?: readonly string[] | undefined;
  /** Links that were cut, and places or actors that were cut off, with or without a desk. */
  readonly networkAlerts?: readonly NetworkAlert[] | undefined;
  readonly auctions?: readonly AuctionSummary[] | undefined;
  readonly headlines?: readonly HeadlineSummary[] | undefined;
  readonly leaders?: readonly LeaderSummary[] | undefined;
  readonly chains?: readonly ChainSummary[] | undefined;
  readonly money: readonly AssetSummary[];
  /** Desks that host agents, which are not among the groups. */
  readonly desks: readonly DeskSummary[];
  /** How the user's agents and desks did together. Left out if there are none, and in a replay. */
  readonly performance?: Performance;
  readonly benchmarkPerformance?: BenchmarkPerformance;
  readonly tradeGroups?: TradeGroups;
  readonly maker?: MakerResult;
  /** Given if they trade for different owners. The sums above then judge nobody, and no report shows them. */
  readonly rivals?: RivalsSummary;
  readonly recorded?: RecordedFlowCounts | undefined;
  /** Where the recording does not match the scenario, and what was assumed about a graph. */
  readonly inputNotes?: readonly string[] | undefined;
  /** Left out unless AI traders trade on a recording. */
  readonly history?: HistorySummary | undefined;
  /** What the network did, where it is one of places and links. */
  readonly network?: NetworkSummary | undefined;
  /** Left out unless agents sent each other messages. */
  readonly peers?: PeersSummary | undefined;
  /** What detectors found, where the scenario has them look. */
  readonly surveillance?: SurveillanceSummary | undefined;
  /** What became final at the replicas of the ledger, where there are some. */
  readonly ledger?: LedgerSummary | undefined;
  /** What the scenario expected, and whether it is true. */
  readonly expectations: readonly Expectation[];
  /** The hash of everything that was delivered: equal runs have equal hashes. */
  readonly tape: string;
  /** How the agents traded; measured while a run is recorded. */
  readonly behaviour?: BehaviourSummary;
}

export interface SetAsideSummary {
  readonly agent: string;
  readonly timeNs: number;
  /** The number of the event in the run. */
  readonly event: number;
  readonly reason: string;
}

/** Messages, and packets by what became of them. */
export interface NetworkSummary {
  readonly messages: number;
  readonly delivered: number;
  readonly packets: number;
  readonly repeated: number;
  readonly duplicated: number;
  /** By cause; those of streams were sent again. */
  readonly dropped: Readonly<Record<DropCause, number>>;
  /** Messages that a stream did not take, or gave up on. */
  readonly givenUp: number;
}

export interface InstrumentSummary {
  readonly venue: string;
  readonly symbol: string;
  readonly quote: string;
  readonly trades: number;
  readonly volume: string;
  readonly turnover: string;
  readonly lastPrice: string;
  readonly averagePrice: string;
  readonly meanSpread: number;
  readonly volatility1mBps: number;
  readonly autocorrelation1m: number;
  /** Orders, cancels and replaces that reached the venue, and those that it refused. */
  readonly commands: number;
  readonly rejected: number;
  /** Those by reason, most frequent first. */
  readonly rejections: Readonly<Record<string, number>>;
  /** Fees apart from trades, by reason, in the quote asset. */
  readonly charges: Readonly<Record<string, string>>;
  readonly restingOrders: number;
  /** Calls that ended, with and without a trade, and halts. */
  readonly auctions: number;
  readonly halts: number;
}

export interface GroupSummary {
  readonly name: string;
  readonly kind: string;
  readonly agents: number;
  /** Change of cash and of inventories, of all agents together: at last prices, or at what a pool would pay. */
  readonly profit: string;
  readonly asset: string;
}

export interface AssetSummary {
  readonly asset: string;
  /** Sum over all accounts; anything but 0 is a bug. */
  readonly sum: string;
  readonly conserved: boolean;
  readonly fees: string;
}

export function summarize(world: World, ended: Summary["ended"]): Summary {
  const result = summarizeWorld(world, ended);
  // A desk in a process of its own has no part in this result.
  const expected = world.scenario.expect.filter(
    ({ value }) => !world.sessions.some(({ desk }) => value.startsWith(`desks.${desk}.`)),
  );
  return { ...result, expectations: expectationsMet(result, expected) };
}

function summarizeWorld(world: World, ended: Summary["ended"]): Omit<Summary, "expectations"> {
  const state = eventsOf(world).state();
  const seers = [...world.failures.lookedAhead].slice(0, 5).join(", ");
  const setAside = world.failures.setAside.map(({ failure, reason }) => ({
    agent: failure.actor,
    timeNs: failure.timeNs,
    event: failure.sequence,
    reason,
  }));
  const simulatedNs = ended === "time" || ended === "idle" ? world.endNs : world.kernel.nowNs;
  const desks = world.desks.map((desk, place) =>
    summarizeDesk(desk, auditOf(world, place), (agent) => deskImpactUnits(world, desk, agent)),
  );
  const leaders = summarizeLeaders(world, simulatedNs);
  const profitOf = (group: Group): GroupSummary =>
    summarizeGroup(world, group, (asset) =>
      group.accounts.reduce((sum, owner) => sum + BigInt(state.accounts[owner].balances[asset]), 0n),
    );
  return {
    ...(world.recording?.rows.header?.source.isMadeUp === true && { madeUp: madeUpText("simulation") }),
    scenario: world.scenario.name,
    seed: world.scenario.seed,
    ended,
    startNs: world.scenario.start,
    simulatedNs,
    events: world.kernel.events,
    messages: world.kernel.messages,
    agents: groupsOf(world.scenario).reduce((sum, { spec }) => sum + spec.count, 0),
    ...(setAside.length === 0 ? {} : { setAside }),
    ...(seers !== "" && {
      lookAhead: `${seers} read the future with fundamental.valueAt, so these results cannot be had in a real market.`,
    }),
    instruments: world.markets.map((_, place) => summarizeInstrument(world, state, place)),
    groups: world.groups.filter(({ accounts }) => accounts.length > 0).map(profitOf),
    places: unlessEmpty(summarizePlaces(world, desks, profitOf)),
    halts: unlessEmpty(summarizeHalts(world, simulatedNs)),
    faults: unlessEmpty(summarizeFaults(world, simulatedNs, leaders)),
    faultNotes: unlessEmpty(faultNotes(world, simulatedNs)),
    networkAlerts: unlessEmpty(world.network?.alerts.kept.map((alert) => ({ ...alert })) ?? []),
    auctions: unlessEmpty(summarizeAuctions(world)),
    headlines: unlessEmpty(summarizeHeadlines(world.scenario, Math.min(simulatedNs, world.endNs))),
    leaders: unlessEmpty(leaders),
    chains: unlessEmpty(summarizeChains(world)),
    desks,
    money: world.assets.assets.map((asset, index) => {
      const sum = world.ledger.total(index);
      const fees = unitsText(BigInt(state.accounts[FEE_ACCOUNT].balances[index]), asset.decimals);
      return { asset: asset.code, sum: unitsText(sum, asset.decimals), conserved: sum === 0n, fees };
    }),
    recorded: world.recordedFlow?.counts,
    inputNotes: unlessEmpty(inputNotes(world.scenario, world.recording)),
    history: summarizeHistory(world.scenario),
    network: world.network === undefined ? undefined : summarizeNetwork(world.network.counts),
    peers: summarizePeers(world.peers.counts),
    surveillance: summarizeAlerts(world),
    ledger: world.replicated === undefined ? undefined : summarizeLedger(world.replicated),
    tape: world.kernel.tape.digest(),
  };
}

function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length === 0 ? undefined : list;
}

export function summarizeNetwork(counts: NetworkCounts): NetworkSummary {
  const { offered, delivered, packets, repeated, duplicated, refused, abandoned } = counts;
  const dropped = Object.fromEntries(DROP_CAUSES.map((cause) => [cause, counts[cause]])) as Record<DropCause, number>;
  return { messages: offered, delivered, packets, repeated, duplicated, dropped, givenUp: refused + abandoned };
}

function summarizeInstrument(world: World, state: RunState, place: number): InstrumentSummary {
  const market = world.markets[place];
  const { actor, listed } = world.listing(market);
  const { instrument } = market;
  const totals = state.markets[place];
  const book = actor.venue.books[market.index];
  const statistics = marketStatistics(totals.samples, state.sampleIntervalNs);
  const tick = Number(instrument.tick.text);
  const averageTicks = totals.volumeLots === 0 ? 0 : Math.round(totals.tickLots / totals.volumeLots);
  return {
    venue: market.venue,
    symbol: market.symbol,
    quote: instrument.quote,
    trades: totals.trades,
    volume: formatOnGrid(totals.volumeLots, instrument.lot),
    turnover: unitsText(
      BigInt(Math.round(totals.tickLots)) * BigInt(listed.tickLotUnits),
      quoteDecimals(world, listed.quoteAsset),
    ),
    lastPrice: formatOnGrid(totals.lastPriceTicks, instrument.tick),
    averagePrice: formatOnGrid(averageTicks, instrument.tick),
    meanSpread: statistics.meanSpreadTicks * tick,
    volatility1mBps: statistics.volatility1mBps,
    autocorrelation1m: statistics.autocorrelation1m,
    commands: totals.commands,
    rejected: totals.rejected,
    rejections: byReason(totals.rejections, (count) => count),
    charges: byReason(totals.charges, (units) => unitsText(BigInt(units), quoteDecimals(world, listed.quoteAsset))),
    restingOrders: book.orderCount,
    auctions: totals.auctions,
    halts: totals.halts,
  };
}

function byReason<T>(sums: Readonly<Record<string, number>>, text: (sum: number) => T): Record<string, T> {
  const sorted = Object.entries(sums).sort(([, a], [, b]) => b - a);
  return Object.fromEntries(sorted.map(([reason, sum]) => [reason, text(sum)]));
}

function summarizeGroup(world: World, group: Group, held: (asset: number) => bigint): GroupSummary {
  const { name, kind, accounts, market } = group;
  return {
    name,
    kind,
    agents: accounts.length,
    profit: profitMeter(world, group)(held),
    asset: market.instrument.quote,
  };
}

function quoteDecimals(world: World, asset: number): number {
  return world.assets.assets[asset].decimals;
}
