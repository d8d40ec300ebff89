import { inspect } from "node:util";

import { expect, test } from "vitest";

import { RandomStream } from "../core/random.ts";
import { extent } from "../testing/extent.ts";
import type { FixMessage } from "./message.ts";
import { MemoryStore } from "./sequence-store.ts";
import { FixSession } from "./session.ts";
import { encodeFields, frameOf, MessageReader, SOH } from "./wire.ts";

/** A desk (side 0) and a broker (side 1) that reports each order, joined by wires that a test controls. */
class Pair {
  nowMs = Date.UTC(2026, 2, 2);
  isReady = false;
  sessions: FixSession[] = [];
  /** What is on its way to each side. */
  wires: string[][] = [];
  readonly stores = [new MemoryStore(), new MemoryStore()];
  readonly had: number[][] = [[], []];
  readonly reasons: string[] = [];

  connect() {
    for (const session of this.sessions) session.close("cut");
    [this.wires, this.isReady] = [[[], []], false];
    const port = (side: number) => ({
      nowMs: () => this.nowMs,
      write: (bytes: string) => this.wires[1 - side].push(bytes),
      close: () => {},
    });
    const terms = (side: number) => ({
      version: "FIX.4.4" as const,
      senderCompId: `S${side}`,
      targetCompId: `S${1 - side}`,
      store: this.stores[side],
      onClose: (reason: string) => this.reasons.push(reason),
      onMessage: (message: FixMessage) => {
        if (message.type === "3") return;
        this.had[side].push(message.count(11));
        if (side === 1) this.sessions[1].send("8", [[11, message.get(11)]]);
      },
    });
    const onLogon = () => this.sessions[0].synchronize(() => (this.isReady = true));
    this.sessions = [
      new FixSession(port(0), {
        ...terms(0),
        recovery: "gapFill",
        heartbeatSeconds: 30,
        resetsNumbers: false,
        onLogon,
      }),
      new FixSession(port(1), () => ({ ...terms(1), recovery: "resend" })),
    ];
    return this;
  }

  order(id: number) {
    this.sessions[0].send("D", [[11, id]]);
  }

  pass(side: number) {
    this.sessions[side].receive(this.wires[side].shift() ?? "");
  }

  settle() {
    while (this.wires.flat().length > 0) for (const side of [0, 1]) this.pass(side);
    return this;
  }
}

test("over cuts, losses, damage and stalls no order is repeated, and each report comes once and in order", () => {
  let total = 0;
  for (let seed = 1; seed <= extent({ quick: 5, suite: 100, soak: 10_000 }); seed++) {
    const random = RandomStream.named(seed, "fix", "faults");
    const pair = new Pair().connect();
    for (let step = 1; step <= 500; step++) {
      const side = random.integer(0, 1);
      if (random.chance(0.01)) pair.connect();
      if (random.chance(0.01)) pair.wires[side].shift();
      if (random.chance(0.01))
        pair.sessions[side].receive(pair.wires[side].shift()?.slice(0, random.integer(1, 70)) ?? "");
      if (random.chance(0.02)) pair.nowMs += random.exponential(40_000);
      if (random.chance(0.3) && pair.isReady && pair.sessions[0].isOpen) pair.order(step);
      pair.sessions[side].tick();
      pair.pass(side);
    }
    pair.connect();
    while (!pair.isReady && pair.wires.flat().length > 0) pair.pass(random.integer(0, 1));
    const [reports, orders] = pair.had;
    expect({ seed, isReady: pair.isReady, reports }).toEqual({ seed, isReady: true, reports: orders });
    expect(orders).toEqual([...new Set(orders)].sort((a, b) => a - b));
    pair.order(999);
    expect(pair.settle().had[0].at(-1)).toBe(999);
    total += orders.length;
  }
  expect(total).toBeGreaterThan(extent({ quick: 150, suite: 3_000 }));
});

test("an order that a cut has swallowed is not sent again", () => {
  const pair = new Pair().connect().settle();
  pair.order(1);
  pair.connect().settle().order(2);
  expect(pair.settle().had).toEqual([[2], [2]]);
});

test("a desk that has lost its numbers is told which one is expected", () => {
  const pair = new Pair().connect().settle();
  pair.stores[0].reset();
  expect(pair.connect().settle().reasons.at(-1)).toBe(
    "the Logon was refused: MsgSeqNum too low, expecting 3 but received 1",
  );
});

test("an oversized message ends the session before it is read, and uses no number", () => {
  const pair = new Pair().connect().settle();
  pair.sessions[1].receive(`8=FIX.4.4${SOH}9=2000000${SOH}`);
  expect(pair.settle().reasons.at(-1)).toBe("the peer logged out: Message larger than 1048576 bytes");
  expect(pair.stores[1].nextIn).toBe(3);
});

const LOGON = frameOf(
  "FIX.4.4",
  encodeFields([
    [35, "A"],
    [95, 12],
    [96, `secret${SOH}10=\u00ff${SOH}`],
    [554, "secret"],
    [58, `币安${SOH}11=x`],
  ]),
);

function readAll(pieces: readonly string[]) {
  const reader = new MessageReader();
  const results = [];
  for (const piece of pieces) {
    reader.push(piece);
    for (let result = reader.next(200); result !== undefined; result = reader.next(200)) {
      results.push(result);
      if (result === "oversized") return results;
    }
  }
  return results;
}

test("data is read by its length, text stays text, and printing shows no secret", () => {
  const [logon] = readAll([LOGON]) as FixMessage[];
  expect([96, 58, 11].map((tag) => logon.get(tag))).toEqual([`secret${SOH}10=\u00ff${SOH}`, "币安 11=x", undefined]);
  expect(`${logon.toString()} ${inspect(logon)} ${JSON.stringify(logon)}`).not.toContain("secret");
});

test("fuzz: the reader finds the same in a damaged stream however it is divided", () => {
  const random = RandomStream.named(1, "fix", "reader");
  const parts = [SOH, "=", "8=FIX", "9=", "10=", "95=", "-", "9", "0", "\u00ff", ""];
  for (let count = 0; count < extent({ quick: 100, suite: 2_000, soak: 200_000 }); count++) {
    const bytes = LOGON.repeat(3)
      .split("")
      .map((byte) => (random.chance(0.01) ? parts[random.integer(0, parts.length - 1)] : byte));
    expect(readAll(bytes).map(String)).toEqual(readAll([bytes.join("")]).map(String));
  }
});

test("fuzz: no well-framed nonsense makes a session throw or talk for ever", () => {
  const random = RandomStream.named(1, "fix", "session");
  const pick = <Item>(items: readonly Item[]) => items[random.integer(0, items.length - 1)];
  const values = ["Y", "0", "1", "5", "-1", "", "1e3", "999999999999999", "20260302-00:00:00"];
  for (let count = 0; count < extent({ quick: 50, suite: 1_000, soak: 100_000 }); count++) {
    const [pair, side] = [new Pair().connect(), count % 2];
    if (random.chance(0.9)) pair.settle();
    for (let step = 0; step < 8; step++) {
      const number = pair.stores[side].nextIn + pick([0, 0, 0, 1, 2, -1]);
      const extras = [7, 11, 16, 36, 43, 95, 96, 108, 122, 123, 141]
        .filter(() => random.chance(0.4))
        .map((tag) => `${tag}=${pick(values)}|`);
      const body = `35=${pick("012345AD".split(""))}|34=${number}|49=S${1 - side}|52=20260302-00:00:00|56=S${side}|${extras.join("")}`;
      pair.sessions[side].receive(frameOf("FIX.4.4", body.replaceAll("|", SOH)));
    }
    for (let step = 0; step < 100; step++) pair.pass(step % 2);
    expect(pair.wires.flat()).toEqual([]);
  }
});
