import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

import { UserError } from "../../core/errors.ts";
import { type Install, installInTurn, isWhole } from "./install-in-turn.ts";

/** Our Solidity sources, and the manifest of the third-party contracts. */
export const CONTRACTS_DIRECTORY = fileURLToPath(new URL("../../../contracts", import.meta.url));

export type UniswapPackage = `v${2 | 3}-${"core" | "periphery"}`;

/** The contracts that a local chain deploys or checks. */
const DEPLOYED: readonly (readonly [UniswapPackage, names: readonly string[]])[] = [
  ["v2-core", ["UniswapV2Factory", "UniswapV2Pair"]],
  ["v2-periphery", ["UniswapV2Router02", "WETH9"]],
  ["v3-core", ["UniswapV3Factory", "UniswapV3Pool"]],
  ["v3-periphery", ["NonfungiblePositionManager", "SwapRouter", "lens/QuoterV2"]],
];

export const CONTRACTS_INSTALL: Install = {
  folder: CONTRACTS_DIRECTORY,
  // npm packs no .npmrc, so its settings are repeated here.
  npmWords: "ci --omit=dev --ignore-scripts --legacy-peer-deps --prefix .",
  files: DEPLOYED.flatMap(([from, names]) => names.map((name) => artifactSpecifier(from, name))),
};

/** Where a compiled contract of Uniswap's lies, for `contractPackageFile`. */
export function artifactSpecifier(from: UniswapPackage, name: string): string {
  const file = from.startsWith("v2") ? `build/${name}` : `artifacts/contracts/${name}.sol/${name.split("/").at(-1)}`;
  return `@uniswap/${from}/${file}.json`;
}

/**
 * The path of a file in one of the packages of `contracts/package.json`: `@uniswap/v2-core/build/UniswapV2Pair.json`.
 *
 * @throws {UserError} if the packages are not installed
 */
export function contractPackageFile(specifier: string): string {
  const path = join(CONTRACTS_DIRECTORY, "node_modules", specifier);
  if (existsSync(path)) return path;
  throw new UserError(
    `${specifier} is not installed: npm ci --ignore-scripts --legacy-peer-deps --prefix ${CONTRACTS_DIRECTORY}`,
  );
}

/** Installs the third-party contracts unless all are there. Processes take turns at it. `announce` is called first. */
export function installContractPackages(announce: (message: string) => void): void {
  if (isWhole(CONTRACTS_INSTALL)) return;
  announce(`installing Uniswap's contracts (GPL) into ${CONTRACTS_DIRECTORY}`);
  const complaint = installInTurn(CONTRACTS_INSTALL);
  if (complaint !== undefined) throw new UserError(`npm ci failed in ${CONTRACTS_DIRECTORY}:\n${complaint}`);
}
