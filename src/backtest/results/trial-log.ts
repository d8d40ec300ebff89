import type { Funding } from "../../data/bar-types.ts";
import type { TrialLog } from "../../results/performance/trial-logs.ts";
import { shortHash, triedMarket } from "../../results/performance/tried-market.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import type { BacktestSettings } from "../settings.ts";

interface Tried {
  readonly runs: string;
  /** The strategy's. */
  readonly name: string;
  /** Of the data files. */
  readonly sha256: string;
  readonly settings: BacktestSettings;
  readonly funding?: Funding | undefined;
}

/** Where a backtest, or the sweep whose best variant it is, counts among the trials. */
export function trialLogOf(record: BacktestRecord, { runs, name, sha256, settings, funding }: Tried): TrialLog {
  const { startMs, endMs, instruments, daily } = record;
  const symbols = instruments.map(({ symbol }) => symbol);
  const market = triedMarket(symbols, { timeMs: daily.timeMs, price: daily.leadPrice ?? daily.price });
  // Variants that pay other costs would rank by those, and make any choice among them look stable.
  const { fee, makerFee, slippage, borrow, limits } = settings;
  const ofMarkets = [instruments.map(({ text }) => text), funding !== undefined];
  const strategy = shortHash(JSON.stringify([name, fee, makerFee, slippage, borrow, limits, ofMarkets]));
  return { runs, data: sha256, market, period: { startMs, endMs }, strategy };
}
