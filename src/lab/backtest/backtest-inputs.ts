import { extname, parse, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { loadFreshAgent } from "../../runs/inputs/agent-modules.ts";
import type { BarOptions } from "../data/bars.ts";
import { openBars, openFunding } from "../data/bars.ts";
import type { SpooledBars } from "../data/spooled-bars.ts";
import type { BacktestOptions } from "./run-backtest.ts";
import { openBook } from "./layers/recorded-book.ts";

/** The files of a backtest, and how to read them. */
export interface BacktestSources {
  readonly agent: string;
  readonly data: readonly string[];
  readonly funding?: string | undefined;
  readonly reading: Omit<BarOptions, "signal" | "onProgress">;
  /** Whether to load the order book too, if the data has one. */
  readonly readsBook?: boolean;
}

export type BacktestInputs = Pick<BacktestOptions, "agent" | "book" | "funding"> & {
  readonly bars: SpooledBars;
  readonly name: string;
};

/** Loads the agent first, because a mistake there shows sooner than one in a long file. @throws {UserError} */
export async function loadInputs(
  sources: BacktestSources,
  onProgress?: BarOptions["onProgress"],
): Promise<BacktestInputs> {
  if (!/^\.[cm]?[jt]s$/.test(extname(sources.agent)))
    throw new UserError(`expected an agent's .ts or .js file, found ${sources.agent}`);
  const agent = await loadFreshAgent(resolve(sources.agent));
  const { timeZone, dateOrder } = sources.reading;
  const funding =
    sources.funding === undefined ? undefined : await openFunding(sources.funding, { timeZone, dateOrder });
  const bars = await openBars(sources.data, { ...sources.reading, onProgress });
  if (bars.count < 2)
    throw new UserError(
      `${sources.data[0]}: expected at least 2 ${bars.kind}, one to decide on and one to trade in, found 1`,
    );
  return {
    name: parse(sources.agent).name,
    agent,
    bars,
    funding,
    book: sources.readsBook === true ? openBook(sources.data) : undefined,
  };
}
