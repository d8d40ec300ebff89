// What came of an AI trader's decision, in the words of the `decisions` command and the dashboard alike.
import type { DecisionScored } from "../../agents/decision-event.ts";

/** @param profit the outcome's, which is that of the lots that the decision opened, and not the agent's */
export function outcomeText(profit: string): string {
  return `its entries made ${profit} until the horizon`;
}

export function expectationText({
  symbol,
  direction,
  moveBps,
  isRight,
}: DecisionScored["expectations"][number]): string {
  return `${symbol} ${direction}: ${isRight ? "right" : "wrong"}, it moved ${moveBps} bps`;
}
