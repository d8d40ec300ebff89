// With `node --import` of this file, a program or a test outside of any npm project can import `tradeswarm/…`.
import { registerHooks } from "node:module";

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier, specifier.startsWith("tradeswarm/") ? { ...context, parentURL: import.meta.url } : context),
});
