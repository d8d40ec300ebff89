import { basename } from "node:path";
import { UserError } from "../../core/errors.ts";
import { type BarOptions, type Funding, openFunding } from "../data/bars.ts";
import { dataFiles } from "../data/read-files.ts";
import type { Bar } from "../../agents/bar.ts";

/** Reads the funding rates of a backtest. Of several instruments, each has the files named after it. @throws {UserError} */
export async function openFundingOf(path: string, symbols: readonly string[], options: BarOptions): Promise<Funding> {
  if (symbols.length === 1) {
    try {
      return await openFunding(path, options);
    } catch (error) {
      // The folder may also hold the rates of instruments that are not traded.
      if (!dataFiles([path], options).some((file) => isNamedAfter(file, symbols[0]))) throw error;
    }
  }
  const longestFirst = symbols.toSorted((a, b) => b.length - a.length);
  const files = Map.groupBy(dataFiles([path], options), (file) =>
    longestFirst.find((symbol) => isNamedAfter(file, symbol)),
  );
  const all: (Funding & { readonly symbol: string })[] = [];
  for (const [symbol, own] of files)
    if (symbol !== undefined) all.push({ symbol, ...(await openFunding(own, options)) });
  if (all.length === 0)
    throw new UserError(
      `--funding: expected files named after the instruments, such as ${symbols[0]}.csv, found ${path}`,
    );
  return joinedFunding(all);
}

/** Rates from which each of these bars gets the one that it has. */
export function fundingOfBars(series: readonly (readonly Bar[])[]): Funding | undefined {
  const all = series
    .map((bars) => bars.filter(({ fundingRate }) => fundingRate !== undefined))
    .filter((bars) => bars.length > 0)
    .map((bars) => ({
      symbol: bars[0].market.symbol,
      timeMs: Float64Array.from(bars, ({ closeMs }) => closeMs - 1),
      rate: Float64Array.from(bars, ({ fundingRate = NaN }) => fundingRate),
      defects: [],
    }));
  return all.length === 0 ? undefined : joinedFunding(all);
}

function joinedFunding(all: readonly (Funding & { readonly symbol: string })[]): Funding {
  let to = 0;
  return {
    timeMs: Float64Array.from(all.flatMap(({ timeMs }) => Array.from(timeMs))),
    rate: Float64Array.from(all.flatMap(({ rate }) => Array.from(rate))),
    defects: all.flatMap(({ defects }) => defects),
    parts: all.map(({ symbol, rate }) => ({ symbol, from: to, to: (to += rate.length) })),
  };
}

/** A file's name may have `_` for the punctuation of a symbol such as BTC/USDT. */
function isNamedAfter(file: string, symbol: string): boolean {
  const names = [symbol, symbol.replaceAll(/[^\p{L}\p{N}.=^-]/gu, "_")];
  return names.some((name) => [".", "-", "_"].some((mark) => basename(file).startsWith(name + mark)));
}

export function fundingOf(funding: Funding | undefined, symbol: string): Funding | undefined {
  if (funding?.parts === undefined) return funding;
  const part = funding.parts.find((each) => each.symbol === symbol);
  const { timeMs, rate, defects } = funding;
  return part && { timeMs: timeMs.subarray(part.from, part.to), rate: rate.subarray(part.from, part.to), defects };
}
