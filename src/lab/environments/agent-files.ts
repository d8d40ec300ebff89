import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Task } from "../../agents/tasks/task.ts";
import type { ManifestFile } from "../../loading/manifest.ts";
import { codeFiles } from "../../backtest/replay/backtest-manifest.ts";
import type { Learner } from "./environment.ts";

export function learnerFileOf({ name }: Learner): string {
  return `${name}.task.mjs`;
}

/** Puts a learner's agent into a run's folder, where a replay loads it like any other. */
export function writeLearner(folder: string, learner: Learner): ManifestFile[] {
  const path = join(folder, learnerFileOf(learner));
  writeFileSync(path, agentText(learner.task, "learningAgent", JSON.stringify(learner.task.settings), []));
  return codeFiles(path);
}

/** The agent that trades a policy's file. @param path from the agent's folder */
export function policyAgentText(task: Task, path: string): string {
  return agentText(task, "policyAgent", "", [`export const models = { policy: ${JSON.stringify(path)} };`]);
}

function agentText({ bars }: Task, maker: string, argument: string, exports: readonly string[]): string {
  return [
    `import { ${maker} } from "tradeswarm/agents";\n`,
    ...exports,
    ...(bars === undefined ? [] : [`export const bars = ${JSON.stringify(bars)};`]),
    `export default ${maker}(${argument});\n`,
  ].join("\n");
}
