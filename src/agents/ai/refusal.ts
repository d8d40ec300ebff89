import type { Facts } from "../decision-event.ts";

/** Ends a tool call before it has changed anything. The model gets `result`. */
export class Refusal extends Error {
  readonly result: Facts;

  /**
   * @param status `invalid` for a malformed call, `denied` for one that a rule forbids
   * @param next what the model can do about it
   */
  constructor(status: "invalid" | "denied", { rule, next }: { readonly rule: string; readonly next: string }) {
    super(next);
    this.result = { status, rule, next };
  }
}

export function deny(rule: string, next: string): never {
  throw new Refusal("denied", { rule, next });
}

export function invalid(rule: string, next: string): never {
  throw new Refusal("invalid", { rule, next });
}
