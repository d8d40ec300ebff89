import { basename } from "node:path";
import { UserError } from "../../core/errors.ts";
import type { BarOptions, Funding } from "../data/bars.ts";
import { openFunding } from "../data/bars.ts";
import { dataFiles } from "../data/read-files.ts";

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
