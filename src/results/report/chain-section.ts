import { plural } from "../../core/figure-text.ts";
import type { ChainSummary } from "../summary/chain-summary.ts";
import { countText, grouped } from "../../core/grouped.ts";
import type { SummarySection } from "./summary-section.ts";
import { countsText } from "./summary-section.ts";

export function chainSection(chain: ChainSummary): SummarySection {
  const { swaps, deposits, withdrawals, reverted, canceled, dropped, pending, sandwiched } = chain;
  const ether = (amount: string): string => `${Number(Number(amount).toPrecision(4))} ETH`;
  const losses = Object.entries(chain.sandwichLosses).map(([asset, loss]) => `${grouped(loss)} ${asset}`);
  const rows = [
    ["blocks", countText(chain.blocks)],
    ["transactions", countsText({ swapped: swaps, reverted, canceled, dropped, pending })],
    ...(deposits > 0 ? [["range orders", countsText({ deposited: deposits, withdrawn: withdrawals })]] : []),
    ["gas", `${countText(chain.gas)}: base fees ${ether(chain.baseFees)}, priority fees ${ether(chain.priorityFees)}`],
    [
      "sandwiched",
      sandwiched.length === 0 ? "none" : `${plural(sandwiched.length, "swap")}, which lost ${losses.join(" and ")}`,
    ],
    ["state root", chain.stateRoot ?? "-"],
  ];
  const victims = {
    head: ["victim", "searcher", "block", "swap", "loss"],
    rows: sandwiched.map(({ victim, searcher, block, side, qty, symbol, loss, asset }) => [
      victim,
      searcher,
      countText(block),
      `${side} ${grouped(qty)} ${symbol}`,
      `${grouped(loss)} ${asset}`,
    ]),
    terminalRows: 5,
  };
  return {
    title: `Chain ${chain.venue}`,
    tables: [{ head: [], rows, align: "left" }, ...(sandwiched.length === 0 ? [] : [victims])],
  };
}
