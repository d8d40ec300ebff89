// Node runs this first in a test worker, and in each thread that inherits its options. Each loads the program anew, and a
// sweep gives its threads no compile cache if the strategy's file has state.
import { enableCompileCache, registerHooks } from "node:module";
import { isMainThread } from "node:worker_threads";

enableCompileCache();
const { resolveOwnModule } = await import("../src/cli/own-modules.ts");
const { isBundleFresh } = await import("./fresh-bundle.ts");
const SWEEP_SOURCE = new URL("../src/backtest/sweep/sweep-worker.ts", import.meta.url).href;
const SWEEP_BUNDLE = new URL("../dist/backtest/sweep/sweep-worker.js", import.meta.url).href;

registerHooks({
  // Like a command, a sweep's thread runs the bundle while that matches the sources.
  resolve: (specifier, context, next) =>
    !isMainThread && specifier === SWEEP_SOURCE && isBundleFresh()
      ? next(SWEEP_BUNDLE, context)
      : resolveOwnModule(specifier, context, next),
});
