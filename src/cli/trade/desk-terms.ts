import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { CHAT_SERVICES } from "../../desk/monitor/escalation.ts";
import { strategy as strategySchema } from "../../world/scenario/desk-signal-schema.ts";
import type { DeskSpec } from "../../world/scenario/desk-schema.ts";
import { withGroupsOff } from "../../world/scenario/off-groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const deskTerms = z.strictObject({
  cash: z.record(z.string(), z.string()).optional(),
  budget: z.number().positive().optional(),
  strategyBudgets: z.record(z.string(), z.number().positive()).optional(),
  notify: z.array(z.enum(CHAT_SERVICES)).optional(),
  telegramUser: z.int().positive().optional(),
  offGroups: z.record(z.string(), z.string()).optional(),
  /** Left out for the scenario that was made of a file, which has its guards already. */
  guards: z.strictObject({ hasDefaultLimits: z.boolean(), unreadDesks: z.array(z.string()) }).optional(),
});

/** What a command has settled at its start, in place of the fields of a desk's scenario. */
export type DeskTerms = z.output<typeof deskTerms>;
/** By the desk's name. */
export type Terms = Readonly<Record<string, DeskTerms>>;

/** Reads `--terms`, by which a command hands its terms to the processes that it starts. @throws {UserError} */
export function parseTerms(json = "{}"): Terms {
  try {
    return z.record(z.string(), deskTerms).parse(JSON.parse(json));
  } catch {
    throw new UserError("--terms is set by paper and live for their own processes: leave it out");
  }
}

export function withTerms(scenario: Scenario, terms: Terms): Scenario {
  // A strategy's budget takes the place of its agents' capitals.
  const agents = scenario.agents.map((group) =>
    Object.hasOwn(terms[group.desk ?? ""]?.strategyBudgets ?? {}, group.strategy ?? group.name)
      ? { ...group, capital: undefined }
      : group,
  );
  const desks = scenario.desks.map((desk) => deskWithTerms(desk, terms[desk.name] ?? {}));
  const offGroups = Object.values(terms).flatMap((own) => Object.entries(own.offGroups ?? {}));
  return withGroupsOff({ ...scenario, agents, desks }, Object.fromEntries(offGroups));
}

function deskWithTerms(desk: DeskSpec, terms: DeskTerms): DeskSpec {
  const { cash, budget, strategyBudgets = {}, notify, telegramUser } = terms;
  const unlisted = Object.keys(strategyBudgets).filter((name) => desk.strategies.every((each) => each.name !== name));
  const strategies = [...desk.strategies, ...unlisted.map((name) => strategySchema.parse({ name }))];
  return {
    ...desk,
    ...(cash && { cash }),
    ...(budget !== undefined && { budget }),
    monitor: { ...desk.monitor, ...(notify && { notify }), ...(telegramUser !== undefined && { telegramUser }) },
    strategies: strategies.map((each) =>
      Object.hasOwn(strategyBudgets, each.name) ? { ...each, budget: strategyBudgets[each.name] } : each,
    ),
  };
}
