import { UserError } from "../../core/errors.ts";
import { RandomStream } from "../../core/random.ts";
import { type Point, RUNS_MAX, type Space } from "./space.ts";

/** A search gives up after this many proposals per trial: the rest were repeats, or were excluded. */
const PROPOSALS_PER_TRIAL = 50;

export interface Search {
  readonly space: Space;
  /** How many points to try, except on a grid. */
  readonly trials: number;
  readonly seed: number;
  /** Scores new points in parallel. Higher is better, and null is worst. */
  readonly evaluate: (points: readonly Point[]) => Promise<readonly (number | null)[]>;
}

/** All are deterministic, so a repeated sweep asks for the same points and finds them in the cache. */
export const SEARCHES = { grid, random, direct } satisfies Record<string, (search: Search) => Promise<void>>;

async function grid({ space, evaluate }: Search): Promise<void> {
  if (space.size > RUNS_MAX) {
    throw new UserError(
      `the grid has ${space.size} points, expected at most ${RUNS_MAX}: use larger steps or --search random`,
    );
  }
  let points: Point[] = [[]];
  for (const { values } of space.axes) points = points.flatMap((point) => values.map((_, i) => [...point, i]));
  await evaluate(points.filter(space.allows));
}

async function random({ space, trials, seed, evaluate }: Search): Promise<void> {
  const stream = RandomStream.named(seed, "sweep", "points");
  const points = new Map<string, Point>();
  for (let draws = 0; points.size < trials && draws < trials * PROPOSALS_PER_TRIAL; draws++) {
    const point = space.axes.map(({ values }) => Math.floor(stream.uniform() * values.length));
    if (space.allows(point)) points.set(point.join(), point);
  }
  await evaluate([...points.values()]);
}

/**
 * DIRECT keeps dividing the boxes that are large or promising. The library wants each score at once, so every iteration
 * runs twice: first to learn its points, which do not depend on each other, and then with their scores.
 */
async function direct({ space, trials, evaluate }: Search): Promise<void> {
  const minimise = (await import("ml-direct")).default;
  const { axes } = space;
  const scores = new Map<string, number | null>();
  let [state, proposals, worst] = [undefined as unknown, 0, 0];
  const iterate = (costOf: (point: Point) => number): unknown =>
    minimise(
      (shares) =>
        costOf(axes.map(({ values }, i) => Math.min(values.length - 1, Math.floor(shares[i] * values.length)))),
      axes.map(() => 0),
      axes.map(() => 1),
      { iterations: 1, initialState: structuredClone(state) },
    ).finalState;
  for (
    let rounds = 0;
    scores.size < Math.min(trials, space.size) && proposals + rounds < trials * PROPOSALS_PER_TRIAL;
    rounds++
  ) {
    const wanted = new Map<string, Point>();
    iterate((point) => {
      if (space.allows(point) && !scores.has(point.join())) wanted.set(point.join(), point);
      return 0;
    });
    const points = [...wanted.values()].slice(0, trials - scores.size);
    for (const [i, score] of (await evaluate(points)).entries()) {
      scores.set(points[i].join(), score);
      worst = Math.min(worst, score ?? 0);
    }
    // Ties are broken, because DIRECT would divide all tied boxes.
    state = iterate((point) => ++proposals * 1e-12 - (scores.get(point.join()) ?? worst));
  }
}
