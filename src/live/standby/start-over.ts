import { UserError } from "../../core/errors.ts";

/** The desk in memory is out of date, but a new one made from the journal could stand by. */
export class StartOver extends UserError {}

/** Its instruments have changed, so its process makes a new one. */
export class Relisted extends StartOver {
  /** The term of a leader that holds its lead meanwhile, so that no standby takes over. */
  heldTerm: number | undefined;
}

/** A standby has found that its leader trades other code, so its process loads that. */
export class OtherCode extends StartOver {}
