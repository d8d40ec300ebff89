import { THOROUGH_ONLY } from "./thorough-only.ts";

/** Which test files each mode of the test runner takes, as patterns from the root of the project. */
export interface Suite {
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

const FOREIGN = ["**/node_modules/**", "dist/**", "runs/**"];
const TESTS = ["{src,test,bench,soak,examples,scripts}/**/*.test.ts"];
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
// Long by nature: real processes, leases and timeouts; whole scenarios, recordings and studies.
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

const NOT_UNIT = [...FOREIGN, ...SLOW, ...PACKAGE, ...MODEL, ...BROWSER, ...CHAIN, ...FLEET];

export const SUITES = {
  unit: { include: TESTS, exclude: NOT_UNIT },
  quick: { include: TESTS, exclude: [...NOT_UNIT, ...THOROUGH_ONLY] },
  slow: { include: SLOW, exclude: [...FOREIGN, ...BROWSER, ...CHAIN, ...FLEET] },
  package: { include: PACKAGE, exclude: FOREIGN },
  model: { include: MODEL, exclude: FOREIGN },
  browser: { include: BROWSER, exclude: FOREIGN },
  chain: { include: CHAIN, exclude: FOREIGN },
  fleet: { include: FLEET, exclude: FOREIGN },
  soak: { include: [...SOAK, ...TESTS], exclude: [...FOREIGN, ...PACKAGE, ...MODEL, ...BROWSER] },
} as const satisfies Record<string, Suite>;
