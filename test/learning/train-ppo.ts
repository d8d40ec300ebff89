import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import type { PolicyReport } from "../../src/cli/learn/policy-text.ts";
import { ROOT } from "../e2e/command-line.ts";
import type { Workplace } from "../e2e/command-line.ts";

/** `torchrun` comes with PyTorch. */
export const PYTORCH = { torchrun: "pip install stable-baselines3 onnx pettingzoo" };

/** Checks that Node earns what Python did in the same episodes, which takes the same orders. */
export async function trainPpo(place: Workplace, file: string, ...args: string[]): Promise<PolicyReport> {
  const example = join(ROOT, "examples/learning/train_ppo.py");
  const env = { ...process.env, PYTHONPATH: join(ROOT, "python/src") };
  const { stdout } = await promisify(execFile)("python3", [example, place.file(file), ...args], { env });
  const inPython = JSON.parse(stdout.slice(stdout.lastIndexOf("["))) as number[];
  const found = (await place.json("policy", "evaluate", file)) as unknown as PolicyReport;
  expect(found.rewards.slice(0, 20)).toEqual(inPython.map((reward): unknown => expect.closeTo(reward, 6)));
  return found;
}
