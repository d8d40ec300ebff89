import { expect, test } from "vitest";

import { isGone, thisProcess } from "./process-identity.ts";

test("a pid proves nothing about a process of another container or boot", () => {
  const absent = { ...thisProcess(), process: 2 ** 30 };
  expect([isGone(thisProcess()), isGone(absent)]).toEqual([false, true]);
  expect(isGone({ ...absent, started: absent.started.replace(/pid:\[\d+/, "pid:[1") })).toBe(false);
  expect(isGone({ ...absent, started: absent.started.replace(/-\w{4}-/, "-boot-") })).toBe(false);
});
