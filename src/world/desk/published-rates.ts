import { NS_PER_SECOND } from "../../core/units.ts";
import type { RateLimit } from "../../desk/execution/send-budget.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";
import { ruleOf } from "../scenario/rules-of.ts";
import type { Scenario } from "../scenario/schema.ts";

/** The desk's rate windows exceed the venues' by this factor, because jitter can bunch evenly sent messages. */
const LONGER = 1.05;

/** By venue: how much a desk sends, by the venue's own rules and by what the desk's section says of it. */
export function rateLimitsOf(spec: DeskSpec, scenario: Scenario): readonly (readonly RateLimit[])[] {
  return scenario.venues.map(({ name, instruments }, venue) => {
    const published = new Map<unknown, RateLimit>();
    for (const instrument of instruments.keys()) {
      const rule = ruleOf(scenario, { venue, instrument }, "rateLimit")?.spec;
      if (rule === undefined) continue;
      // Its bucket is full again after this window, so a sender that stays within it never finds the bucket empty.
      const windowNs = Math.ceil((rule.burst * NS_PER_SECOND) / rule.perSecond);
      published.set(rule, { messages: rule.burst, windowNs, counts: "orders" });
    }
    const named = spec.rateLimits.filter((limit) => limit.venue === undefined || limit.venue === name);
    const all = [...published.values(), ...named.map(({ per, ...limit }) => ({ ...limit, windowNs: per }))];
    return all.map((limit) => ({ ...limit, windowNs: Math.ceil(limit.windowNs * LONGER) }));
  });
}
