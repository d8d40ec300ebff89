// Node runs this first in each thread that inherits a test worker's options. Such a thread loads the sources anew, and a
// sweep gives its threads no compile cache if the strategy's file has state.
import { enableCompileCache, registerHooks } from "node:module";
import { isMainThread } from "node:worker_threads";

if (!isMainThread) {
  enableCompileCache();
  const { resolveOwnModule } = await import("../src/cli/own-modules.ts");
  registerHooks({ resolve: resolveOwnModule });
}
