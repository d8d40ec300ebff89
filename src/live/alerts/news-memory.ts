import { z } from "zod";
import { writeAtomically } from "../../store/write-atomically.ts";
import { readText } from "../desk/desk-folder.ts";

const memory = z.object({
  /** The run of the market. In another one the ids of fills and the profit begin anew. */
  market: z.string(),
  /** The latest fills and funding payments that were reported. */
  fills: z.array(z.string()).default(() => []),
  /** By agent and asset: what the closed legs of a hedged pair have made, until its last leg is closed. */
  pairs: z.record(z.string(), z.number()).optional(),
  /** By open position in a foreign currency: what 1 of that was worth at its entries. */
  entryRates: z.record(z.string(), z.number()).optional(),
  /** By chat and alert, until the alert is over. */
  alerts: z
    .record(z.string(), z.object({ detail: z.string(), epoch: z.number(), atMs: z.number() }))
    .default(() => ({})),
  /** Since the last daily result. */
  day: z
    .object({
      sinceMs: z.number(),
      profitBefore: z.number(),
      exits: z.number(),
      wins: z.number(),
      membersBefore: z.record(z.string(), z.number()).optional(),
    })
    .optional(),
});

/** What a desk has told its chats, so that its next start goes on from there. */
export type NewsMemory = z.output<typeof memory>;

/** A damaged file must not keep a desk from starting. */
export function readNewsMemory(path: string, market: string, log: (text: string) => void): NewsMemory {
  try {
    const text = readText(path);
    const found = text === undefined ? undefined : memory.parse(JSON.parse(text));
    if (found?.market === market) return found;
  } catch {
    log(`${path} cannot be read: a notification may be repeated, and the daily result counts from now`);
  }
  return memory.parse({ market });
}

/** Does not sync, since the desk must not wait for the disk. */
export function writeNewsMemory(path: string, told: NewsMemory): void {
  writeAtomically(path, JSON.stringify(told), { mode: 0o600 });
}
