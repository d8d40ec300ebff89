import { z } from "zod";
import { PEER_MESSAGE_BYTES_MAX } from "../../agents/peers/peer-codec.ts";
import { parseExactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { notJsonProblem } from "../../model/structured.ts";
import { NEVER_NS } from "../../core/instants.ts";

export const BUS_VERSION = 1;
export const ENVELOPE_BYTES_MAX = PEER_MESSAGE_BYTES_MAX + 1_024;

const time = z.number();
const content = z.unknown().optional();

const signal = z
  .object({
    name: z.string(),
    venue: z.string(),
    symbol: z.string(),
    from: z.string(),
    side: z.enum(SIDE_NAMES),
    qtyLots: z.number().optional(),
    limitTicks: z.number().optional(),
    horizonNs: time.min(0),
    confidence: z.number().min(0).max(1),
    madeNs: time,
    expiresNs: time,
    basis: z.object({ sequence: z.number(), midHalfTicks: z.number(), features: z.array(z.string()).readonly() }),
  })
  .transform((read) => ({ ...read, qtyLots: read.qtyLots, limitTicks: read.limitTicks }));

/** All that the bus can carry. Orders and commands to a desk have no form here. */
const body = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("heartbeat"), connection: z.int() }),
  z.object({ kind: z.literal("signal"), signal }),
  z.object({ kind: z.literal("note"), topic: z.int32(), content, sentNs: time }),
  z.object({
    kind: z.literal("peer"),
    message: z.object({ from: z.string(), to: z.string(), type: z.string(), content, sentNs: time, expiresNs: time }),
  }),
]);

const envelope = z.object({
  version: z.literal(BUS_VERSION, { error: ({ input }) => `expected ${BUS_VERSION}, found ${String(input)}` }),
  /** Drawn at each start of the sender, which numbers its messages from 1. */
  session: z.string().max(64),
  sequence: z.int(),
  /** When the sender's clock showed 0. */
  originUnixMs: z.int().min(0),
  body,
});

export type BusBody = z.output<typeof body>;
export type BusEnvelope = z.output<typeof envelope>;

const DECODER = new TextDecoder();

/** @returns the envelope, or why it cannot be read */
export function readEnvelope(bytes: Uint8Array): BusEnvelope | string {
  if (bytes.length > ENVELOPE_BYTES_MAX) return `expected at most ${ENVELOPE_BYTES_MAX} bytes, found ${bytes.length}`;
  try {
    const { data, error } = envelope.safeParse(parseExactJson(DECODER.decode(bytes)));
    if (error === undefined) return notJsonProblem(data) ?? data;
    return `${error.issues[0].path.join(".") || "message"}: ${error.issues[0].message}`;
  } catch {
    return `expected JSON, found ${bytes.length} bytes of something else`;
  }
}

/** Moves a message's times to another clock. */
export function shifted(read: BusBody, byNs: Nanos): BusBody {
  const move = (timeNs: Nanos): Nanos => Math.min(timeNs + byNs, NEVER_NS);
  if (read.kind === "heartbeat") return read;
  if (read.kind === "note") return { ...read, sentNs: move(read.sentNs) };
  if (read.kind === "signal") {
    const { madeNs, expiresNs } = read.signal;
    return { ...read, signal: { ...read.signal, madeNs: move(madeNs), expiresNs: move(expiresNs) } };
  }
  const { sentNs, expiresNs } = read.message;
  return { ...read, message: { ...read.message, sentNs: move(sentNs), expiresNs: move(expiresNs) } };
}
