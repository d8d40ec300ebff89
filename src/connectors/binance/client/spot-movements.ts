import { z } from "zod";
import { DAY_MS } from "../../../core/bar-interval.ts";
import type { BalanceMovement } from "../../connector.ts";
import { decimalSum } from "../../remote/exchange-amounts.ts";
import { amountField } from "./answers.ts";
import type { BinanceRest, Query } from "./rest.ts";
import { NO_SUCH_ROUTE } from "./failures.ts";
import { RECV_WINDOW_MS } from "./rest.ts";

/** The longest span of these lists is 90 days. */
const SPAN_MS = 89 * DAY_MS;
const WALLETS = ["UMFUTURE", "CMFUTURE", "MARGIN", "FUNDING"] as const;
/** Credited, or credited and not yet free to withdraw. */
const DEPOSITED: ReadonlySet<number> = new Set([1, 6]);
/** Canceled, rejected and failed. Any other withdrawal has left the balance. */
const NOT_WITHDRAWN: ReadonlySet<number> = new Set([1, 3, 5]);

const capital = { coin: z.string(), amount: amountField, status: z.number() };
const deposits = z.array(z.object({ ...capital, insertTime: z.number() }));
const withdrawals = z.array(z.object({ ...capital, transactionFee: amountField, applyTime: z.string() }));
const transfers = z
  .object({
    rows: z
      .array(z.object({ asset: z.string(), amount: amountField, status: z.string(), timestamp: z.number() }))
      .default([]),
  })
  .transform(({ rows }) => rows.filter(({ status }) => status === "CONFIRMED"));

/** The first page of deposits, of withdrawals, and of the transfers between spot and each other wallet. */
export async function readSpotMovements(
  rest: BinanceRest,
  wallet: string,
  sinceMs: number,
): Promise<BalanceMovement[]> {
  const endTime = rest.budget.nowMs + RECV_WINDOW_MS;
  const span = { startTime: Math.max(sinceMs, endTime - SPAN_MS), endTime };
  const list = async <Row>(
    path: string,
    query: Query,
    rows: z.ZodType<Row[]>,
    movementOf: (row: Row) => BalanceMovement | false,
  ): Promise<BalanceMovement[]> => {
    const request = {
      path: `${wallet}/sapi/v1/${path}`,
      query: { ...query, ...span },
      weight: 1,
      hasOwnLimit: true,
      absentCodes: [NO_SUCH_ROUTE],
    };
    return ((await rest.send(request, rows.optional())) ?? []).map(movementOf).filter((each) => each !== false);
  };
  const lists = [
    list(
      "capital/deposit/hisrec",
      {},
      deposits,
      ({ coin, amount, status, insertTime }) => DEPOSITED.has(status) && { asset: coin, amount, timeMs: insertTime },
    ),
    list(
      "capital/withdraw/history",
      {},
      withdrawals,
      ({ coin, amount, status, transactionFee, applyTime }) =>
        !NOT_WITHDRAWN.has(status) && {
          asset: coin,
          amount: `-${decimalSum(amount, transactionFee)}`,
          timeMs: Date.parse(`${applyTime.replace(" ", "T")}Z`),
        },
    ),
    ...WALLETS.flatMap((other) => [`MAIN_${other}`, `${other}_MAIN`]).map((type) =>
      list("asset/transfer", { type, size: 100 }, transfers, ({ asset, amount, timestamp }) => ({
        asset,
        amount: type.startsWith("MAIN") ? `-${amount}` : amount,
        timeMs: timestamp,
      })),
    ),
  ];
  // A key or a sub-account may be refused some of them.
  await Promise.any(lists).catch(() => lists[0]);
  return (await Promise.all(lists.map((each) => each.catch(() => [])))).flat();
}
