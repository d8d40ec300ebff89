import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { ConnectorError } from "../../connector.ts";
import { repeatedPage } from "../../repeated-page.ts";
import { amountField, idField, PAGE_ROWS } from "./answers.ts";
import type { BinanceRest } from "./rest.ts";
import { RECV_WINDOW_MS } from "./rest.ts";

/** Binance lists fills and income for three months. */
export const HISTORY_MS = 89 * DAY_MS;
export const FUNDING = "FUNDING_FEE";
export const LIQUIDATION_CHARGE = "INSURANCE_CLEAR";
/** The kinds of income that a desk books from its fills. */
export const OF_FILLS: ReadonlySet<string> = new Set(["REALIZED_PNL", "COMMISSION"]);
/** The kinds that are asked for by name where one contract alone has more rows at one time than a page holds. */
const KNOWN_KINDS = [FUNDING, "SPECIAL_FUNDING_FEE", LIQUIDATION_CHARGE];
const WAITS_MAX = 3;

export type Income = z.infer<typeof incomeRow>;
const incomeRow = z.object({
  symbol: z.string(),
  incomeType: z.string(),
  asset: z.string(),
  income: amountField,
  time: z.number(),
  tranId: idField,
});

type IncomeQuery = Readonly<{ startTime: number; endTime: number; incomeType?: string | undefined; symbol?: string }>;

interface IncomeReading {
  readonly sinceMs: number;
  /** All kinds if it is left out. */
  readonly incomeType?: string | undefined;
  /** The desk's contracts. Their rows are asked for apart where a page cannot hold all rows of one time. */
  readonly symbols: readonly string[];
  /** Hears of each such time, since other rows of it may be missing. */
  readonly onCrowded: (timeMs: number) => void;
}

/** USD-M's income history, oldest first. It can be paged only by time, and many rows share one time. */
export async function readIncome(rest: BinanceRest, reading: IncomeReading): Promise<Income[]> {
  const { sinceMs, incomeType, symbols, onCrowded } = reading;
  const all = new Map<string, Income>();
  // The clock may lag Binance's by up to the window.
  const endTime = rest.budget.nowMs + RECV_WINDOW_MS;
  let startTime = Math.max(sinceMs, rest.budget.nowMs - HISTORY_MS);
  for (;;) {
    const query = { incomeType, startTime, endTime };
    const page = await (all.size === 0 ? readPage(rest, query) : readFurtherPage(rest, query));
    const known = all.size;
    for (const row of page) all.set(keyOf(row), row);
    if (page.length < PAGE_ROWS) break;
    if (all.size === known) throw repeatedPage();
    startTime = Math.max(...page.map(({ time }) => time));
    if (page.some(({ time }) => time < startTime)) continue;
    onCrowded(startTime);
    const moment = { incomeType, startTime, endTime: startTime };
    for (const row of await readCrowdedTime(rest, moment, symbols)) all.set(keyOf(row), row);
    startTime++;
  }
  return [...all.values()].toSorted((a, b) => a.time - b.time);
}

/** Whether a row of a contract is for holding it, as a dividend is: no fill books it, and it is no funding or transfer. */
export function isOtherIncome({ incomeType }: Income): boolean {
  // The fill that settles a contract has its profit, and a liquidation's charge becomes a fee of its fills.
  if (OF_FILLS.has(incomeType) || incomeType.startsWith("DELIVERED_") || incomeType === LIQUIDATION_CHARGE)
    return false;
  return incomeType !== FUNDING && !/TRANSFER|DEPOSIT|WITHDRAW|AUTO_EXCHANGE/.test(incomeType);
}

async function readCrowdedTime(rest: BinanceRest, moment: IncomeQuery, symbols: readonly string[]): Promise<Income[]> {
  const isOfAllKinds = moment.incomeType === undefined;
  const rows = isOfAllKinds ? await readFurtherPage(rest, { ...moment, incomeType: "TRANSFER" }) : [];
  for (const symbol of symbols) {
    const page = await readFurtherPage(rest, { ...moment, symbol });
    rows.push(...page);
    if (page.length < PAGE_ROWS || !isOfAllKinds) continue;
    const seenKinds = page.map((row) => row.incomeType).filter((kind) => !OF_FILLS.has(kind));
    for (const incomeType of new Set([...KNOWN_KINDS, ...seenKinds]))
      rows.push(...(await readFurtherPage(rest, { ...moment, symbol, incomeType })));
  }
  return rows;
}

function readPage(rest: BinanceRest, query: IncomeQuery): Promise<Income[]> {
  return rest.send({ path: "income", query: { ...query, limit: PAGE_ROWS }, weight: 30 }, incomeRow.array());
}

/** Waits for room in the rate limit, since a long history that was begun anew each time would never end. */
async function readFurtherPage(rest: BinanceRest, query: IncomeQuery): Promise<Income[]> {
  for (let waits = 0; ; waits++) {
    try {
      return await readPage(rest, query);
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "limited" || waits === WAITS_MAX) throw error;
      await sleep(error.retryAfterMs, undefined, { ref: false });
    }
  }
}

/** Binance makes a `tranId` unique only within its kind. */
function keyOf({ incomeType, tranId, symbol, asset }: Income): string {
  return `${incomeType} ${tranId} ${symbol} ${asset}`;
}
