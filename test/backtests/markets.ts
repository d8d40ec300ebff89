import { defineAgent } from "../../src/api/agents.ts";
import type { BacktestCall, BacktestResult, BarRow } from "../../src/api/lab.ts";
import { backtest } from "../../src/api/lab.ts";
import type { Step } from "../../src/testing/scripted-backtest.ts";

/** The date of a weekday, counted from Monday, 2024-01-01. */
export const weekday = (at: number): string =>
  new Date(Date.UTC(2024, 0, 1 + at + 2 * Math.floor(at / 5))).toISOString().slice(0, 10);

/** One price, or open, high, low and close, or a close with more fields. */
export type Day = number | readonly number[] | (Partial<BarRow> & { close: number });

export function days(given: readonly Day[], first = 0, clock = ""): BarRow[] {
  return given.map((day, at) => {
    const more = typeof day === "object" && "close" in day ? day : undefined;
    const [open, high = open, low = open, close = open] = [more?.close ?? (day as number | number[])].flat();
    return { time: weekday(first + at) + clock, open, high, low, close, volume: 1e9, ...more };
  });
}

export const buy = (qty: number, more = {}): Step => ({ side: "buy", orderType: "market", qty, ...more });
export const sell = (qty: number, more = {}): Step => ({ side: "sell", orderType: "market", qty, ...more });

/** Takes `script[n]` in each market at the close of its bar n. There are no fees unless the options have some. */
export function scripted(
  data: BacktestCall["data"],
  script: readonly (readonly Step[])[],
  options: Partial<BacktestCall> = {},
): Promise<BacktestResult> {
  const strategy = defineAgent(({ market }) => {
    let bar = 0;
    return {
      onBar(agent) {
        for (const step of script.at(bar++) ?? []) {
          if (typeof step === "function") step(agent, market);
          else agent.submit(market, step);
        }
      },
    };
  });
  return backtest({ strategy, bars: {}, data, fee: 0, slippage: 0, check: false, ...options });
}

export const cents = (amount: number): number => Math.round(amount * 100) / 100 + 0;
export const profitOf = ({ equity }: BacktestResult): number =>
  cents(equity[equity.length - 1].equity - equity[0].equity);
export const fillsOf = ({ fills }: BacktestResult): string[] =>
  fills.map(
    ({ timeMs, side, qty, price, exit }) =>
      `${new Date(timeMs).toISOString().slice(5, 10)} ${side} ${Number(qty.toPrecision(12))} at ${price}${exit ? ` ${exit}` : ""}`,
  );
export const said = ({ findings }: BacktestResult, check: string): string =>
  findings.flatMap((finding) => (finding.check === check ? finding.sentence : [])).join(" ");
