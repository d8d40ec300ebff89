import { probe } from "../../agents/strategy/indicators/formula-indicator.ts";
import {
  INDICATORS,
  type IndicatorKind,
  type IndicatorName,
} from "../../agents/strategy/indicators/indicator-table.ts";

const PRICE = "A price";
const DISTANCE = "A difference of prices";
const PERCENT = "Per cent (2 means 2%)";
const INDEX = "0 to 100";
const SIGNED_INDEX = "-100 to 100";
const VOLUME = "A volume";

const UNITS: Readonly<Record<IndicatorName, string>> = {
  price: PRICE,
  heikinAshi: PRICE,
  sma: PRICE,
  ema: PRICE,
  rma: PRICE,
  wma: PRICE,
  dema: PRICE,
  tema: PRICE,
  t3: PRICE,
  trima: PRICE,
  kama: PRICE,
  hma: PRICE,
  vwap: PRICE,
  linearReg: PRICE,
  highest: PRICE,
  lowest: PRICE,
  sar: PRICE,
  ichimoku: PRICE,
  bollinger: PRICE,
  keltner: PRICE,
  donchian: PRICE,
  supertrend: "A price, with a direction of 1 or -1",
  momentum: DISTANCE,
  macd: DISTANCE,
  awesome: DISTANCE,
  trueRange: DISTANCE,
  atr: DISTANCE,
  stdDev: DISTANCE,
  slope: "A difference of prices for each bar",
  roc: PERCENT,
  ppo: PERCENT,
  trix: PERCENT,
  natr: PERCENT,
  volatility: "Per cent a bar (2 means 2%), not a yearly figure",
  rsi: INDEX,
  stochastic: INDEX,
  stochRsi: INDEX,
  ultimate: INDEX,
  adx: INDEX,
  mfi: INDEX,
  cmo: SIGNED_INDEX,
  aroon: SIGNED_INDEX,
  williamsR: "-100 to 0",
  cci: "Mostly -200 to 200",
  zScore: "Standard deviations",
  cmf: "-1 to 1",
  chaikin: VOLUME,
  ad: VOLUME,
  obv: VOLUME,
};

/** The indicators' calls for a brief, with a line for each unit. */
export function indicatorLines(): string[] {
  const byUnit = Map.groupBy(Object.keys(UNITS) as IndicatorName[], (name) => UNITS[name]);
  return Array.from(byUnit, ([unit, names]) => `${unit}: ${names.map(callText).join(", ")}.`);
}

function callText(name: IndicatorName): string {
  const kind: IndicatorKind = INDICATORS[name];
  const lines = probe(kind, Object.values(kind.defaults)).lines.filter((line) => line !== "value");
  return `${name}(${Object.keys(kind.defaults).join(", ")})${lines.map((line) => ` .${line}`).join("")}`;
}
