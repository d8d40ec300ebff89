import { refuse } from "../../venues/broker/api-error.ts";
import type { Route } from "./route.ts";
import { open, signed } from "./route.ts";

/** Products that this exchange lacks: no pair can be converted, no account has portfolio margin, no contract is TradFi. */
export const USDM_ABSENT: readonly Route[] = [
  open("GET /fapi/v1/convert/exchangeInfo", 20, "", () => []),
  signed("POST /fapi/v1/convert/getQuote", 50, "fromAsset toAsset", ({ params }) => {
    for (const name of ["fromAsset", "toAsset"]) if (!params.has(name)) params.missing(name);
    refuse(-1126, "This asset is not supported.");
  }),
  signed("POST /fapi/v1/convert/acceptQuote", 200, "quoteId", ({ params }) =>
    params.has("quoteId") ? params.invalid("quoteId") : params.missing("quoteId"),
  ),
  signed("GET /fapi/v1/convert/orderStatus", 50, "orderId quoteId", ({ params }) =>
    params.has("orderId") || params.has("quoteId")
      ? refuse(-2013, "Order does not exist.")
      : params.missing("orderId", "quoteId"),
  ),
  signed("GET /fapi/v1/pmAccountInfo", 5, "asset", ({ params }) =>
    params.has("asset") ? refuse(-21001, "Request ID is not a Portfolio Margin Account.") : params.missing("asset"),
  ),
  open("GET /fapi/v1/tradingSchedule", 5, "", ({ now }) => ({ updateTime: now, marketSchedules: {} })),
  signed("POST /fapi/v1/stock/contract", 50, "", () => ({ code: 200, msg: "success" })),
];
