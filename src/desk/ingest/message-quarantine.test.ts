import { expect, test } from "vitest";

import { Side } from "../../model/side.ts";
import type { FeedMessage } from "./feed-message.ts";
import { MESSAGES_KEPT_MAX, MessageQuarantine, UNREADABLE_CHARS_MAX } from "./message-quarantine.ts";

const refuse = (quarantine: MessageQuarantine, message: FeedMessage | string): void =>
  quarantine.add({
    provider: 0,
    refusedNs: 0,
    reason: typeof message === "string" ? "unreadable" : "badPrice",
    message,
  });

test("it keeps the latest ones and counts all", () => {
  const quarantine = new MessageQuarantine();
  for (let i = 1; i <= MESSAGES_KEPT_MAX + 2; i++) refuse(quarantine, `message ${i}`);
  const kept = quarantine.list();
  expect(kept).toHaveLength(MESSAGES_KEPT_MAX);
  expect(kept.map(({ number }) => number)).toEqual(Array.from({ length: MESSAGES_KEPT_MAX }, (_, i) => i + 3));
  expect(kept[0].message).toBe("message 3");
  expect(quarantine.refused).toBe(MESSAGES_KEPT_MAX + 2);
  expect(quarantine.counts.get("unreadable")).toBe(MESSAGES_KEPT_MAX + 2);
  expect(quarantine.take(2)).toBeUndefined();
  expect(quarantine.take(3)?.message).toBe("message 3");
  expect(quarantine.take(3)).toBeUndefined();
});

test("quarantined messages are copied, and long texts truncated", () => {
  const quarantine = new MessageQuarantine();
  const update = { side: Side.buy, priceTicks: -1, lots: 1 };
  const head = { market: 0, eventNs: 0, receiveNs: 0, sequence: 1, firstSequence: 1, previousSequence: 0 };
  refuse(quarantine, { ...head, kind: "bookDelta", updates: [update], checksum: undefined });
  update.priceTicks = 7;
  refuse(quarantine, "x".repeat(UNREADABLE_CHARS_MAX + 1));
  const [delta, text] = quarantine.list();
  expect(delta.message).toMatchObject({ updates: [{ priceTicks: -1 }] });
  expect(text.message).toHaveLength(UNREADABLE_CHARS_MAX);
});
