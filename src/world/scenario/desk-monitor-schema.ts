import { z } from "zod";
import { ALERT_KINDS, SEVERITIES } from "../../desk/monitor/alert-kinds.ts";
import { BREAKER_MEASURES } from "../../desk/monitor/breaker-measures.ts";
import { CHAT_SERVICES } from "../../desk/monitor/escalation.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { duration, positiveDuration, ticker } from "./fields.ts";

const breaker = z
  .strictObject({
    measure: z
      .enum(BREAKER_MEASURES.map((measure) => measure.name) as [string, ...string[]])
      .describe("What is watched; docs/live/desk-monitor.md gives the units"),
    above: z
      .union([z.number(), z.string()])
      .describe(
        "Beyond that it trips: an amount of the reporting asset, a number, or `1.5%`, as the measure's unit is",
      ),
    within: positiveDuration.prefault("1m").describe("What is counted together"),
    scope: z.enum(SCOPE_KINDS).default("portfolio").describe("Whose trading is watched, and stopped"),
    of: z.string().default("portfolio").describe("Which one; left out for the portfolio"),
    grade: z.enum(KILL_GRADES).default("halt").describe("How hard the kill switch hits"),
  })
  .describe("A circuit breaker, which engages the kill switch until an operator releases it");

const volatilityHalt = z
  .strictObject({
    instrument: ticker.describe("Whose trading pauses, at every venue"),
    movePercent: z.number().min(0.0001).max(100).describe("Beyond such a move from the lowest to the highest mid"),
    within: positiveDuration.prefault("1m").describe("In such a time"),
    pause: positiveDuration.prefault("2m").describe("For how long"),
    grade: z.enum(KILL_GRADES).default("halt").describe("What pauses, as with the kill switch"),
  })
  .describe("A pause of the desk's own in an instrument that runs away");

/** Where alerts are sent, in a scenario and in what a desk leaves for its watcher. */
export const alertChannel = z
  .discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("log") }),
    z.strictObject({
      kind: z.literal("webhook"),
      url: z
        .string()
        .regex(/^https?:\/\/[^\s/]+\S*$/, { error: "expected a URL such as https://example.com/alerts" })
        .describe("Gets each alert as JSON"),
    }),
    z.strictObject({
      kind: z.literal("command"),
      command: z
        .array(z.string().min(1))
        .min(1)
        .max(64)
        .describe("A program and its arguments, which gets each alert as JSON on its standard input"),
    }),
    ...CHAT_SERVICES.map((service) => z.strictObject({ kind: z.literal(service) })),
  ])
  .describe("Where alerts are sent");

const escalation = z
  .strictObject({
    to: alertChannel,
    severity: z.enum(SEVERITIES).default("notice").describe("From which severity on"),
    alerts: z
      .array(z.enum(ALERT_KINDS.map((kind) => kind.name) as [string, ...string[]]))
      .default([])
      .describe("Which alerts alone; all if left out"),
    after: duration.prefault("0s").describe("Only those that have lasted for so long"),
    repeatEvery: positiveDuration.optional().describe("Notifies again while they last; once if left out"),
  })
  .describe("Which alerts go to which channels, and when");

const health = z
  .strictObject({
    feedAge: positiveDuration.prefault("1m").describe("Without a new price of a market"),
    venueSilence: positiveDuration.prefault("1m").describe("Without an account of a venue's that could be compared"),
    lag: positiveDuration.prefault("250ms").describe("How late the desk may come to its own timers"),
    journalLag: positiveDuration
      .prefault("1s")
      .describe("How long an entry of its journal may take until it is durable"),
    killTime: positiveDuration.prefault("10s").describe("Until orders that a kill cancels must be gone"),
  })
  .describe("How long a component may be silent or late before an alert");

/** How a desk is watched. */
export const monitor = z
  .strictObject({
    breakers: z.array(breaker).max(1_000).default([]).describe("What stops trading by itself"),
    volatilityHalts: z.array(volatilityHalt).max(1_000).default([]).describe("What pauses it for a while"),
    escalation: z
      .array(escalation)
      .max(100)
      .default([{ to: { kind: "log" }, severity: "notice", alerts: [], after: 0 }])
      .describe("Where alerts are sent; all go to the log if left out"),
    notify: z
      .array(z.enum(CHAT_SERVICES))
      .optional()
      .describe(
        "Chats that get entries, exits, a daily result and alerts on paper and live; see docs/live/notifications.md",
      ),
    telegramUser: z
      .int()
      .positive()
      .optional()
      .describe("The id of the Telegram user who may send status, pause, close and flatten; needs telegram in notify"),
    health: health.prefault({}),
  })
  .describe("Circuit breakers, volatility halts and alerts");

export type MonitorSpec = z.output<typeof monitor>;
