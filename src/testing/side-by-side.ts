import { AsyncLocalStorage } from "node:async_hooks";
import type { ExpectStatic, TestContext } from "vitest";
import { aroundEach, expect, onTestFinished as onLatestTestFinished, TestRunner } from "vitest";

/** The test runner knows only which test began last, so each test is followed through its own promises and timers. */
const running = new AsyncLocalStorage<TestContext>();

/**
 * Lets the `concurrent` tests of the calling file or `describe` use rigs. Such tests take `onTestFinished` and `poll`
 * from here. They use neither `vi.spyOn` nor `vi.stubEnv`, which the runner undoes whenever another test begins.
 */
export function keepTestsApart(): void {
  aroundEach((runTest, context) => running.run(context, runTest));
}

/** Like the runner's own, but for the test that calls it, also beside others. */
export function onTestFinished(handler: Parameters<typeof onLatestTestFinished>[0]): void {
  const register = callingTest()?.onTestFinished ?? onLatestTestFinished;
  register(handler);
}

/** Like `expect.poll`, but for the test that calls it, also beside others. */
export const poll: ExpectStatic["poll"] = (read, options) => (callingTest()?.expect ?? expect).poll(read, options);

/** @returns undefined where tests run in turn, so that the runner knows which one it is */
function callingTest(): TestContext | undefined {
  const context = running.getStore();
  if (context === undefined && TestRunner.getCurrentTest()?.concurrent === true)
    throw new Error("a file whose concurrent tests use a rig must call keepTestsApart()");
  return context;
}
