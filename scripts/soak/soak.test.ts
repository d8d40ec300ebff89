import { expect, test } from "vitest";

import { madeUpProject } from "../suites/made-up-project.ts";
import type { Choice } from "./choice.ts";
import { chosenFiles, commandOf, SEED_VARIABLE } from "./choice.ts";
import type { FileRun, Outcome } from "./run-file.ts";
import { runSoak } from "./soak.ts";

interface Plan {
  /** The minutes that each file takes. */
  readonly files: Readonly<Record<string, number>>;
  readonly minutes?: number;
  readonly fails?: string;
  readonly interruptedIn?: string;
  readonly choice?: Partial<Choice>;
}

interface Result {
  readonly started: readonly string[];
  readonly seeds: Readonly<Record<string, string>>;
  /** The minutes that each file has had. */
  readonly used: readonly number[];
  readonly text: string;
  readonly isGreen: boolean;
}

/** Runs a soak of made-up files on a made-up clock. */
async function soak(root: string, plan: Plan): Promise<Result> {
  const minutes = plan.minutes ?? Infinity;
  const interruption = new AbortController();
  const seeds: Record<string, string> = {};
  const lines: string[] = [];
  const used: number[] = [];
  const runFile = async ({ file, variables, secondsMax, signal, testName }: FileRun): Promise<Outcome> => {
    seeds[file] = variables[SEED_VARIABLE];
    const seconds = Math.min(secondsMax, 60 * plan.files[file]);
    used.push(seconds / 60);
    if (file === plan.interruptedIn) interruption.abort();
    if (signal.aborted || seconds < 60 * plan.files[file]) return { kind: "stopped", seconds };
    if (file === plan.fails) return { kind: "failed", seconds, output: "1 is not 2", test: "sums", log: "a.log" };
    const passed = testName === "nothing" ? 0 : 1;
    return { kind: "passed", seconds, output: "noise\nSKIPPED: no data\n", passed, skipped: 0 };
  };
  const isGreen = await runSoak({
    root,
    choice: { paths: [], testName: undefined, variables: {}, ...plan.choice },
    files: Object.keys(plan.files),
    minutes,
    interruption: interruption.signal,
    runFile,
    print: (line) => lines.push(line),
  });
  return { started: Object.keys(seeds), seeds, used, text: lines.join("\n"), isGreen };
}

test("each file gets a slice of the time, and what one leaves goes to the later ones", async () => {
  const root = madeUpProject();
  const plan = { files: { a: 60, b: 1, c: 60, d: 3 }, minutes: 20 };
  const first = await soak(root, plan);
  expect(first).toMatchObject({ used: [5, 1, 7, 3], isGreen: true });
  expect(first.text).toContain("Of 4 files, 2 passed, 0 failed, and 2 were stopped");
  expect(first.text).toContain("SKIPPED: no data");
  expect(first.text).not.toContain("noise");
  expect((await soak(root, plan)).seeds).not.toEqual(first.seeds);
});

test("without a limit each file runs to its end, and no file begins after an interruption", async () => {
  const files = { a: 600, b: 1, c: 1 };
  expect((await soak(madeUpProject(), { files, interruptedIn: "b" })).used).toEqual([600, 1]);
});

test("a failure keeps later soaks red, and its file keeps its seed, until it passes with that seed", async () => {
  const root = madeUpProject();
  const files = { a: 10, b: 10 };
  const failed = await soak(root, { files, fails: "a" });
  const repeat = `repeat: ${SEED_VARIABLE}=${failed.seeds["a"]} npm run soak -- a`;
  expect(failed).toMatchObject({ started: ["a", "b"], isGreen: false });
  expect(failed.text).toContain("1 is not 2");
  expect(failed.text).toContain(repeat);

  const tooShort = await soak(root, { files, minutes: 2 });
  expect(tooShort.isGreen).toBe(false);
  expect(tooShort.text).toContain(repeat);

  const otherSeed = { paths: ["a"], variables: { [SEED_VARIABLE]: "-1" } };
  expect((await soak(root, { files: { a: 1 }, choice: otherSeed })).isGreen).toBe(false);
  expect((await soak(root, { files: { a: 1 }, choice: { paths: ["a"], testName: "other" } })).isGreen).toBe(false);
  expect((await soak(root, { files: { b: 1 }, choice: { paths: ["b"] } })).isGreen).toBe(true);
  expect(await soak(root, { files })).toMatchObject({ seeds: { a: failed.seeds["a"] }, isGreen: true });
});

test("a name that no test has is an error", async () => {
  const plan = { files: { a: 1, b: 1 }, choice: { testName: "nothing" } };
  await expect(soak(madeUpProject(), plan)).rejects.toThrow('matches "nothing"');
});

test.each(["", '{"failures":', "null", '{"failures":[1]}'])("the state %j is refused", async (text) => {
  const root = madeUpProject({ ".soak/state.json": text });
  await expect(soak(root, { files: { a: 1 } })).rejects.toThrow(/state\.json is damaged.*--restart/);
});

test("a path chooses the files that differ from CI, or else its files as they are", () => {
  const root = madeUpProject({ "test/a/one.soak.ts": "", "test/a/two.test.ts": "", "test/b/three.test.ts": "" });
  const lines: string[] = [];
  const chosen = (...paths: string[]): string[] => chosenFiles(root, paths, (line) => lines.push(line));
  expect(chosen()).toEqual(["test/a/one.soak.ts"]);
  expect(chosen("./test/a", "one", `${root}/test/a`)).toEqual(["test/a/one.soak.ts"]);
  expect(lines).toEqual([]);
  expect(chosen("test/b")).toEqual(["test/b/three.test.ts"]);
  expect(lines).toEqual([expect.stringContaining("run as in CI")]);
  expect(() => chosen("test/a", "test/c")).toThrow('has "test/c" in its path');
});

test("a command is quoted for the shell", () => {
  const choice = { paths: ["a.ts"], testName: "a desk's", variables: { TRADESWARM_SOAK_PROFILE: "a third" } };
  expect(commandOf(choice)).toBe(String.raw`TRADESWARM_SOAK_PROFILE='a third' npm run soak -- a.ts -t 'a desk'\''s'`);
});
