// Why a backtest's profit differs from Freqtrade's. It is counted in python/src/tradeswarm/freqtrade/why/.
import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import type { RoundTrip, TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { FREQTRADE } from "./declared.ts";

/** A backtest of a Freqtrade file that has ended, and whose process still runs. */
export interface EndedRun {
  readonly parameters: unknown;
  /** The most that it could hold at once, by its limits or its markets. */
  readonly positionsMax: number;
  readonly agent: AgentFactory<never> | undefined;
  readonly record: TrackRecord;
  /** The fee rate of each symbol. */
  readonly fees: readonly (readonly [symbol: string, rate: number])[];
}

/** Each difference that has happened, with its trades and money, and each callback that has failed. @throws {UserError} */
export function whyFindings({ agent, record, parameters, fees, positionsMax }: EndedRun): Finding[] {
  const { startMs, currency } = record;
  const trades = [...record.trades, ...record.openTrades].map((trade) => rowOf(trade));
  const question = { fees, trades, startMs, currency, slots: positionsMax };
  const findings = remoteOf(agent)?.columns()?.why(parameters, question) ?? [];
  // A callback that fails is a doubt about the result, and no difference from Freqtrade.
  return findings.map((finding) => ({ check: finding.severity === "warning" ? "callbacks" : FREQTRADE, ...finding }));
}

/** In the order of `Trade` in why/run.py. */
function rowOf(trade: RoundTrip): unknown[] {
  const { instrument, entryMs, exitMs, entryPrice, exitPrice, profit, funding, exitReason = null } = trade;
  const [side, qty] = [trade.side === "long" ? 1 : -1, trade.qty * (trade.pointValue ?? 1)];
  return [instrument, side, entryMs, exitMs, qty, entryPrice, exitPrice, profit, funding, exitReason];
}
