import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Exits } from "../../desk/model/exits.ts";
import { requestOf } from "../../agents/order-request.ts";
import type { NewOrder } from "../../agents/port.ts";
import type { Instrument } from "../../model/instrument.ts";
import { extent } from "../../testing/extent.ts";
import { type BarClient, barOrder } from "./bar-order.ts";
import { BarVenue } from "./bar-venue.ts";
import { MarginAccount } from "./margin-account.ts";
import { fitBand } from "./quiet-band.ts";

const ENTRY = 1_000;

/** A venue without costs that has had an order, and one bar in which the price went to `reachTicks`. */
function venueAfter(order: NewOrder, reachTicks: number) {
  const events: string[] = [];
  const client: BarClient = {
    lotsOf: ({ request }) => request.qtyLots,
    admit: (_order, _leg, lots) => lots,
    release: () => undefined,
    onOrder: (_order, status) => void events.push(status),
    onFill: () => void events.push("fill"),
    onHeldBack: () => undefined,
    onTooSmall: () => undefined,
  };
  const account = new MarginAccount({
    cashUnits: 1e9,
    tickLotUnits: 1,
    leverage: 1,
    initial: undefined,
    maintenance: { rate: 0, lotUnits: 0 },
    hasMarginCalls: false,
    bearsInterest: false,
    converts: undefined,
    ownRateTicks: undefined,
  });
  const instrument = { tickLotUnits: 1, notionalUnitsMin: 0 } as Instrument;
  const costs = { makerMillionths: 0, takerMillionths: 0, slippageMillionths: 0 };
  const fixed = { lotUnits: 0, orderUnits: 0, orderUnitsMin: 0 };
  const venue = new BarVenue(account, { ...costs, fixed, instrument, intrabar: "worst" }, client);
  const play = (open: number, low: number, high: number, close: number): void => {
    const bar = { openNs: 0, open, high, low, close, lots: Infinity, isAuction: false };
    venue.open(bar);
    venue.finish(bar);
  };
  venue.orders.submit(barOrder(requestOf("agent", order, 1), Infinity));
  play(ENTRY, Math.min(ENTRY, reachTicks), Math.max(ENTRY, reachTicks), reachTicks);
  const stateOf = (): string => JSON.stringify([events, venue.orders.exits.plan.state, venue.orders.all]);
  return { venue, play, stateOf };
}

const side = fc.constantFrom("buy", "sell");
const distance = fc.integer({ min: 1, max: 200 });
const share = distance.map((ticks) => ticks / 997);
const exits: fc.Arbitrary<Exits> = fc.oneof(
  fc.record({ lossShare: share, gains: share.map((gain) => [{ ageMs: 0, gain }]) }),
  fc.record({ trailTicks: distance }),
  fc.record({ trailShare: share }),
  fc.record({ trailShare: share, trailGain: share, feeRate: fc.constantFrom(0, 0.001) }),
);
const near = fc.integer({ min: ENTRY - 200, max: ENTRY + 200 });
const order: fc.Arbitrary<NewOrder> = fc.oneof(
  fc.record({ side, qtyLots: distance, orderType: fc.constant("market"), exits }),
  fc.record({ side, qtyLots: distance, priceTicks: near }),
  fc.record({ side, qtyLots: distance, orderType: fc.constant("stop"), triggerTicks: near, trailTicks: distance }),
);

test("a bar up to the band's edges changes nothing, and one that goes three ticks beyond an edge does", async () => {
  let bands = 0;
  await fc.assert(
    fc.property(order, near, fc.constantFrom(-1, 1), (given, reachTicks, direction) => {
      const { venue, play, stateOf } = venueAfter(given, reachTicks);
      const band = { lowTicks: NaN, highTicks: NaN, untilNs: NaN };
      fitBand(band, venue.orders);
      const low = Math.max(1, band.lowTicks);
      const high = Math.min(3 * ENTRY, band.highTicks);
      if (band.untilNs < Infinity || low > high) return;
      bands++;
      const before = stateOf();
      play(low, low, high, high);
      expect(stateOf()).toBe(before);
      const beyond = (direction > 0 ? band.highTicks : band.lowTicks) + 3 * direction;
      if (!Number.isFinite(beyond)) return;
      play(beyond, beyond, beyond, beyond);
      expect(stateOf()).not.toBe(before);
    }),
    { numRuns: extent({ suite: 1_000, soak: 100_000 }) },
  );
  expect(bands).toBeGreaterThan(800);
});
