// For `--import`: changes the program's text as it is loaded, from the sources or from the bundle.
import { registerHooks } from "node:module";
import vm from "node:vm";

/** @param {(code: string) => string} change */
export function replaceCode(change) {
  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context);
      if (!url.endsWith(".ts") || !(loaded.source instanceof Buffer)) return loaded;
      return { ...loaded, source: change(loaded.source.toString()) };
    },
  });
  // The changed code must not reach the cache of other tests.
  process.env["NODE_DISABLE_COMPILE_CACHE"] = "1";
  vm.Script = class extends vm.Script {
    /** @param {string} code @param {vm.ScriptOptions} options */
    constructor(code, options) {
      super(change(code), options);
    }
  };
}
