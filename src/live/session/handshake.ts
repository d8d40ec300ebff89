import { createHmac, timingSafeEqual } from "node:crypto";
import type { Socket } from "node:net";
import { z } from "zod";

/** Raised when records or the handshake change. */
export const PROTOCOL = 1;
export const LINE_BYTES_MAX = 4096;
/** How long the other side may take for its line. */
export const HANDSHAKE_MS = 3_000;

/** The first line that a client sends. */
export const helloSchema = z.strictObject({
  protocol: z.int(),
  desk: z.string().max(64),
  venue: z.string().max(64),
  /** See `keyOf`. */
  key: z.string().max(128),
  /**
   * Fencing: each epoch of a desk has a higher number than the one before, and the venue listens to the highest only. The
   * id distinguishes two processes that claim the same epoch.
   */
  life: z.int().min(1),
  lifeId: z.string().min(1).max(64),
  /** Takes the session from whichever epoch has it, to halt the desk: only a later epoch is admitted afterwards. */
  halts: z.boolean().optional(),
  /** With `halts`: asks for `used`, and is refused while a desk is connected. */
  takesOver: z.boolean().optional(),
  /** The market of a starting desk's journal; empty for a new journal. */
  market: z.string().max(64).optional(),
});
export type Hello = z.output<typeof helloSchema>;

/** Why a market refuses a client. After the last three, a retry may succeed. */
export const REFUSALS = ["protocol", "unknown", "wrongKey", "fenced", "notOpen", "ended"] as const;
export type Refusal = (typeof REFUSALS)[number];

/** The market's line. */
export const answerSchema = z.discriminatedUnion("admitted", [
  z.strictObject({
    admitted: z.literal(true),
    /** Another one than before means that the market began anew, and knows nothing of the desk. */
    market: z.string(),
    /** Kernel time of the market now: both sides count from the same moment. */
    nowNs: z.number(),
    /** The highest epoch and order id that the account has used. */
    used: z.strictObject({ life: z.int(), orderId: z.int() }).optional(),
  }),
  z.strictObject({ admitted: z.literal(false), refusal: z.enum(REFUSALS), message: z.string() }),
]);
export type Answer = z.output<typeof answerSchema>;

/** A desk's key, derived from the market's secret. It reveals neither the secret nor other desks' keys. */
export function keyOf(secret: string, desk: string): string {
  return createHmac("sha256", secret).update(desk).digest("hex").slice(0, 32);
}

/** Takes as long for a key that is nearly right as for any other. */
export function isKey(expected: string, found: string): boolean {
  const digest = (text: string): Buffer => createHmac("sha256", "key").update(text).digest();
  return timingSafeEqual(digest(expected), digest(found));
}

/**
 * Reads one line of JSON from a socket and leaves what follows it.
 * @returns undefined where none came in time, or none that is JSON of that shape
 */
export function readLine<Line>(socket: Socket, schema: z.ZodType<Line>): Promise<Line | undefined> {
  return new Promise((resolve) => {
    let text = Buffer.alloc(0);
    const finish = (line: Line | undefined): void => {
      clearTimeout(timeout);
      socket.off("data", take).off("close", fail).off("error", fail);
      socket.pause();
      resolve(line);
    };
    const fail = (): void => finish(undefined);
    const take = (chunk: Buffer): void => {
      text = Buffer.concat([text, chunk]);
      const end = text.indexOf("\n");
      if (end < 0 && text.length <= LINE_BYTES_MAX) return;
      const line = end < 0 || end > LINE_BYTES_MAX ? undefined : parse(schema, text.toString("utf8", 0, end));
      finish(line);
      if (end + 1 < text.length) socket.unshift(text.subarray(end + 1));
    };
    const timeout = setTimeout(fail, HANDSHAKE_MS);
    socket.on("data", take).on("close", fail).on("error", fail);
  });
}

export function writeLine(socket: Socket, line: Hello | Answer): void {
  socket.write(`${JSON.stringify(line)}\n`);
}

function parse<Line>(schema: z.ZodType<Line>, text: string): Line | undefined {
  try {
    return schema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}
