import { RandomStream } from "../../../core/random.ts";
import type { Nanos } from "../../../core/units.ts";
import { NS_PER_SECOND } from "../../../core/units.ts";
import { defineAgent } from "../../define-agent.ts";
import { FINITE } from "../../guard/argument-shapes.ts";
import { fields } from "../../guard/shape.ts";
import type { RunningAgent } from "../../port.ts";
import { messageType } from "../message-type.ts";
import type { Misconduct } from "./peer-screen.ts";

/** Round n begins at n times the interval. */
interface Estimate {
  readonly round: number;
  readonly valueTicks: number;
}

export const ESTIMATE = messageType<Estimate>("estimate", fields<Estimate>({ round: FINITE, valueTicks: FINITE }));

export interface InformantParameters {
  readonly audience: string;
  readonly interval: Nanos;
  readonly noiseTicks: number;
  readonly dishonest: number;
  readonly misconduct: Misconduct;
  readonly lieTicks: number;
}

export const defaultInformantParameters: InformantParameters = {
  audience: "follower",
  interval: NS_PER_SECOND,
  noiseTicks: 5,
  dishonest: 0,
  misconduct: "liar",
  lieTicks: 150,
};

/** Sends a noisy estimate of the fundamental value in each round. The first `dishonest` agents of its group cheat. */
export const informant = defineAgent<InformantParameters>(({ parameters, fundamental, number }) => {
  if (fundamental === undefined) throw new Error("an informant needs an entry of its instrument in `fundamentals`");
  const is = (misconduct: Misconduct): boolean =>
    number <= parameters.dishonest && parameters.misconduct === misconduct;
  let previous: Estimate | undefined;
  let copied: string | undefined;

  const wait = (agent: RunningAgent): void =>
    void agent.setTimer(parameters.interval - (agent.nowNs % parameters.interval));

  const lieIn = (agent: RunningAgent, round: number): number => {
    if (!is("liar") && !is("colluder")) return 0;
    // Colluders toss the same coin, seeded by something that all of them know.
    const secret = String(fundamental.valueAt(round * parameters.interval));
    const coin = is("liar") ? agent.random("lies") : RandomStream.named(round, secret, "plot");
    return coin.chance(0.5) ? parameters.lieTicks : -parameters.lieTicks;
  };

  return {
    onStart: wait,
    onTimer: (agent) => {
      wait(agent);
      const round = Math.floor(agent.nowNs / parameters.interval);
      const seenTicks = agent.random("noise").normal(fundamental.valueAt(agent.nowNs), parameters.noiseTicks);
      const estimate = { round, valueTicks: seenTicks + lieIn(agent, round) };
      const told = is("late") ? previous : estimate;
      previous = estimate;
      if (told !== undefined && !is("copy")) agent.send(parameters.audience, ESTIMATE.of(told));
    },
    onPeerMessage: (agent, message) => {
      const heard = is("copy") ? ESTIMATE.read(agent, message) : undefined;
      if (heard === undefined || message.from !== (copied ??= message.from)) return;
      const valueTicks = agent.random("disguise").normal(heard.valueTicks, parameters.noiseTicks / 10);
      agent.send(parameters.audience, ESTIMATE.of({ ...heard, valueTicks }));
    },
  };
});
