// Users' agents and small scenarios for the tests of `chain bridge`.
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { BridgeResult } from "../../src/lab/bridge/result.ts";
import { runBridge } from "../../src/lab/bridge/run.ts";
import { parseBridgeScenario } from "../../src/lab/bridge/scenario.ts";

interface Changes {
  readonly duration?: string;
  readonly agent?: object;
  readonly bridge?: object;
  readonly events?: readonly object[];
}

export const LIMITS = { tradeMax: 30_000, transferMin: 1_000, inTransitMax: 40_000 };

export function scenarioText({ duration = "1m", agent, bridge, events }: Changes = {}): string {
  return JSON.stringify({
    version: 1,
    name: "own",
    duration,
    blockTime: "1m",
    chains: [
      { name: "east", price: 2500, liquidity: 2000 },
      { name: "west", price: 2580, liquidity: 1500 },
    ],
    agent: { file: "agent.ts", holds: { WETH: 20, USDC: 50_000 }, ...LIMITS, ...agent },
    bridge: { holds: { WETH: 100, USDC: 250_000 }, feeBps: 10, delay: "1m", margin: "4m", ...bridge },
    events,
  });
}

/**
 * @param create the argument of `defineBridgeAgent`. It begins in line 2, and may use the file's variable `lives`.
 * @returns the scenario's path
 */
export function writeAgent(parent: string, create: string, scenario = scenarioText()): string {
  const folder = mkdtempSync(join(parent, "agent-"));
  const head = 'import { defineBridgeAgent } from "tradeswarm/chain"; let lives = 0;';
  writeFileSync(join(folder, "agent.ts"), `${head}\nexport default defineBridgeAgent(${create});\n`);
  writeFileSync(join(folder, "agent.yaml"), scenario);
  return join(folder, "agent.yaml");
}

/** Runs an agent in this process. Each line of the log begins with its second. */
export async function playAgent(
  parent: string,
  create: string,
  changes: Changes = {},
): Promise<{ readonly log: readonly string[]; readonly result: BridgeResult }> {
  const text = scenarioText(changes);
  const scenario = parseBridgeScenario(text, writeAgent(parent, create, text));
  const log: string[] = [];
  const result = await runBridge(scenario, { log: (seconds, line) => log.push(`${seconds} ${line}`) });
  return { log, result };
}
