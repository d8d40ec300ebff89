import type { SessionValues } from "../desk/model/entries/session-entry.ts";

/** A connector's place in its desk's journal. */
export interface ConnectorMemory {
  /** When the journal began. */
  readonly originMs: number;
  /** Aborts when the desk no longer leads, and must leave its session to a successor. */
  readonly ended?: AbortSignal;
  /** Not before the first request: until then the desk may still be reading its journal. */
  read(): ReadonlyMap<string, object>;
  /** All or nothing, and in order. It resolves once they are durable, at a standby on another host too. */
  write(values: SessionValues): Promise<void>;
  isOurs(clientOrderId: string): boolean;
  /** The desk's books agreed with the account then. */
  settledMs(): number;
}

/** For a command that acts in a desk's absence. It keeps nothing, so the desk has the same reports resent later. */
export function borrowedMemory(values: ReadonlyMap<string, object> = new Map(), originMs = 0): ConnectorMemory {
  return { originMs, read: () => values, write: () => Promise.resolve(), isOurs: () => false, settledMs: () => 0 };
}
