import { z } from "zod";
import { OBSERVATION_MAX } from "../../agents/tasks/task.ts";
import { UserError } from "../../core/errors.ts";
import { mismatches } from "../../core/expectation.ts";
import { MODEL_FORMAT, TRAINED_KEY } from "../../learning/model-file.ts";
import { type Environment, Episode } from "./environment.ts";
import { openEnvironment, policyMetadata } from "./open-environment.ts";

/** A world takes about 5 MB. */
const EPISODES_MAX = 1_024;

const requestSchema = z.discriminatedUnion("call", [
  z.object({ call: z.literal("open"), version: z.literal(1), settings: z.record(z.string(), z.unknown()) }),
  // For each episode: its learners' actions, a seed that starts it anew, or null to leave it as it is.
  z.object({
    call: z.literal("step"),
    moves: z.array(z.union([z.array(z.unknown()), z.int().min(0), z.null()])).max(EPISODES_MAX),
  }),
  z.object({ call: z.literal("record"), episode: z.int().min(0), runs: z.string() }),
]);

/** Steps a batch of episodes for another process: one line of JSON in, one line out. */
export class EnvironmentServer {
  #environment: Environment | undefined;
  readonly #episodes = new Map<number, Episode>();

  async answer(line: string): Promise<string> {
    try {
      return JSON.stringify({ result: await this.#serve(requestOf(line)) });
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return JSON.stringify({ error: error.describe() });
    }
  }

  async #serve(request: z.output<typeof requestSchema>): Promise<unknown> {
    if (request.call === "open") {
      this.#episodes.clear();
      return descriptionOf((this.#environment = await openEnvironment(request.settings)));
    }
    if (this.#environment === undefined) throw new UserError("the first call must be open");
    if (request.call === "record") return this.#episode(request.episode).record(request.runs);
    const { moves } = request;
    const obstacle = moves.length > 1 ? this.#environment.batchObstacle : undefined;
    if (obstacle !== undefined) throw new UserError(`${obstacle}: use separate environments instead of a batch`);
    this.#check(moves);
    for (const [at, move] of moves.entries()) {
      if (typeof move === "number") this.#episodes.set(at, await Episode.start(this.#environment, move));
      else if (move !== null) await this.#episode(at).step(move);
    }
    return moves.map((_, at) => this.#episode(at).steps);
  }

  /** One wrong action leaves the whole batch where it was. */
  #check(moves: readonly unknown[]): void {
    for (const [at, move] of moves.entries()) {
      try {
        if (Array.isArray(move)) this.#episode(at).check(move);
      } catch (error) {
        throw moves.length > 1 && error instanceof UserError
          ? new UserError(`environment ${at}: ${error.message}`)
          : error;
      }
    }
  }

  #episode(number: number): Episode {
    const episode = this.#episodes.get(number);
    if (episode === undefined) throw new UserError("no episode has begun: call reset");
    return episode;
  }
}

function requestOf(line: string): z.output<typeof requestSchema> {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch {
    throw new UserError(`expected a line of JSON, found ${line.slice(0, 80)}`);
  }
  const { data } = requestSchema.safeParse(value);
  if (data === undefined) throw new UserError(mismatches(requestSchema, value, "the request"));
  return data;
}

function descriptionOf(environment: Environment): unknown {
  const { trained } = environment;
  const seen = trained && { [TRAINED_KEY]: JSON.stringify({ ...MODEL_FORMAT, ...trained }) };
  const learners = environment.learners.map(({ name, task }) => ({
    name,
    observations: task.observations,
    bound: OBSERVATION_MAX,
    actions: task.actions,
    metadata: { ...policyMetadata(environment, task), ...seen },
  }));
  for (const note of environment.notes ?? []) process.stderr.write(`${note}\n`);
  return { learners, warnings: environment.warnings };
}
