import { USUAL_FEES } from "../../connectors/binance/usual-fees.ts";
import type { BacktestInputs } from "../inputs/backtest-inputs.ts";
import { type BacktestSettings, settingsAt } from "../settings.ts";
import type { ByVenue } from "../venues/venue-options.ts";
import { bookOf, declaresBooks } from "./staged-books.ts";

export const USUAL_FEES_BY_EXCHANGE: ReadonlyMap<
  string | undefined,
  Readonly<Record<"makerFee" | "takerFee", string>>
> = new Map<string, Record<"makerFee" | "takerFee", string>>([
  ["binance", USUAL_FEES.spot],
  ["binance-usdm", USUAL_FEES.usdm],
]);

/** Gives a strategy with `books` the fees that `paper` assumes, where the user has stated none. @param given the option `fee` */
export function withUsualFees(
  settings: BacktestSettings,
  inputs: BacktestInputs,
  given: ByVenue<number> | undefined,
): BacktestSettings {
  const ofAll = typeof given === "object" ? given["*"] : given;
  const described = (settings.instruments ?? []).flatMap((layer) => Object.values(layer));
  if (!declaresBooks(inputs.agent) || ofAll !== undefined || described.some(({ fees }) => fees !== undefined))
    return settings;
  const byVenue = { ...settings.byVenue };
  for (const bars of [inputs.bars, ...inputs.others]) {
    const { venue } = bars;
    const usual = USUAL_FEES_BY_EXCHANGE.get(bookOf(inputs, bars)?.venue);
    if (usual === undefined) continue;
    const fees = {
      fee: Number(usual.takerFee),
      makerFee: settingsAt(settings, venue).makerFee ?? Number(usual.makerFee),
    };
    if (venue === undefined) return { ...settings, ...fees };
    if (byVenue[venue]?.fee === undefined) byVenue[venue] = { ...byVenue[venue], ...fees };
  }
  return Object.keys(byVenue).length === 0 ? settings : { ...settings, byVenue };
}
