// An AI trader's choices are the orders that its model asks for, also those that a limit then refuses.
import type { DecisionEvent, Facts } from "../../agents/decision-event.ts";
import type { ChoiceLog } from "./choice-log.ts";

const ORDER_TOOLS = new Set(["place_market_order", "place_limit_order"]);

/** Symbols are those that the model sees. Reviews of lessons and the steps of advisers are left out. */
export function noteTraderStep(choices: ChoiceLog, event: DecisionEvent): void {
  const { agent, adviser, decision } = event;
  if (adviser !== undefined || decision.endsWith(".review")) return;
  if (event.kind === "begun") choices.onAsk(agent, Date.parse(event.time), positionsIn(event.snapshot));
  if (event.kind === "ended" && event.failure !== null) choices.onFailure(agent);
  if (event.kind !== "call") return;

  // The input is as the model has written it.
  const { symbol, side, base_quantity: quantity } = (event.input ?? {}) as Facts;
  if (typeof symbol !== "string") return;
  if (event.tool === "close_position") choices.onClose(agent, symbol);
  if (ORDER_TOOLS.has(event.tool) && (side === "buy" || side === "sell") && Number(quantity) > 0)
    choices.onOrder(agent, { symbol, side, size: Number(quantity) });
}

function positionsIn(snapshot: Facts): Map<string, number> {
  const shown = (snapshot["positions"] ?? []) as readonly Record<"symbol" | "direction" | "base_quantity", string>[];
  return new Map(shown.map((each) => [each.symbol, (each.direction === "long" ? 1 : -1) * Number(each.base_quantity)]));
}
