// A desk tells a trade's profit in three places, which must agree.
import { sessionRecord } from "../../src/results/performance/sources/session-record.ts";
import { demand } from "./judge/evidence.ts";
import type { SimulatedDesk } from "./simulated-desk.ts";

/** The chat gives cents. */
const CHAT_ROUNDING = 0.005;
/** Sums of floating-point numbers differ by far less. */
const ROUNDING = 1e-5;
/** Coins that have gone as fees are in no exit. */
const UNTOLD_SHARE = 0.003;

/** Compares `agent.trades`, the rows of `trades.csv` and the chat. @returns how many trades have paid funding @throws {Violation} */
export async function checkNetProfits(rig: SimulatedDesk): Promise<number> {
  const { desk, results } = rig;
  if (results === undefined) throw new Error("the desk keeps no results");
  const facts = { summary: results.finish(), mode: "live", originMs: 0, instrument: rig.symbols[0] } as const;
  const { trades = [], openTrades = [] } = (await sessionRecord(rig.resultsFolder, facts)) ?? {};
  for (const [number, agent] of desk.roster.agents.entries()) {
    const log = desk.agents.members[number]?.strategy?.trades;
    if (log === undefined) continue;
    for (const market of desk.options.markets) {
      const isOwn = (trade: (typeof trades)[number]): boolean =>
        trade.agent === agent && trade.instrument === market.symbol;
      const rows = trades.filter(isOwn).map(({ profit, funding }) => ({ net: profit, funding }));
      const told = log.last(market).map(({ net, funding }) => ({ net, funding }));
      const isSame = (row: (typeof rows)[number], at: number): boolean =>
        Math.abs(row.net - told[at].net) < ROUNDING && Math.abs(row.funding - told[at].funding) < ROUNDING;
      demand(rows.length === told.length && rows.every(isSame), "agent.trades equals trades.csv", {
        agent,
        rows,
        told,
      });

      const messages = rig.said.filter((text) => text.includes(` ${agent} `) && text.includes(market.symbol));
      // The exits of an open trade are in no row yet, and a crash may take the messages of its last second.
      const toldQty = sumOf(messages.map((text) => Number(/EXIT \S+ \w+ ([\d.]+) /.exec(text)?.[1] ?? 0)));
      const closedQty = sumOf(trades.filter(isOwn).map(({ qty }) => qty));
      if (openTrades.some(isOwn) || toldQty < (1 - UNTOLD_SHARE) * closedQty) continue;
      const amounts = messages.flatMap((text) => /(?:EXIT|FUNDING) [^;]*; ([+-][\d.]+) /.exec(text)?.[1] ?? []);
      const difference = sumOf(amounts.map(Number)) - sumOf(rows.map(({ net }) => net));
      const isEqual = Math.abs(difference) <= CHAT_ROUNDING * amounts.length + ROUNDING * rows.length;
      demand(isEqual, "the chat adds up to trades.csv", { agent, rows, messages });
    }
  }
  return trades.filter(({ funding }) => funding !== 0).length;
}

function sumOf(amounts: readonly number[]): number {
  return amounts.reduce((sum, amount) => sum + amount, 0);
}
