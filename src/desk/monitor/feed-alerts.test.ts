import { expect, test } from "vitest";

import { twoVenueListing } from "../../testing/desk/two-venue-listing.ts";
import type { IngestAlarm } from "../model/alarm.ts";
import type { AlertCause } from "./alert-book.ts";
import { FeedAlerts } from "./feed-alerts.ts";

function deskWithPricesAt(updatedNs: number) {
  const listing = twoVenueListing();
  return { listing, references: listing.markets.map(() => ({ updatedNs })) };
}

test("a provider that takes a connection and sends nothing is still down", () => {
  const causes: AlertCause[] = [];
  const desk = deskWithPricesAt(1);
  const alerts = new FeedAlerts(desk, (cause) => causes.push(cause));
  alerts.onAlarm({ kind: "providerDown", provider: 1 }, 2);
  alerts.onAlarm({ kind: "providerUp", provider: 1 }, 3);
  expect(causes[0].isOver?.()).toBe(false);
  for (const reference of desk.references) reference.updatedNs = 4;
  expect(causes[0].isOver?.()).toBe(true);
});

test.each<{ name: string; begins: IngestAlarm; ends: IngestAlarm }>([
  {
    name: "providerDown",
    begins: { kind: "providerDown", provider: 1 },
    ends: { kind: "providerUp", provider: 1 },
  },
  {
    name: "providerDegraded",
    begins: { kind: "providerDegraded", provider: 1, reason: "gaps" },
    ends: { kind: "providerRecovered", provider: 1 },
  },
  {
    name: "feedFailedOver",
    begins: { kind: "failedOver", from: 1, to: 2, isBack: false },
    ends: { kind: "failedOver", from: 2, to: 1, isBack: true },
  },
])("$name lasts until the ingest stage clears it", ({ name, begins, ends }) => {
  const causes: AlertCause[] = [];
  const alerts = new FeedAlerts(deskWithPricesAt(0), (cause) => causes.push(cause));
  alerts.onAlarm(begins, 0);
  expect(causes).toMatchObject([{ name, subject: "BETA" }]);
  expect(causes[0].isOver?.()).toBe(false);
  alerts.onAlarm(ends, 0);
  expect(causes[0].isOver?.()).toBe(true);
  expect(causes).toHaveLength(1);
});

test("a one-off alert names the market", () => {
  const causes: AlertCause[] = [];
  const alerts = new FeedAlerts(deskWithPricesAt(0), (cause) => causes.push(cause));
  alerts.onAlarm({ kind: "bookLost", provider: 0, market: 2, reason: "gap" }, 0);
  alerts.onAlarm({ kind: "tradesMissed", market: 1, first: 7, last: 9 }, 0);
  expect(causes).toEqual([
    { name: "bookLost", subject: "BTC-USD at BETA", symbol: "BTC-USD", detail: "gap" },
    {
      name: "tradesMissed",
      subject: "ETH-USD at ALPHA",
      symbol: "ETH-USD",
      detail: "the trades numbered 7 to 9 are missing",
    },
  ]);
});
