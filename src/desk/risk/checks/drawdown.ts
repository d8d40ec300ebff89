import { lossCheck } from "../loss-check.ts";

/** A scope at its drawdown limit adds no more risk. */
export const drawdown = lossCheck("drawdown");
