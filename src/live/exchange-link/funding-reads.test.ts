// What a line reads about funding for its desk: each payment, and the rates that opposite members owe each other.
import { expect, test, vi } from "vitest";
import { HOUR_MS } from "../../core/bar-interval.ts";
import { lineWith } from "../../testing/desk/scripted-line.ts";
import type { FundingPayment } from "../../connectors/connector.ts";
import type { AccountCharge } from "../../desk/model/venue-account.ts";
import type { RateSource } from "./offset-rates.ts";

const none = () => Promise.resolve([]);
const CANDLE = { openMs: 0, open: 3, high: 3, low: 3, volume: 1 };
const EIGHT_MS = 8 * HOUR_MS;

interface Setting extends Partial<RateSource> {
  /** From when to when members were on opposite sides, by the exchange's clock. */
  readonly bothSides?: readonly [number, number];
  readonly payments?: readonly FundingPayment[];
  readonly otherIncome?: readonly FundingPayment[];
  readonly bookedMs?: number;
  /** The charge that the desk's journal ends with, in place of `bookedMs`. */
  readonly journaled?: AccountCharge | undefined;
}

function fundedLine({ bothSides, payments = [], otherIncome = [], bookedMs = 0, journaled, ...source }: Setting) {
  const clock = { nowMs: EIGHT_MS - 1_000 };
  const connector = {
    arrivalMs: 15_000,
    filters: none,
    openOrders: none,
    fills: none,
    // Payments are read only when the holdings have changed.
    holdings: () => Promise.resolve({ balances: [{ asset: "BNB", total: String(clock.nowMs) }] }),
    nowMs: () => clock.nowMs,
    funding: () => Promise.resolve(payments),
    otherIncome: (sinceMs: number) => Promise.resolve(otherIncome.filter(({ timeMs }) => timeMs >= sinceMs)),
  };
  const line: ReturnType<typeof lineWith> = lineWith(connector, {
    // A wait for rates lasts until they have come, and the pause after a read ends the request.
    pause: (ms) => (ms === 2_000 ? new Promise(() => undefined) : Promise.resolve(false)),
    rates: { fundingRates: none, candles: undefined, stepMs: HOUR_MS, ...source },
    books: {
      account: () => ({ isOpen: true, settledNs: journaled?.atNs ?? 0 }),
      funding: () =>
        journaled ?? (bookedMs > 0 ? { units: 1_000_000n, atNs: line.terms.nsOf(bookedMs) } : { units: 0n, atNs: 0 }),
      unpaidOnBothSides: () =>
        bothSides && { fromNs: line.terms.nsOf(bothSides[0]), toNs: line.terms.nsOf(bothSides[1]) },
    },
  });
  const accountAt = async (nowMs: number) => {
    clock.nowMs = nowMs;
    await line.snapshots.request(0);
    return line.told.findLast((message) => message.kind === "account")?.account ?? expect.unreachable();
  };
  return { accountAt, nsOf: (timeMs: number) => line.terms.nsOf(timeMs) };
}

test("payments that are found together come one by one, oldest first, without the one that is booked", async () => {
  const paid = (count: number, amount: string) => ({ symbol: "BTCUSDT", amount, timeMs: count * EIGHT_MS });
  const payments = [paid(3, "-4"), paid(1, "-1"), paid(2, "2"), paid(2, "0.5")];
  const { accountAt, nsOf } = fundedLine({ payments, bookedMs: EIGHT_MS });
  const { charges = [] } = await accountAt(4 * EIGHT_MS);
  expect(charges.map(({ units, atNs }) => [units, atNs])).toEqual([
    [-1_500_000n, nsOf(2 * EIGHT_MS)],
    [2_500_000n, nsOf(3 * EIGHT_MS)],
  ]);
});

test.for([
  { stamp: "the same time", afterMs: 0, restarts: false },
  { stamp: "the same time", afterMs: 0, restarts: true },
  { stamp: "an earlier time", afterMs: -1, restarts: true },
  { stamp: "a later time", afterMs: 1, restarts: true },
])("a dividend of $stamp that is listed after the funding counts once (restart: $restarts)", async (row) => {
  const funding = { symbol: "BTCUSDT", amount: "-1", timeMs: EIGHT_MS };
  const lists = { payments: [funding], otherIncome: [] as FundingPayment[] };
  let line = fundedLine(lists);
  let journaled = (await line.accountAt(EIGHT_MS + 1_000)).charges?.at(-1);
  expect(journaled?.units).toBe(1_000_000n);
  lists.otherIncome.push({ ...funding, timeMs: EIGHT_MS + row.afterMs });
  for (const nowMs of [EIGHT_MS + 2_000, EIGHT_MS + 3_000, 2 * EIGHT_MS]) {
    if (row.restarts) line = fundedLine({ ...lists, journaled });
    journaled = (await line.accountAt(nowMs)).charges?.at(-1);
    expect(journaled?.units).toBe(2_000_000n);
  }
});

test("no rate is asked for while all are on one side, or before a funding time", async () => {
  const fundingRates = vi.fn<RateSource["fundingRates"]>(none);
  expect((await fundedLine({ fundingRates }).accountAt(2 * EIGHT_MS)).rates).toEqual([]);
  await fundedLine({ fundingRates, bothSides: [EIGHT_MS - 60_000, Infinity] }).accountAt(EIGHT_MS - 1);
  await fundedLine({ fundingRates, bothSides: [EIGHT_MS - 60_000, EIGHT_MS - 20_000] }).accountAt(2 * EIGHT_MS);
  expect(fundingRates).not.toHaveBeenCalled();
});

test("a rate that cannot be read at first, and is listed late, comes with the exchange's price", async () => {
  const fundingRates = vi.fn<RateSource["fundingRates"]>(() =>
    Promise.resolve([{ timeMs: EIGHT_MS + 3, rate: 1e-4, markPrice: 60_000 }]),
  );
  fundingRates.mockRejectedValueOnce(new Error("503")).mockResolvedValueOnce([]);
  const { accountAt, nsOf } = fundedLine({ fundingRates, bothSides: [EIGHT_MS - 60_000, Infinity] });
  for (const afterMs of [1_000, 2_000, 600_000, 601_000])
    expect((await accountAt(EIGHT_MS + afterMs)).rates).toEqual([]);
  const rates = [{ market: 0, atNs: nsOf(EIGHT_MS + 3), rate: 1e-4, priceTicks: 600_000 }];
  for (const afterMs of [1_200_000, 3_000_000]) expect((await accountAt(EIGHT_MS + afterMs)).rates).toEqual(rates);
  expect(fundingRates).toHaveBeenCalledTimes(3);
});

test("without the exchange's price, the last close before the payment stands for it", async () => {
  const { accountAt } = fundedLine({
    bothSides: [EIGHT_MS - 60_000, Infinity],
    fundingRates: () => Promise.resolve([{ timeMs: EIGHT_MS, rate: 1e-4 }]),
    candles: (_, { toMs }) =>
      Promise.resolve([1, toMs === EIGHT_MS ? 50_000 : 2].map((close) => ({ ...CANDLE, close }))),
  });
  expect((await accountAt(3 * EIGHT_MS)).rates).toMatchObject([{ priceTicks: 500_000 }]);
});
