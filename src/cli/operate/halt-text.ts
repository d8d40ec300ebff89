import { plural } from "../../core/figure-text.ts";
import type { OutsideFlatten } from "../../live/halt/flatten-at-exchanges.ts";
import type { OutsideHalt } from "../../live/halt/halt-from-outside.ts";
import { styled } from "../shell/terminal.ts";

/** Whether every venue has confirmed that nothing rests there any more, and the next epoch of the desk begins halted. */
export function isHalted({ venues, notLatched, peerNotHalted }: OutsideHalt): boolean {
  return (
    (notLatched ?? peerNotHalted) === undefined &&
    venues.every((halt) => halt.kind === "canceled" && halt.resting === 0)
  );
}

/** What came of a halt from outside, a line a venue. */
export function haltText({ venues, notLatched, peerNotHalted, flatten }: OutsideHalt): string {
  const lines = venues.map((halt) => {
    if (halt.kind === "failed") return `${halt.venue}: ${styled("red", "NOT HALTED")}: ${halt.message}`;
    const resting =
      halt.resting === undefined
        ? "it has not said what rests"
        : `${halt.resting} ${halt.resting === 1 ? "order rests" : "orders rest"}`;
    const held = [...halt.positions].map(
      ([symbol, lots]) => `${halt.quantities?.[symbol] ?? `${lots} ${lots === 1 ? "lot" : "lots"} of`} ${symbol}`,
    );
    const { spared } = halt;
    const canceled =
      spared === undefined
        ? `everything canceled, ${resting}`
        : `the desk's orders canceled, ${resting} besides ${plural(spared.stops, "stop")} and ${plural(spared.others, "order")} of others`;
    const when = flatten?.positions.some(({ closed }) => Number(closed) !== 0) === true ? " before the flatten" : "";
    const holder = `${halt.isShared === true ? "held by the whole account" : "held"}${when}`;
    return `${halt.venue}: ${canceled}${held.length === 0 ? "" : `; ${holder}: ${held.join(", ")}`}`;
  });
  if (flatten !== undefined) lines.push(...flattenLines(flatten));
  if (peerNotHalted !== undefined)
    lines.push(`the other host is ${styled("red", "NOT HALTED")}, so run tradeswarm kill there too: ${peerNotHalted}`);
  const begins = `${styled("red", "NOT WRITTEN DOWN")}, so the desk may trade when it is started again: ${notLatched}`;
  return (notLatched === undefined ? lines : [...lines, begins]).join("\n");
}

/** Whether nothing but dust is left. */
export function isFlat({ positions, problems }: OutsideFlatten): boolean {
  return problems.length === 0 && positions.every(({ problem }) => problem === undefined);
}

export function notClosedLine(problem: string): string {
  return `${styled("red", "NOT CLOSED")}: ${problem}`;
}

function flattenLines(flatten: OutsideFlatten): string[] {
  const lines = flatten.positions.map(({ venue, symbol, closed, left, problem }) => {
    const done = `${venue} ${symbol}: closed ${closed}`;
    if (problem !== undefined) return `${done}; ${left} ${notClosedLine(problem)}`;
    return Number(left) === 0 ? done : `${done}; ${left} is left as dust, too little for an order`;
  });
  return [
    ...lines,
    ...flatten.problems.map(notClosedLine),
    ...(isFlat(flatten)
      ? ["the desk is flat, and none of its stops is left"]
      : ["the flatten stays in force: the desk closes the rest when it is started again"]),
  ];
}
