import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import type { Update } from "../../runs/dashboard/protocol.ts";
import type { RunStatus } from "../../runs/dashboard/state.ts";
import { UpdateStream } from "./update-stream.ts";

test("nothing queues for a client that does not read, and its next update covers the gap", () => {
  let sequence = 0;
  const stream = new UpdateStream({ update: (_, after) => ({ sequence, after }) as Update });
  const client = new PassThrough({ highWaterMark: 1, encoding: "utf8" });
  stream.add(client, "an earlier server:7");
  for (sequence = 1; sequence < 100; sequence++) stream.publish({} as RunStatus);
  expect(client.read()).toMatch(/data: {"sequence":1}\n\n$/);
  stream.publish({} as RunStatus);
  expect(client.read()).toContain('{"sequence":100,"after":1}');
});
