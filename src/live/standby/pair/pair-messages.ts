// The host that listens sends a greeting, and the other one a request. After `follow` they take turns: the standby
// sends a receipt, the leader an update. Greeting and requests must stay readable for every version.
import { z } from "zod";
import { JOURNAL_FORMAT_MIN } from "../../../store/desk-journal/journal-format.ts";
import { changesSchema, positionSchema } from "../../../store/desk-journal/journal-replica.ts";
import { agentsSchema } from "../../code/code-record.ts";

/** Raise the first number when receipts or updates change. */
export const PAIR_PROTOCOL = `1.${JOURNAL_FORMAT_MIN}`;
/** Updates, renewals and retries per lease. */
export const BEATS = 8;

export const greetingSchema = z.object({
  protocol: z.string(),
  host: z.string(),
  leaseMs: z.number(),
  leads: z.boolean(),
  /** Started with `--standby`. */
  yields: z.boolean(),
  term: z.int(),
  entries: z.int(),
  /** The version of the code that a leader has last sent it. Earlier releases leave it out, and are sent none. */
  code: z.string().optional(),
});
export type Greeting = z.output<typeof greetingSchema>;

/** `halt` names who asks for it, and is confirmed by another greeting. */
export const requestSchema = z.union([z.object({ follow: greetingSchema }), z.object({ halt: z.string() })]);

/** Also promises not to claim the lease until it has run out once more. */
export const receiptSchema = z.union([
  // `keeper` says why the standby cannot reach Redis. Earlier versions ignore it.
  positionSchema.extend({ keeper: z.string().optional() }),
  z.object({ problem: z.string() }),
]);

export const updateSchema = z.object({
  changes: changesSchema.optional(),
  /** The text of the kill latch, when it has changed. */
  latch: z.string().optional(),
  /** The leader's agents, in its first update. */
  code: agentsSchema.readonly().optional(),
  /** The leader has stopped, and frees the standby from its promise. */
  resigns: z.boolean().optional(),
});
export type Update = z.output<typeof updateSchema>;

/** @throws {Error} if the two hosts cannot work together */
export function checkPeer(own: Greeting, { protocol, leaseMs, host }: Greeting): void {
  if (protocol !== own.protocol)
    throw new Error(`it speaks version ${protocol} of the protocol, expected ${own.protocol}`);
  if (leaseMs !== own.leaseMs) throw new Error(`its --lease-time is ${leaseMs} ms, expected ${own.leaseMs} ms`);
  if (host === own.host) throw new Error("it has this host's id: --peer names this host, or pair.json was copied");
}

/** Whether a host should lead rather than the other. It holds for exactly one of the two. */
export function outranks(own: Greeting, other: Greeting): boolean {
  const lead = own.term - other.term || own.entries - other.entries || Number(other.yields) - Number(own.yields);
  return lead === 0 ? own.host < other.host : lead > 0;
}
