import { DAY_MS } from "../../core/bar-interval.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { UsdmAccount } from "../../venues/broker/usdm/usdm-account.ts";
import { usdmOrder } from "../../venues/broker/usdm/usdm-payloads.ts";
import { Download } from "../downloads.ts";
import type { PublicCall, Route } from "./route.ts";
import { open } from "./route.ts";
import { incomeRow, read, tradeRow } from "./usdm-account.ts";

/** Binance's links lead to another host, so this path is ours. */
const FILE_PATH = "/futures/download.csv";

/** An account's histories as files. They are ready at once. */
export const USDM_DOWNLOADS: readonly Route[] = [
  ...history("order", ({ holdings }) => holdings.flatMap(({ orders }) => [...orders.all.values()]), usdmOrder),
  ...history("trade", ({ holdings }) => holdings.flatMap(({ fills }) => fills), tradeRow),
  ...history("income", ({ income }) => income, incomeRow),
  open(`GET ${FILE_PATH}`, 100, "downloadId", (call) => downloadOf(call)),
];

function history<Row extends { readonly time: number }>(
  name: string,
  rowsOf: (account: UsdmAccount) => readonly Row[],
  view: (row: Row, account: UsdmAccount) => object,
): Route[] {
  return [
    read(`GET /fapi/v1/${name}/asyn`, 1_000, "startTime endTime", ({ account, key, params, now, downloads }) => {
      const [start, end] = ["startTime", "endTime"].map((bound) => params.time(bound) ?? params.missing(bound));
      if (start > end) refuse(-1023, "Start time is greater than end time.");
      if (end - start > 366 * DAY_MS) refuse(-4165, "Maximum time interval is 366 days.");
      const download = new Download(() =>
        rowsOf(account)
          .filter(({ time }) => time >= start && time <= Math.min(end, now))
          .sort((one, other) => one.time - other.time)
          .map((row) => view(row, account)),
      );
      downloads.add(key.account, download);
      return { avgCostTimestampOfLast30d: 0, downloadId: download.id };
    }),
    read(`GET /fapi/v1/${name}/asyn/id`, 10, "downloadId", (call) => {
      const { id, expiresMs } = downloadOf(call, call.key.account);
      return {
        downloadId: id,
        status: "completed",
        url: `${call.origin}${FILE_PATH}?downloadId=${id}`,
        notified: true,
        expirationTimestamp: expiresMs,
        isExpired: null,
      };
    }),
  ];
}

function downloadOf({ downloads, params }: PublicCall, account?: string): Download {
  return (
    downloads.find(params.text("downloadId") ?? params.missing("downloadId"), account) ?? params.invalid("downloadId")
  );
}
