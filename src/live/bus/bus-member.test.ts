import { setImmediate as settle } from "node:timers/promises";
import { expect, test, vi } from "vitest";

import type { UserError } from "../../core/errors.ts";
import { SIGNAL } from "../../desk/signal/pool/signal-pool.contract.ts";
import { scenarioOf } from "../../testing/scenario-text.ts";
import { peerMessage, receivedBy } from "../peers/peer-carrier.contract.ts";
import type { BusLinkOptions, OpenBusLink } from "./bus-link.ts";
import { busAddress } from "./bus-link.ts";
import { MESSAGES_PER_SECOND_MAX, SILENT_BEATS_MAX } from "./bus-member.ts";
import { describeBus, TestMember } from "./bus.contract.ts";
import { NEVER_NS } from "../../core/instants.ts";

const NOTE = { topic: 7, content: "news", sentNs: 5 };

/** A broker that delivers everything twice. */
function repeatingBroker(links = new Set<BusLinkOptions>()): OpenBusLink {
  return (own) => {
    links.add(own);
    const publish = (bytes: Uint8Array): boolean => {
      for (const link of [...links, ...links])
        if (link !== own && link.channel === own.channel) queueMicrotask(() => link.onMessage(own.sender, bytes));
      return links.has(own);
    };
    return { problem: null, publish, close: () => void links.delete(own) };
  };
}

function listener(): [TestMember, (fields: object | string, sender?: string) => void] {
  const links = new Set<BusLinkOptions>();
  const beta = new TestMember(repeatingBroker(links), "beta");
  const [link] = links;
  let sequence = 0;
  return [
    beta,
    (fields, sender = "alpha") => {
      const usual = {
        version: 1,
        session: "a",
        sequence: ++sequence,
        originUnixMs: 0,
        body: { kind: "note", ...NOTE },
      };
      link.onMessage(
        sender,
        Buffer.from(typeof fields === "string" ? fields : JSON.stringify({ ...usual, ...fields })),
      );
    },
  ];
}

describeBus("that are delivered twice", () => Promise.resolve(repeatingBroker()));

test("times arrive on the receiver's clock", async () => {
  const open = repeatingBroker();
  const [alpha, beta] = [new TestMember(open, "alpha", { originUnixMs: 3 }), new TestMember(open, "beta")];
  const received = receivedBy(beta.member);
  alpha.pool.publish({ ...SIGNAL, expiresNs: Infinity });
  alpha.member.sendNote(NOTE);
  for (const type of ["first", "last"]) alpha.member.send(peerMessage({ type, expiresNs: 9 }));
  expect(await received).toMatchObject([{ sentNs: 3e6 + 1, expiresNs: 3e6 + 9 }]);
  expect(beta.inputs).toMatchObject([
    { signal: { madeNs: 3e6, expiresNs: NEVER_NS } },
    { from: "alpha", note: { sentNs: 3e6 + 5 } },
  ]);
});

test("a desk that comes late gets the signals that hold, and its agents hear each once", async () => {
  const links = new Set<BusLinkOptions>();
  const alpha = new TestMember(repeatingBroker(links), "alpha");
  alpha.pool.publish(SIGNAL);
  const beta = new TestMember(repeatingBroker(links), "beta");
  const hear = vi.fn<() => void>();
  beta.pool.subscribe({}, hear);
  for (let connection = 0; connection < 2; connection++) {
    [...links][1].onUp();
    await settle();
    alpha.member.beat();
  }
  await settle();
  beta.pool.receive({ signal: { ...SIGNAL, madeNs: -1 }, isNew: true });
  expect([beta.inputs.length, hear.mock.calls, beta.pool.active({})]).toEqual([2, [[SIGNAL]], [SIGNAL]]);
});

test("a restarted desk can read an earlier signal, but is not told of it again", async () => {
  const open = repeatingBroker();
  const beta = new TestMember(open, "beta", { startNs: 1 });
  const hear = vi.fn<() => void>();
  beta.pool.subscribe({}, hear);
  new TestMember(open, "alpha").pool.publish(SIGNAL);
  await settle();
  expect([hear.mock.calls, beta.pool.active({})]).toEqual([[], [SIGNAL]]);
});

test.each([
  ["from another realm", { realm: "live" }, {}],
  ["from a replaced leader", { maySend: () => false }, {}],
  ["from before the receiver's start", {}, { startNs: 6 }],
])("a note %s does not arrive", async (_, sender, receiver) => {
  const open = repeatingBroker();
  const beta = new TestMember(open, "beta", receiver);
  new TestMember(open, "alpha", sender).member.sendNote(NOTE);
  await settle();
  expect(beta.inputs).toEqual([]);
});

test.each([
  ["{", "alpha", "expected JSON"],
  [{ version: 2 }, "alpha", "version: expected 1, found 2"],
  [{ body: { kind: "submitOrder" } }, "alpha", "body.kind"],
  [{ body: { kind: "outage", detail: "" } }, "alpha", "body.kind"],
  [{ body: { kind: "signal", signal: { ...SIGNAL, confidence: 2 } } }, "alpha", "confidence"],
  [{ body: { kind: "signal", signal: { ...SIGNAL, symbol: "BOLT" } } }, "alpha", "beta does not trade"],
  [{ body: { kind: "signal", signal: { ...SIGNAL, from: "of-beta-1" } } }, "alpha", "it wrote as"],
  [{}, "gamma", "no other desk gamma"],
])("bad message %# is counted, and the next one arrives", (fields, sender, detail) => {
  const [beta, deliver] = listener();
  deliver(fields, sender);
  deliver({});
  expect([...beta.counts.drops.values()][0].detail).toContain(detail);
  expect(beta.inputs).toEqual([{ kind: "note", from: "alpha", note: NOTE }]);
});

test("a desk that changes to another version counts as away", () => {
  const [{ member }, deliver] = listener();
  deliver({});
  expect(member.problems.desks).toEqual({ alpha: null });
  for (let beat = 0; beat <= SILENT_BEATS_MAX; beat++) member.beat();
  deliver({ version: 2 });
  expect(member.problems.desks).toEqual({ alpha: "unreadable: version: expected 1, found 2" });
});

test("a flood is cut off at the limit", () => {
  vi.spyOn(performance, "now").mockReturnValue(5_000);
  const [beta, deliver] = listener();
  for (let count = 0; count < 210; count++) deliver({ padding: "x".repeat(49 * 1_024) });
  expect(beta.inputs).toHaveLength(MESSAGES_PER_SECOND_MAX / 50);
});

test("an address keeps its credentials out of its name and its errors", () => {
  expect(busAddress("tls://a:p%40ss@host")).toMatchObject({ name: "tls://host", credentials: { pass: "p@ss" } });
  expect(busAddress("nats://hunter2@host:1").credentials).toEqual({ token: "hunter2" });
  for (const text of ["redis://:hunter2@host", "nats://a:1/hunter2@host", "nats://a:hunter2%@host", "hunter2"])
    expect(() => busAddress(text)).toThrow(/^--bus: expected (?!.*hunter2)/);
});

test("a desk can need only other desks", () => {
  const desks = ["{ name: alpha, cash: { USD: 1 }, bus: { needs: [alpha] } }"];
  expect(() => scenarioOf({ desks })).toThrow(
    expect.toSatisfy((error: UserError) => error.describe().includes("there is no other desk alpha")),
  );
});
