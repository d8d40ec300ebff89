import { aiTrader } from "../../agents/ai/ai-trader.ts";
import { disguiseOf } from "../../agents/ai/history.ts";
import type { BacktestAgent, Casting } from "../host/backtest-agents.ts";
import type { BacktestOptions } from "../backtest-record.ts";
import type { CandleTrader } from "../settings.ts";
import { BarAccount } from "./bar-account.ts";

/** The options that put an AI trader in place of a backtest's agent. */
export function castingOf(trader: CandleTrader): Pick<BacktestOptions, "cast" | "accountOf"> {
  return {
    cast: (casting) => castTrader(trader, casting),
    accountOf: (stage, sleeves) => new BarAccount(stage, sleeves),
  };
}

function castTrader(
  { name, settings: parameters, isAnonymised, longOnly }: CandleTrader,
  casting: Casting,
): BacktestAgent {
  const {
    markets,
    barMs,
    traitsOf,
    originMs,
    endsNs,
    settings: { seed, currency },
  } = casting;
  const names = {
    SYM: markets.map(({ symbol }) => symbol),
    CCY: markets.map(({ instrument }) => instrument.quote).concat(currency ?? []),
    ASSET: markets.map(({ instrument }) => instrument.base),
  };
  const disguise = isAnonymised ? disguiseOf(seed, names) : undefined;
  const handlers = aiTrader(
    {
      name,
      parameters,
      number: 1,
      peers: 1,
      market: markets[0],
      markets,
      endNs: Math.max(...endsNs),
      fundamental: undefined,
    },
    {
      mode: "backtest",
      startNs: 0,
      longOnly,
      history: { startsAt: new Date(originMs).toISOString(), speed: 1, disguise },
      candles: { intervalMs: barMs, traitsOf },
    },
  );
  const columns = markets.flatMap((market) =>
    (parameters.columns ?? []).map((column) => ({ name: column, market, staleAfterMs: undefined, mayHoldText: true })),
  );
  return { name, markets, handlers, columns, universe: undefined };
}
