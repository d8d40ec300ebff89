import { deskDetails } from "../../results/report/desk-section.ts";
import { countsText } from "../../results/report/summary-section.ts";
import type { DeskSummary } from "../../results/summary/desk-summary.ts";
import { namesOfAgent } from "../../desk/model/agent-names.ts";
import { blocksOf } from "../../desk-host/desk-blocks.ts";
import type { Desk } from "../../desk-host/desk.ts";
import { withHolds } from "../../desk-host/strategy-holds.ts";
import { amountText, statusTable } from "../operate/status-table.ts";
import { tableText } from "../shell/table-text.ts";
import { styled } from "../shell/terminal.ts";

/** What the desk of a strategy's or a swarm's file came to: the table of `status`, and whatever a person should look at. */
export function deskEndingText(desk: DeskSummary): string {
  const denials = desk.agents
    .filter(({ denied }) => Object.keys(denied).length > 0)
    .map(({ name, denied }) => `  ${namesOfAgent(desk, name).title} was denied: ${countsText(denied)}`);
  const lines = [
    styled("bold", `Desk ${desk.name}: ${amountText(desk.profit, desk)} ${desk.asset}`),
    statusTable(desk),
    ...denials,
    ...deskDetails(desk).map((table) => tableText(table)),
  ];
  return lines.join("\n");
}

/** Adds what will hold each strategy back at the next start too, which the halt of the shutdown does not. */
export function withLastingHolds(summary: DeskSummary, desk: Desk): DeskSummary {
  const blocks = blocksOf(desk, desk.acting.nowNs).filter(({ waitsFor }) => waitsFor === "person");
  return {
    ...summary,
    strategies: withHolds(summary.strategies, desk, blocks),
    ...(summary.members && { members: withHolds(summary.members, desk, blocks) }),
  };
}
