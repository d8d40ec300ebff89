import { installLocalChain } from "../../chain/local/install.ts";
import { withChainPackages } from "../../chain/packages.ts";
import { formatDuration } from "../../core/duration.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { BridgeResult } from "../../lab/bridge/result.ts";
import type { BridgeScenario } from "../../lab/bridge/scenario.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { createTerminal, table } from "../shell/terminal.ts";
import { isStrategyFile } from "../trade/strategy-options.ts";

/** `tradeswarm chain bridge <scenario>`. @returns the exit code */
export async function bridgeCommand(file: string, { json }: { readonly json?: boolean }): Promise<number> {
  const terminal = createTerminal({});
  if (isStrategyFile(file))
    throw new UserError(`${file}: expected a scenario in YAML, which names an agent's file as agent.file`);
  const text = textOf(file);
  installLocalChain((message) => terminal.log(message));
  const [{ parseBridgeScenario }, { runBridge }] = await withChainPackages("a bridge", () =>
    Promise.all([import("../../lab/bridge/scenario.ts"), import("../../lab/bridge/run.ts")]),
  );
  const scenario = parseBridgeScenario(text, file);
  const { signal, release } = onInterrupt();
  try {
    terminal.log(`${scenario.name}: starting two local chains`);
    const log = (seconds: number, what: string): void =>
      terminal.log(`${formatDuration(seconds * NS_PER_SECOND).padStart(8)}  ${what}`);
    const result = await runBridge(scenario, { signal, log });
    if (json === true) terminal.outJson(result);
    else terminal.out(resultText(scenario, result));
    return result.problems.length === 0 ? ExitCode.ok : ExitCode.failed;
  } catch (error) {
    if (signal.aborted) return ExitCode.interrupted;
    throw error;
  } finally {
    release();
  }
}

function textOf(file: string): string {
  try {
    return boundedFile(file, BytesMax.note).toString();
  } catch (error) {
    throw new UserError(`cannot read the scenario: ${(error as Error).message}`);
  }
}

function resultText({ chains }: BridgeScenario, { blocks, transfers, problems, ...totals }: BridgeResult): string {
  const rounded = (text: string, digits = 2): string => Number(text).toFixed(digits);
  const { free, prices } = blocks[blocks.length - 1];
  const figures = {
    "profit after costs": totals.profit,
    "bridge fees": totals.bridgeFees,
    gas: totals.gas,
    "most in transit": totals.mostInTransit,
  };
  return [
    table(
      [
        ["transfer", "to", "outcome"],
        ...transfers.map(({ amount, token, to, outcome }) => [`${amount} ${token}`, to, outcome]),
      ],
      { align: "left" },
    ),
    table([
      ["at the end", "WETH", "USDC", "price"],
      ...chains.map(({ name }, index) => [
        name,
        rounded(free[index].WETH, 4),
        rounded(free[index].USDC),
        rounded(prices[index]),
      ]),
    ]),
    table(Object.entries(figures).map(([name, amount]) => [name, `${rounded(amount)} USDC`])),
    problems.join("\n") || `The sum of each token was conserved in all ${blocks.length} blocks.`,
  ].join("\n\n");
}
