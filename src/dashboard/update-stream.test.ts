import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { HistoryTables } from "../runs/dashboard/history-tables.ts";
import type { Update } from "../runs/dashboard/protocol.ts";
import { reduce, ROWS_MAX } from "../runs/dashboard/reduce.ts";
import type { DashboardState, IntentRow, RunStatus } from "../runs/dashboard/state.ts";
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

test("a brief update holds back only a flood of intents, and the next full one delivers it", () => {
  const tables = new HistoryTables({ events: 0, nowNs: 0 });
  const stream = new UpdateStream({ update: (_, after) => tables.update({ run: {} } as DashboardState, after) });
  const client = new PassThrough({ highWaterMark: 1 << 20, encoding: "utf8" });
  let state: DashboardState | undefined;
  const publish = (intents: number, detail: "brief" | "full"): number[] => {
    for (let count = 0; count < intents; count++) tables.intents.add({} as IntentRow);
    tables.addPrice(0, 100, 1, 1e9);
    stream.publish({} as RunStatus, detail);
    state = reduce(state, JSON.parse(String(client.read()).split("data: ")[1]) as Update);
    return [state.history.bars[0].lots, state.history.intents.length];
  };
  stream.add(client, "");
  expect(publish(1, "brief")).toEqual([1, 1]);
  expect(publish(1, "brief")).toEqual([2, 2]);
  expect(publish(ROWS_MAX.intents, "brief")).toEqual([3, 2]);
  publish(0, "full");
  expect(state?.history).toEqual(tables.since(0));
});
