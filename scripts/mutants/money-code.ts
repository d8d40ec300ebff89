export interface Area {
  readonly name: string;
  /** Patterns below `src/`, without the extension. */
  readonly sources: readonly string[];
  /** The nearest tests, quickest first. Each entry holds the arguments of one `vitest run`. */
  readonly tests: readonly string[];
}

/** The code that mutants are drawn from. */
export const MONEY_CODE: readonly Area[] = [
  {
    name: "a backtest's account",
    sources: ["backtest/bars/margin-account", "backtest/{portfolio/shared-account,instruments/rates}"],
    tests: [
      "margin-account portfolio/shared-account simulation/shared-account instruments/rates",
      "test/backtests src/backtest/run-backtest src/backtest/portfolio test/strategies/portfolios",
    ],
  },
  {
    name: "a desk's books",
    sources: ["desk/portfolio/{portfolio,position,average-cost,fifo-lots,expenses,account-differences}"],
    tests: ["src/desk/portfolio", "src/desk/order-path"],
  },
  {
    name: "a swarm's money on a desk",
    sources: ["desk/strategies/capital-steps", "desk-host/swarm/{desk-capital,rebalance-sales}"],
    tests: ["test/swarm-desk/capital"],
  },
  {
    name: "a paper account",
    sources: ["live/paper/paper-account"],
    tests: ["src/live/paper/paper-"],
  },
  {
    name: "a desk's margin",
    sources: ["desk/risk/{contract-margin,funds,checks/free-balance}"],
    tests: ["contract-margin risk/funds", "src/desk/risk", "test/futures/trading-day test/backtests/on-a-desk"],
  },
  {
    name: "a venue's ledger and fees",
    sources: ["market/{ledger,fees,order-fees,trade-fees,standing-fees}"],
    tests: ["fees src/market/ledger owner-groups", "src/market/venue src/market/market-order-cost"],
  },
  {
    name: "sizing",
    sources: ["desk/risk/sizing/{position-size,sized-lots}", "agents/strategy/targets"],
    tests: [
      "src/desk/risk/sizing strategy/targets",
      "test/strategies/portfolios test/strategies/contract test/backtests",
    ],
  },
  {
    name: "a desk's flatten",
    sources: ["desk/monitor/flatten", "desk/risk/checks/flattening"],
    tests: ["src/desk/monitor/flatten src/desk/monitor/kill src/desk/risk/risk-checks"],
  },
  {
    name: "a flatten without the desk",
    sources: ["live/halt/position-{closer,tally}"],
    tests: ["position-closer", "test/exchange/kill test/exchange/flatten"],
  },
];
