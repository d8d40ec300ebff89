// The rows of the table in docs/start/modes.md, with the options that make each template trade soon.

/** What `tradeswarm new` writes. Options are written as on a command line. */
export interface Template {
  readonly row: string;
  /** As in `tradeswarm new KIND FILE --from FROM`. */
  readonly kind: string;
  readonly from?: string;
  readonly files: readonly string[];
  /** How many pairs of an agent and a market must have fills: all members of a swarm, and both legs of a hedge. */
  readonly legs: number;
  /** For backtest, sweep, luck and stress. */
  readonly onData: string;
  readonly vary: string;
  /** For simulation, paper and live. */
  readonly inMarket: string;
  readonly simulated: string;
  /** Of paper and live. A scenario names its own. */
  readonly exchanges: readonly string[];
  /** Its own bars would keep a desk waiting. */
  readonly hasBars: boolean;
  readonly hasAdvisers?: boolean;
}

const BITCOIN = "--data days/BTCUSDT-local-1d.parquet";
const HASTY_MEMBERS = [
  "--set turtle.entryDays=2 --set turtle.exitDays=2 --set faber.months=2",
  "--set carver.fastDays=2 --set carver.slowDays=8 --set connors.oversold=101 --set connors.trend_days=2",
].join(" ");

export const TEMPLATES: readonly Template[] = [
  {
    row: "Strategy",
    kind: "strategy",
    from: "dip",
    files: ["dip.ts", "dip.py"],
    legs: 1,
    onData: `${BITCOIN} --interval 1d`,
    vary: "oversold=30,40",
    inMarket: "--set oversold=101",
    simulated: "--duration 6h",
    exchanges: ["local"],
    hasBars: true,
  },
  {
    row: "Portfolio",
    kind: "strategy",
    from: "rotation",
    files: ["rotation.ts", "rotation.py"],
    legs: 3,
    onData: "--data days --set look=20",
    vary: "top=1,2",
    inMarket: "--set look=1",
    simulated: "--interval 1m --duration 2m",
    exchanges: ["local"],
    hasBars: true,
  },
  {
    row: "Table of signals",
    kind: "strategy",
    from: "dip_table",
    files: ["signals.py"],
    legs: 1,
    onData: `${BITCOIN} --interval 1d`,
    vary: "oversold=30,40",
    inMarket: "--set oversold=85",
    simulated: "--duration 6h",
    exchanges: ["local"],
    hasBars: true,
  },
  {
    row: "Table of weights",
    kind: "strategy",
    from: "rotation_table",
    files: ["weights.py"],
    legs: 3,
    onData: "--data days --set look=20",
    vary: "top=1,2",
    inMarket: "--set look=1 --set every=s",
    simulated: "--interval 1m --duration 2m",
    exchanges: ["local"],
    hasBars: true,
  },
  {
    row: "Swarm",
    kind: "swarm",
    files: ["book.yaml"],
    legs: 4,
    onData: `${BITCOIN} ${HASTY_MEMBERS}`,
    vary: "turtle.stopRanges=1,2",
    inMarket: HASTY_MEMBERS,
    simulated: "--interval 1m --duration 15m",
    // Two members also sell short.
    exchanges: ["local-usdm"],
    hasBars: true,
  },
  {
    row: "Hedged pair",
    kind: "strategy",
    from: "carry",
    files: ["carry.ts", "carry.py"],
    legs: 2,
    onData: "--data pair --interval 1d --set look=7",
    vary: "weight=0.2,0.3",
    // With costs below zero, it enters at any funding rate.
    inMarket: "--symbol BTCUSDT --set look=1 --set costs=-1",
    simulated: "--interval 1m --duration 3m --exchange spot --exchange perp",
    exchanges: ["local", "local-usdm"],
    hasBars: true,
  },
  {
    row: "Maker",
    kind: "strategy",
    from: "ladder",
    files: ["ladder.ts", "ladder.py"],
    legs: 1,
    onData: "--data book.tsd --set value=1100",
    vary: "levels=1,2",
    inMarket: "",
    simulated: "--duration 2m",
    exchanges: ["local-usdm"],
    hasBars: false,
  },
  {
    row: "Adviser",
    kind: "strategy",
    from: "headlines",
    files: ["headlines.ts", "headlines.py"],
    legs: 1,
    onData: "--data headlines-1d.csv --extra-data headlines-news.csv --to 2021-08-01",
    vary: "percent=10,20",
    inMarket: "--extra-data headlines-news.csv --set oversold=101",
    // Without a latency, an answer would take as long as it really does.
    simulated: "--interval 1m --duration 3m --model-option latency=1s",
    exchanges: ["local"],
    hasBars: true,
    hasAdvisers: true,
  },
  {
    row: "Team of agents",
    kind: "strategy",
    from: "team",
    files: ["team.ts", "team.py"],
    legs: 1,
    onData: BITCOIN,
    vary: "stop=1%,10%",
    // One close has no fall, so the script buys at once.
    inMarket: "--set look=1",
    simulated: "--interval 10m --duration 2h",
    exchanges: ["local"],
    hasBars: true,
  },
  {
    row: "AI trader",
    kind: "trader",
    files: ["mine.yaml"],
    legs: 1,
    onData: `${BITCOIN} --set timeframes=["1d"]`,
    vary: "horizon=1d,2d",
    inMarket: "",
    simulated: "",
    exchanges: [],
    hasBars: false,
  },
];
