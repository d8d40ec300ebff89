import * as fc from "fast-check";

// vitest.config.ts says when there is one. Where a property fails without, fast-check prints the seed to set.
const seed = process.env["TRADESWARM_PROPERTY_SEED"];
fc.configureGlobal({
  // A list that may have 80 steps is to have them: without this none has more than about ten.
  defaultSizeToMaxWhenMaxSpecified: true,
  ...(seed === undefined ? {} : { seed: Number(seed) }),
});
