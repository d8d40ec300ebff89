import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { mayHaveCompilerFault } from "./compiler-fault.ts";

// The early calls throw inside the literal, so the compiled loop knows the object's shape, but not how to fill it.
const PROGRAM = `
  import { avoidCompilerFault } from ${JSON.stringify(new URL("./compiler-fault.ts", import.meta.url).href)};
  avoidCompilerFault();
  function resultOf(rounds, read, price) {
    let sum = 0;
    for (let round = 0; round < rounds; round++) sum += round & 1;
    return { first: read(), sum, price };
  }
  globalThis.shape = { first: 1, sum: 0, price: 0.5 };
  let fails = true;
  const read = () => { if (fails) throw new Error(); return 1; };
  for (let call = 0; call < 20; call++) try { resultOf(1, read, 0.5); } catch {}
  fails = false;
  const results = [0.5, 1.5, 2.5].map((price) => resultOf(3000, read, price));
  console.log(results.map(({ price }) => price).join());`;

test("a later result does not overwrite an earlier one's number", () => {
  const args = ["--no-concurrent-osr", "--input-type=module", "--eval", PROGRAM];
  expect(execFileSync(process.execPath, args, { encoding: "utf8" })).toBe("0.5,1.5,2.5\n");
});

test("only versions of Node that are known to be sound go without the flag", () => {
  const versions = ["25.9.0", "26.2.0", "26.15.1", "27.0.0"];
  expect(versions.filter((version) => !mayHaveCompilerFault(version))).toEqual(["26.15.1", "27.0.0"]);
});

test("each process of the program avoids the fault", () => {
  const cwd = join(import.meta.dirname, "..");
  const entries = globSync(["cli/launch.ts", "api/{lab,runs}.ts", "**/*-main.ts"], { cwd });
  expect(entries.length).toBeGreaterThan(3);
  expect(entries.filter((path) => !readFileSync(join(cwd, path), "utf8").includes("avoidCompilerFault();"))).toEqual(
    [],
  );
});
