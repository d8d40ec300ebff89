import { type Action, actionProblem } from "../../agents/tasks/action-space.ts";
import type { PolicyNote } from "../../agents/tasks/policy-agent.ts";
import type { Task, View } from "../../agents/tasks/task.ts";
import { UserError } from "../../core/errors.ts";
import type { LoadedModel } from "../../learning/model-file.ts";

export interface Learner {
  readonly name: string;
  readonly task: Task;
}

/** Learners and their market. Its episodes are independent of one another. */
export interface Environment extends Pick<LoadedModel, "trained"> {
  /** Of the scenario or the data. */
  readonly name: string;
  readonly learners: readonly Learner[];
  /** What a policy's file keeps of the settings besides its task. */
  readonly settings: PolicyNote["environment"];
  /** How many test episodes fit into the held-out data; Infinity in a simulation. */
  readonly testEpisodes: number;
  /** Why only one episode can be under way at a time, if that is so. */
  readonly batchObstacle?: string | undefined;
  readonly warnings: readonly string[];
  /** From when the rows of the user's own data count. */
  readonly notes?: readonly string[];
  /** Seeds from `TRAINING_SEEDS` on number the test episodes. @throws {UserError} */
  open(seed: number): Course;
}

/** A view, and whether the market has ended before the task did. */
export interface Turn extends View {
  readonly isCut: boolean;
}

/** One run of an engine that pauses for its learners. Lists go by learner, with null for one that has finished. */
export interface Course {
  /** Answers the open questions, of which there are none at first, and runs to the next ones. */
  advance(actions: readonly (Action | null)[]): Promise<(Turn | null)[]> | (Turn | null)[];
  /** @returns the new folder below `runs` */
  record(runs: string): Promise<string> | string;
}

/** What Gymnasium's `step` returns. */
export interface Step extends Pick<View, "observation" | "info"> {
  readonly reward: number;
  readonly terminated: boolean;
  readonly truncated: boolean;
}

/** Checks actions, and turns scores into rewards. */
export class Episode {
  /** The latest, by learner; null once a learner's last step has passed. */
  steps: (Step | null)[] = [];
  /** The sum of each learner's rewards. */
  readonly scores: number[];
  readonly #learners: readonly Learner[];
  readonly #course: Course;

  private constructor({ learners }: Environment, course: Course) {
    this.#learners = learners;
    this.#course = course;
    this.scores = learners.map(() => 0);
  }

  static async start(environment: Environment, seed: number): Promise<Episode> {
    const episode = new Episode(environment, environment.open(seed));
    episode.#take(await episode.#course.advance([]));
    return episode;
  }

  get isOver(): boolean {
    return !this.steps.some(goesOn);
  }

  /** @throws {UserError} for actions that `step` would refuse */
  check(actions: readonly unknown[]): void {
    if (this.isOver) throw new UserError("the episode is over: call reset");
    for (const [at, { name, task }] of this.#learners.entries()) {
      const problem = goesOn(this.steps[at]) ? actionProblem(task.actions, actions[at] ?? "none") : undefined;
      if (problem !== undefined) throw new UserError(`the action of ${name}: ${problem}`);
    }
  }

  /** A refused action changes nothing. @throws {UserError} */
  async step(actions: readonly unknown[]): Promise<void> {
    this.check(actions);
    const answers = this.steps.map((step, at) => (goesOn(step) ? (actions[at] as Action) : null));
    // An agent that fails on the way ends the episode.
    this.steps = [];
    this.#take(await this.#course.advance(answers));
  }

  async record(runs: string): Promise<string> {
    if (!this.isOver) throw new UserError("an episode can be recorded once it is over, and before the next reset");
    return this.#course.record(runs);
  }

  #take(turns: readonly (Turn | null)[]): void {
    this.steps = turns.map((turn, at) => {
      if (turn === null) return null;
      const reward = turn.score - this.scores[at];
      this.scores[at] = turn.score;
      const { observation, isTerminal, isCut, info } = turn;
      return { observation, reward, terminated: isTerminal, truncated: isCut, info };
    });
  }
}

function goesOn(step: Step | null): boolean {
  return step !== null && !step.terminated && !step.truncated;
}
