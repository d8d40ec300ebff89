import type { JournaledStore } from "./journaled-store.ts";
import { RESERVED_NUMBERS } from "./journaled-store.ts";

export const BROKER_RESET = "the broker has reset its numbers";
/** Logons in a row that fail for other reasons, as over a weekend, must not drive the numbers up for ever. */
const SKIPS_MAX = 30;

/**
 * Adjusts the numbers after a Logon has failed. It never asks for a reset, which would make the broker drop the reports
 * that we have missed.
 * @returns what was wrong, if that is certain
 */
export function repairNumbers(store: JournaledStore, reason: string, failures: number): string | undefined {
  if (reason === BROKER_RESET || reason.startsWith("MsgSeqNum too low")) {
    store.wasInStep = false;
    store.expect(1);
    return BROKER_RESET;
  }
  const expected = /(?:seq|too low|too high).*?expect\D{1,30}([1-9]\d{0,14})/i.exec(reason)?.[1];
  if (expected === "1" || (expected === undefined && /reset seq/i.test(reason))) {
    store.reset();
    return BROKER_RESET;
  }
  if (expected !== undefined) {
    store.nextOut = Number(expected);
    return `another process has used this session: going on from number ${expected}`;
  }
  if (failures < SKIPS_MAX && /seq|too low|closed|ECONNRESET|no reason/i.test(reason))
    store.nextOut += RESERVED_NUMBERS;
  return undefined;
}
