// Preloaded into a desk's process. For each order, it notes what has happened since the bytes of a new best bid came in.
import { createHook } from "node:async_hooks";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import { isMainThread, Worker } from "node:worker_threads";

const NOTHING = { turns: 0, threadMessages: 0, fsyncs: 0, fileWrites: 0, stats: 0, fileReads: 0 };
/** Callbacks of these run before the event loop goes on. */
const WITHIN_A_TURN = new Set(["PROMISE", "Microtask", "TickObject"]);

/** The second byte of a client's WebSocket frame whose mask starts at its fifth. */
const MASKED_LONG = 0xfe;

if (isMainThread) {
  const file = new URL(import.meta.url).searchParams.get("to") ?? "";
  const { appendFileSync } = fs;
  let counts = { ...NOTHING };
  let cameFromFeed = false;
  const before = (owner: object, name: string, note: (first: unknown) => void): void => {
    const original = Reflect.get(owner, name) as (...parts: unknown[]) => unknown;
    Reflect.set(owner, name, function noted(this: unknown, ...parts: unknown[]) {
      note(parts[0]);
      return original.apply(this, parts);
    });
  };

  const withinTurn = new Set<number>();
  createHook({
    init: (id, type) => void (WITHIN_A_TURN.has(type) && withinTurn.add(id)),
    before: (id) => void (withinTurn.delete(id) || counts.turns++),
  }).enable();
  before(Worker.prototype, "postMessage", () => counts.threadMessages++);
  for (const name of ["fsyncSync", "fdatasyncSync"]) before(fs, name, () => counts.fsyncs++);
  for (const name of ["writeSync", "writeFileSync"]) before(fs, name, () => counts.fileWrites++);
  for (const name of ["openSync", "readFileSync"]) before(fs, name, () => counts.fileReads++);
  before(fs, "statSync", () => counts.stats++);
  syncBuiltinESMExports();

  let bid: string | undefined;
  before(Socket.prototype, "push", (bytes) => {
    const newBid = /bookTicker.*?"b":"(\d+)/s.exec(String(bytes))?.[1];
    if (newBid === undefined || newBid === bid) return;
    bid = newBid;
    counts = { ...NOTHING };
    cameFromFeed = true;
  });
  before(Socket.prototype, "write", (frame) => {
    if (!Buffer.isBuffer(frame) || frame[1] !== MASKED_LONG) return;
    const text = frame.subarray(8).map((byte, at) => byte ^ frame[4 + (at % 4)]);
    const method = /"method":"(order\.(?:place|modify|cancel\w*))"/.exec(String(text))?.[1];
    if (method !== undefined && cameFromFeed) appendFileSync(file, `${JSON.stringify({ method, ...counts })}\n`);
    cameFromFeed &&= method === undefined;
  });
}
