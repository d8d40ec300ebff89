import { RecordKind } from "../../model/record.ts";
import { StructuredWord, readStructured, structuredProblem, structuredRecords } from "../../model/structured.ts";
import { fields, numberThat, valueThat } from "../guard/shape.ts";
import type { PeerMessage } from "./peer-port.ts";

/** Of a message's JSON text, addresses included. */
export const PEER_MESSAGE_BYTES_MAX = 65_536;

export const LABEL = valueThat(
  "a text of 1 to 64 characters",
  (value) => typeof value === "string" && value.length > 0 && value.length <= 64,
);
const NAME = valueThat("a name", (value) => typeof value === "string");
const TIME = numberThat("a time", Number.isFinite);
const ENVELOPE = fields<PeerMessage>({
  from: NAME,
  to: NAME,
  type: LABEL,
  content: () => undefined,
  sentNs: TIME,
  expiresNs: TIME,
});

/** Reads a message that may come from anywhere. @returns it, or why it cannot be read */
export function decodePeerMessage(words: Int32Array, at: number): PeerMessage | string {
  const bytes = words[at + StructuredWord.bytes];
  if (bytes > PEER_MESSAGE_BYTES_MAX) return `expected at most ${PEER_MESSAGE_BYTES_MAX} bytes, found ${bytes}`;
  try {
    const value = readStructured(words, at);
    // See `checkedPeerRecords`.
    if (typeof value === "string") return value;
    const problem = ENVELOPE(value);
    return problem === undefined ? (value as PeerMessage) : `message${problem}`;
  } catch {
    return `expected JSON, found ${bytes} bytes of something else`;
  }
}

/**
 * Rewrites another process's records in the one form that the journal can give back. An unreadable message is replaced
 * by the reason, so that the run counts it and a replay does too.
 */
export function checkedPeerRecords(records: Int32Array): Int32Array {
  const message = decodePeerMessage(records, 0);
  return structuredRecords(RecordKind.peerMessage, structuredProblem(message) ?? message);
}
