import { availableParallelism } from "node:os";

import { defineConfig } from "vitest/config";

import { LongFilesFirst } from "./scripts/long-files-first.ts";
import { SlowestFiles } from "./scripts/slowest-files.ts";

const NODE_MAJOR_MIN = 24;

// The suite starts child processes with its own Node, so an older one would fail far from the cause.
if (Number(process.versions.node.split(".")[0]) < NODE_MAJOR_MIN) {
  throw new Error(
    `The tests need Node ${NODE_MAJOR_MIN} or newer, found ${process.version}: use npm test or npx vitest.`,
  );
}

const EXCLUDED = ["**/node_modules/**", "dist/**", "runs/**"];
const UNIT = ["{src,test,bench,soak,examples,scripts}/**/*.test.ts"];
// These install from a registry, which no other test may need.
const PACKAGE = ["test/package/*.test.ts"];
// This needs a language model on the machine.
const MODEL = ["test/real-model/*.test.ts"];
// These need Chromium.
const BROWSER = ["test/browser/*.test.ts"];
// These need anvil, solc or the packages of contracts/package.json.
const CHAIN = ["{src,test,bench,soak}/**/*.chain.test.ts"];
// These need servers (Redis, NATS, an S3 store), validators or network namespaces.
const FLEET = ["{src,test}/**/*.fleet.test.ts"];
// Long by nature: real processes, leases and timeouts; whole scenarios, recordings and studies. CI and the soak run them.
const SLOW = [
  "{src,test,bench,soak}/**/*.slow.test.ts",
  "test/{e2e,scenarios}/*.test.ts",
  "test/recordings/*.test.ts",
  "test/import/{binance-recordings,lobster-recording}.test.ts",
  "test/ops/prometheus.test.ts",
  "src/live/live-feed/live-feed.test.ts",
  "src/lab/studies/surveillance/study.test.ts",
];
const SOAK = ["{src,test}/**/*.soak.ts"];
// No test is about time. This only ends one that would hang, on a machine that may stand still for a minute.
const UNIT_TIMEOUT_MS = 600_000;
const POLL_TIMEOUT_MS = 120_000;
const SOAK_TIMEOUT_MS = 3_600_000;
// Property tests try the same cases each time, so that a red test is caused by a change. The soak
// runs them with other cases each time.
const PROPERTY_SEED = process.env["TRADESWARM_PROPERTY_SEED"] ?? "1";

// Tests run the shipped scenarios, and must never spend a developer's money on a model, or post to their chats.
const NO_KEYS = {
  ANTHROPIC_API_KEY: "",
  OPENAI_API_KEY: "",
  DEEPSEEK_API_KEY: "",
  GEMINI_API_KEY: "",
  OPENROUTER_API_KEY: "",
  TELEGRAM_BOT_TOKEN: "",
  SLACK_WEBHOOK_URL: "",
  DISCORD_WEBHOOK_URL: "",
};

// `.ci/run` sets this to read the counts from JSON instead of parsing what was printed for people.
const reportFile = process.env["TEST_REPORT_FILE"];

export default defineConfig(({ mode }) => ({
  test: {
    include:
      {
        soak: [...SOAK, ...UNIT],
        slow: SLOW,
        package: PACKAGE,
        model: MODEL,
        browser: BROWSER,
        chain: CHAIN,
        fleet: FLEET,
      }[mode] ?? UNIT,
    exclude: [
      ...EXCLUDED,
      ...(mode === "fleet" || mode === "soak" ? [] : FLEET),
      ...(mode === "browser" ? [] : BROWSER),
      ...(mode === "chain" || mode === "soak" ? [] : CHAIN),
      ...({ soak: [...PACKAGE, ...MODEL], slow: [], chain: [], fleet: [], package: [], model: [] }[mode] ?? [
        ...SLOW,
        ...PACKAGE,
        ...MODEL,
      ]),
    ],
    testTimeout: mode === "soak" ? SOAK_TIMEOUT_MS : UNIT_TIMEOUT_MS,
    hookTimeout: UNIT_TIMEOUT_MS,
    expect: { poll: { timeout: POLL_TIMEOUT_MS } },
    // Files share a worker, its modules and what V8 has compiled of them: nothing of ours is kept in a module's state.
    isolate: false,
    // Node loads the sources itself, as in production. Vite's runner turns each import into a getter, which slows hot
    // loops. The price: no `vi.mock`.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    restoreMocks: true,
    unstubEnvs: true,
    // One more than there are cores, because tests of real processes mostly wait for leases and timeouts.
    maxWorkers: availableParallelism() + 1,
    globalSetup: "test/global-setup.ts",
    setupFiles: ["test/compile-cache.ts", "test/property-seed.ts"],
    env: { ...NO_KEYS, ...(mode === "soak" ? { MODE: mode } : { TRADESWARM_PROPERTY_SEED: PROPERTY_SEED }) },
    sequence: { sequencer: LongFilesFirst },
    reporters:
      reportFile === undefined
        ? ["default", new SlowestFiles()]
        : ["default", new SlowestFiles(), ["json", { outputFile: reportFile }]],
    passWithNoTests: mode === "soak",
  },
}));
