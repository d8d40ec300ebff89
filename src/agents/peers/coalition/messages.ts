import type { Nanos } from "../../../core/units.ts";
import { FINITE, INT32, TEXT } from "../../guard/argument-shapes.ts";
import { fields, numberThat, valueThat } from "../../guard/shape.ts";
import { messageType } from "../message-type.ts";
import type { JointLeg } from "./joint-trade.ts";
import { MEMBERS_MAX } from "./shapley.ts";

/** A joint trade. Each message about it repeats the terms, so a proposer cannot tell members different things. */
export interface Terms {
  readonly legs: readonly JointLeg[];
  /** No member sends its order after this time. */
  readonly expiresNs: Nanos;
}

interface Report {
  readonly terms: Terms;
  readonly traded: JointLeg;
}

const LEG = fields<JointLeg>({
  member: TEXT,
  lots: INT32,
  priceTicks: numberThat("a price", (ticks) => ticks > 0 && ticks < 0x7000_0000),
});
const LEGS = valueThat(
  `up to ${MEMBERS_MAX} legs`,
  (legs) => Array.isArray(legs) && legs.length <= MEMBERS_MAX && legs.every((leg) => LEG(leg) === undefined),
);
const TERMS = fields<Terms>({ legs: LEGS, expiresNs: FINITE });

export const OFFER = messageType<readonly JointLeg[]>("coalition.offer", LEGS);
export const PROPOSE = messageType<Terms>("coalition.propose", TERMS);
export const AGREE = messageType<Terms>("coalition.agree", TERMS);
export const REPORT = messageType<Report>("coalition.report", fields<Report>({ terms: TERMS, traded: LEG }));
/** Asks for a report that has not arrived. */
export const REMIND = messageType<Terms>("coalition.remind", TERMS);
