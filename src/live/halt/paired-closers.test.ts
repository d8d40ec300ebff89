import { describe, expect, test, vi } from "vitest";
import { PairedClosers } from "./paired-closers.ts";

type State = "works" | "unreachable" | "without prices" | "half sold";

function closerOf(lots: number, state: State) {
  const closer = {
    leftLots: lots,
    isReady: async () => state !== "without prices",
    close: async (keptLots = 0) => {
      if (state === "works") closer.leftLots = keptLots;
      if (state === "half sold") closer.leftLots /= 2;
      return { venue: "", symbol: "", closed: "", left: "", problem: closer.leftLots === 0 ? undefined : state };
    },
  };
  return closer;
}

describe.each([
  ["long", 1],
  ["short", -1],
])("with the first leg %s", (_, sign) => {
  test.each<[State, State, number[]]>([
    ["works", "works", [0, 0]],
    ["works", "unreachable", [1_000, -10]],
    ["works", "without prices", [1_000, -10]],
    ["unreachable", "works", [1_000, -10]],
    ["half sold", "works", [500, -5]],
  ])("one leg %s, the other %s", async (...[first, second, left]) => {
    const closers = [closerOf(sign * 1_000, first), closerOf(sign * -10, second)];
    const reached = [1, 0].filter((market) => [first, second][market] !== "unreachable");
    const paired = new PairedClosers([{ markets: [0, 1], lots: [sign * 1_000, sign * -10] }], async (market) =>
      reached.includes(market) ? closers[market] : undefined,
    );
    await Promise.all(reached.map((market) => paired.close(market, closers[market])));
    expect(closers.map(({ leftLots }) => leftLots)).toEqual(left.map((lots) => (lots === 0 ? 0 : sign * lots)));
  });
});

test("an interruption stops the first leg, and the second still follows it", async () => {
  const closers = [closerOf(1_000, "half sold"), closerOf(-10, "works")];
  const spies = closers.map((closer) => vi.spyOn(closer, "close"));
  const signal = AbortSignal.abort();
  const paired = new PairedClosers(
    [{ markets: [0, 1], lots: [1_000, -10] }],
    async (market) => closers[market],
    signal,
  );
  await Promise.all(closers.map((closer, market) => paired.close(market, closer)));
  expect(spies.map(({ mock }) => mock.calls)).toEqual([[[0, signal]], [[-5, undefined]]]);
});
