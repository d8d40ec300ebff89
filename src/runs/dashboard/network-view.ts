import type { Network } from "../../network/network.ts";
import type { ReplicatedLedger } from "../../world/settlement/replicated-ledger.ts";
import type { World } from "../../world/world.ts";
import { summarizeNetwork } from "../summary/summary.ts";
import type { LedgerView, Moment, NetworkView } from "./state.ts";

/** Keeps the updates of a large topology small. */
const LINKS_MAX = 400;

export function networkAndLedger({ network, replicated, kernel }: World): Pick<Moment, "network" | "ledger"> {
  return {
    ...(network && { network: networkView(network) }),
    ...(replicated && { ledger: ledgerView(replicated, kernel.nowNs) }),
  };
}

function networkView({ options, links, counts }: Network): NetworkView {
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
    messages,
    delivered,
    repeated,
    dropped,
  };
}

function ledgerView(ledger: ReplicatedLedger, nowNs: number): LedgerView {
  const { section, cluster, clearing, record } = ledger;
  const audits = new Map(ledger.audit().map(({ name, state }) => [name, state]));
  return {
    protocol: section.protocol,
    leader: ledger.leaderName(nowNs) ?? null,
    finalityNs: clearing.latenciesNs.at(-1) ?? null,
    batches: clearing.batchesClosed,
    batchesFinal: clearing.latenciesNs.length,
    forks: record.forks().length,
    reorganisations: record.reorganisations,
    replicas: cluster.members.map(({ name }, number) => ({
      name,
      height: record.heightOf(number),
      audit: audits.get(name) ?? "byzantine",
    })),
  };
}
