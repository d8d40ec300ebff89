import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { afterAll, expect, onTestFinished } from "vitest";

import { keyOf } from "../../src/live/session/handshake.ts";
import { RunsFolder } from "../../src/testing/recorded-run.ts";
import { scenarioText } from "../../src/testing/scenario-text.ts";

/** A folder for one test file, a scenario with a good and a bad agent, and the program as a process of its own. */
export function badAgentFixture() {
  const folder = new RunsFolder();
  afterAll(() => folder[Symbol.dispose]());

  const env: NodeJS.ProcessEnv = {
    ...process.env,
    TRADESWARM_SECRET: "secret",
    TRADESWARM_KEY: keyOf("secret", "alpha"),
  };

  /** Both agents bid. A second later the bad one acts, and after another the good one bids again. */
  function writeScenario(act: string, fields: string, more: Parameters<typeof scenarioText>[0] = {}): void {
    const acts = { bad: [1.5e9, `console.error("acting"); ${act}`], good: [2.5e9, "bid(agent)"] };
    for (const [name, [atNs, code]] of Object.entries(acts)) {
      const source = `import { execSync } from "node:child_process";
      import { readFileSync } from "node:fs";
      export default ({ market }) => {
        const bid = (agent) => void agent.submit(market, { side: "buy", qtyLots: 1, priceTicks: 100 });
        return {
          onStart(agent) { agent.setTimer(5e8, 1); agent.setTimer(${atNs}); },
          onTimer(agent, tag) { if (tag === 1) bid(agent); else { ${code}; } },
          onOrder(agent, { status, reason }) {
            console.error("${name}", status, reason);
            // The market may not have answered the desk's first request yet.
            if (reason === "reconciling") agent.setTimer(5e8, 1);
          },
        };
      };`;
      writeFileSync(join(folder.path, `${name}.mjs`), source);
    }
    const agents = ["{ file: good.mjs, name: good, desk: alpha }", `{ file: bad.mjs, name: bad, ${fields} }`];
    const desks = ["{ name: alpha, cash: { USD: 1000000 } }"];
    writeFileSync(
      join(folder.path, "s.yaml"),
      scenarioText({ population: [], duration: "1h", agents, desks, ...more }),
    );
  }

  function start(...args: string[]) {
    const child = spawn(process.execPath, [resolve("bin/tradeswarm.js"), ...args], { cwd: folder.path, env });
    onTestFinished(() => void child.kill("SIGKILL"));
    const text = { stdout: "", stderr: "" };
    child.stdout.on("data", (chunk) => (text.stdout += String(chunk)));
    child.stderr.on("data", (chunk) => (text.stderr += String(chunk)));
    return {
      child,
      text,
      logs: (pattern: RegExp) => expect.poll(() => text.stderr).toMatch(pattern),
      ended: once(child, "close").then(([code]: unknown[]) => ({ code, ...text })),
    };
  }

  return { folder, env, writeScenario, start };
}
