import { expect, test } from "vitest";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { ANN, ASK_TICKS, BID_TICKS, intentOf, riskStage } from "../../testing/desk/risk-stage.ts";
import type { PoolSwaps } from "../order-path/pool-swaps.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { HOUSE } from "../model/roster.ts";
import { Portfolio } from "../portfolio/portfolio.ts";
import type { LimitName } from "../model/limits.ts";
import type { Reference } from "../model/reference.ts";
import type { MarketRules } from "../model/market-rules.ts";
import { flattenIntents } from "./flatten.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { ExitWatch } from "../order-path/exit-watch.ts";

interface Case {
  readonly what: string;
  readonly held: number;
  readonly limits?: readonly (readonly [LimitName, number])[];
  /** Working orders of the desk's own. */
  readonly own?: readonly (readonly [side: Side, priceTicks: number])[];
  readonly reference?: Partial<Reference>;
  /** The order that closes the position. */
  readonly wanted: readonly { readonly side: Side; readonly qtyLots: number; readonly limitTicks: number }[];
}

const { buy, sell } = Side;
/** A book in which each lot costs another 100 millionths. */
const thin = { takingCostMillionths: (_side: Side, lots: number): number => lots * 100 };

test.each<Case>([
  { what: "a long position is sold", held: 30, wanted: [{ side: sell, qtyLots: 30, limitTicks: 95 }] },
  { what: "a short one is bought back", held: -30, wanted: [{ side: buy, qtyLots: 30, limitTicks: 105 }] },
  { what: "nothing is held", held: 0, wanted: [] },
  {
    what: "a collar holds for it too",
    held: -30,
    limits: [["collarMax", 20_000]],
    wanted: [{ side: buy, qtyLots: 30, limitTicks: 102 }],
  },
  {
    what: "it stops short of an order of the desk's own",
    held: 30,
    own: [[buy, 97]],
    wanted: [{ side: sell, qtyLots: 30, limitTicks: 98 }],
  },
  {
    what: "the best price is the desk's own",
    held: -30,
    own: [[sell, ASK_TICKS]],
    wanted: [{ side: buy, qtyLots: 30, limitTicks: 105 }],
  },
  { what: "there is no counterparty", held: 30, reference: { bidTicks: 0 }, wanted: [] },
  {
    what: "one side of the book is empty, and it is not the one that is needed",
    held: 30,
    reference: { askTicks: 0 },
    wanted: [{ side: sell, qtyLots: 30, limitTicks: Math.ceil(BID_TICKS * 0.95) }],
  },
  {
    what: "the book takes only a part without more slippage than allowed",
    held: 30,
    limits: [["slippageMax", 1_000]],
    reference: thin,
    wanted: [{ side: sell, qtyLots: 7, limitTicks: 95 }],
  },
  {
    what: "a short is bought back in parts too, up to exactly the limit",
    held: -20,
    limits: [["slippageMax", 1_000]],
    reference: thin,
    wanted: [{ side: buy, qtyLots: 10, limitTicks: 105 }],
  },
  {
    what: "a thin book without a limit",
    held: 30,
    reference: thin,
    wanted: [{ side: sell, qtyLots: 30, limitTicks: 95 }],
  },
  {
    what: "an own offer right behind the ask is spared",
    held: -30,
    own: [[sell, ASK_TICKS + 1]],
    wanted: [{ side: buy, qtyLots: 30, limitTicks: ASK_TICKS }],
  },
  {
    what: "an own bid right behind the best is spared",
    held: 30,
    own: [[buy, BID_TICKS - 1]],
    wanted: [{ side: sell, qtyLots: 30, limitTicks: BID_TICKS }],
  },
  {
    what: "the best bid is the desk's own",
    held: 30,
    own: [[buy, BID_TICKS]],
    wanted: [{ side: sell, qtyLots: 30, limitTicks: 95 }],
  },
])("$what", ({ held, limits = [], own = [], reference = {}, wanted }) => {
  const { engine, desk } = riskStage(limits.map(([limit, value]) => ["agent", "ann", limit, value]));
  const portfolio = new Portfolio({ listing: desk.listing, subAccounts: desk.roster.agents.slice(1) });
  portfolio.subAccounts[ANN].positions[0].trade(held, 100);
  // The house's are another agent's, and in another scope.
  portfolio.subAccounts[HOUSE].positions[0].trade(5, 100);
  Object.assign(desk.references[0], reference);
  for (const [side, priceTicks] of own) desk.ownPrices[0].add(side, priceTicks);
  const scope = desk.scopes.find("agent", "ann");
  const path = { risk: engine, portfolio, exits: exitsOf(desk) } as OrderPath;
  const intents = scope === undefined ? [] : [...flattenIntents(scope, path, 0, "flatten")];
  expect(intents.map(({ side, qtyLots, limitTicks }) => ({ side, qtyLots, limitTicks }))).toEqual(wanted);
  expect(intents.filter((intent) => intent.agent !== ANN || intent.market !== 0)).toEqual([]);
  // Its intents pass the risk stage unchanged.
  for (const intent of intents) {
    desk.exposure.hold(ANN, 0, held);
    expect(engine.decide(intent, 0)).toMatchObject({ kind: "allowed", lots: intent.qtyLots });
  }
});

/** Ann is long in market 0 and short in market 1, and the house is long in market 0. */
function deskOfThreePositions(limits: Parameters<typeof riskStage>[0] = []) {
  const { engine, desk } = riskStage(limits);
  const portfolio = new Portfolio({ listing: desk.listing, subAccounts: desk.roster.agents.slice(1) });
  portfolio.subAccounts[HOUSE].positions[0].trade(5, 100);
  portfolio.subAccounts[ANN].positions[0].trade(30, 100);
  portfolio.subAccounts[ANN].positions[1].trade(-20, 100);
  const path = { risk: engine, portfolio, exits: exitsOf(desk) } as OrderPath;
  const intents = () => [...flattenIntents(desk.scopes.portfolio, path, 0, "flatten")];
  return { desk, intents, closedLots: () => intents().map(({ qtyLots }) => qtyLots) };
}

test.each([buy, sell])("a position waits while an order works on side %i, and the others are closed", (side) => {
  const { desk, intents } = deskOfThreePositions();
  desk.exposure.reserve(ANN, 0, side, 1);
  expect(intents()).toMatchObject([
    { agent: HOUSE, market: 0, side: sell, isExit: true, basis: { midHalfTicks: BID_TICKS + ASK_TICKS } },
    { agent: ANN, market: 1, side: buy, isExit: true },
  ]);
});

test.each(["spot", "contract"])("what the house holds at an exchange is the owner's, and stays: %s", (kind) => {
  const { desk, closedLots } = deskOfThreePositions();
  desk.rules[0] = { kind } as MarketRules;
  expect(closedLots()).toEqual([30, 20]);
});

test("one lot is tried even if it slips too far, and all where the depth is unknown", () => {
  const { desk, closedLots } = deskOfThreePositions([["agent", "ann", "slippageMax", 50]]);
  Object.assign(desk.references[0], thin);
  expect(closedLots()).toEqual([5, 1, 20]);
});

test.each([buy, sell])("during a flatten only exits pass, on side %i", (side) => {
  const { engine, desk } = riskStage();
  desk.exposure.hold(ANN, 0, side === buy ? -30 : 30);
  desk.isFlattening[desk.scopes.portfolio.number] = true;
  expect(engine.decide(intentOf({ side }), 0)).toMatchObject({
    kind: "denied",
    reason: "flattening",
    finding: { limit: 0, found: 10 },
  });
  expect(engine.decide(intentOf({ side, isExit: true }), 0)).toMatchObject({ kind: "allowed" });
});

test.each([buy, sell])("in a window's last minute no order may rest in the way of the close, on side %i", (side) => {
  const { engine, desk } = riskStage([["portfolio", "portfolio", "windowCloses", 30e9]]);
  desk.exposure.hold(ANN, 0, side === buy ? -30 : 30);
  expect(engine.decide(intentOf({ side }), 0)).toMatchObject({
    reason: "flattening",
    finding: { limit: 0, found: 10 },
  });
  expect(engine.decide(intentOf({ side, timeInForce: TimeInForce.IOC }), 0)).toMatchObject({ kind: "allowed" });
});

function exitsOf(desk: RiskDesk): ExitWatch {
  return new ExitWatch({ desk, swaps: {} as PoolSwaps, nowNs: () => 0, alarm: () => undefined });
}
