import { expect, test } from "vitest";
import { NS_PER_SECOND } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { DeskRig } from "../../testing/desk/desk-rig.ts";
import { intentOf } from "../../testing/desk/risk-stage.ts";
import { DEFAULT_EXECUTION_POLICY } from "../execution/execution-policy.ts";
import { HOUSE } from "../model/roster.ts";

test("a fill that the venue does not show is looked for ever further back, and not without a pause", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  const [venue] = rig.venues;
  const askedNs: number[] = [];
  const account = venue.account.bind(venue);
  venue.account = (sinceNs) => {
    askedNs.push(rig.line.nowNs - (sinceNs ?? 0));
    return { ...account(sinceNs), fills: [] };
  };
  rig.path.onIntent(intentOf({ limitTicks: 102, expiresNs: Infinity }));
  rig.line.runUntil(40 * NS_PER_SECOND);
  venue.fillSome();
  rig.line.runUntil(70 * NS_PER_SECOND);
  // The account's holdings are unknown until then.
  expect(rig.path.onIntent(intentOf({ expiresNs: Infinity }))).toMatchObject({ reason: "reconciling" });
  rig.line.runUntil(200 * NS_PER_SECOND);
  expect(rig.path.portfolio.unconfirmed[0].size).toBe(1);
  // Each ten seconds once, and a few times more.
  expect(askedNs.length).toBeLessThan(35);
  expect(Math.min(...askedNs)).toBeLessThan(30 * NS_PER_SECOND);
  expect(Math.max(...askedNs)).toBeGreaterThan(100 * NS_PER_SECOND);
});

test("an order placed outside the desk is adopted, and its fills outlive the desk", () => {
  const rig = new DeskRig(1);
  rig.policy.orderNotOurs = "venueWins";
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  const [venue] = rig.venues;
  const terms = { market: 0, side: Side.buy, qtyLots: 10, limitTicks: 90, timeInForce: TimeInForce.GTC };
  venue.submit({ ...terms, clientOrderId: "by hand", postOnly: false });
  rig.line.runUntil(40 * NS_PER_SECOND);
  venue.fillSome();
  rig.line.runUntil(60 * NS_PER_SECOND);
  const { lots } = rig.path.portfolio.subAccounts[HOUSE].positions[0];
  expect(lots).toBeGreaterThan(0);
  // It is news once, however often accounts are compared.
  expect(rig.journal.entries.filter(({ entry }) => entry.kind === "orderAdopted")).toHaveLength(1);
  const { hashes } = rig.follow();
  expect(hashes?.[0]).toBe(hashes?.[1]);
  expect(hashes).toBeDefined();
});

test("a manual trade halts the venue until it is claimed", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  const terms = { market: 0, side: Side.buy, qtyLots: 10, limitTicks: 100, timeInForce: TimeInForce.IOC };
  rig.venues[0].submit({ ...terms, clientOrderId: "by hand", postOnly: false });
  rig.line.runUntil(60 * NS_PER_SECOND);
  const { portfolio, risk } = rig.path;
  const waiting = portfolio.quarantine.list();
  expect(waiting).toMatchObject([{ reason: "unknownOrder", fill: { qtyLots: 10 } }]);
  expect(rig.path.onIntent(intentOf({ expiresNs: Infinity }))).toMatchObject({ reason: "reconciling" });
  expect(rig.path.claim(waiting[0].number, 2)).toBe(true);
  rig.line.runUntil(80 * NS_PER_SECOND);
  expect(portfolio.subAccounts.map(({ positions }) => positions[0].lots)).toEqual([0, 0, 10, 0]);
  expect(risk.desk.health.map(({ state }) => state.account)).toEqual(["reconciled", "reconciled"]);
  expect(rig.path.onIntent(intentOf({ expiresNs: Infinity })).kind).toBe("placed");
});

test("a venue that was silent is back on the route when it reports the account, though nothing works there", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  rig.path.execution.health[0].on("requestUnanswered");
  expect(rig.path.onIntent(intentOf({ expiresNs: Infinity }))).toMatchObject({ reason: "venueOut" });
  rig.line.runUntil(40 * NS_PER_SECOND);
  expect(rig.path.onIntent(intentOf({ expiresNs: Infinity })).kind).toBe("placed");
});

test("an account snapshot from before a disconnect does not cover the outage", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  const { path, venues } = rig;
  path.onVenueEvent(0, { kind: "sessionDown" });
  path.onVenueEvent(0, { kind: "account", account: venues[0].account() });
  path.onVenueEvent(0, { kind: "sessionUp" });
  expect(path.onIntent(intentOf({ expiresNs: Infinity }))).toMatchObject({ reason: "reconciling" });
  rig.line.runUntil(40 * NS_PER_SECOND);
  expect(path.onIntent(intentOf({ expiresNs: Infinity })).kind).toBe("placed");
});

test("after a restart the risk stage counts positions adopted from a venue", () => {
  const rig = new DeskRig(1);
  rig.policy.positionDiffers = "venueWins";
  rig.calmDown();
  rig.path.onIntent(intentOf({ limitTicks: 102, timeInForce: TimeInForce.IOC, expiresNs: Infinity }));
  rig.line.runUntil(20 * NS_PER_SECOND);
  const [venue] = rig.venues;
  const account = venue.account.bind(venue);
  venue.account = (sinceNs) => ({ ...account(sinceNs), positions: [{ market: 0, lots: 7, markTicks: 100 }] });
  rig.line.runUntil(40 * NS_PER_SECOND);
  rig.crash("restart");
  const { portfolio, risk } = rig.path;
  expect(portfolio.subAccounts.map(({ positions }) => positions[0].lots)).toEqual([-3, 10, 0, 0]);
  expect(portfolio.subAccounts.map((_, agent) => risk.desk.exposure.held(agent, 0))).toEqual([-3, 10, 0, 0]);
});

test("an order that was done long ago is forgotten by every stage, under all the ids that it had", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  const { path } = rig;
  path.onIntent(intentOf({ limitTicks: 102, timeInForce: TimeInForce.IOC, expiresNs: Infinity }));
  rig.line.runUntil(60 * NS_PER_SECOND);
  const [{ clientOrderId }] = rig.venues[0].submitted;
  expect(path.execution.orders.of(clientOrderId)).toBeDefined();
  rig.line.runUntil(2 * DEFAULT_EXECUTION_POLICY.fillsNs + 120 * NS_PER_SECOND);
  expect(path.execution.orders.of(clientOrderId)).toBeUndefined();
  expect([...path.portfolio.orders[0].states()]).toEqual([]);
});

test("a desk restored from a checkpoint does not adopt later changes as opening state", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  rig.line.runUntil(20 * NS_PER_SECOND);
  rig.keepCheckpoint();
  rig.line.runUntil(21 * NS_PER_SECOND);
  rig.crash("restart");
  const [venue] = rig.venues;
  const account = venue.account.bind(venue);
  venue.account = (sinceNs) => ({ ...account(sinceNs), positions: [{ market: 0, lots: 7, markTicks: 100 }] });
  rig.line.runUntil(40 * NS_PER_SECOND);
  expect(rig.halts[0]).toMatchObject({ kind: "positionDiffers", ours: 0, venues: 7 });
});

test("charges from before the desk began are not allocated, and later ones are", () => {
  const rig = new DeskRig(1);
  rig.calmDown();
  const [venue] = rig.venues;
  const account = venue.account.bind(venue);
  let units = 50n;
  const charges = () => [{ market: 0, kind: "fee", units, atNs: 0 }] as const;
  venue.account = (sinceNs) => ({ ...account(sinceNs), charges: charges() });
  rig.line.runUntil(20 * NS_PER_SECOND);
  const { portfolio } = rig.path;
  const usd = portfolio.listing.assets.indexOf("USD");
  expect([portfolio.charged[0].fee, portfolio.subAccounts[HOUSE].fees.of(usd)]).toEqual([50n, 0n]);
  units = 70n;
  rig.line.runUntil(40 * NS_PER_SECOND);
  expect(portfolio.subAccounts[HOUSE].fees.of(usd)).toBe(20n);
});
