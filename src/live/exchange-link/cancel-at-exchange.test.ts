import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
import { afterEach, expect, test, vi } from "vitest";
import { type Connector, ConnectorError } from "../../connectors/connector.ts";
import { cancelUntilClear } from "./cancel-at-exchange.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  vi.useRealTimers();
});

/** Cancels at an exchange with one order, which lists nothing for so many seconds. */
async function haltWhileLimited(seconds: number) {
  vi.useFakeTimers();
  vi.spyOn(timers, "setTimeout").mockImplementation((ms) => new Promise((resolve) => void setTimeout(resolve, ms)));
  syncBuiltinESMExports();
  const freeMs = performance.now() + 1_000 * seconds;
  let open = [{ symbol: "BTCUSDT", clientOrderId: "a" }];
  const connector = {
    synchronize: async () => undefined,
    cancel: async () => void (open = []),
    async openOrders() {
      const retryAfterMs = freeMs - performance.now();
      if (retryAfterMs > 0) throw new ConnectorError("limited", "the rate limit is used up", { retryAfterMs });
      return open;
    },
  };
  const halt = cancelUntilClear(connector as unknown as Connector, ["BTCUSDT"], () => true).catch(String);
  await vi.advanceTimersByTimeAsync(70_000);
  return halt;
}

test("a halt from outside waits for the next minute of a rate limit", async () => {
  expect(await haltWhileLimited(55)).toEqual({ resting: 0 });
});

test("a halt from outside does not wait for the end of a ban", async () => {
  expect(await haltWhileLimited(120)).toContain("the rate limit is used up");
});
