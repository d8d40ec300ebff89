import { formatOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { IntentOutcome } from "../../desk/model/intent-outcome.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import type { Desk } from "../../trading/desk.ts";
import { withoutKnownSecrets } from "../../store/keys/find-secrets.ts";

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
  noteDecisions(desk, (noted) => onDecision(decisionOf(desk, noted)));
}

/** A decision that is not put into words yet, so that its order need not wait for that. */
export interface NotedDecision {
  readonly timeNs: Nanos;
  readonly agent: number;
  readonly action: Intent | string;
  readonly outcome: IntentOutcome | string;
}

export function noteDecisions(desk: Desk, onNoted: (noted: NotedDecision) => void): void {
  const note = (agent: number, action: NotedDecision["action"], outcome: NotedDecision["outcome"]): void =>
    onNoted({ timeNs: desk.acting.nowNs, agent, action, outcome });
  desk.observers.add({
    onDecided: (intent, outcome) => note(intent.agent, intent, outcome),
    onAlarm(alarm) {
      if (alarm.kind === "agentFailed") note(alarm.agent, FAILS, withoutKnownSecrets(alarm.message.split("\n")[0]));
    },
  });
  desk.memory.listeners.add((entry) => {
    if (entry.kind === "cancelWanted")
      note(desk.path.execution.orders.find(entry.order)?.plan.agent ?? 0, `cancel order ${entry.order}`, "sent");
  });
}

export function decisionOf(desk: Desk, { timeNs, agent, action, outcome }: NotedDecision): Decision {
  return {
    timeNs,
    agent: desk.roster.agents[agent],
    action: typeof action === "string" ? action : intentText(desk, action),
    outcome: typeof outcome === "string" ? outcome : outcomeText(outcome),
  };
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
