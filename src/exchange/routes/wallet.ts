import type { Amount } from "../../venues/broker/amount.ts";
import { amountText, magnitude, ONE, over, times } from "../../venues/broker/amount.ts";
import type { Movement } from "../../venues/broker/spot/spot-account.ts";
import type { PrivateCall, Route } from "./route.ts";
import { PAGE, signed } from "./route.ts";

const NOT_MOVABLE = { minWithdrawAmount: "0", depositStatus: false, withdrawFee: 0, withdrawStatus: false };

/** The reads under `/sapi`. */
export const WALLET: readonly Route[] = [
  signed("GET /sapi/v1/account/apiRestrictions", 1, "", restrictions),
  signed("GET /sapi/v1/account/status", 1, "", () => ({ data: "Normal" })),
  signed("GET /sapi/v1/asset/tradeFee", 1, "symbol", ({ broker, params }) =>
    broker.marketsOf(params).map(({ symbol }) => ({
      symbol,
      makerCommission: amountText(broker.makerRate),
      takerCommission: amountText(broker.takerRate),
    })),
  ),
  signed("GET /sapi/v1/account/apiTradingStatus", 1, "", ({ now }) => ({
    data: {
      isLocked: false,
      plannedRecoverTime: 0,
      triggerCondition: { GCR: 150, IFER: 150, UFR: 300 },
      indicators: {},
      updateTime: now,
    },
  })),
  signed("POST /sapi/v3/asset/getUserAsset", 5, "asset needBtcValuation", userAssets),
  signed("GET /sapi/v1/bnbBurn", 1, "", () => ({ spotBNBBurn: false, interestBNBBurn: false })),
  signed("GET /sapi/v1/capital/deposit/hisrec", 1, `coin offset ${PAGE}`, (call) =>
    capitalRows(call, "DEPOSIT", (time) => ({ status: 1, insertTime: time, completeTime: time })),
  ),
  signed("GET /sapi/v1/capital/withdraw/history", 1, `coin offset ${PAGE}`, (call) =>
    capitalRows(call, "WITHDRAWAL", (time) => {
      const applyTime = new Date(time).toISOString().slice(0, 19).replace("T", " ");
      return { status: 6, transactionFee: "0", applyTime, completeTime: applyTime };
    }),
  ),
  signed("GET /sapi/v1/asset/transfer", 1, "type startTime endTime current size", transfers),
  // There is no margin trading, and a client can neither deposit nor withdraw.
  signed("GET /sapi/v1/asset/assetDetail", 1, "asset", assetDetails),
  signed("POST /sapi/v1/asset/get-funding-asset", 1, "", () => []),
  signed("GET /sapi/v1/capital/config/getall", 10, "", () => []),
  {
    ...signed("GET /sapi/v1/margin/allPairs, GET /sapi/v1/margin/isolated/allPairs", 1, "symbol", () => []),
    security: "key",
  },
];

/** Newest first. */
function movementsOf({ client, params }: PrivateCall, wanted: string): Movement[] {
  const [start = 0, end = Infinity] = [params.time("startTime"), params.time("endTime")];
  return client.spot.movements.filter(({ type, time }) => type === wanted && time >= start && time <= end).reverse();
}

function capitalRows(call: PrivateCall, type: Movement["type"], fieldsAt: (time: number) => object): object {
  const { params } = call;
  return movementsOf(call, type)
    .filter(({ asset }) => (params.text("coin") ?? asset) === asset)
    .slice(params.integer("offset"))
    .slice(0, params.limit(1_000, 1_000))
    .map(({ id, time, asset, change }) => ({
      id: String(id),
      amount: amountText(magnitude(change)),
      coin: asset,
      network: asset,
      address: "",
      txId: `Internal transfer ${id}`,
      transferType: 1,
      ...fieldsAt(time),
    }));
}

function transfers(call: PrivateCall): object {
  const { params } = call;
  const found = movementsOf(call, params.matching("type", /^[A-Z]+_[A-Z_]+$/) ?? params.missing("type"));
  const [current, size] = [params.integer("current") || 1, Math.min(params.integer("size") || 10, 100)];
  const rows = found.slice((current - 1) * size, current * size).map(({ id, time, type, asset, change }) => ({
    timestamp: time,
    asset,
    amount: amountText(magnitude(change)),
    type,
    status: "CONFIRMED",
    tranId: id,
  }));
  return { total: found.length, rows };
}

function userAssets({ broker, client, params }: PrivateCall): object {
  const only = params.text("asset");
  const { quote } = broker.markets[0];
  const priceOf = (asset: string): Amount => (asset === quote ? ONE : (broker.findMarket(asset + quote)?.mid ?? 0n));
  return [...client.spot.balances.values()]
    .filter(({ asset, free, locked }) => (only ?? asset) === asset && free + locked > 0n)
    .map(({ asset, free, locked }) => ({
      asset,
      free: amountText(free),
      locked: amountText(locked),
      freeze: "0",
      withdrawing: "0",
      ipoable: "0",
      btcValuation: params.flag("needBtcValuation")
        ? amountText(over(times(free + locked, priceOf(asset)), priceOf("BTC")))
        : "0",
    }));
}

function assetDetails({ client, params }: PrivateCall): object {
  const assets = [...client.spot.balances.keys()].filter((asset) => (params.text("asset") ?? asset) === asset);
  return Object.fromEntries(assets.map((asset) => [asset, NOT_MOVABLE]));
}

function restrictions({ key: { permission, createTime }, client }: PrivateCall): object {
  return {
    ipRestrict: false,
    createTime,
    enableReading: true,
    enableWithdrawals: permission === "withdraw",
    enableInternalTransfer: false,
    enableMargin: false,
    enableFutures: permission !== "read" && client.usdm !== undefined,
    permitsUniversalTransfer: permission === "withdraw",
    enableVanillaOptions: false,
    enableFixApiTrade: false,
    enableFixReadOnly: false,
    enableSpotAndMarginTrading: permission !== "read",
    enablePortfolioMarginTrading: false,
  };
}
