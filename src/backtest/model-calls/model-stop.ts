import { UserError } from "../../core/errors.ts";

/** The end of a backtest that can go on later. */
export class ModelStop extends UserError {}
