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
  readonly text: string;
  readonly isGreen: boolean;
}

/** Runs a soak of made-up files on a made-up clock. */
async function soak(root: string, plan: Plan): Promise<Result> {
  const minutes = plan.minutes ?? Infinity;
  const timeUp = new AbortController();
  const interruption = new AbortController();
  const seeds: Record<string, string> = {};
  const lines: string[] = [];
  let minutesUsed = 0;
  const runFile = async ({ file, variables, signal, testName }: FileRun): Promise<Outcome> => {
    seeds[file] = variables[SEED_VARIABLE];
    minutesUsed += plan.files[file];
    if (minutesUsed > minutes) timeUp.abort();
    if (file === plan.interruptedIn) interruption.abort();
    if (signal.aborted) return { kind: "stopped", seconds: 1 };
    if (minutesUsed === minutes) timeUp.abort();
    if (file === plan.fails) return { kind: "failed", seconds: 1, output: "1 is not 2", test: "sums", log: "a.log" };
    const passed = testName === "nothing" ? 0 : 1;
    return { kind: "passed", seconds: 1, output: "noise\nSKIPPED: no data\n", passed, skipped: 0 };
  };
  const isGreen = await runSoak({
    root,
    choice: { paths: [], testName: undefined, variables: {}, ...plan.choice },
    files: Object.keys(plan.files),
    minutes,
    timeUp: timeUp.signal,
    interruption: interruption.signal,
    runFile,
    print: (line) => lines.push(line),
  });
  return { started: Object.keys(seeds), seeds, text: lines.join("\n"), isGreen };
}

test("a soak goes on with the file that the last one had to stop, and then begins a new round with new seeds", async () => {
  const root = madeUpProject();
  const plan = { files: { a: 8, b: 8, c: 8, d: 8 }, minutes: 20 };
  const first = await soak(root, plan);
  expect(first).toMatchObject({ started: ["a", "b", "c"], isGreen: true });
  expect(first.text).toContain("Round 1 has 2 of 4 files left.");
  expect(first.text).toContain("SKIPPED: no data");
  expect(first.text).not.toMatch(/noise|NOT FINISHED/);

  const second = await soak(root, plan);
  expect(second.started).toEqual(["c", "d"]);
  expect(second.text).toMatch(/\[3\/4\] c[^]*Round 1 is done\./);

  const third = await soak(root, plan);
  expect(third.text).toContain("round 2: 4 of 4 files");
  expect(third.seeds).not.toEqual(first.seeds);
});

test("no file is begun once the time is up", async () => {
  expect((await soak(madeUpProject(), { files: { a: 20, b: 1 }, minutes: 20 })).started).toEqual(["a"]);
});

test("a file that is longer than the limit gets all of it once, and is then named until it has had enough", async () => {
  const root = madeUpProject();
  const files = { a: 1, long: 36, c: 1 };
  expect((await soak(root, { files, minutes: 20 })).started).toEqual(["a", "long"]);
  expect((await soak(root, { files, minutes: 20 })).started).toEqual(["long"]);

  const rest = await soak(root, { files, minutes: 20 });
  expect(rest.started).toEqual(["c"]);
  expect(rest.text).toMatch(/NOT FINISHED: long needs more than --minutes 20\.\n.*npm run soak -- long\n/);
  expect(rest.text).toContain("Round 1 has ended with 1 of 3 files not finished.");

  const longer = await soak(root, { files, minutes: 40 });
  expect(longer.started).toEqual(["long"]);
  expect(longer.text).not.toContain("NOT FINISHED");
});

test("a file that is longer than the limit does not hold up the next round", async () => {
  const root = madeUpProject();
  const plan = { files: { long: 36 }, minutes: 20 };
  await soak(root, plan);
  expect((await soak(root, plan)).text).toContain("round 2");
});

test("an interrupted file runs again, and is not taken for too long", async () => {
  const root = madeUpProject();
  const plan = { files: { a: 1, b: 1 }, minutes: 20 };
  expect((await soak(root, { ...plan, interruptedIn: "a" })).started).toEqual(["a"]);
  expect((await soak(root, plan)).started).toEqual(["a", "b"]);
});

test("a failure keeps later soaks red, and its file keeps its seed, until it passes with that seed", async () => {
  const root = madeUpProject();
  const plan = { files: { a: 10, b: 10, c: 10 }, minutes: 20 };
  const failed = await soak(root, { ...plan, fails: "a" });
  const repeat = `repeat: ${SEED_VARIABLE}=${failed.seeds["a"]} npm run soak -- a`;
  expect(failed).toMatchObject({ started: ["a", "b"], isGreen: false });
  expect(failed.text).toContain("1 is not 2");
  expect(failed.text).toContain(repeat);

  const later = await soak(root, plan);
  expect(later).toMatchObject({ started: ["c"], isGreen: false });
  expect(later.text).toContain(repeat);

  const otherSeed = { paths: ["a"], variables: { [SEED_VARIABLE]: "-1" } };
  expect((await soak(root, { files: { a: 1 }, choice: otherSeed })).isGreen).toBe(false);
  expect((await soak(root, { files: { a: 1 }, choice: { paths: ["a"], testName: "other" } })).isGreen).toBe(false);
  expect((await soak(root, { files: { b: 1 }, choice: { paths: ["b"] } })).isGreen).toBe(true);
  expect(await soak(root, plan)).toMatchObject({ seeds: { a: failed.seeds["a"] }, isGreen: true });
});

test("a soak of one part or at another size leaves the round's place alone", async () => {
  const root = madeUpProject();
  const plan = { files: { a: 20, b: 20 }, minutes: 20 };
  await soak(root, plan);
  await soak(root, { files: { b: 1 }, choice: { paths: ["b"] } });
  const larger = await soak(root, { ...plan, choice: { variables: { TRADESWARM_SOAK_SEEDS: "100" } } });
  expect(larger.started).toEqual(["a"]);
  expect((await soak(root, plan)).started).toEqual(["b"]);
});

test("a round takes in files that were added meanwhile, and does not wait for deleted ones", async () => {
  const root = madeUpProject();
  await soak(root, { files: { b: 20, c: 20 }, minutes: 20 });
  const changed = await soak(root, { files: { a: 1, b: 1 } });
  expect(changed.started).toEqual(["a"]);
  expect(changed.text).toContain("Round 1 is done.");
});

test("a name that no test has is an error", async () => {
  const plan = { files: { a: 1, b: 1 }, choice: { testName: "nothing" } };
  await expect(soak(madeUpProject(), plan)).rejects.toThrow('matches "nothing"');
});

test.each(["", '{"rounds":', "null", '{"rounds":{},"failures":[1]}'])("the state %j is refused", async (text) => {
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
