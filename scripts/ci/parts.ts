/** `commit` is `npm test`. A landing runs that and `landing`, and the full run all three. */
export type Tier = "commit" | "landing" | "full";

/** What `.ci/run NAME` runs. Its test files are those with its name in test/costs.tsv. */
export interface Part {
  readonly name: string;
  readonly tier: Tier;
  /** The extensions of the test files that it can run. Without this field, it runs those in TypeScript. */
  readonly runs?: readonly string[];
  /** For the full run: the folders and files whose change makes the part due, besides its own test files. */
  readonly own?: readonly string[];
}

/** What makes the package and starts it. */
const PACKAGING = ["bin", "package-lock.json", "scripts/build-package.ts", "scripts/bundle"];

export const PARTS: readonly Part[] = [
  { name: "commit", tier: "commit" },

  // The linter, the type checker and the formatter.
  { name: "lint", tier: "landing", runs: [] },
  // Money and stored formats, in simulated time.
  { name: "simulated", tier: "landing" },
  // `npm start`, its replay, and `npm run examples`.
  { name: "examples", tier: "landing", runs: [] },
  // The Python package, with its linter and type checker, and strategies that need pandas.
  { name: "python", tier: "landing", runs: [".ts", ".py"] },
  // Money in real processes, and one case of each command.
  { name: "processes", tier: "landing" },
  // The connectors' contracts, and orders at the stand-ins for exchanges.
  { name: "connectors", tier: "landing" },

  // These judge statistics, studies and trainings.
  {
    name: "statistics",
    tier: "full",
    own: [
      "src/core/statistics",
      "src/backtest/histories",
      "src/backtest/luck",
      "src/backtest/stress",
      "src/lab/stress",
      "test/histories",
    ],
  },
  {
    name: "studies",
    tier: "full",
    own: [
      "src/lab/studies",
      "src/lab/study",
      "src/lab/twin",
      "src/lab/realism",
      "src/agents/population",
      "src/market/surveillance",
    ],
  },
  {
    name: "learning",
    tier: "full",
    own: [
      "src/learning",
      "src/lab/environments",
      "src/lab/features",
      "src/lab/research",
      "src/lab/train",
      "test/learning",
      "test/research",
    ],
  },

  // These repeat what a landing shows for other templates, languages and modes, or try large inputs and limits.
  { name: "simulator", tier: "full", own: ["src/consensus", "src/kernel", "src/network", "src/world", "scenarios"] },
  {
    name: "commands",
    tier: "full",
    own: ["src/cli/simulate", "src/cli/inspect", "src/loading/watchdog", "src/agents/guard", "src/backtest/sweep"],
  },
  {
    name: "advisers",
    tier: "full",
    own: ["src/agents/advice", "src/agents/ai", "src/backtest/advice", "src/backtest/trader", "src/llm"],
  },
  {
    name: "desks",
    tier: "full",
    own: [
      "src/live/alerts",
      "src/live/code",
      "src/live/desk",
      "src/live/exchange-link",
      "src/live/metrics",
      "src/live/standby",
    ],
  },
  {
    name: "exchanges",
    tier: "full",
    own: [
      "src/connectors",
      "src/exchange",
      "src/live/live-feed",
      "src/live/own-broker",
      "src/store/import",
      "examples/broker",
    ],
  },
  { name: "modes", tier: "full", own: ["examples/strategies", "examples/swarm", "src/cli/start", "test/modes"] },
  {
    name: "languages",
    tier: "full",
    runs: [".ts", ".py"],
    own: [
      "python/src",
      "src/cli/notebook",
      "src/loading/python",
      "src/agents/strategy/remote",
      "test/python",
      "docs/ai/own-agents.md",
      "examples/strategies/team.py",
    ],
  },
  {
    name: "guide",
    tier: "full",
    own: [
      "README.md",
      "test/guide",
      "docs/start",
      "docs/strategies",
      "docs/backtesting",
      "docs/ai",
      "docs/simulation",
      "docs/live",
    ],
  },
  { name: "tools", tier: "full", own: ["bench", "soak", "scripts/soak", "scripts/lint", "oxlint.config.ts"] },

  // These need a registry, or programs beyond Node and Python.
  {
    name: "package",
    tier: "full",
    own: [...PACKAGING, "package.json", "scripts/prepare.js", "scripts/set-up.js", "test/package"],
  },
  { name: "image", tier: "full", own: [...PACKAGING, "ops/Dockerfile", "ops/compose.yaml", "test/image"] },
  {
    name: "wheel",
    tier: "full",
    runs: [".py"],
    own: [...PACKAGING, "scripts/build-wheel.ts", "python/src/tradeswarm/engine.py"],
  },
  {
    name: "freqtrade",
    tier: "full",
    runs: [".py"],
    own: [
      "python/src/tradeswarm/freqtrade",
      "src/runs/freqtrade",
      "src/backtest/sweep/declared-search.ts",
      "src/cli/trade/freqtrade-differences.ts",
      "test/freqtrade",
    ],
  },
  {
    name: "chain",
    tier: "full",
    own: [
      "src/chain",
      "src/connectors/ethereum",
      "src/cli/ethereum",
      "src/lab/bridge",
      "examples/bridge",
      "contracts",
      "test/contracts",
      "test/ethereum",
    ],
  },
  {
    name: "fleet",
    tier: "full",
    own: ["src/lab/fleet", "src/live/bus", "src/live/standby", "src/store/s3", "ops", "test/fleet", "test/fix"],
  },
  {
    name: "kafka",
    tier: "full",
    own: ["src/live/bus", "src/cli/inspect/export-follow.ts", "docs/reference/master-book.md", "test/kafka"],
  },
  { name: "browser", tier: "full", own: ["web", "src/dashboard", "test/browser"] },
  { name: "model", tier: "full", own: ["src/llm", "test/real-model"] },
  { name: "ppo", tier: "full", own: ["src/lab/environments", "python/src/tradeswarm/envs"] },
  { name: "site", tier: "full", runs: [], own: ["site", "src/api"] },
  { name: "workflow", tier: "full", own: [".ci/run", ".github", "scripts/ci"] },
];
