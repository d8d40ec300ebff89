import { z } from "zod";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { STRATEGY_STATES } from "../../desk/model/strategy-state.ts";
import type { DeskStatus } from "../desk/desk-status.ts";

const SCOPE = { scope: z.enum(SCOPE_KINDS), name: z.string() };

/** What a person may ask of a desk that runs: one line of JSON, answered by one. */
const controlRequest = z.discriminatedUnion("ask", [
  z.strictObject({ ask: z.literal("status") }),
  z.strictObject({ ask: z.literal("kill"), ...SCOPE, grade: z.enum(KILL_GRADES), by: z.string().max(100) }),
  z.strictObject({
    ask: z.literal("resume"),
    ...SCOPE,
    grade: z.enum(KILL_GRADES).optional(),
    by: z.string().max(200).optional(),
  }),
  z.strictObject({ ask: z.literal("switch"), strategy: z.string(), to: z.enum(STRATEGY_STATES) }),
  z.strictObject({ ask: z.literal("reconcile"), accepts: z.boolean().optional() }),
  z.strictObject({ ask: z.literal("resetPeak") }),
  z.strictObject({ ask: z.literal("close"), agent: z.string(), market: z.int() }),
  z.strictObject({
    ask: z.literal("giveUp"),
    symbol: z.string(),
    price: z.string().optional(),
    of: z.string().optional(),
  }),
  z.strictObject({ ask: z.literal("retry"), message: z.int() }),
  z.strictObject({ ask: z.literal("claim"), fill: z.int(), agent: z.string() }),
]);
export type ControlRequest = z.output<typeof controlRequest>;

/** A request on the wire, with the caller's deadline in Unix milliseconds. */
export const timedRequest = z.strictObject({ untilMs: z.number(), request: controlRequest });
export type TimedRequest = z.output<typeof timedRequest>;

/** `problem`: why it was not done. */
export type ControlAnswer = { readonly status: DeskStatus } | { readonly problem: string };
