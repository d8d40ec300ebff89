import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";

import { afterEach, expect, test, vi } from "vitest";

import { MESSAGE_RECORDS_MAX } from "../../kernel/message-pool.ts";
import { RECORD_WORDS } from "../../model/record.ts";
import { RecordChannel, SILENCE_MS, UNSENT_BYTES_MAX } from "./record-channel.ts";

const sockets: Socket[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** A channel, and the bare socket at its other end. */
async function open(): Promise<{ channel: RecordChannel; other: Socket; closed: Promise<string> }> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const other = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [socket] = (await once(server, "connection")) as [Socket];
  server.close();
  sockets.push(socket, other);
  let onClosed: (reason: string) => void = () => undefined;
  const closed = new Promise<string>((resolve) => (onClosed = resolve));
  return { channel: new RecordChannel(socket, { onRecords: () => undefined, onClosed }), other, closed };
}

test("a peer that does not read is disconnected, and its backlog is bounded", async () => {
  const { channel, other, closed } = await open();
  other.pause();
  const message = new Int32Array(MESSAGE_RECORDS_MAX * RECORD_WORDS);
  let sent = 0;
  while (channel.isOpen) {
    for (let i = 0; i < 100; i++) channel.send(message, MESSAGE_RECORDS_MAX);
    sent += 100 * message.byteLength;
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(await closed).toBe("it reads too slowly");
  expect(sent).toBeGreaterThan(UNSENT_BYTES_MAX);
});

test("a silent peer is disconnected", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  const { channel, closed } = await open();
  vi.advanceTimersByTime(SILENCE_MS);
  expect(channel.isOpen).toBe(true);
  vi.advanceTimersByTime(1_000);
  expect(await closed).toBe("nothing was received for 3 s");
});

test("a process that was suspended reads pending data before timing out its peer", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  const { channel } = await open();
  // The clock has gone on, and no timer came due.
  vi.setSystemTime(Date.now());
  const now = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
  vi.advanceTimersToNextTimer();
  expect(channel.isOpen).toBe(true);
  now.mockRestore();
});
