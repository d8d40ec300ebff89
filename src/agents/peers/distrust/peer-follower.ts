import type { Lots, Nanos } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { defineAgent } from "../../define-agent.ts";
import type { Quote, RunningAgent } from "../../port.ts";
import { takePosition } from "../take-position.ts";
import { median, trimmedMean } from "./aggregate.ts";
import { ESTIMATE } from "./informant.ts";
import type { Accusation } from "./peer-screen.ts";
import { PeerScreen } from "./peer-screen.ts";

export interface PeerFollowerParameters {
  readonly informants: string;
  readonly interval: Nanos;
  readonly rule: "mean" | "median" | "trimmedMean";
  readonly liarsMax: number;
  readonly screens: boolean;
  readonly toleranceTicks: number;
  readonly sizeLots: Lots;
}

export const defaultPeerFollowerParameters: PeerFollowerParameters = {
  informants: "informant",
  interval: NS_PER_SECOND,
  rule: "median",
  liarsMax: 0,
  screens: true,
  toleranceTicks: 20,
  sizeLots: 20,
};

/** The name under which a follower tallies the first round of an accusation. */
export function accusationFigure({ peer, misconduct }: Accusation): string {
  return `accused ${peer} (${misconduct}) in round`;
}

/** Aggregates its informants' estimates halfway through each round; goes long above the ask, and short below the bid. */
export const peerFollower = defineAgent<PeerFollowerParameters>(({ parameters, market }) => {
  const estimates = new Map<string, number>();
  const [accused, tallied] = [new Set<string>(), new Set<string>()];
  let informants = new Set<string>();
  let screen: PeerScreen | undefined;
  let quote: Quote | undefined;
  let round = 0;

  const awaitRound = (agent: RunningAgent): void => {
    estimates.clear();
    round = Math.floor(agent.nowNs / parameters.interval) + 1;
    agent.setTimer((round + 0.5) * parameters.interval - agent.nowNs);
  };

  const aggregate = (): number | undefined => {
    const { rule, liarsMax } = parameters;
    // A mean cannot bear the accused that the screen takes back for a median.
    const counts = (peer: string): boolean | undefined =>
      rule === "median" ? screen?.trusts(peer) : screen?.misconductsOf(peer).every((each) => each === "late");
    const values = [...estimates].filter(([peer]) => counts(peer) ?? true).map(([, value]) => value);
    if (rule === "mean") return trimmedMean(values, 0);
    if (rule === "trimmedMean") return trimmedMean(values, liarsMax);
    // When honest estimates are lost, liars may be the majority of the rest.
    return values.length > 2 * liarsMax ? median(values) : undefined;
  };

  return {
    onStart: (agent) => {
      informants = new Set(agent.peers.members(parameters.informants).filter((name) => name !== agent.name));
      if (parameters.screens) screen ??= new PeerScreen([...informants], parameters.toleranceTicks);
      agent.subscribe(market);
      awaitRound(agent);
    },
    onQuote: (_agent, latest) => void (quote = latest),
    onPeerMessage: (agent, message) => {
      const estimate = ESTIMATE.read(agent, message);
      if (estimate?.round !== round || estimates.has(message.from)) return;
      if (informants.has(message.from)) estimates.set(message.from, estimate.valueTicks);
      else agent.peers.reject(message, "the sender is not one of its informants");
    },
    onTimer: (agent) => {
      for (const accusation of screen?.observe(estimates) ?? []) {
        const figure = accusationFigure(accusation);
        if (!tallied.has(figure)) agent.peers.tally(figure, round);
        tallied.add(figure);
        accused.add(accusation.peer);
        agent.peers.distrust(accusation.peer, `${accusation.misconduct}, since round ${round}`);
      }
      for (const peer of accused)
        if (screen?.misconductsOf(peer).length === 0 && accused.delete(peer)) agent.peers.distrust(peer, undefined);
      const valueTicks = aggregate();
      awaitRound(agent);
      if (valueTicks === undefined || quote === undefined) return;
      if (valueTicks < quote.bidTicks) takePosition(agent, quote, 0 - parameters.sizeLots);
      else if (valueTicks > quote.askTicks) takePosition(agent, quote, parameters.sizeLots);
    },
  };
});
