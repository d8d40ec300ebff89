import { z } from "zod";
import { NS_PER_SECOND } from "../../core/units.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { RATE_LIMITED } from "../../desk/execution/send-budget.ts";
import { LIMITS } from "../../desk/model/limits.ts";
import { FEATURES_MAX } from "../../desk/signal/features/feature-store.ts";
import { SCOPE_KINDS } from "../../desk/model/scope-kind.ts";
import { busLimits } from "./desk-bus-schema.ts";
import { monitor } from "./desk-monitor-schema.ts";
import { supervision } from "./desk-supervision-schema.ts";
import { reconciliation } from "./desk-reconciliation-schema.ts";
import { feature, strategy } from "./desk-signal-schema.ts";
import { decimalFromZero, positiveDecimal, duration, name, positiveDuration, ticker } from "./fields.ts";
import { ENSEMBLE_FIELDS } from "./ensemble-schema.ts";
import { extraData } from "./extra-data-schema.ts";
import { swarm } from "./swarm-schema.ts";

const limit = z
  .strictObject({
    scope: z.enum(SCOPE_KINDS).describe("Whose positions and orders it limits"),
    of: z
      .string()
      .default("portfolio")
      .describe("Which agent, strategy, venue or instrument; swarm for a swarm, and left out for the portfolio"),
    limit: z
      .enum(LIMITS.map((entry) => entry.name) as [string, ...string[]])
      .describe("What is limited; docs/reference/risk-limits.md has the values of each"),
    value: z
      .union([z.number(), z.string(), z.boolean()])
      .describe(
        "An amount of the reporting asset, lots, a number, `1.5%`, a duration, a time of day, true or false, as the limit is; or `none`, which takes a limit away",
      ),
    at: duration.optional().describe("When it is changed to that, in time of the run; from the start if left out"),
  })
  .describe("A limit of the risk stage");

const rateLimit = z
  .strictObject({
    messages: z.int().min(1).max(1_000_000).describe("How many"),
    per: positiveDuration.describe("In any window of that length"),
    venue: name.optional().describe("Which venue has it; each if left out"),
    counts: z.enum(RATE_LIMITED).default("messages").describe("Whether cancels and questions count, or orders alone"),
  })
  .describe("A limit published by venues; their rule `rateLimit` is respected without being listed here");

/** The ingest stage looks once a second, and begins a silent feed anew three times within its greatest age. */
const AGE_NS_MIN = 3 * NS_PER_SECOND;

const feed = z
  .strictObject({
    venue: name.describe("Whose market data it is"),
    maxAge: duration
      .refine((ns) => ns >= AGE_NS_MIN, { error: "expected a duration from 3s on" })
      .describe("Nothing new is risked on data that are older; 30s for a venue that is not named"),
  })
  .describe("How fresh a venue's market data must be");

const kill = z
  .strictObject({
    at: duration.describe("When, in time of the run"),
    grade: z
      .enum([...KILL_GRADES, "release"])
      .describe("Reduce positions only, halt and cancel, flatten; or release what was engaged there"),
    scope: z.enum(SCOPE_KINDS).default("portfolio").describe("What it stops"),
    of: z.string().default("portfolio").describe("Which one; left out for the portfolio"),
  })
  .describe("The kill switch, as a person would use it");

/** A desk. Groups of agents name the desk that hosts them. */
export const desk = z
  .strictObject({
    name: z
      .string()
      .regex(/^[a-z]{2,6}$/, "expected 2 to 6 small letters, which stand in every order's id")
      .describe("Name of the desk"),
    reports: ticker
      .optional()
      .describe("Asset in which it counts limits and equity; the first instrument's quote if left out"),
    computeDelay: duration
      .prefault("0s")
      .describe("How long the desk is busy with each event; market data that newer news makes old takes no time"),
    cash: z
      .record(ticker, decimalFromZero)
      .default({})
      .describe(
        "What its account holds of each asset at each venue that lists it; live, the most that a new desk uses",
      ),
    budget: z
      .number()
      .positive()
      .max(1e15)
      .optional()
      .describe(
        "Most of the account that its agents may use, without leverage, and their starting equity; in the reporting asset",
      ),
    division: z
      .record(name, z.number().min(0).max(1e15))
      .optional()
      .describe(
        "By venue: its part of cash and budget, relative to the others'. One venue's part never pays at another",
      ),
    credit: z.record(ticker, decimalFromZero).default({}).describe("How far below 0 each asset may go at each venue"),
    stops: z
      .enum(["exchange", "desk"])
      .optional()
      .describe("Where the stops of positions wait when it trades live; at the exchange if left out"),
    deadManSwitch: z
      .enum(["unlessStops", "always", "never"])
      .optional()
      .describe(
        "When an exchange's dead-man switch is armed; if left out, unless it would cancel a stop or others' orders",
      ),
    waitForDisk: z
      .boolean()
      .optional()
      .describe(
        "Whether every order waits until the disk has it; if left out, quotes and plain orders at Binance leave ahead of it",
      ),
    holds: z
      .record(ticker, positiveDecimal)
      .optional()
      .describe(
        "Coins of a spot account that its one strategy gets at its first start, at the mid and within its budget",
      ),
    sellsHoldings: z
      .boolean()
      .optional()
      .describe(
        "Whether its agents may sell coins of a spot account or a wallet that they have not bought; if left out, only in a simulation",
      ),
    sharesAccount: z
      .boolean()
      .optional()
      .describe("Whether it answers only for its own coins on a live account; if left out, whether it has a budget"),
    exclusiveAccount: z
      .boolean()
      .optional()
      .describe("Whether orders, trades and transfers of others on a live account stop its entries; no if left out"),
    recoveriesMax: z
      .int()
      .min(0)
      .max(1_000)
      .optional()
      .describe("How often in an hour a halt for a stall or a failing disk ends by itself; 5 if left out"),
    cancelOnDisconnect: z
      .boolean()
      .default(false)
      .describe("Whether the venues cancel its orders when its session breaks"),
    remote: z
      .boolean()
      .default(false)
      .describe("Whether the desk runs in a process of its own and trades here over sessions: `serve` sets it"),
    limits: z.array(limit).default([]).describe("What the risk stage holds every order against"),
    features: z.array(feature).max(FEATURES_MAX).default([]).describe("What it computes of each of its markets"),
    feeds: z.array(feed).default([]).describe("What is asked of the venues' market data"),
    rateLimits: z.array(rateLimit).default([]).describe("How much the venues take"),
    strategies: z.array(strategy).default([]).describe("Which strategies trade, and what they must keep to"),
    swarm: swarm.optional(),
    ...ENSEMBLE_FIELDS,
    extraData,
    shadowDelay: duration
      .prefault("5ms")
      .describe("How long a message of a strategy in shadow takes to its imaginary venue, and back"),
    kill: z.array(kill).default([]).describe("When the kill switch is used"),
    monitor: monitor.prefault({}),
    supervise: supervision.optional(),
    bus: busLimits.optional(),
    watcher: z
      .strictObject({
        hangsAfter: positiveDuration.prefault("2s").describe("Without a heartbeat for so long, it counts as hung"),
      })
      .optional()
      .describe("A watchdog that has the venues halt the desk when it hangs; they must offer the rule `killSwitch`"),
    reconciliation: reconciliation.prefault({}),
    reconcileEvery: positiveDuration.prefault("10s").describe("How often accounts are compared with the venues'"),
  })
  .describe("A desk that hosts agents: risk, execution and portfolio between them and the venues");

export type DeskSpec = z.output<typeof desk>;
export type LimitSpec = z.output<typeof limit>;

/** Whether others may use a desk's live accounts without disturbing it. */
export function isAccountShared({ sharesAccount, budget, exclusiveAccount }: DeskSpec): boolean {
  return exclusiveAccount !== true && (sharesAccount ?? budget !== undefined);
}
