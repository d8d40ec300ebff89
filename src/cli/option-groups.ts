// Which options a command's short help shows, and under which topic the long help lists each. Names lack their `--`.

/** The options of the short help, for each command that has too many to show them all. */
export const MAIN_OPTIONS: Readonly<Partial<Record<string, string>>> = {
  backtest: "data symbol from to set interval cash fee slippage leverage funding limit luck dashboard json",
  sweep: "vary where search trials objective walk-forward luck data from to set cash fee leverage json",
  research: "data from to trials model model-option budget hold-out luck dry-run mcp cash fee interval json",
  stress: "data market stress histories days symbol from to set interval cash fee leverage limit json",
  train: "data symbol from to ahead interval out model hold-out onnx table date-order decimal-mark stamps json",
  run: "symbol set interval cash fee leverage limit duration market seed pace dashboard data print-scenario json",
  paper: "exchange symbol set interval cash fee leverage limit duration notify desk fresh port print-scenario",
  live: "exchange symbol cash confirm testnet set interval leverage limit duration notify desk port print-scenario",
  rehearse: "exchange symbol set interval cash leverage limit duration instrument desk port metrics print-scenario",
  exchange: "port host account holds permission inject pace seed duration fresh data fix-port json",
  export: "series out format from to agent instrument venue kind source market-data follow after json",
};

/** The topics of the long help, in its order. */
export const OPTION_TOPICS: Readonly<Record<string, string>> = {
  Strategy: "set config interval weight rebalance-now delay timeout agents",
  Search: "vary where search trials seeds objective walk-forward measure trial-timeout mcp",
  Training: "ahead penalty online onnx table",
  Data: "data symbol from to funding extra-data extra-delay benchmark",
  Exchange: "exchange testnet address provider confirm accept-differences unchecked-key orders venue paper simulated",
  "Money and risk":
    "cash whole-account leverage maintenance limit holds currency rates rate dead-man-switch wait-for-disk",
  Costs: "fee maker-fee slippage volume-share borrow cash-rate",
  Checks:
    "luck all-histories check no-check compare against repeat anonymise hold-out open-hold-out stress histories days",
  "Simulated market": "market latency order-rate queue impact almgren decay half-life permanent inject limits",
  Instruments: "instruments instrument tick lot min-notional",
  "Reading files":
    "columns time-zone date-order decimal-mark stamps price-scale funding-unit funding-interval funding-columns funding-time-zone",
  "Language models": "model model-option model-budget trader budget max-cost max-tokens confirm-cost",
  Accounts: "account public-key permission",
  Running: "duration start pace seed workers no-cache dry-run resume fresh",
  Desk: "desk desks kept-code take-over watched supervise no-supervise bus",
  Standby: "standby peer listen lease lease-time without-standby",
  Monitoring: "dashboard no-dashboard demo notify telegram-user tell-alerts metrics traces",
  Serving: "port host tls fix-port fix-dictionary",
  "Rows of an export": "series format agent kind source market-data follow after",
  Output: "out runs results keep-all print-scenario json quiet",
};
