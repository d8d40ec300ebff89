import { z } from "zod";

import type { IntentBasis } from "../../../desk/model/intent.ts";
import type { Facts } from "../../decision-event.ts";
import type { Market } from "../../market.ts";
import { issuesText, jsonSchemaOf } from "../closed-schema.ts";
import type { ToolDescription } from "../model-protocol.ts";
import { deny, invalid } from "../refusal.ts";
import type { TradingSession } from "../trading-session.ts";

/** What the calls of one decision share. */
export interface Turn {
  readonly decision: string;
  /** The market data that the decision's snapshot was made of. */
  readonly basisOf: (market: Market) => IntentBasis;
  /** Why the decision may only reduce risk. */
  readonly restriction: "outsideText" | "noEntries" | undefined;
  /** Idempotency keys of the orders that it has sent. */
  readonly orderKeys: Set<string>;
}

export function openTurn({ agent, account, markets }: TradingSession, restriction: Turn["restriction"]): Turn {
  const bases = markets.map((market) => account.market(market).basis);
  const decision = `${agent.name}@${Math.floor(agent.nowNs / 1e6)}`;
  return { decision, basisOf: (market) => bases[markets.indexOf(market)], restriction, orderKeys: new Set() };
}

/** Guards everything that adds risk, for this agent or through others. */
export function requireUnrestricted({ restriction }: Turn): void {
  if (restriction !== undefined)
    deny(restriction, "This decision may only reduce risk: reduce positions, tighten stops, cancel entries.");
}

/** A result that waits for the venue. `isSettled` is false while it may still improve. */
export type PendingResult = () => { readonly isSettled: boolean; readonly result: Facts };

export interface Tool extends ToolDescription {
  /** @throws {Refusal} before it has changed anything */
  run(input: unknown, turn: Turn): Facts | PendingResult;
}

export function defineTool<Shape extends z.ZodRawShape>(tool: {
  readonly name: ToolName;
  readonly description: string;
  readonly acts?: true;
  readonly input: Shape;
  readonly run: (input: z.output<z.ZodObject<Shape>>, turn: Turn) => Facts | PendingResult;
}): Tool {
  const { name, description, acts = false, run } = tool;
  const schema = z.strictObject(tool.input);
  return {
    name,
    description,
    acts,
    schema: jsonSchemaOf(schema),
    run: (input, turn) => {
      const parsed = schema.safeParse(input);
      if (parsed.success) return run(parsed.data, turn);
      return invalid(
        "badArguments",
        `${issuesText(parsed.error)}. Fields: ${Object.keys(tool.input).join(", ") || "none"}.`,
      );
    },
  };
}

export const reason = z.string().min(1).describe("Why, in one or two sentences.");

export const TOOL_NAMES = [
  "get_current_price",
  "get_orderbook",
  "get_recent_trades",
  "calculate_indicators",
  "get_market_sentiment",
  "get_signals",
  "get_positions",
  "get_balance",
  "get_risk_limits",
  "get_pnl_summary",
  "calculate_position_size",
  "simulate_order",
  "place_market_order",
  "place_limit_order",
  "modify_order",
  "cancel_order",
  "cancel_all_orders",
  "set_stop_loss",
  "set_take_profit",
  "publish_signal",
  "set_strategy_parameters",
] as const;
export type ToolName = (typeof TOOL_NAMES)[number];
