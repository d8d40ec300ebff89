import { lossCheck } from "../loss-check.ts";

/** A scope at its daily loss limit adds no more risk that day. */
export const dailyLoss = lossCheck("dailyLoss");
