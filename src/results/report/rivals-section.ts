import { moneyText, numberText, percentText } from "../../core/figure-text.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { RivalsSummary, RivalTrading } from "../summary/rivals.ts";
import type { SummarySection } from "./summary-section.ts";

const TRADING_HEAD = ["fees", "fills", "closed trades", "win rate", "profit factor"];

export function rivalsSection({ parties, notes }: RivalsSummary): SummarySection {
  const rows = parties.map(({ name, isDesk, asset, profit, trading }) => [
    isDesk ? `desk ${name}` : name,
    `${grouped(profit)} ${asset}`,
    ...(trading === null ? TRADING_HEAD.map(() => "-") : tradingCells(trading)),
  ]);
  const noteTables = notes.length === 0 ? [] : [{ head: [], rows: notes.map((note) => [note]) }];
  return {
    title: "Your agents are rivals, so each has its own figures",
    tables: [{ head: ["", "P&L", ...TRADING_HEAD], rows }, ...noteTables],
  };
}

function tradingCells({ fees, fills, trades, winRate, profitFactor }: RivalTrading): string[] {
  return [moneyText(fees), countText(fills), countText(trades), percentText(winRate), numberText(profitFactor)];
}
