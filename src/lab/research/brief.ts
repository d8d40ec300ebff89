import { intervalText } from "../../core/bar-interval.ts";
import { percentText } from "../../core/figure-text.ts";
import { feesOf } from "../../backtest/instruments/bar-market.ts";
import { termsOf } from "../../backtest/instruments/market-terms.ts";
import { indicatorLines } from "./indicator-units.ts";
import { columnLines } from "./research-columns.ts";
import { LIMITS } from "./sandbox/engine.ts";
import { CODE_CHARS_MAX, GLOBALS } from "./sandbox/subset.ts";
import type { ResearchTrial } from "./search-files.ts";
import { FREE_REFUSALS, type Search } from "./search.ts";
import { bestOf, deflated, DEFLATED_MIN, BETS_MIN, HOLD_OUT_BETS_MIN, outcomeText } from "./verdict.ts";

const INSTRUMENTS_MAX = 30;
const RECENT_TRIALS = 50;

/** What a researcher is told. It names no dates, which would invite a model to recall what came next. */
export function briefOf(search: Search): string {
  return `You research a trading idea: ${search.plan.idea}

In each trial, state a hypothesis and what would refute it, then write one strategy file. You get its figures, findings, exposure, yearly returns, some trades and the range of each plot: plot what you are unsure of.
A trial's "edge" is its yearly Sharpe ratio after costs and after subtracting what holding would explain: a rising market earns none.
Every trial that sees data raises the bar, even if it fails. Code that is refused before that does not, and the first ${FREE_REFUSALS} refusals use up no trial.
One profitable trial with a deflated Sharpe of at least ${percentText(DEFLATED_MIN)} is tested once on later, sealed data: the one that you choose at the end, or else the highest edge. There it must also beat its own results on copies of that data with random directions.
It needs ${BETS_MIN} bets here and ${HOLD_OUT_BETS_MIN} there. A bet opens a position, reverses it, or builds it up again after a cut of a fifth; rebalancing and averaging down add none.
Write no dates or price levels into the code: it is rerun shifted in time and scaled in price, and the verdict names a result that depends on them.
Prefer simple rules and different hypotheses to fine-tuning. Finding nothing is a result.

${dataText(search)}

The file is TypeScript, to be read by a person:

import { defineAgent } from "tradeswarm/agents";
export const bars = { interval: "${intervalText(search.barMs)}" }; // or a multiple; add warmUp: N if you read N bars of history
export default defineAgent(({ market, indicators, parameters: { length = 14 } }) => {
  const rsi = indicators.rsi(length);
  const atr = indicators.atr(14);
  return {
    onBar(agent, { close }) {
      const { qty } = agent.holding(market);
      if (qty === 0 && rsi.value < 30)
        agent.buy(market, { equity: "20%", exits: { stopPrice: close - 3 * atr.value } });
      else if (qty > 0 && rsi.value > 60) agent.close(market);
    },
  };
});

Use one handler. With onBar(agent, bar), each instrument has its own instance on a shared account. With onBars(agent, bars), one instance gets the setup's markets.
A bar is { market, openMs, closeMs, open, high, low, close, volume }, and a market is { symbol }. Orders fill from the next bar on.
agent: equity, cash, orders, late, isWarmingUp, state (JSON that outlasts restarts), holding(market) -> { qty, entryPrice, value, stopPrice, profitPrice, barsHeld, entries, bestPrice, gain },
history(market, count) -> bars, oldest first; trades(market, count) -> closed { exitMs, net, exitReason }, oldest first;
buy and sell(market, { one of qty | value | equity: "20%" | risk: "1%" (lost at the stop), price (a limit), expireAfter: "3d", exits, tag }) -> id;
cancel(market, id), cancelAll(market), close(market, { share }), setExits(market, exits), target({ [symbol]: shareOfEquity }, { tolerance }), plot(name, value). Negative holdings and shares are short.
buy, sell, close and target also take at: "close", to trade at the market at the next close instead of the next opening.
exits, all optional: { stopPrice | stopLoss: "2%", profitPrice | takeProfit: "4%" | targets: [{ at: "2%", share: 0.5, thenStop: "entry" }], trail: "1%", trailAfter: "2%", holdMax: "5d" }.
Declare indicators before you return the handler. Each has .value, .ago(n).value, .isReady, .line(name), and .crossedAbove(x) and .crossedBelow(x) for a series or a fixed number. It includes the present bar, and takes { market, interval, source } last, where source may be another indicator or indicators.series(name, (bar) => number). By unit:
${indicatorLines().join("\n")}

Refused: other imports or exports, var, class, this, try, async, generators, getters, regular expressions, in, instanceof, local time, and all globals but these:
${Array.from(GLOBALS, ([name, members]) => `${name}: ${members.join(" ")}`).join("; ")}. Date only as new Date(ms), with getUTC methods.
A BARE VARIABLE AS AN INDEX IS REFUSED: instead of list[i] write list[+i] or list[i - 1]; instead of object[key] use a Map with Object.fromEntries, or a key with a colon: agent.state[\`entry:\${symbol}\`].
Limits: ${CODE_CHARS_MAX} characters, ${LIMITS.memoryMiB} MiB, ${LIMITS.steps} steps for each bar.`;
}

function dataText({ training, columns, plan: { settings } }: Search): string {
  const rows = training.slice(0, INSTRUMENTS_MAX).map((bars) => {
    const terms = termsOf(bars, settings);
    const fees = Object.entries(feesOf(terms, settings)).filter(([, amount]) => amount !== 0);
    return `${bars.symbol}: ${terms.kind}, ${bars.count} bars of ${intervalText(bars.intervalMs)}, lot ${terms.lot}, multiplier ${terms.multiplier ?? 1}, fees: ${fees.flat().join(" ") || "none"}`;
  });
  const more = training.length > rows.length ? [`and ${training.length - rows.length} more instruments`] : [];
  const account = `Cash ${settings.cash}, leverage up to ${settings.leverage}, slippage ${settings.slippage ?? 0}. Rates are fractions.`;
  return [account, ...rows, ...more, ...columnLines(training, columns.names)].join("\n");
}

/** A line for each recent trial, and the best and the last in full, so that requests stay small. */
export function progressOf(search: Search): string {
  const { trials } = search.state;
  const [best, last] = [bestOf(trials), trials.at(-1)];
  const full = (title: string, trial: ResearchTrial | undefined): string[] =>
    trial === undefined ? [] : [`\n${title}:`, feedbackOf(trial, search), trial.code.slice(0, CODE_CHARS_MAX)];
  return [
    ...trials
      .slice(-RECENT_TRIALS)
      .map((trial) => `${trial.number}. ${abridged(trial.hypothesis)} -> ${abridged(outcomeText(trial))}`),
    ...full("The best so far", best === last ? undefined : best),
    ...full("The last", last),
    `\nTrials left: ${search.trialsLeft}.`,
  ].join("\n");
}

export function feedbackOf(trial: ResearchTrial, search: Search): string {
  const { number, figures } = trial;
  const head = `Trial ${number}: ${outcomeText(trial)}`;
  if (figures === undefined) return head;
  const shortage = search.shortageFor(figures.barMs);
  return [
    `${head}, deflated Sharpe ${percentText(deflated(figures, search.counted))}`,
    ...(shortage === undefined ? [] : [`It cannot be the candidate, because ${shortage}.`]),
    ...(figures.behaviour ?? []),
    ...figures.findings.map(({ severity, sentence }) => `- ${severity}: ${sentence}`),
  ].join("\n");
}

export function abridged(text: string): string {
  return text.length > 240 ? `${text.slice(0, 240)}…` : text;
}
