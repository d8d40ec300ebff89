import { mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";

import { afterAll, expect, test, vi } from "vitest";

import { DeskFolder } from "../desk/desk-folder.ts";
import { listenForControl, REQUESTS_PER_SECOND_MAX } from "./control-socket.ts";

const folder = new DeskFolder(mkdtempSync(join(tmpdir(), "control-")));
const server = await listenForControl(folder, ({ ask }) => ({ problem: `reached ${ask}` }));
afterAll(() => {
  vi.restoreAllMocks();
  server.close();
  rmSync(folder.path, { recursive: true });
});

const lineOf = (request: object): string => JSON.stringify({ untilMs: Number.MAX_SAFE_INTEGER, request });

function send(line: string): Promise<string> {
  const socket = connect(folder.file(`control-${process.pid}.sock`));
  socket.write(`${line}\n`);
  return text(socket);
}

test.each([
  { line: lineOf({ ask: "status" }).padEnd(4_096), problem: "expected at most 4096 bytes" },
  { line: "status", problem: "expected a line of JSON" },
  { line: "[".repeat(2_000) + "]".repeat(2_000), problem: "the line: expected a mapping, found a list" },
  { line: lineOf({ ask: "retry", message: "1" }), problem: "request.message" },
])("a bad control request is answered with: $problem", async ({ line, problem }) => {
  expect(await send(line)).toContain(problem);
});

test("beyond the rate limit only a kill gets through", async () => {
  vi.spyOn(performance, "now").mockReturnValue(1e12);
  for (let i = 0; i < REQUESTS_PER_SECOND_MAX; i++) expect(await send(lineOf({ ask: "status" }))).toContain("reached");
  expect(await send(lineOf({ ask: "status" }))).toContain("requests a second");
  expect(
    await send(lineOf({ ask: "kill", scope: "portfolio", name: "portfolio", grade: "halt", by: "ann" })),
  ).toContain("reached kill");
});
