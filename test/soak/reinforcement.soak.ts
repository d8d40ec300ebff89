import { expect, test } from "vitest";
import type { PolicyReport } from "../../src/cli/learn/policy-text.ts";
import { Workplace } from "../e2e/command-line.ts";
import { PYTORCH, trainPpo } from "../learning/train-ppo.ts";
import { describeWithPrograms } from "../programs.ts";

const place = new Workplace();

const report = async (line: string): Promise<PolicyReport> =>
  (await place.json("policy", ...line.split(" "))) as unknown as PolicyReport;

test("with the planted value, the cross-entropy method beats TWAP by two standard errors", async () => {
  const [{ lead }] = (await report("train execution --set seesValue=true --set warmUp=5m --out value.json")).baselines;
  expect(lead.mean).toBeGreaterThan(2 * lead.standardError);
});

describeWithPrograms(PYTORCH, "PPO in rmsc04", () => {
  test("beats TWAP by two standard errors with the planted value", async () => {
    const [{ lead }] = (await trainPpo(place, "value.onnx", "--sees-value")).baselines;
    expect(lead.mean).toBeGreaterThan(2 * lead.standardError);
  });
});
