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
  /** An optional field that this trader is not offered. Paid answers are kept under the tools' exact text. */
  readonly withheld?: (keyof Shape & string) | undefined;
  readonly run: (input: z.output<z.ZodObject<Shape>>, turn: Turn) => Facts | PendingResult;
}): Tool {
  const { name, description, acts = false, run } = tool;
  const fields = Object.fromEntries(Object.entries(tool.input).filter(([field]) => field !== tool.withheld)) as Shape;
  const schema = z.strictObject(fields);
  const described = jsonSchemaOf(schema);
  return {
    name,
    description,
    acts,
    schema: described,
    run: (input, turn) => {
      const parsed = schema.safeParse(retyped(input, described));
      if (parsed.success) return run(parsed.data, turn);
      return invalid(
        "badArguments",
        `${issuesText(parsed.error)}. Fields: ${Object.keys(fields).join(", ") || "none"}.`,
      );
    },
  };
}

interface FieldSchema {
  readonly type?: string;
  readonly properties?: Readonly<Record<string, FieldSchema | undefined>>;
  readonly items?: FieldSchema;
}

/** Takes a number for a decimal string and the reverse, and null for a field that is left out. No value changes. */
function retyped(value: unknown, { type, properties, items }: FieldSchema = {}): unknown {
  if (type === "string" && typeof value === "number") {
    const [, digit, rest, exponent] = /^(\d)\.?(\d*)e-(\d+)$/.exec(String(value)) ?? ["", "", "", ""];
    return digit === "" ? String(value) : `0.${"0".repeat(Number(exponent) - 1)}${digit}${rest}`;
  }
  if (typeof value === "string")
    return (type === "number" || type === "integer") && /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value;
  if (Array.isArray(value)) return items === undefined ? value : value.map((each) => retyped(each, items));
  if (properties === undefined || typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, retyped(each, properties[key]) ?? undefined]),
  );
}

export const plan = z
  .string()
  .describe("What you expect, and what would prove you wrong. It is shown with the position.");
export const reason = z.string().min(1).describe("Why, in one or two sentences.");

export const TOOL_NAMES = [
  "get_snapshot",
  "get_current_price",
  "get_bars",
  "get_orderbook",
  "get_recent_trades",
  "calculate_indicators",
  "get_market_sentiment",
  "get_signals",
  "get_positions",
  "get_closed_trades",
  "get_balance",
  "get_risk_limits",
  "get_pnl_summary",
  "calculate_position_size",
  "simulate_order",
  "place_market_order",
  "place_limit_order",
  "close_position",
  "modify_order",
  "cancel_order",
  "cancel_all_orders",
  "set_stop_loss",
  "set_take_profit",
  "set_wake",
  "set_plan",
  "publish_signal",
  "set_strategy_parameters",
] as const;
export type ToolName = (typeof TOOL_NAMES)[number];
