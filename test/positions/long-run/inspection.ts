import type { Block } from "../../../src/desk/model/block-kinds.ts";
import { blockText } from "../../../src/desk/model/block-kinds.ts";
import type { DeskStatus } from "../../../src/live/desk/desk-status.ts";
import type { ExchangeFill } from "../judge/evidence.ts";
import { isSameQty } from "../judge/evidence.ts";
import { restingQty } from "../judge/statements.ts";
import { FEE_RATE, LOT, NOTIONAL_MIN, rounded } from "../judge/steps.ts";
import type { LiveCommand } from "../live-command.ts";
import type { SteeredExchange } from "../steered-exchange.ts";

/** The ids of a desk's orders begin with at least so many letters of its strategy's name. */
const ID_LETTERS = 3;
const STATUS_MS = 10_000;

/** Why a desk cannot trade, and what a person would do about it. */
export interface Obstacle {
  readonly why: string;
  /** A command, or `restart`. */
  readonly remedy: string;
}

export interface Inspection {
  readonly obstacle: Obstacle | undefined;
  /** Where its books or stops are not borne out by the exchange's records. */
  readonly errors: readonly string[];
  readonly fills: readonly ExchangeFill[];
  /** Its positions and profit, by its books and by those records. */
  readonly books: readonly string[];
}

export async function inspect(desk: LiveCommand, market: SteeredExchange): Promise<Inspection> {
  const status = desk.isRunning ? await desk.status(STATUS_MS) : undefined;
  const errors: string[] = [];
  const books: string[] = [];
  const allFills: ExchangeFill[] = [];
  let profit = 0;
  for (const [symbol, price] of Object.entries(market.prices)) {
    const { fills, open } = await market.records(symbol, desk.options.name.slice(0, ID_LETTERS));
    allFills.push(...fills);
    if (status === undefined) continue;
    const holding = status.holdings.find((each) => each.symbol === symbol && each.agent !== "house");
    const bookedQty = Number(holding?.qty ?? 0);
    const { qty, cash } = resultOf(fills);
    profit += cash + qty * price;
    const position = `${symbol} ${bookedQty} (${rounded(qty)})`;
    if (fills.length > 0) books.push(position);
    // Each fee in the coin may leave part of a lot, and dust is no position.
    const slack = fills.length * LOT + (bookedQty === 0 ? NOTIONAL_MIN / price : 0);
    if (bookedQty > qty + LOT || bookedQty < qty - slack) errors.push(`its position differs: ${position}`);
    const stopQty = (holding?.stopPrices.length ?? 0) > 0 ? bookedQty : 0;
    if (market.isOpen(symbol) && !isSameQty(stopQty, restingQty(open)))
      errors.push(`stops rest for ${restingQty(open)} of ${stopQty} ${symbol}`);
  }
  if (status !== undefined) books.push(`profit ${status.strategies[0].profit} (${rounded(profit, 2)})`);
  if (status?.blocks.some(({ name }) => name === "dailyLoss") === true) books.push("at its daily loss limit");
  return { obstacle: obstacleOf(desk, status, market), errors, fills: allFills, books };
}

function obstacleOf(desk: LiveCommand, status: DeskStatus | undefined, market: SteeredExchange): Obstacle | undefined {
  if (status === undefined)
    return { why: desk.isRunning ? "it does not answer" : "its command has ended", remedy: "restart" };
  const block = status.blocks.find(({ name, subject, waitsFor }) => {
    // A loss limit is no fault, and it ends with the day.
    if (name === "dailyLoss" || waitsFor === "schedule" || waitsFor === "nextOrder") return false;
    return (
      name !== "suspended" ||
      Object.keys(market.prices).some((symbol) => subject.includes(symbol) && market.isOpen(symbol))
    );
  });
  if (block !== undefined) return { why: blockText(block), remedy: remedyOf(block) };
  const unpriced = status.positions.find(({ symbol, bid }) => bid === "" && market.isOpen(symbol));
  return unpriced && { why: `it has no price of ${unpriced.symbol}`, remedy: "restart" };
}

function remedyOf({ name, waitsFor, command }: Block): string {
  if (name === "accountDiffers") return "reconcile --accept";
  if (name === "stalled") return "resume";
  return waitsFor === "person" && command !== undefined ? command.replace("tradeswarm ", "") : "restart";
}

/** The fee is taken from what a fill brings. */
function resultOf(fills: readonly ExchangeFill[]): { qty: number; cash: number } {
  const result = { qty: 0, cash: 0 };
  for (const { side, qty, price } of fills) {
    result.qty += side === "buy" ? qty * (1 - FEE_RATE) : -qty;
    result.cash += qty * price * (side === "buy" ? -1 : 1 - FEE_RATE);
  }
  return result;
}
