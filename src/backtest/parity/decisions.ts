import { formatOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../trading/desk.ts";

/** An order, a replace or a cancel; or an agent's failure. */
export interface Decision {
  readonly timeNs: Nanos;
  readonly agent: string;
  readonly action: string;
  /** The risk stage's answer, or the error. */
  readonly outcome: string;
}

export const FAILS = "fails";

export function watchDecisions(desk: Desk, onDecision: (decision: Decision) => void): void {
  const add = (agent: number, action: string, outcome: string): void =>
    onDecision({ timeNs: desk.acting.nowNs, agent: desk.roster.agents[agent], action, outcome });
  desk.observers.add({
    onDecided: (intent, outcome) => add(intent.agent, intentText(desk, intent), outcomeText(outcome)),
    onAlarm(alarm) {
      if (alarm.kind === "agentFailed") add(alarm.agent, FAILS, alarm.message.split("\n")[0]);
    },
  });
  desk.memory.listeners.add((entry) => {
    if (entry.kind === "cancelWanted")
      add(desk.path.execution.orders.find(entry.order)?.plan.agent ?? 0, `cancel order ${entry.order}`, "sent");
  });
}

function intentText(desk: Desk, intent: Intent): string {
  const { side, qtyLots, limitTicks, timeInForce = TimeInForce.GTC, replaces, exits, handling } = intent;
  const { symbol, venue, instrument } = desk.options.markets[intent.market];
  const amount = (steps: number, grid: "tick" | "lot"): string =>
    Number.isSafeInteger(steps) ? formatOnGrid(steps, instrument[grid]) : `${steps} ${grid}s`;
  return [
    `${SIDE_NAMES[side]} ${amount(qtyLots, "lot")} ${symbol} at ${limitTicks === undefined ? "market" : amount(limitTicks, "tick")} on ${venue}`,
    timeInForce !== TimeInForce.GTC && Object.entries(TimeInForce).find(([, code]) => code === timeInForce)?.[0],
    intent.postOnly === true && "post-only",
    intent.reduceOnly === true && "reduce-only",
    replaces !== undefined && `replacing order ${replaces}`,
    (exits ?? handling) && JSON.stringify({ ...exits, ...handling }),
  ]
    .filter(Boolean)
    .join(", ");
}

function outcomeText(outcome: IntentOutcome): string {
  if (outcome.kind === "denied") return `denied by ${outcome.reason}`;
  return outcome.clampedBy === undefined ? "sent" : `cut by ${outcome.clampedBy}`;
}
