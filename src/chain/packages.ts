import { withOptionalPackages } from "../store/optional-package.ts";

/** The optional packages behind `src/chain`, as `npm install` takes them. */
export const VIEM = "viem@2.58.24";
export const ANVIL = "@foundry-rs/anvil@1.7.1";
export const SOLC = "solc@0.8.39";

/** Loads code that talks to a chain. Files that import viem must be reached through such a call. */
export function withChainPackages<T>(purpose: string, load: () => Promise<T>): Promise<T> {
  return withOptionalPackages(purpose, [VIEM, ANVIL], load);
}
