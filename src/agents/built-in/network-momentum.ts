import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { defineAgent } from "../define-agent.ts";
import type { AgentFactory } from "../port.ts";
import type { DirectionalParameters } from "./parts/directional.ts";
import { defaultDirectionalParameters, directional } from "./parts/directional.ts";
import { MovingMoments } from "./parts/moving-moments.ts";
import { BPS } from "./parts/taker.ts";

export interface NetworkMomentumParameters extends DirectionalParameters {
  readonly group: string;
  readonly steps: number;
  readonly leadBps: number;
  readonly holdingTime: Nanos;
  readonly maxAge: Nanos;
}

export const defaultNetworkMomentumParameters: NetworkMomentumParameters = {
  ...defaultDirectionalParameters,
  interval: NS_PER_SECOND,
  group: "nodes",
  steps: 120,
  leadBps: 6,
  holdingTime: 30 * NS_PER_SECOND,
  maxAge: 3 * NS_PER_SECOND,
};

const MOMENTUM = "momentum";

/**
 * A node that tells its group how far its own market has moved from its average. It follows a move that the other
 * nodes have seen and its market has not made yet.
 *
 * Source: Lo and MacKinlay (1990), "When are contrarian profits due to stock market overreaction?", on lead and lag.
 * Known failure: messages that take longer than the lag bring old news, and it believes each member of its group.
 */
export const networkMomentum: AgentFactory<NetworkMomentumParameters> = defineAgent((setup) => {
  const { parameters } = setup;
  const average = new MovingMoments();
  const lag = new LagEvidence();
  const reports = new Map<string, { readonly moveBps: number; readonly expiresNs: Nanos }>();
  let members: ReadonlySet<string> | undefined;
  let unsentBps: number | undefined;
  let stance = 0;
  let holdsUntilNs: Nanos = 0;
  const handlers = directional("networkMomentum", setup, {
    decide: (midTicks, { nowNs }) => {
      average.add(midTicks, parameters.steps);
      unsentBps = (midTicks / average.mean - 1) * BPS;
      let sumBps = 0;
      for (const [peer, { moveBps, expiresNs }] of reports) {
        if (expiresNs < nowNs) reports.delete(peer);
        else sumBps += moveBps;
      }
      const othersBps = sumBps / Math.max(1, reports.size);
      lag.add(unsentBps, reports.size > 0 ? othersBps : Number.NaN);
      if (nowNs < holdsUntilNs) return stance;
      const leadBps = lag.isBehind ? othersBps - unsentBps : 0;
      // A node that is ahead of the others has nothing to follow.
      stance = leadBps * othersBps > 0 && Math.abs(leadBps) > parameters.leadBps ? Math.sign(leadBps) : 0;
      if (stance !== 0) holdsUntilNs = nowNs + parameters.holdingTime;
      return stance;
    },
  });
  return {
    ...handlers,
    onTimer: (agent, tag) => {
      handlers.onTimer?.(agent, tag);
      if (unsentBps !== undefined)
        agent.send(parameters.group, { type: MOMENTUM, content: unsentBps, ttlNs: parameters.maxAge });
      unsentBps = undefined;
    },
    onPeerMessage: (agent, message) => {
      const { from, type, content, expiresNs } = message;
      members ??= new Set(agent.peers.members(parameters.group));
      if (type !== MOMENTUM || !members.has(from)) return;
      if (typeof content !== "number" || Math.abs(content) > BPS)
        agent.peers.reject(message, "expected a move in basis points");
      else reports.set(from, { moveBps: content, expiresNs: Math.min(expiresNs, agent.nowNs + parameters.maxAge) });
    },
  };
});

/** Evidence fades over about a thousand steps. */
const FADING = 0.999;
const STANDARD_ERRORS = 2;

/** Who closes a gap between two markets. A leader that turns opens the same gap as a laggard that has yet to move. */
class LagEvidence {
  #ownBps = Number.NaN;
  #othersBps = Number.NaN;
  #sum = 0;
  #variance = 0;

  /** Whether its own market has moved towards the others clearly more than they have towards it. */
  get isBehind(): boolean {
    return this.#sum > STANDARD_ERRORS * Math.sqrt(this.#variance);
  }

  add(ownBps: number, othersBps: number): void {
    const term = (this.#othersBps - this.#ownBps) * (ownBps - this.#ownBps + (othersBps - this.#othersBps)) || 0;
    this.#sum = FADING * this.#sum + term;
    this.#variance = FADING * FADING * this.#variance + term * term;
    this.#ownBps = ownBps;
    this.#othersBps = othersBps;
  }
}
