import { join } from "node:path";
import { moneyText, plural, signed } from "../../core/figure-text.ts";
import { timeText } from "../../results/report/summary-section.ts";
import type { Summary } from "../../results/summary/summary.ts";
import { shellWord } from "../shell/shell-word.ts";
import { styled, table } from "../shell/terminal.ts";

/** The name of the scenario that `npm start` runs. With `--demo` it is a newcomer's tour. */
export const TOUR_SCENARIO = "start";

export const TOUR_OPENING =
  "tradeswarm tests trading strategies. This demo is a simulated market, in which a swarm of them trades with play money.";

const FIRST_BACKTEST = ["npx tradeswarm new strategy dip", "npx tradeswarm backtest dip.ts"];

/** How the tour ends, in place of a run's full summary: what each strategy made, and the commands for a first backtest. */
export function tourEnding({ desks, simulatedNs }: Summary, run: string): string {
  const seconds = Math.round(simulatedNs / 1e9);
  const profitText = (profit: string): string => signed(moneyText(Number(profit)));
  const results = desks.flatMap(({ agents, asset, profit }) => [
    `In ${timeText(seconds * 1e9)} of a simulated market, the swarm made ${profitText(profit)} ${asset}:`,
    table(
      agents.map((agent) => [agent.strategy, profitText(agent.profit), plural(agent.fills, "fill")]),
      { indent: "  " },
    ),
  ]);
  return [
    ...results,
    `The full report is ${shellWord(join(run, "report.html"))}`,
    "",
    styled("bold", "Next, backtest a strategy of your own. It needs no download:"),
    ...FIRST_BACKTEST.map((command) => `  ${command}`),
  ].join("\n");
}
