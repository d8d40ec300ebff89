import { expect, test } from "vitest";
import type { AwaitedPython } from "./awaited-python.ts";
import { PostedRequests } from "./posted-requests.ts";

test("after a reply whose file cannot be read, the next request gets its own reply", () => {
  const replies = [
    { tookMs: 0, hasFile: true },
    { tookMs: 0, name: "second" },
  ];
  const python = { post: () => undefined, takeReply: () => replies.shift() };
  const requests = new PostedRequests(python as unknown as AwaitedPython);
  expect(() => requests.ask({ kind: "signals" }, 1)).toThrow(/tradeswarm-table-/);
  expect(requests.ask({ kind: "make" }, 1).fields).toMatchObject({ name: "second" });
});
