/**
 * The layer table: the one source from which the linter's rules, the tidy test and the table in ARCHITECTURE.md are
 * made. A folder of `src/` imports only from itself and from folders of a lower level.
 */

export interface Layer {
  readonly level: number;
  readonly folder: string;
  readonly holds: string;
}

export const LAYERS: readonly Layer[] = [
  {
    level: 0,
    folder: "core",
    holds:
      "units, decimals, times, calendars, figures as text, portable mathematics, seeded random streams, hashing, a ring buffer, `assert`, errors",
  },
  {
    level: 1,
    folder: "model",
    holds:
      "the market's nouns: instruments, orders, fills, trades, book deltas, accounts, commands, events, reason codes",
  },
  {
    level: 2,
    folder: "kernel",
    holds:
      "time, event queue, actors, timers, mailboxes, random streams by name, the journal port, virtual and wall clock drivers",
  },
  {
    level: 3,
    folder: "market",
    holds: "order books, matching, market rules, fees, market data, the double-entry ledger",
  },
  {
    level: 3,
    folder: "network",
    holds: "topology, links, latency, bandwidth, loss, congestion, routing, geography, partitions",
  },
  { level: 3, folder: "store", holds: "the journal on disk, snapshots, columnar market data, importers, codecs" },
  { level: 3, folder: "fix", holds: "FIX: its encoding, dictionaries, and the session layer, without socket or clock" },
  { level: 3, folder: "learning", holds: "models that predict or act: their training, their files, ONNX, scores" },
  {
    level: 4,
    folder: "consensus",
    holds: "proof of work, Raft and Streamlet over kernel and network, ordering the ledger's blocks",
  },
  {
    level: 4,
    folder: "chain",
    holds: "Ethereum: a local node, endpoints, tokens, transactions, keys, Uniswap, our contracts and their audit",
  },
  {
    level: 4,
    folder: "desk",
    holds: "ingest, signal, risk, execution, portfolio, monitor, and the port that venue adapters implement",
  },
  {
    level: 5,
    folder: "agents",
    holds: "the agent port and its guard, the strategy layer, built-in agents, the AI trader, peers",
  },
  {
    level: 6,
    folder: "desk-host",
    holds: "a desk in a run: its stages, the agents that it hosts, and the adapter that venues implement",
  },
  {
    level: 6,
    folder: "llm",
    holds: "clients of language models, and the scripted stand-in; they work outside of the kernel",
  },
  { level: 7, folder: "venues", holds: "simulated venues: order books, twins, pools, and the local exchange's broker" },
  {
    level: 8,
    folder: "connectors",
    holds: "clients of real services: Binance, Coinbase, ccxt, FIX, Databento, Ethereum",
  },
  {
    level: 9,
    folder: "world",
    holds: "the composition of a run from a scenario file: venues, population, network, faults, desks",
  },
  {
    level: 10,
    folder: "loading",
    holds: "reading scenarios and users' code, keeping that code, Python's process, the watchdog",
  },
  { level: 11, folder: "data", holds: "market data files and the user's own series: reading, checking, downloading" },
  {
    level: 11,
    folder: "results",
    holds: "a run's events, and the figures, summary, report and files that come from them",
  },
  {
    level: 12,
    folder: "runs",
    holds: "recording, replay and forks; a desk's tapes; the compliance log; what the dashboard shows",
  },
  { level: 13, folder: "backtest", holds: "backtests and their fill models, sweeps, luck, stress on candles, parity" },
  { level: 14, folder: "lab", holds: "fitting twins, training, research, contests, studies, workers behind a queue" },
  { level: 14, folder: "exchange", holds: "the local exchange's server: REST, streams and FIX" },
  {
    level: 15,
    folder: "live",
    holds: "desks, markets and watchers as processes; the link to an exchange, paper accounts, notifications, MCP",
  },
  { level: 16, folder: "dashboard", holds: "the dashboard's server, and the playback of runs" },
  { level: 17, folder: "cli", holds: "the commands, one folder for each task" },
  { level: 18, folder: "api", holds: "what the package exports, one file per module" },
];

/**
 * Layers whose own folders have an order: each of these imports only from itself and from those before it, and no file
 * stands beside them. The desk's stages come first, and then what joins several of them.
 */
export const INNER_ORDER: Readonly<Record<string, readonly string[]>> = {
  desk: [
    "model",
    "journal",
    "ingest",
    "signal",
    "risk",
    "execution",
    "portfolio",
    "order-path",
    "contingent",
    "monitor",
    "hedges",
    "shadow",
    "strategies",
  ],
};

/** Holds what tests share. It may import from every layer, and only tests and the soak import it. */
export const TESTING_FOLDER = "testing";

/** Files beside the sources that only tests load. They are free of the determinism ban list. */
export const TEST_FILE_GLOBS: readonly string[] = ["**/*.test.ts", "**/*.contract.ts", "**/*.soak.ts"];

export function isTestFile(path: string): boolean {
  return /\.(test|contract|soak)\.ts$/.test(path);
}

/** @throws {Error} when no layer has this folder. */
export function layerOf(folder: string): Layer {
  const layer = LAYERS.find((candidate) => candidate.folder === folder);
  if (layer === undefined) throw new Error(`src/${folder} is in no layer: add it to scripts/layers.ts`);
  return layer;
}

/** The folders which `folder` must not import, in the table's order. */
export function forbiddenImportsOf(folder: string): readonly Layer[] {
  const { level } = layerOf(folder);
  return LAYERS.filter((other) => other.folder !== folder && other.level >= level);
}

/** The folders beside `inner` in the layer `folder` which it must not import. */
export function laterFoldersOf(folder: string, inner: string): readonly string[] {
  const order = INNER_ORDER[folder] ?? [];
  return order.slice(order.indexOf(inner) + 1);
}

/** The layer table in Markdown, for ARCHITECTURE.md. */
export function renderLayerTable(): string {
  const rows = [
    ...LAYERS.map(({ level, folder, holds }) => `| ${level} | \`${folder}/\` | ${holds} |`),
    `| - | \`${TESTING_FOLDER}/\` | simulation harness, checkers, arbitraries, fakes; imported by tests and by \`soak/\` only |`,
  ];
  const orders = Object.entries(INNER_ORDER).map(
    ([folder, order]) =>
      `Inside \`${folder}/\` each folder imports only from those before it: ${order.map((name) => `\`${name}/\``).join(", ")}.`,
  );
  return ["| level | folder | holds |", "| --- | --- | --- |", ...rows, "", ...orders].join("\n");
}
