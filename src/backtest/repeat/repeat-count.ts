const [RUNS_MIN, RUNS_MAX] = [2, 100];

export const A_REPEAT_COUNT = `a whole number of runs from ${RUNS_MIN} to ${RUNS_MAX}`;

export function isRepeatCount(count: unknown): count is number {
  return typeof count === "number" && Number.isInteger(count) && count >= RUNS_MIN && count <= RUNS_MAX;
}

/** Lets the message of a stop say how far the runs have come. */
export function withWholeRuns<Stop extends Error>(stop: Stop, whole: number, runs: number): Stop {
  stop.message = `${whole} of ${runs} runs ${whole === 1 ? "was" : "were"} whole: ${stop.message}`;
  return stop;
}
