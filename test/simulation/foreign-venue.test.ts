import { describe, expect, test } from "vitest";

import type { Fill } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import type { FeedMessage } from "../../src/desk/ingest/feed-message.ts";
import { RunDeskJournal } from "../../src/desk/journal/desk-journal.ts";
import type { AccountCoverage, VenueAccount } from "../../src/desk/model/venue-account.ts";
import { FULL_COVERAGE } from "../../src/desk/model/venue-account.ts";
import type { OutgoingOrder, VenueEvent } from "../../src/desk/model/venue-port.ts";
import { FEED_RULES } from "../../src/model/feed-rules.ts";
import { RecordKind } from "../../src/model/record.ts";
import { readStructured, structuredRecords } from "../../src/model/structured.ts";
import { deskScenario, factoriesOf } from "../../src/testing/desk/desk-world.ts";
import { scripted } from "../../src/testing/desk/scripted-agent.ts";
import type { OpenVenue } from "../../src/desk-host/venue-adapter.ts";
import { prepareDesk, StandaloneDesk } from "../../src/world/desk/standalone-desk.ts";

const CASH = 1_000_000_000n;
const ORDER = { side: "buy", qtyLots: 10, priceTicks: 100_000, exits: { profitTicks: 100_500 } } as const;

/** A desk at a venue that speaks JSON and shares no code with the simulated one. Its agent has a bid resting there. */
function deskAtJsonVenue(coverage: Partial<AccountCoverage> = {}) {
  const sent: OutgoingOrder[] = [];
  const canceled: string[] = [];
  const fills: Fill[] = [];
  const openVenue: OpenVenue = () => ({
    actor: 0,
    port: {
      coverage: { ...FULL_COVERAGE, ...coverage },
      submit: (order) => void sent.push(order),
      cancel: (_, id) => void canceled.push(id),
      query() {},
      cancelAll() {},
      requestAccount() {},
    },
    feed: {
      rules: FEED_RULES.simulated,
      subscribe() {},
      receive(words, at, sink) {
        const message = readStructured(words, at) as FeedMessage;
        if (message.kind === "quote") sink.onMessage(message);
        return message.kind === "quote";
      },
    },
    eventOf: (words, at) => readStructured(words, at) as VenueEvent,
  });
  const ann = scripted(
    { 1: (agent, market) => void agent.submit(market, ORDER) },
    { onFill: (_, fill) => void fills.push(fill) },
  );
  const scenario = deskScenario({ inside: { ann } });
  const factories = factoriesOf({ inside: { ann } });
  const newDesk = () => prepareDesk(scenario, { name: "alpha", factories, journal: new RunDeskJournal(), openVenue });
  const { desk, kernel } = new StandaloneDesk(scenario, { desk: newDesk(), startNs: 0, life: 1 });
  let nowNs = 0;
  const wait = (seconds: number) => kernel.run((nowNs += Math.round(seconds * NS_PER_SECOND)));
  const receive = (message: object) => {
    kernel.inject(0, structuredRecords(RecordKind.structured, message), nowNs);
    wait(0.01);
  };
  const report = (lists: Partial<VenueAccount>) => {
    const empty = {
      venue: 0,
      asOfNs: nowNs,
      fillsSinceNs: 0,
      orders: [],
      fills: [],
      positions: [],
      balances: [],
    };
    receive({ kind: "account", account: { ...empty, ...lists } });
  };
  const { portfolio, risk } = desk.path;
  const usd = desk.options.reportingAsset;
  wait(0.9);
  const head = {
    market: 0,
    sequence: 1,
    firstSequence: 1,
    previousSequence: 0,
    eventNs: nowNs,
    receiveNs: nowNs,
  };
  receive({
    kind: "quote",
    ...head,
    bidTicks: 99_990,
    askTicks: 100_010,
    bidLots: 50,
    askLots: 50,
    lastTicks: 0,
    volumeLots: 0,
  });
  report({ balances: [{ asset: usd, units: CASH }] });
  wait(0.1);
  const [{ clientOrderId, side }] = sent;
  receive({ kind: "accepted", clientOrderId });
  const trade = { market: 0, clientOrderId, side, priceTicks: 100_000, qtyLots: 4, liquidity: "maker" };
  const fill = { ...trade, fillId: "18446744073709551615", feeUnits: 7, feeAsset: usd, venueTimeNs: nowNs };
  return {
    desk,
    sent,
    canceled,
    fills,
    newDesk,
    wait,
    report,
    receive,
    play: (kinds: string, changes = {}) => {
      for (const kind of kinds.split(" "))
        receive({ kind, clientOrderId, fill: { ...fill, isProvisional: true, ...changes } });
    },
    books: () => ({
      lots: [portfolio.positions[0].lots, risk.desk.exposure.held(1, 0)],
      fees: portfolio.subAccounts[1].fees.of(usd),
      hasAllCash: portfolio.balances[0].of(usd) === CASH,
    }),
  };
}

const FILLED = { lots: [4, 4], fees: 7n, hasAllCash: false };
const UNTOUCHED = { lots: [0, 0], fees: 0n, hasAllCash: true };

describe("a provisional fill", () => {
  test.each([
    ["filled filled", FILLED],
    ["filled fillReverted", UNTOUCHED],
    ["filled fillReverted fillReverted filled", UNTOUCHED],
    ["fillReverted filled", UNTOUCHED],
    ["filled fillFinalized fillReverted", FILLED],
    ["fillFinalized filled fillReverted", FILLED],
  ])("is booked once and reverted at most once: %s", (events, expected) => {
    const { play, books, fills } = deskAtJsonVenue();
    play(events);
    expect(books()).toEqual(expected);
    expect(fills).toMatchObject(
      expected === FILLED ? [{ side: "buy" }] : [{ side: "buy" }, { side: "sell", isReversal: true }],
    );
  });

  test("is the only kind of fill that can be reverted", () => {
    const { play, books } = deskAtJsonVenue();
    play("filled fillReverted", { isProvisional: false });
    expect(books()).toEqual(FILLED);
  });

  test("takes its take-profit with it", () => {
    const { play, receive, sent, canceled } = deskAtJsonVenue();
    play("filled");
    receive({ kind: "accepted", clientOrderId: sent[1].clientOrderId });
    play("fillReverted");
    expect(canceled).toEqual([sent[1].clientOrderId]);
  });

  test("of an unknown order leaves the quarantine when it is reverted", () => {
    const { play, desk } = deskAtJsonVenue();
    play("filled", { clientOrderId: "by hand" });
    expect(desk.path.portfolio.quarantine.count).toBe(1);
    play("fillReverted", { clientOrderId: "by hand" });
    expect(desk.path.portfolio.quarantine.count).toBe(0);
  });

  test("is reverted by a standby that starts from a checkpoint", () => {
    const { play, desk, newDesk } = deskAtJsonVenue();
    play("filled");
    const standby = newDesk();
    for (const entry of desk.memory.entries()) standby.memory.follow({ entry, atNs: 0 });
    desk.memory.listeners.add((entry) => standby.memory.follow({ entry, atNs: desk.acting.nowNs }));
    play("fillReverted");
    expect(standby.path.portfolio.positions[0].lots).toBe(0);
    expect(standby.memory.hash()).toBe(desk.memory.hash());
  });
});

test.each([
  [{}, []],
  [{ orders: true }, ["orderGone"]],
  [{ fills: true }, ["fillNotAtVenue"]],
  [{ positions: true }, ["positionDiffers"]],
  [{ balances: true }, ["balanceDiffers"]],
])("an empty account report counts only for the lists that the port covers: %o", (covered, mismatches) => {
  const { desk, play, wait, report } = deskAtJsonVenue({
    orders: false,
    fills: false,
    positions: false,
    balances: false,
    ...covered,
  });
  play("filled");
  wait(90);
  report({});
  expect([...desk.record.mismatches.keys()]).toEqual(mismatches);
});
