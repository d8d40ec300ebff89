/** The options with which a backtest plays its data once, as a peer does: without checks, and without a rerun under a desk's limits. */
export const SINGLE_RUN = ["--no-check", "--limit", "drawdownMax=none", "--limit", "dailyLossMax=none"] as const;
