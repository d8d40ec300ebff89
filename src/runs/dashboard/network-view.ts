import { unitsText } from "../../core/units-text.ts";
import { EXTERNAL_ACCOUNT } from "../../market/ledger.ts";
import type { Network } from "../../network/network.ts";
import type { ReplicatedLedger } from "../../world/settlement/replicated-ledger.ts";
import type { World } from "../../world/world.ts";
import { summarizeNetwork } from "../../results/summary/summary.ts";
import { latestBlocks } from "./chain-view.ts";
import type { Draft } from "./history-tables.ts";
import type { ConversationView, LedgerView, Moment, NetworkView } from "./state.ts";
import type { Talk } from "./swarm-state.ts";
import { outageOf } from "./world-view.ts";

/** Keeps the updates of a large topology small. */
const LINKS_MAX = 400;

export function networkAndLedger(world: World, talks: readonly Talk[]): Pick<Moment, "network" | "ledger"> {
  const { network, replicated } = world;
  return {
    ...(network && { network: { ...networkView(network), ...talkView(world, network, talks) } }),
    ...(replicated && { ledger: ledgerView(replicated, world) }),
  };
}

type TalkView = Pick<NetworkView, "residents" | "conversations">;

function talkView(world: World, network: Network, talks: readonly Talk[]): TalkView {
  const { scenario, peers, replicated } = world;
  const { graph, locate } = network.options;
  const nameOf = (place: number): string => graph.places[place].name;
  const standing = [...scenario.venues, ...scenario.desks, ...(replicated?.cluster.members ?? [])];
  const places = new Map(standing.map(({ name }) => [name, locate(name).place]));
  const placeOf = (agent: string): number | undefined => {
    // An agent of a desk is where its desk is. Topics and the pool of signals are nowhere.
    const host = peers.hostOf(agent);
    if (host !== undefined && !places.has(host)) places.set(host, locate(host).place);
    return host === undefined ? undefined : places.get(host);
  };
  const conversations = new Map<number, Draft<ConversationView>>();
  for (const { from, to, count, timeNs } of talks) {
    const start = placeOf(from);
    const goal = placeOf(to);
    if (start === undefined || goal === undefined || start === goal) continue;
    const key = start * graph.places.length + goal;
    const conversation = conversations.get(key) ?? {
      route: network.placesBetween(start, goal)?.map(nameOf) ?? [],
      count: 0,
      lastNs: 0,
    };
    conversation.count += count;
    conversation.lastNs = Math.max(conversation.lastNs, timeNs);
    conversations.set(key, conversation);
  }
  return {
    residents: Array.from(places, ([name, place]) => {
      const outage = outageOf(world, name);
      return { name, place: nameOf(place), ...(outage && { outage }) };
    }),
    conversations: [...conversations.values()],
  };
}

function networkView({ options, links, counts, alerts }: Network): Omit<NetworkView, keyof TalkView> {
  const { places, edges } = options.graph;
  const { messages, delivered, repeated, dropped } = summarizeNetwork(counts);
  return {
    links: edges.slice(0, LINKS_MAX).map(({ from, to, spec }, index) => {
      const {
        counts: { packets, lost },
        cuts,
        clogs,
      } = links[index];
      const state = cuts > 0 ? "cut" : clogs > 0 ? "clogged" : "up";
      return { from: places[from].name, to: places[to].name, delayNs: spec.delayNs, packets, lost, state };
    }),
    linkCount: edges.length,
    alerts: alerts.active,
    messages,
    delivered,
    repeated,
    dropped,
  };
}

function ledgerView(ledger: ReplicatedLedger, world: World): LedgerView {
  const { section, cluster, clearing, record } = ledger;
  const { assets } = world.assets;
  const names = cluster.members.map(({ name }) => name);
  const together = world.network?.alerts.outages.mostTogether(names) ?? names.length;
  const needed = ledger.quorum?.needed ?? null;
  const leader = ledger.leaderName(world.kernel.nowNs);
  const isLed = leader !== undefined && outageOf(world, leader) === undefined && together >= (needed ?? 0);
  const audit = ledger.audit();
  const audits = new Map(audit.map(({ name, state }) => [name, state]));
  const ahead = audit.reduce((a, b) => (b.height > a.height ? b : a));
  const accounts = cluster.members[cluster.members.findIndex(({ name }) => name === ahead.name)].ledger();
  return {
    protocol: section.protocol,
    leader: isLed ? leader : null,
    together,
    needed,
    finalityNs: clearing.latenciesNs.at(-1) ?? null,
    batches: clearing.batchesClosed,
    batchesFinal: clearing.latenciesNs.length,
    forks: record.forks().length,
    reorganisations: record.reorganisations,
    blocks: latestBlocks(ledger),
    sums: assets.map(({ code, decimals }, index) => {
      // The replicas' first asset is their own coin. The outside account owes what was paid in.
      const outside = accounts.balanceOf(EXTERNAL_ACCOUNT, index + 1);
      const text = (units: number): string => unitsText(BigInt(units - outside), decimals);
      return { asset: code, held: text(accounts.total(index + 1)), issued: text(accounts.supply(index + 1)) };
    }),
    replicas: names.map((name, number) => {
      const outage = outageOf(world, name);
      return {
        name,
        height: record.heightOf(number),
        audit: audits.get(name) ?? "byzantine",
        ...(outage && { outage }),
      };
    }),
  };
}
