import { describe, expect, test, vi } from "vitest";

import { Side } from "../../model/side.ts";
import { MarginAccount } from "../bars/margin-account.ts";
import { TRIM_MAX } from "../orders/bar-desk.ts";
import type { BarDesk } from "../orders/bar-desk.ts";
import { type GivenSettings, settingsOf } from "../settings.ts";
import type { Holding } from "./holding.ts";
import { buy } from "./purchases.ts";
import { VenueAccounts } from "./venue-accounts.ts";

/** 1,000 in cash at a leverage of 2. Instruments count in cents, and have a price of 10 in their own currency. */
function openAccount(settings: GivenSettings = {}) {
  const all = settingsOf({ cash: 1_000, leverage: 2, ...settings });
  const accounts = new VenueAccounts([{ name: undefined, isSpot: false, hasMarginCalls: true, settings: all }], []);
  const shared = accounts.all[0].account;
  const buyAll = (buyers: Holding[], awaitsSale: () => boolean) =>
    buy(buyers, { account: accounts, settings: all, awaitsSale });
  /** In the order of their first release. */
  const released = new Set<string>();
  const add = (
    symbol: string,
    { lots = 0, rate = 1, bearsInterest = true, held = [] as object[], slippageMillionths = 0, orderUnits = 0 } = {},
  ) => {
    const account = new MarginAccount({
      cashUnits: 100_000,
      tickLotUnits: 10,
      leverage: 2,
      initial: undefined,
      maintenance: { rate: 0.25, lotUnits: 0 },
      hasMarginCalls: true,
      bearsInterest,
      converts: rate === 1 ? undefined : "value",
      ownRateTicks: undefined,
    });
    account.rate = rate;
    account.trade(lots, 100);
    const desk = {
      market: { symbol, instrument: { qtyLotsMin: 1, notionalUnitsMin: 0 } },
      rules: { slippageMillionths, takerMillionths: 0, fixed: { lotUnits: 0, orderUnits, orderUnitsMin: 0 } },
      isMember: true,
      venue: { held, release: () => released.add(symbol), releaseThrough: () => released.add(symbol) },
      risk: {
        share: vi.fn<() => void>(),
        tiedUnits: () => 0,
        lotsWithinCaps: (_: unknown, wantedLots: number) => wantedLots,
        supposeLots: () => () => undefined,
      },
      cut: vi.fn<BarDesk["cut"]>(),
    };
    const ticker = { mayTrade: true };
    const lane = { postpone: vi.fn<() => void>() };
    const sums = { profit: 0, value: 0, exposure: 0, maintenance: 0, tied: 0 };
    const holding = {
      ...sums,
      venueAt: 0,
      account,
      rate,
      lane,
      ticker,
      isFlat: true,
      risk: desk.risk,
      sleeve: { desk, host: { agent: { isOfTarget: () => true } } },
      unitsPerMoney: 100,
      bearsInterest,
      ticksOf: (price: number) => Math.round(10 * price),
    } as unknown as Holding;
    shared.mark(holding, 10);
    return { holding, account, desk, lane, ticker };
  };
  return { shared, buyAll, add, released };
}

const waiting = (leavesLots: number, request: object = { isTarget: true }, state = "new") => ({
  leavesLots,
  request: { side: Side.buy, ...request },
  state,
});

describe.each([
  ["long", 1],
  ["short", -1],
])("%s", (_, sign) => {
  test("each instrument is told of the others in its own currency, also after a recount", () => {
    const { shared, add } = openAccount();
    const home = add("HOME", { lots: sign * 10 });
    const abroad = add("ABROAD", { lots: -sign * 5, rate: 2 });
    const future = add("FUTURE", { lots: 4, bearsInterest: false });
    shared.mark(home.holding, 12);
    shared.mark(abroad.holding, 16);
    for (let round = 0; round < 2; round++) {
      for (const { holding } of [home, abroad]) shared.share(holding);
      const equity = 1_000 + sign * (20 - 60);
      expect([shared.equity, home.account.equityAt(120), abroad.account.equityAt(160)]).toEqual([
        equity,
        100 * equity,
        50 * equity,
      ]);
      expect([home.account, abroad.account]).toMatchObject([
        { otherExposureUnits: 20_000, otherMaintenanceUnits: 5_000, otherBorrowingUnits: 16_000 },
        { otherExposureUnits: 8_000, otherMaintenanceUnits: 2_000, otherBorrowingUnits: 6_000 },
      ]);
      shared.recount([home.holding, abroad.holding, future.holding]);
    }
  });

  test.each([
    [199, false],
    [200, true],
  ])("%i foreign lots are below the margin: %s", (lots, isBelow) => {
    const { shared, add } = openAccount();
    add("ABROAD", { lots: sign * lots, rate: 2 });
    expect(shared.isBelowMargin).toBe(isBelow);
  });

  test.each([
    [10.5, true],
    [10.75, false],
  ])("a bar from 10 to %d moves less than a tenth of the spare margin: %s", (high, survives) => {
    const { shared, add } = openAccount();
    const { holding } = add("A", { lots: sign * 100 });
    Object.assign(holding, { cursor: { open: 10, high, low: 10 } });
    expect(shared.survives(holding)).toBe(survives);
  });
});

test("dust is valued at each price, and takes buying power", () => {
  const { shared, add } = openAccount({ limits: { grossExposureMax: 1 } });
  const { holding, account, ticker, desk } = add("A", { lots: 2 });
  account.setDustAside(100);
  ticker.mayTrade = false;
  for (const price of [11, 12]) shared.mark(holding, price);
  expect([shared.equity, holding.exposure, add("B").holding.isFlat]).toEqual([1_004, 24, true]);
  expect(desk.risk.share).toHaveBeenLastCalledWith(120);
});

test("a target gets what positions, slippage and its fee leave, and sales and canceled orders take nothing", () => {
  const { buyAll, add } = openAccount();
  add("HELD", { lots: -50 });
  const held = [waiting(999), waiting(9, { isTarget: true, reduceOnly: true }), waiting(9, undefined, "canceled")];
  const { holding, desk } = add("A", { held, slippageMillionths: 100_000, orderUnits: 20_000 });
  buyAll([holding], () => false);
  expect(desk.cut.mock.calls).toEqual([[held[0], (2_000 - 500 - 2 * 200) / 11, false]]);
});

const TRIMMED_LOTS = 200 + 200 * TRIM_MAX;

test.each([
  { what: "that fit are made as they came", settings: {}, order: "BA" },
  { what: "under limits go by symbol", settings: { limits: { grossExposureMax: 1 } }, order: "AB" },
])("purchases $what", ({ settings, order }) => {
  const { buyAll, add, released } = openAccount(settings);
  const buyers = ["B", "A"].map((symbol) => add(symbol, { held: [waiting(100)] }));
  buyAll(
    buyers.map(({ holding }) => holding),
    () => true,
  );
  expect([...released].join("")).toBe(order);
  expect(buyers.flatMap(({ desk }) => desk.cut.mock.calls)).toEqual([]);
});

test.each([
  { what: "a little too large is trimmed", lots: TRIMMED_LOTS, waits: false },
  { what: "larger than that waits for a sale", lots: TRIMMED_LOTS + 1, waits: true },
])("a purchase that is $what", ({ lots, waits }) => {
  const { buyAll, add } = openAccount();
  const held = [waiting(lots)];
  const { holding, desk, lane } = add("B", { held });
  buyAll([holding], () => true);
  expect(lane.postpone.mock.calls.length > 0).toBe(waits);
  expect(desk.cut.mock.calls).toEqual(waits ? [] : [[held[0], 200, true]]);
});
