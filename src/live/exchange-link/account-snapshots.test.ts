import { expect, test, vi } from "vitest";
import { NS_PER_DAY } from "../../core/units.ts";
import { FILL, lineWith } from "../../testing/desk/scripted-line.ts";
import type { Connector } from "../../connectors/connector.ts";

const none = (): Promise<never[]> => Promise.resolve([]);
const IDLE: Partial<Connector> = {
  arrivalMs: 15_000,
  filters: none,
  openOrders: none,
  fills: none,
  holdings: () => Promise.resolve({ balances: [] }),
};
/** Ends a request after its first read. */
const pause = (): Promise<boolean> => Promise.resolve(false);

test("an account that trades during each answer, and lists no fill in time, still gives exact balances", async () => {
  let [isBusy, count, cash] = [false, 0, 10_000];
  const line = lineWith(
    {
      ...IDLE,
      nowMs: () => FILL.timeMs,
      holdings: async () => {
        const balances = [
          { asset: "BTC", total: String(count / 100) },
          { asset: "USDT", total: String(cash - 601 * count) },
        ];
        if (isBusy) await line.fills.onFill({ ...FILL, fillId: String(++count), fee: "1", feeAsset: "USDT" });
        return { balances };
      },
    },
    { pause, books: { account: () => ({ isOpen: true, settledNs: 0 }) } },
  );
  await line.snapshots.request(0);
  isBusy = true;
  await line.snapshots.request(0);
  expect(line.told.at(-1)).toMatchObject({
    account: { fills: [{}, {}], balances: [{ units: 200_000n }, { units: 8_798_000_000n }] },
  });
  cash += 5;
  for (let read = 0; read < 10; read++) await line.snapshots.request(0);
  expect(line.told.at(-1)).toMatchObject({ account: { balances: undefined } });
  expect(line.snapshots.isFailing).toBe(false);
});

test.each([
  { days: 3_650, isDated: true, units: 9_000_000n, daysRead: 1 / 24 },
  { days: 50, isDated: false, units: 3_000_000n, daysRead: 50 },
])(
  "funding after $days days goes on from the journal, if that has its time: $isDated",
  async ({ days, isDated, units, daysRead }) => {
    const atNs = days * NS_PER_DAY;
    const funding = vi.fn<NonNullable<Connector["funding"]>>();
    const { snapshots, terms, told } = lineWith(
      { ...IDLE, funding, nowMs: (): number => terms.msOf(atNs) + 9 },
      {
        pause,
        books: {
          account: () => ({ isOpen: true, settledNs: atNs }),
          funding: () => ({ units: 7_000_000n, atNs: isDated ? atNs : 0 }),
        },
      },
    );
    funding.mockResolvedValue(
      ["-1", "-2"].map((amount, later) => ({ symbol: "BTCUSDT", amount, timeMs: terms.msOf(atNs) + later })),
    );
    await snapshots.request(atNs);
    expect(told).toMatchObject([{ account: { charges: [{ units }] } }]);
    expect(funding.mock.calls).toEqual([[terms.msOf(atNs - daysRead * NS_PER_DAY)]]);
  },
);

test("a fill whose order is never shown reaches the desk as another's, but not while that may be a late answer", async () => {
  let nowMs = FILL.timeMs + 1_000;
  const { snapshots, told } = lineWith(
    {
      ...IDLE,
      nowMs: () => nowMs,
      order: () => Promise.resolve(undefined),
      fills: () => Promise.resolve([{ ...FILL, clientOrderId: undefined }]),
    },
    { pause },
  );
  await snapshots.request(0);
  nowMs += 15_000;
  await snapshots.request(0);
  expect(told).toMatchObject([{ account: { fills: [{ clientOrderId: "~BTCUSDT:7" }] } }]);
});

test("a trade by hand that is in the opening balances, and listed only later, is not passed on", async () => {
  const fills = vi
    .fn<Connector["fills"]>()
    .mockResolvedValueOnce([])
    .mockResolvedValue(
      [2_000, 4_000].map((timeMs) => ({ ...FILL, clientOrderId: "web", fillId: String(timeMs), timeMs })),
    );
  let nowMs = 0;
  const { snapshots, told } = lineWith({ ...IDLE, fills, nowMs: () => nowMs }, { pause });
  for (nowMs of [3_000, 5_000]) await snapshots.request(0);
  expect(told.at(-1)).toMatchObject({ account: { fills: [{ fillId: "4000" }] } });
});
