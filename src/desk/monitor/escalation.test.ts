import { expect, test } from "vitest";

import { NS_PER_SECOND } from "../../core/units.ts";
import { AlertBook } from "./alert-book.ts";
import type { AlertName } from "./alert-kinds.ts";
import type { EscalationRule } from "./escalation.ts";
import { DEFAULT_ESCALATION, Escalation } from "./escalation.ts";

const S = NS_PER_SECOND;
const rule: EscalationRule = DEFAULT_ESCALATION[0];

/** Notifications for an alert that lasts from 10 s to 100 s, as `second: state`. */
function toldOf(name: AlertName, change: Partial<EscalationRule>): string[] {
  const told: string[] = [];
  const escalation = new Escalation([{ ...rule, ...change }], ({ atNs, state }) => told.push(`${atNs / S}: ${state}`));
  const book = new AlertBook();
  let second = 0;
  for (; second <= 200; second++) {
    if (second >= 10 && second < 100)
      book.raise({ name, subject: "it", detail: "", isOver: () => second >= 100 }, second * S);
    escalation.tick(book, second * S);
  }
  return told;
}

test.each([
  { what: "once, and that it is over", name: "venueSilent", rule: {}, told: ["10: firing", "130: resolved"] },
  {
    what: "again while it lasts",
    name: "venueSilent",
    rule: { repeatNs: 40 * S },
    told: ["10: firing", "50: repeated", "90: repeated", "130: resolved"],
  },
  { what: "when it has lasted", name: "venueSilent", rule: { afterNs: 60 * S }, told: ["70: firing", "130: resolved"] },
  { what: "nothing that was over before that", name: "venueSilent", rule: { afterNs: 150 * S }, told: [] },
  { what: "nothing of too little weight", name: "feedStale", rule: { severity: "critical" }, told: [] },
  { what: "nothing of other kinds", name: "feedStale", rule: { alerts: ["venueSilent"] }, told: [] },
  {
    what: "the alerts that it names",
    name: "feedStale",
    rule: { alerts: ["venueSilent", "feedStale"] },
    told: ["10: firing", "130: resolved"],
  },
] as const)("a rule reports $what", ({ name, rule: change, told }) => {
  expect(toldOf(name, change)).toEqual(told);
});
