import { defineAgent } from "../../../agents/define-agent.ts";
import { RandomStream } from "../../../core/random.ts";
import { correlation, mean } from "../../../core/statistics/descriptive.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../../core/units.ts";
import { fitLinear } from "../../../learning/linear/fit-linear.ts";
import { LinearModel } from "../../../learning/linear/linear-model.ts";
import { flyScenario, scenarioFrom } from "../../study/fly-scenario.ts";
import { defineStudy } from "../../study/study.ts";
import type { StudyRun } from "../../study/study.ts";
import { FEATURE_COUNT, linkedScenario, plantedRows } from "../planted-signal.ts";

const STEP_MS = 10;
const STEP_NS = STEP_MS * NS_PER_MILLISECOND;
const ARMS = [0, 20, 50, 100, 200, 400].map((delayMs) => ({
  name: `late-${delayMs}`,
  label: delayMs === 0 ? "a peer next door" : `a delay of ${delayMs} ms`,
  dose: delayMs,
  treatment: delayMs,
}));

export const lateFeatures = defineStudy({
  name: "late-features",
  question: "What are a peer's features worth as they arrive later?",
  design:
    "Every 10 ms a peer sends eight features over the network, one of which has a planted correlation of 0.2 with that step's outcome. A learner fits least squares to what it had heard at each step of the first half, and forecasts the second. After d steps of delay the best possible correlation is 0.2 × memory^d.",
  seedCount: 20,
  parameters: {
    steps: { preset: 40_000, low: 1_000, high: 1_000_000, means: "steps of 10 ms in each run" },
    memory: { preset: 0.9, low: 0, high: 0.999, means: "share of a feature's value that is left after one step" },
    loss: { preset: 0, low: 0, high: 0.9, means: "share of messages that are lost" },
  },
  arms: ARMS,
  measures: [
    {
      name: "correlation",
      label: "the correlation of forecast and outcome",
      heading: "correlation",
      unit: "",
      digits: 3,
    },
    {
      name: "right",
      label: "the share of right signs",
      heading: "sign right",
      unit: "%",
      differenceUnit: "points",
      digits: 1,
    },
  ],
  charts: [
    {
      kind: "curve",
      title: "Correlation of forecast and outcome as features arrive later",
      doseLabel: "delay, ms",
      unit: "",
      lines: [{ label: "correlation", measure: "correlation", arms: ARMS.map(({ name }) => name) }],
    },
  ],
  runArm: listenAndLearn,
  find: (findings) => ["late-0", "late-50", "late-400"].map((arm) => findings.level({ measure: "correlation", arm })),
});

async function listenAndLearn({
  treatment: delayMs,
  seed,
  parameters: { steps, memory, loss },
}: StudyRun<number, "steps" | "memory" | "loss">): Promise<Record<"correlation" | "right", number>> {
  const count = Math.round(steps);
  const { rows, outcomes } = plantedRows(RandomStream.named(seed, "peer", "signal"), { count, memory });
  const heard: (readonly number[])[] = [];
  let latest: readonly number[] = Array.from({ length: FEATURE_COUNT }, () => 0);
  let sent = 0;
  const peer = defineAgent(() => ({
    onStart: (agent) => void agent.setTimer(STEP_NS),
    onTimer(agent) {
      agent.send("learner", { type: "features", content: rows[sent++] });
      if (sent < count) agent.setTimer(STEP_NS);
    },
  }));
  const learner = defineAgent(() => ({
    // It forecasts in the middle of each step.
    onStart: (agent) => void agent.setTimer(1.5 * STEP_NS),
    onPeerMessage: (_, { content }) => void (latest = content as number[]),
    onTimer(agent) {
      if (heard.push(latest) < count) agent.setTimer(STEP_NS);
    },
  }));
  const seconds = Math.ceil((count * STEP_NS) / NS_PER_SECOND) + 1;
  const scenario = linkedScenario({ seed, seconds, peerCount: 1, delayNs: delayMs * NS_PER_MILLISECOND, loss });
  await flyScenario(scenarioFrom(scenario), { peer, learner });
  const half = count >> 1;
  const model = new LinearModel(fitLinear(heard.slice(0, half), outcomes, { kind: "ridge", penalty: 0 }));
  const forecasts = heard.slice(half).map((row) => model.predict(row)[0]);
  const later = outcomes.slice(half);
  return {
    correlation: correlation(forecasts, later),
    right: mean(forecasts.map((forecast, at) => (forecast * later[at] > 0 ? 100 : 0))),
  };
}
