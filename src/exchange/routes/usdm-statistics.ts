import { amountText, over, times } from "../../venues/broker/amount.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Positioning, Sides } from "../../venues/broker/usdm/contract.ts";
import type { UsdmBroker } from "../../venues/broker/usdm/usdm-broker.ts";
import { spanMs } from "../market-views.ts";
import type { Route } from "./route.ts";
import { open, PAGE, page } from "./route.ts";
import { contractOf } from "./usdm-market.ts";

const PERIODS = "5m 15m 30m 1h 2h 4h 6h 12h 1d".split(" ");

type View = (row: Positioning, market: BrokerMarket, periodMs: number) => object;

/** The series under `/futures/data`. Binance gives them a limit of their own instead of a weight. */
export const USDM_STATISTICS: readonly Route[] = [
  series("openInterestHist", ({ openLots, mark }, market) => ({
    symbol: market.symbol,
    sumOpenInterest: amountText(market.qty(openLots)),
    sumOpenInterestValue: amountText(times(market.qty(openLots), mark)),
    CMCCirculatingSupply: "0",
  })),
  series("globalLongShortAccountRatio", ({ accounts }, market) => longShort(accounts, market)),
  series("topLongShortAccountRatio", ({ topAccounts }, market) => longShort(topAccounts, market)),
  series("topLongShortPositionRatio", ({ topLots }, market) => longShort(topLots, market)),
  series("takerlongshortRatio", takerVolumes),
  series("basis", basis),
  // Perpetuals are never delivered.
  open<UsdmBroker>("GET /futures/data/delivery-price", 1, "pair", (call) => {
    contractOf(call, "pair");
    return [];
  }),
];

function series(name: string, view: View): Route {
  const symbolName = view === basis ? "pair" : "symbol";
  return open<UsdmBroker>(`GET /futures/data/${name}`, 1, `${symbolName} contractType period ${PAGE}`, (call) => {
    const { params } = call;
    const { market, positioning } = contractOf(call, symbolName);
    if (view === basis && !params.has("contractType")) params.missing("contractType");
    const periodMs = spanMs(params.choice("period", PERIODS) ?? params.missing("period"));
    if ((params.integer("limit") ?? 0) > 500) params.invalid("limit");
    let rows = positioning.filter(({ time }) => time % periodMs === 0);
    // Volumes bear the time at which their period began, and last as long as the candles.
    if (view === takerVolumes)
      rows = rows
        .filter(({ time }) => time > market.tape.candles.oldest(0, periodMs))
        .map((row) => ({ ...row, time: row.time - periodMs }));
    return page(rows, params, "fromId", 30).map((row) => ({ ...view(row, market, periodMs), timestamp: row.time }));
  });
}

function longShort({ long, short }: Sides, { symbol }: BrokerMarket): object {
  return {
    symbol,
    longShortRatio: ratioText(long, short),
    longAccount: ratioText(long, long + short),
    shortAccount: ratioText(short, long + short),
  };
}

function takerVolumes({ time }: Positioning, market: BrokerMarket, periodMs: number): object {
  const { lots, takerBuyLots } = market.tape.candles.between(time, time + periodMs);
  return {
    buySellRatio: ratioText(takerBuyLots, lots - takerBuyLots),
    buyVol: market.qtyText(takerBuyLots),
    sellVol: market.qtyText(lots - takerBuyLots),
  };
}

function basis({ price, index }: Positioning, { symbol }: BrokerMarket): object {
  return {
    pair: symbol,
    contractType: "PERPETUAL",
    indexPrice: amountText(index),
    futuresPrice: amountText(price),
    basis: amountText(price - index),
    basisRate: amountText(over(price - index, index), 4).replace("-0.0000", "0.0000"),
    annualizedBasisRate: "",
  };
}

function ratioText(dividend: number, divisor: number): string {
  return (divisor === 0 ? 0 : dividend / divisor).toFixed(4);
}
