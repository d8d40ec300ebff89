import { enableCompileCache, flushCompileCache } from "node:module";

import { afterAll } from "vitest";

// Workers and the processes that tests start share one cache, so each source has its types stripped once. Node writes
// the cache only on a normal exit, which workers and killed desks never reach.
enableCompileCache();
afterAll(() => flushCompileCache());
