import { defineAgent } from "../../../agents/define-agent.ts";
import { median } from "../../../agents/peers/distrust/aggregate.ts";
import { RandomStream } from "../../../core/random.ts";
import { mean } from "../../../core/statistics/descriptive.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import { flyScenario, scenarioFrom } from "../../study/fly-scenario.ts";
import type { StudyRun } from "../../study/study.ts";
import { FEATURE_COUNT, linkedScenario, plantedRows, SIGNAL } from "../planted-signal.ts";
import type { PlantedRows } from "../planted-signal.ts";

const ROUND_NS = NS_PER_SECOND;
const LIE_FACTOR = -10;

export interface Training {
  readonly members?: number;
  /** The share of gradients that never arrive, because they or the weights were lost. */
  readonly lost?: number;
  readonly roundsLate?: number;
  readonly liars?: number;
  readonly rule?: "mean" | "median";
}

/** Gradient descent in which the rows stay with the members. The true weights are known, so it needs no test rows. */
export async function trainTogether({
  treatment: { members = 11, lost = 0, roundsLate = 0, liars = 0, rule = "mean" },
  seed,
  parameters: { rows, rounds, rate },
}: StudyRun<Training, "rows" | "rounds" | "rate">): Promise<Record<"correlation" | "diverged", number>> {
  let weights = Array.from({ length: FEATURE_COUNT }, () => 0);
  const arrived: number[][] = [];
  const combine = { mean, median }[rule];
  const learner = defineAgent(() => ({
    onStart: (agent) => void agent.setTimer(NS_PER_MILLISECOND),
    onPeerMessage: (_, { content }) => void arrived.push(content as number[]),
    onTimer(agent) {
      const gradients = arrived.splice(0);
      if (gradients.length > 0)
        weights = weights.map((weight, at) => weight - rate * (combine(gradients.map((each) => each[at])) ?? 0));
      // Further rounds would only overflow.
      if (Math.hypot(...weights) > 1e100) return;
      agent.send("peer", { type: "weights", content: weights });
      agent.setTimer(ROUND_NS);
    },
  }));
  const peer = defineAgent(({ name, number }) => {
    const own = plantedRows(RandomStream.named(seed, name, "rows"), { count: Math.round(rows), memory: 0 });
    return {
      onPeerMessage(agent, { from, content }) {
        const gradient = gradientOf(own, content as number[]).map((each) =>
          number <= liars ? LIE_FACTOR * each : each,
        );
        agent.send(from, { type: "gradient", content: gradient });
      },
    };
  });
  const link = { delayNs: ((roundsLate + 0.5) * ROUND_NS) / 2, loss: 1 - Math.sqrt(1 - lost) };
  const scenario = linkedScenario({ seed, seconds: Math.round(rounds) + 1, peerCount: members, ...link });
  await flyScenario(scenarioFrom(scenario), { learner, peer });
  const norm = Math.hypot(...weights);
  const error = Math.hypot(weights[0] - SIGNAL, ...weights.slice(1));
  return { correlation: (SIGNAL * weights[0]) / norm, diverged: error > 3 * SIGNAL ? 100 : 0 };
}

/** Of half the mean squared error. */
function gradientOf({ rows, outcomes }: PlantedRows, weights: readonly number[]): number[] {
  const gradient = weights.map(() => 0);
  for (let index = 0; index < rows.length; index++) {
    const row = rows[index];
    let error = -outcomes[index];
    for (let at = 0; at < row.length; at++) error += weights[at] * row[at];
    for (let at = 0; at < row.length; at++) gradient[at] += (error * row[at]) / rows.length;
  }
  return gradient;
}
