import type { Action, ActionSpace } from "../../agents/tasks/action-space.ts";
import type { Policy, Task } from "../../agents/tasks/task.ts";
import { TRAINING_SEEDS } from "../../learning/cross-entropy.ts";
import { CONFIDENCE, type Estimate, estimate, sideOf } from "../../results/performance/statistics/estimate.ts";
import { studentReach } from "../../results/performance/statistics/student.ts";
import { type Environment, Episode } from "./environment.ts";

const VERDICTS = { above: "beats", below: "loses", open: "undecided" } as const;
const THIRDS = ["low", "middle", "high"];

/** How a policy or a baseline has done over the test episodes. */
export interface Outcome {
  readonly reward: Estimate;
  /** The mean of the episodes' last `info.filledShare`. A portfolio has none. */
  readonly filledShare: number | undefined;
  /** Orders that were denied or rejected, by reason. */
  readonly denied: Readonly<Record<string, number>>;
}

export interface Evaluation extends Outcome {
  readonly unit: string;
  /** The policy's, by test episode. */
  readonly rewards: readonly number[];
  readonly baselines: readonly Comparison[];
  /** How often each action was taken. The range of a number is cut into thirds. */
  readonly actions: Readonly<Record<string, number>>;
  readonly isConstant: boolean;
}

export interface Comparison extends Outcome {
  readonly name: string;
  /** The policy's reward less the baseline's, episode by episode. */
  readonly lead: Estimate & { readonly standardError: number };
  readonly verdict: (typeof VERDICTS)[keyof typeof VERDICTS];
  /** Who is clearly ahead without having done the job. The verdict is then "undecided". */
  readonly undoneBy?: "policy" | "baseline";
}

/** One player's test episodes so far. */
class Scorecard {
  readonly scores: number[] = [];
  readonly #filledShares: number[] = [];
  readonly #denied: Record<string, number> = {};

  get outcome(): Outcome {
    const filledShare = this.#filledShares.length === 0 ? undefined : estimate(this.#filledShares).mean;
    return { reward: estimate(this.scores), filledShare, denied: this.#denied };
  }

  async play(environment: Environment, policy: Policy, onAction?: (action: Action) => void): Promise<void> {
    const seed = TRAINING_SEEDS + this.scores.length;
    const { scores, steps } = await playEpisode(environment, policy, seed, (action, reasons) => {
      for (const reason of reasons) this.#denied[reason] = (this.#denied[reason] ?? 0) + 1;
      onAction?.(action);
    });
    this.scores.push(scores[0]);
    const filledShare = steps[0]?.info.filledShare;
    if (filledShare !== undefined) this.#filledShares.push(filledShare);
  }
}

/** Plays a policy and each baseline of its task on the same test episodes, which no training sees. */
export async function evaluatePolicy(
  environment: Environment,
  policy: Policy,
  options: { readonly episodes: number; readonly onProgress?: (share: number) => void },
): Promise<Evaluation> {
  const [{ task }] = environment.learners;
  const count = Math.max(1, Math.min(options.episodes, environment.testEpisodes));
  const actions = Object.fromEntries(labelsOf(task.actions).map((label) => [label, 0]));
  const distinct = new Set<string>();
  const tally = (action: Action): void => {
    for (const label of labelsOf(task.actions, action)) actions[label]++;
    if (distinct.size < 2) distinct.add(String(action));
  };
  const own = new Scorecard();
  const rivals = Object.entries(task.baselines).map(([name, rule]) => ({ name, rule, card: new Scorecard() }));
  while (own.scores.length < count) {
    await own.play(environment, policy, tally);
    for (const { rule, card } of rivals) await card.play(environment, rule);
    options.onProgress?.(own.scores.length / count);
  }
  const baselines = rivals.map(({ name, card }) => ({ name, ...compare(task, own, card) }));
  const isConstant = distinct.size < 2;
  return { unit: task.rewardUnit, rewards: own.scores, ...own.outcome, baselines, actions, isConstant };
}

function compare(task: Task, own: Scorecard, rival: Scorecard): Omit<Comparison, "name"> {
  const lead = estimate(own.scores.map((score, at) => score - rival.scores[at]));
  const standardError = (lead.high - lead.mean) / studentReach(CONFIDENCE, Math.max(1, own.scores.length - 1));
  const figures = { ...rival.outcome, lead: { ...lead, standardError } };
  const verdict = VERDICTS[sideOf(lead)];
  if (verdict === "beats" && isUndone(task, own.outcome))
    return { ...figures, verdict: "undecided", undoneBy: "policy" };
  if (verdict === "loses" && isUndone(task, rival.outcome))
    return { ...figures, verdict: "undecided", undoneBy: "baseline" };
  return { ...figures, verdict };
}

/** Whether part of an order was left unfilled, or a maker never traded. */
function isUndone({ fills }: Task, { filledShare = 1 }: Outcome): boolean {
  return fills === "order" ? filledShare < 1 : filledShare === 0;
}

/** Plays one learner's episode to its end. */
export async function playEpisode(
  environment: Environment,
  policy: Policy,
  seed: number,
  onStep?: (action: Action, denied: readonly string[]) => void,
): Promise<Episode> {
  const episode = await Episode.start(environment, seed);
  while (!episode.isOver) {
    const action = policy(episode.steps[0]?.observation ?? []);
    await episode.step([action]);
    onStep?.(action, episode.steps[0]?.info.denied ?? []);
  }
  return episode;
}

/** Those that an action counts for, or all of them. */
function labelsOf(space: ActionSpace, action?: Action): readonly string[] {
  if (typeof action === "number") return [space.names[action]];
  if (space.kind === "discrete") return space.names;
  const thirdOf = (value: number): string =>
    THIRDS[Math.min(2, Math.floor((3 * (value - space.low)) / (space.high - space.low)))];
  return space.names.flatMap((name, at) => (action ? [thirdOf(action[at])] : THIRDS).map((part) => `${name} ${part}`));
}
