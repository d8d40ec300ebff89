import type { OutsideHalt } from "../server/halt/halt-from-outside.ts";
import { styled } from "./terminal.ts";

/** Whether every venue has confirmed that nothing rests there any more, and the next epoch of the desk begins halted. */
export function isHalted({ venues, notLatched, peerNotHalted }: OutsideHalt): boolean {
  return (
    (notLatched ?? peerNotHalted) === undefined &&
    venues.every((halt) => halt.kind === "canceled" && halt.resting === 0)
  );
}

/** What came of a halt from outside, a line a venue. */
export function haltText({ venues, notLatched, peerNotHalted }: OutsideHalt): string {
  const lines = venues.map((halt) => {
    if (halt.kind === "failed") return `${halt.venue}: ${styled("red", "NOT HALTED")}: ${halt.message}`;
    const resting = halt.resting === undefined ? "it has not said what rests" : `${halt.resting} orders rest`;
    const held = [...halt.positions].map(([symbol, lots]) => `${lots} lots of ${symbol}`);
    return `${halt.venue}: everything canceled, ${resting}${held.length === 0 ? "" : `; held: ${held.join(", ")}`}`;
  });
  if (peerNotHalted !== undefined)
    lines.push(`the other host is ${styled("red", "NOT HALTED")}, so run tradeswarm kill there too: ${peerNotHalted}`);
  const begins = `${styled("red", "NOT WRITTEN DOWN")}, so the desk may trade when it is started again: ${notLatched}`;
  return (notLatched === undefined ? lines : [...lines, begins]).join("\n");
}
