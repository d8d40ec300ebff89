import { expect, test } from "vitest";
import { NS_PER_MINUTE } from "../../core/units.ts";
import type { Connector, ExchangeFill, LiquidationCharge } from "../../connectors/connector.ts";
import { FILL, lineWith } from "../../testing/desk/scripted-line.ts";
import type { DeskBooks } from "./line-parts.ts";

const CHARGE: LiquidationCharge = { symbol: "BTCUSDT", asset: "USDT", amount: "-10", timeMs: FILL.timeMs + 3 };

function liquidation(fillId: string, qty: string, timeMs = FILL.timeMs): ExchangeFill {
  return { ...FILL, fillId, qty, timeMs, clientOrderId: "", fee: "1", feeAsset: "USDT", byExchange: "liquidation" };
}

function lineOf(connector: Partial<Connector>): ReturnType<typeof lineWith> {
  return lineWith({ nowMs: () => FILL.timeMs, ...connector }, { filters: { isContract: true } });
}

/** By fill: the charges in units of 10^-6 USDT. */
async function chargesOf(fills: readonly ExchangeFill[], ledgers: readonly LiquidationCharge[][]): Promise<object> {
  let reads = 0;
  const line = lineOf({ liquidationCharges: () => Promise.resolve(ledgers[Math.min(reads++, ledgers.length - 1)]) });
  await Promise.all(fills.map((fill) => line.fills.onFill(fill)));
  const told = line.told.flatMap((message) => (message.kind === "filled" ? [message.fill] : []));
  return Object.fromEntries(told.map(({ fillId, otherFees = [] }) => [fillId, otherFees.map((fee) => fee.feeUnits)]));
}

test("the fills of a liquidation share its charge exactly, in whatever order they come", async () => {
  const fills = [liquidation("a", "0.01"), liquidation("b", "0.02")];
  const shares = { a: [3_333_334], b: [6_666_666] };
  expect(await chargesOf(fills, [[CHARGE]])).toEqual(shares);
  expect(await chargesOf(fills.toReversed(), [[CHARGE]])).toEqual(shares);
});

test("a fill waits for a late ledger, but not for ever", async () => {
  expect(await chargesOf([liquidation("a", "0.01")], [[], [], [], [CHARGE]])).toEqual({ a: [10e6] });
  expect(await chargesOf([liquidation("a", "0.01")], [[]])).toEqual({ a: [] });
});

test("each liquidation has its own charge, and none of another market", async () => {
  const later = { ...CHARGE, amount: "4", timeMs: CHARGE.timeMs + 3_000 };
  const fills = [liquidation("a", "0.01"), liquidation("b", "0.01", later.timeMs)];
  const ledger = [CHARGE, later, { ...CHARGE, symbol: "ETHUSDT", amount: "-7" }];
  expect(await chargesOf(fills, [ledger])).toEqual({ a: [10e6], b: [-4e6] });
});

test("a charge is shared once: the list repeats the stream's fill, and a straggler has no part in it", async () => {
  const { fills } = lineOf({ liquidationCharges: () => Promise.resolve([CHARGE]) });
  const first = await fills.fillOf(liquidation("a", "0.01"));
  expect(await fills.fillOf(liquidation("b", "0.01"))).not.toHaveProperty("otherFees");
  expect(await fills.fillOf(liquidation("a", "0.01"))).toEqual(first);
});

test("a snapshot has the charge in its fills, and not among its movements", async () => {
  const withdrawal = { asset: "USDT", amount: "-20", timeMs: FILL.timeMs - 1 };
  let pauses = 0;
  const { snapshots, told } = lineWith(
    {
      nowMs: () => FILL.timeMs + 60_000,
      filters: () => Promise.resolve([]),
      openOrders: () => Promise.resolve([]),
      holdings: () => Promise.resolve({ balances: [], positions: [] }),
      fills: () => Promise.resolve([liquidation("a", "0.01"), liquidation("b", "0.01")]),
      liquidationCharges: () => Promise.resolve([CHARGE]),
      movements: () => Promise.resolve([withdrawal, CHARGE]),
    },
    {
      filters: { isContract: true },
      books: { account: () => ({ isOpen: true, settledNs: -1 }) },
      pause: () => Promise.resolve(pauses++ === 0),
    },
  );
  // The ledger is read once the desk has not agreed with a snapshot.
  await snapshots.request(0);
  await snapshots.request(0);
  const fill = { byExchange: "liquidation", otherFees: [{ feeUnits: 5e6 }] };
  expect(told.at(-1)).toMatchObject({ account: { fills: [fill, fill], movements: [{ units: -20_000_000n }] } });
});

test("a fill's fee names its charge as a snapshot does, and takes none that a snapshot had first", async () => {
  const late = { ...CHARGE, timeMs: CHARGE.timeMs + 60_000 };
  const { fills, terms } = lineOf({ liquidationCharges: () => Promise.resolve([CHARGE, late, late]) });
  const waiting = fills.fillOf(liquidation("a", "0.01"));
  await Promise.resolve();
  const apart = { market: 0, kind: "liquidation", units: 20_000_000n, atNs: terms.nsOf(late.timeMs) };
  expect(await fills.charges.list(0)).toEqual([apart]);
  const chargedNs = terms.nsOf(CHARGE.timeMs);
  expect((await waiting).otherFees).toMatchObject([{ feeUnits: 10e6, chargedNs }]);
  expect(await fills.charges.list(0)).toEqual([{ ...apart, units: 10_000_000n, atNs: chargedNs }, apart]);
  expect(await fills.fillOf(liquidation("b", "0.01", late.timeMs))).not.toHaveProperty("otherFees");
});

test("while the books agree, charges are listed every few minutes, but none from before the desk kept a list", async () => {
  const late = { ...CHARGE, amount: "-7", timeMs: CHARGE.timeMs + 1_000 };
  const account: ReturnType<DeskBooks["account"]> = { isOpen: true, settledNs: 0 };
  let nowNs = 0;
  const { snapshots, told, terms } = lineWith(
    {
      nowMs: () => FILL.timeMs,
      filters: () => Promise.resolve([]),
      openOrders: () => Promise.resolve([]),
      holdings: () => Promise.resolve({ balances: [], positions: [] }),
      fills: () => Promise.resolve([]),
      liquidationCharges: () => Promise.resolve([CHARGE, late]),
    },
    { books: { account: () => account }, pause: () => Promise.resolve(false), nowNs: () => nowNs },
  );
  const unitsAt = async (minute: number): Promise<unknown> => {
    Object.assign(account, { settledNs: nowNs });
    nowNs = minute * NS_PER_MINUTE;
    await snapshots.request(0);
    return told.findLast((message) => message.kind === "account")?.account.charges?.map(({ units }) => units);
  };
  expect(await unitsAt(10)).toEqual([]);
  Object.assign(account, { chargesSinceNs: terms.nsOf(CHARGE.timeMs + 1) });
  expect([await unitsAt(11), await unitsAt(15), await unitsAt(16)]).toEqual([[], [7_000_000n], []]);
});
