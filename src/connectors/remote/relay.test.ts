import { expect, test } from "vitest";

import type { Actor } from "../../kernel/actor.ts";
import { Kernel } from "../../kernel/kernel.ts";
import { ConstantLink } from "../../kernel/links.ts";
import { SnapshotWord } from "../../model/market-data.ts";
import { RECORD_WORDS, RecordKind, recordLength } from "../../model/record.ts";
import { Relay } from "./relay.ts";

/** A venue that answers every message with one of that kind, all other words of which are 7. */
function stage(kind: number, records: number): { outside: Int32Array[]; heard: number[]; send: () => void } {
  const heard: number[] = [];
  const venue: Actor = {
    onMessage(context, words, at) {
      heard.push(words[at]);
      const message = context.compose(records);
      const to = message * RECORD_WORDS;
      context.words.fill(7, to, to + records * RECORD_WORDS);
      context.words[to] = kind;
      context.words[to + SnapshotWord.bids] = 4;
      context.words[to + SnapshotWord.asks] = 2;
      context.send(context.sender, message);
    },
  };
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(0) });
  const relay = new Relay("XSIM");
  kernel.add("XSIM", venue);
  const actor = kernel.add("alpha-1", relay);
  const outside: Int32Array[] = [];
  relay.outside = (words, count) => outside.push(words.slice(0, count * RECORD_WORDS));
  const request = Int32Array.from({ length: RECORD_WORDS, 0: RecordKind.queryOrder });
  return {
    outside,
    heard,
    send: () => {
      kernel.inject(actor, request, kernel.nowNs);
      kernel.run(kernel.nowNs);
    },
  };
}

test("a relay forwards external messages to its partner, and sends replies without leftover memory", () => {
  const { outside, heard, send } = stage(RecordKind.orderAccepted, 1);
  send();
  expect(heard).toEqual([RecordKind.queryOrder]);
  const length = recordLength(RecordKind.orderAccepted);
  expect([...outside[0].subarray(length)]).toEqual(Array.from({ length: RECORD_WORDS - length }, () => 0));
  expect(outside[0][length - 1]).toBe(7);
});

test("a message of several records stays whole", () => {
  const { outside, send } = stage(RecordKind.bookSnapshot, 3);
  send();
  // Six levels of four words behind the head.
  expect(outside.map((words) => words.length / RECORD_WORDS)).toEqual([3]);
  expect(new Set(outside[0].subarray(RECORD_WORDS))).toEqual(new Set([7]));
});
