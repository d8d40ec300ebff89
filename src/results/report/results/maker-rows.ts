// A maker's figures as text, for both terminal and page.
import { amountText, moneyText, numberText, percentText, plural, signed } from "../../../core/figure-text.ts";
import { type MakerParts, PART_NAMES } from "../../performance/maker/maker-parts.ts";
import type { MakerMarket, MakerResult } from "../../performance/maker/maker-result.ts";
import type { Markout } from "../../performance/maker/markouts.ts";
import { type FigureRow, partRows } from "./part-rows.ts";

const PARTS: Readonly<Record<keyof MakerParts, readonly [name: string, remark: string]>> = {
  spread: ["Spread", "each fill against the mid 100 ms before it"],
  inventory: ["Inventory", "the position times the mid's moves"],
  rebates: ["Rebates", "received"],
  fees: ["Fees", "paid"],
  funding: ["Funding", "received, less what was paid"],
  unmeasured: ["Unmeasured", "trades that the report missed, as in a crash"],
  other: ["Other", "such as interest, borrowing and model calls"],
  unexplained: ["Unexplained", "in the profit, but in none of the above"],
};
/** The others are shown only if they are not zero. */
const MAIN_PARTS = 5;
const TERMINAL_MARKETS_MAX = 4;

export function makerPartRows(maker: MakerResult): FigureRow[] {
  const shown = PART_NAMES.filter((part, at) => at < MAIN_PARTS || maker[part] !== 0);
  const valuation = numberText(maker.valuation);
  const ofInventory = valuation === "0.00" ? "" : `; with ${signed(valuation)} from the mid to the exit price`;
  return partRows(
    shown.map((part) => ({
      name: PARTS[part][0],
      remark: PARTS[part][1] + (part === "inventory" ? ofInventory : ""),
      amount: maker[part],
    })),
    maker.profit,
  );
}

export function marketTitle({ name, isHedge }: MakerMarket): string {
  return isHedge ? `${name} (hedge)` : name;
}

/** The largest volume first, and hedges last. */
export function marketsInOrder({ markets }: MakerResult): MakerMarket[] {
  return markets.toSorted((a, b) => Number(a.isHedge) - Number(b.isHedge) || b.volume - a.volume);
}

export function marketRows(market: MakerMarket, maker: MakerResult): FigureRow[] {
  const { spread, inventory, rebates, fees, position, volume, unhedgedSeconds, fillsWithoutMid } = market;
  const money = (amount: number): string => signed(moneyText(amount));
  const rows: FigureRow[] = [];
  if (maker.markets.length > 1) {
    const parts = `spread ${money(spread)}, inventory ${money(inventory)}; rebates ${money(rebates)}, fees ${money(fees)}`;
    rows.push(["Result", money(spread + inventory + rebates + fees), parts]);
  }
  if (market.isHedge) {
    const cost = 0 - spread - rebates - fees;
    rows.push([
      "Hedge's cost",
      moneyText(cost),
      `${numberText((10_000 * cost) / volume)} bp in spread and fees, on ${plural(market.fills, "fill")}`,
    ]);
  } else rows.push(...quotingRows(market));
  if (unhedgedSeconds !== null)
    rows.push(["Unhedged", `${numberText(unhedgedSeconds)} s`, "in all, by enough for an order"]);
  if (fillsWithoutMid > 0) rows.push(["Without a mid", plural(fillsWithoutMid, "fill"), "counted with no spread"]);
  rows.push(
    ["Peak rate", numberText(market.ordersPerSecondMax, 0), "orders in one second"],
    [
      "Position",
      amountText(position.last),
      `at the end, between ${amountText(position.low)} and ${amountText(position.high)}`,
    ],
  );
  return rows;
}

function quotingRows(market: MakerMarket): FigureRow[] {
  const { passiveSpreadBp, takingSpreadBp, passiveFills, fills, busiest } = market;
  const taking =
    takingSpreadBp === null ? "" : `; ${bpText(takingSpreadBp)} on ${plural(fills - passiveFills, "other")}`;
  const rows: FigureRow[] = [
    ["Spread earned", bpText(passiveSpreadBp), `on ${plural(passiveFills, "passive fill")}${taking}`],
    ["Fill ratio", percentText(market.fillRatio), "of the quantity quoted"],
    ["On both sides", percentText(market.quotedBothSides), "of the time"],
  ];
  if (busiest === null) return rows;
  const remark = `orders in ten minutes, ${percentText(busiest.quickCancelShare)} canceled within 5 s`;
  return [...rows, ["Busiest", numberText(busiest.orders, 0), remark]];
}

/** A head, and a row for each horizon. */
export function markoutRows({ markouts }: MakerMarket): string[][] {
  return [
    ["Markout, bp", "all", "buys", "sales"],
    ...markouts.map(({ seconds, both, buy, sell }) => [`after ${seconds} s`, ...[both, buy, sell].map(markoutText)]),
  ];
}

export function markoutText(markout: Markout | null): string {
  if (markout === null) return "-";
  const { bp, interval } = markout;
  return `${signed(numberText(bp))} ± ${interval === null ? "?" : numberText(interval[1] - bp)}`;
}

/** Each table ends with an empty line. */
export function makerLines(maker: MakerResult, linesOf: (row: FigureRow) => string[]): string[] {
  const lines = [...makerPartRows(maker).flatMap(linesOf), ""];
  for (const market of marketsInOrder(maker).slice(0, TERMINAL_MARKETS_MAX)) {
    if (maker.markets.length > 1) lines.push(`  ${marketTitle(market)}`);
    lines.push(...marketRows(market, maker).flatMap(linesOf), "");
    if (market.passiveFills === 0) continue;
    for (const [name, ...cells] of markoutRows(market))
      lines.push(`  ${name.padEnd(14)}${cells.map((cell) => cell.padEnd(19)).join("")}`);
    lines.push("");
  }
  const more = maker.markets.length - TERMINAL_MARKETS_MAX;
  return more > 0 ? [...lines, `  The report has ${plural(more, "more market")}.`, ""] : lines;
}

function bpText(bp: number | null): string {
  return bp === null ? "-" : `${signed(numberText(bp))} bp`;
}
