import { getDefaultAutoSelectFamilyAttemptTimeout, setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { prepareProcess } from "./prepare-process.ts";

test("a command's process gives a far server time for its handshake", () => {
  const usualMs = getDefaultAutoSelectFamilyAttemptTimeout();
  const listeners = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "on").mockReturnThis());
  // The machine's proxy settings must not reach other tests.
  const { env } = process;
  process.env = {};
  onTestFinished(() => {
    process.env = env;
    for (const listener of listeners) listener.mockRestore();
    setDefaultAutoSelectFamilyAttemptTimeout(usualMs);
  });
  setDefaultAutoSelectFamilyAttemptTimeout(250);
  prepareProcess();
  expect(getDefaultAutoSelectFamilyAttemptTimeout()).toBe(3_000);
});
