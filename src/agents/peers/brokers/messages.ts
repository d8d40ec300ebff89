import { exp } from "../../../core/portable-math.ts";
import type { Nanos } from "../../../core/units.ts";
import { FINITE, INT32 } from "../../guard/argument-shapes.ts";
import { fields, numberThat } from "../../guard/shape.ts";
import { messageType } from "../message-type.ts";
import { NEVER_NS } from "../../../core/instants.ts";

/** Will the mid be above the strike, one round after the answers close? */
export interface Tender {
  readonly closesNs: Nanos;
  readonly strikeTicks: number;
}

interface Forecast {
  readonly closesNs: Nanos;
  readonly probability: number;
}

interface Payment {
  readonly closesNs: Nanos;
  /** In ticks times lots; negative if the broker pays. */
  readonly amount: number;
}

const TIME = numberThat("a time", (ns) => ns >= 0 && ns <= NEVER_NS && Number.isInteger(2 * ns));
const PROBABILITY = numberThat("a number from 0 to 1", (value) => value >= 0 && value <= 1);

export const TENDER = messageType<Tender>("broker.tender", fields<Tender>({ closesNs: TIME, strikeTicks: FINITE }));
export const FORECAST = messageType<Forecast>(
  "broker.forecast",
  fields<Forecast>({ closesNs: TIME, probability: PROBABILITY }),
);
export const PAYMENT = messageType<Payment>("broker.payment", fields<Payment>({ closesNs: TIME, amount: INT32 }));

/** The normal distribution function, within 0.01, by a logistic curve that is the same on every machine. */
export function chanceOf(score: number): number {
  return 1 / (1 + exp(-1.702 * Math.min(Math.max(score, -20), 20)));
}
