import { expect, test } from "vitest";

import { ClockSkew } from "../kernel/clock-skew.ts";
import { Kernel } from "../kernel/kernel.ts";
import { ConstantLink } from "../kernel/links.ts";
import { MemoryDisk } from "../testing/memory-disk.ts";
import { MESSAGE_WORDS_MAX, ReplicaActor } from "./replica-actor.ts";
import type { Codec, Replica } from "./replica.ts";
import { SimulatedDisk } from "./simulated-disk.ts";

type Note = { readonly kind: "note"; readonly words: readonly number[] };

const NOTE = 7;
const notes: Codec<Note> = {
  encode(message, words, at) {
    words[at] = NOTE;
    words[at + 1] = message.words.length;
    words.set(message.words, at + 2);
    return 2 + message.words.length;
  },
  decode(words, at) {
    if (words[at] !== NOTE) return undefined;
    return { kind: "note", words: [...words.subarray(at + 2, at + 2 + words[at + 1])] };
  },
};

/** Records received messages. A replica with a payload broadcasts it at the start and when its timer fires. */
function replica(received: string[], says?: readonly number[]): Replica<Note> {
  return {
    onStart(context) {
      if (says !== undefined) context.setTimer(100, 1);
    },
    onMessage(context, from, message) {
      received.push(`${context.nowNs}: ${context.self} receives ${message.words.length} words of ${from}`);
      context.disk.append(Int32Array.from(message.words));
      context.disk.sync();
    },
    onTimer(context, tag) {
      for (let to = 0; to < 3; to++) {
        if (to !== context.self) context.send(to, { kind: "note", words: says ?? [] });
      }
      if (tag === 1) context.setTimer(50, 2);
    },
  };
}

function cluster(says: readonly number[]) {
  const received: string[] = [];
  const names = ["zoe", "amy", "bob"];
  const disks = names.map(() => new MemoryDisk());
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(10) });
  const actors = names.map((_, number) => {
    const create = (): Replica<Note> => replica(received, number === 1 ? says : undefined);
    return new ReplicaActor<Note>({ number, names, codec: notes, disk: disks[number], create });
  });
  for (const [number, name] of names.entries()) kernel.add(name, actors[number]);
  return { kernel, received, disks, actors };
}

test("replicas reach each other over the kernel's links, by their numbers", () => {
  const { kernel, received, disks } = cluster([5, 6]);
  kernel.run(Infinity);
  expect(received).toEqual([
    "110: 0 receives 2 words of 1",
    "110: 2 receives 2 words of 1",
    "160: 0 receives 2 words of 1",
    "160: 2 receives 2 words of 1",
  ]);
  expect(disks[2].records.map((record) => [...record])).toEqual([
    [5, 6],
    [5, 6],
  ]);
});

test("a message may fill the kernel's largest, and no more", () => {
  const largest = Array.from({ length: MESSAGE_WORDS_MAX - 2 }, (_, i) => i);
  const { kernel, received } = cluster(largest);
  kernel.run(Infinity);
  expect(received).toHaveLength(4);
  expect(() => cluster([...largest, 1]).kernel.run(Infinity)).toThrow();
});

test("a crashed replica is rebuilt from its disk, without its timers", () => {
  const reported: string[] = [];
  const [names, link] = [["amy", "zoe"], new ConstantLink(10)];
  const kernel = new Kernel({ seed: 1, link });
  /** Reports how many records it finds, writes two more of which one is safe, and counts its ticks. */
  const create = (disk: SimulatedDisk): Replica<Note> => {
    let ticks = 0;
    return {
      onStart(context) {
        reported.push(`${context.nowNs}: starts with ${disk.records.length}`);
        disk.append(Int32Array.of(1));
        disk.sync();
        disk.append(Int32Array.of(2));
        context.setTimer(100, 1);
      },
      onMessage: (context, from) => void reported.push(`${context.nowNs}: receives from ${from}`),
      onTimer(context) {
        reported.push(`${context.nowNs}: tick ${++ticks}`);
        if (ticks === 1) context.setTimer(100, 1);
      },
    };
  };
  const talker: Replica<Note> = {
    onStart: (context) => void context.setTimer(145, 1),
    onMessage() {},
    onTimer(context) {
      context.send(0, { kind: "note", words: [] });
      if (context.nowNs < 400) context.setTimer(100, 1);
    },
  };
  const actor = new ReplicaActor({ number: 0, names, codec: notes, disk: new SimulatedDisk(), create });
  const other = { number: 1, names, codec: notes, disk: new SimulatedDisk(), create: () => talker };
  kernel.add("amy", actor);
  kernel.add("zoe", new ReplicaActor(other));
  kernel.run(150);
  kernel.outages.crash(0);
  kernel.run(300);
  kernel.outages.restart(0, 300);
  kernel.run(Infinity);
  // Unsynced data may be lost; synced data survives. The message at 155 arrived while the replica was down.
  expect(reported).toEqual([
    "0: starts with 0",
    "100: tick 1",
    expect.stringMatching(/^300: starts with [12]$/),
    "355: receives from 1",
    "400: tick 1",
    "455: receives from 1",
    "500: tick 2",
  ]);
  expect(actor.restarts).toBe(1);
});

test("a replica sees its own clock, and its timers run by it", () => {
  const seen: number[] = [];
  const kernel = new Kernel({ seed: 1, link: new ConstantLink(10) });
  const watch: Replica<Note> = {
    onStart: (context) => void context.setTimer(100, 1),
    onMessage() {},
    onTimer(context) {
      seen.push(context.nowNs, kernel.nowNs);
      if (seen.length < 6) context.setTimer(100, 1);
    },
  };
  const options = { number: 0, names: ["amy"], codec: notes, disk: new SimulatedDisk(), create: () => watch };
  kernel.add("amy", new ReplicaActor(options));
  kernel.run(100);
  kernel.outages.skewClock(0, new ClockSkew({ offsetNs: 1_000, driftPpm: 100_000, sinceNs: 100 }));
  kernel.run(Infinity);
  // The timer set before the clock went wrong is the kernel's; from then on, 100 of its own are 91 of the kernel's.
  expect(seen).toEqual([100, 100, 1_210, 200, 1_310, 291]);
});

test("malformed messages and messages from unknown senders are counted and dropped", () => {
  const { kernel, received, actors } = cluster([]);
  kernel.inject(0, new Int32Array(16).fill(9), 1);
  const words = new Int32Array(16);
  words[0] = NOTE;
  kernel.inject(0, words, 2);
  kernel.run(50);
  expect([received, actors[0].undecodable]).toEqual([[], 2]);
});
