import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

import { compileContracts, compiledModules } from "../../scripts/build-contracts.ts";
import { HASH_TIME_LOCK } from "../../src/chain/compiled/hash-time-lock.ts";
import { SETTLEMENT } from "../../src/chain/compiled/settlement.ts";
import { SHARE_ROUTER } from "../../src/chain/compiled/share-router.ts";
import { contractPackageFile, CONTRACTS_DIRECTORY } from "../../src/chain/local/contract-packages.ts";
import { uniswapArtifact } from "../../src/chain/local/deploy-uniswap.ts";
import { ODD_TOKEN } from "../../src/testing/compiled/odd-token.ts";
import { extent } from "../../src/testing/extent.ts";
import { scratchFolder } from "../import/scratch-folder.ts";

const scratch = scratchFolder();

/** Runs contracts/test on the shipped bytecode, or on what `code` puts in its place. @returns each test's status */
function forge(code: Record<string, string>, ...flags: string[]): Record<string, string> {
  // forge would replay a counterexample from an earlier run.
  const failures = mkdtempSync(join(scratch, "forge-"));
  const seed = extent({ suite: ["--fuzz-seed=1"], soak: [] });
  const { stdout, stderr } = spawnSync(contractPackageFile(".bin/forge"), ["test", "--json", ...seed, ...flags], {
    cwd: CONTRACTS_DIRECTORY,
    encoding: "utf8",
    maxBuffer: Infinity,
    env: {
      ...process.env,
      FOUNDRY_FUZZ_FAILURE_PERSIST_DIR: failures,
      FOUNDRY_INVARIANT_FAILURE_PERSIST_DIR: failures,
      Settlement: SETTLEMENT.bytecode,
      HashTimeLock: HASH_TIME_LOCK.bytecode,
      ShareRouter: SHARE_ROUTER.bytecode,
      UniswapV2Factory: uniswapArtifact("v2-core", "UniswapV2Factory").bytecode,
      OddToken: ODD_TOKEN.bytecode,
      ...code,
    },
  });
  expect(stdout, stderr).toMatch(/^\{/);
  const suites = JSON.parse(stdout) as Record<string, { test_results: Record<string, { status: string }> }>;
  return Object.fromEntries(
    Object.entries(suites).flatMap(([suite, { test_results }]) =>
      Object.entries(test_results).map(([name, { status }]) => [`${suite}.${name}`, status]),
    ),
  );
}

test("the shipped bytecode is what `npm run build:contracts` writes", () => {
  const stale = [...compiledModules()].filter(([path, text]) => readFileSync(path, "utf8") !== text);
  expect(stale.map(([path]) => path)).toEqual([]);
});

test("the unit, fuzz and invariant tests pass", () => {
  const results = Object.entries(forge({}));
  expect(results.filter(([, status]) => status !== "Success")).toEqual([]);
  expect(results.length).toBeGreaterThanOrEqual(37);
});

const PLANTED_BUGS = [
  ["Settlement", "+= received", "+= amount", "invariant"],
  ["Settlement", "amount) external nonReentrant", "amount) external", "CannotReenter"],
  ["Settlement", "view nonReentrantView", "view", "CannotReenter"],
  ["Settlement", ".safeTransfer(", ".transfer(", "oddTokens"],
  ["Settlement", "external onlyOwner", "external", "onlyTheOwner"],
  ["Settlement", "msg.sender != solver", "false", "onlyTheOwner"],
  ["Settlement", "nextBatch = batch + 1", "nextBatch = batch", "netsSettleOnce"],
  ["Settlement", "trader <= previous", "trader < previous", "aNetCountsOnce"],
  ["Settlement", "surplus[i] < 0", "surplus[i] < -1", "CreatesNoTokens"],
  ["Settlement", "block.timestamp > deadline", "false", "signaturesExpire"],
  ["Settlement", "signer != _trader(fill) || ", "", "anAlteredOrder"],
  ["Settlement", " || signer == address(0)", "", "AddressZero"],
  ["Settlement", "? PARTLY_FILLED : CLOSED", "? PARTLY_FILLED : 0", "anOrderSettlesOnce"],
  ["Settlement", "filled += _filled", "filled |= _filled", "partialFills"],
  ["Settlement", "? 0 : 128", "? 128 : 0", "PriceAndSize"],
  ["Settlement", "balance < amount", "false", "BelowZero"],
  ["HashTimeLock", "_statuses[id] != from", "false", "invariant"],
  ["HashTimeLock", "timestamp >= terms.deadline", "timestamp > terms.deadline", "fromTheDeadline"],
  ["HashTimeLock", "safeTransfer(terms.receiver", "safeTransfer(msg.sender", "PaysTheReceiver"],
  ["HashTimeLock", "sha256(abi.encode(secret)) != terms.hashlock", "false", "onlyTheSecret"],
  ["ShareRouter", "root > lastRoot", "false", "invariant"],
  ["ShareRouter", "cost + deposit > mostIn", "cost > mostIn", "aPurchaseKeeps"],
  ["ShareRouter", "redeemed + proceeds < leastOut", "false", "aSaleKeeps"],
  ["ShareRouter", "pair.sync();", "", "aRoundTrip"],
];

test.each(PLANTED_BUGS.filter((_, index) => index % extent({ suite: 4, soak: 1 }) === 0))(
  "a bug planted in %s is found: %j becomes %j",
  (name, sound, broken, finder) => {
    const source = readFileSync(join(CONTRACTS_DIRECTORY, `${name}.sol`), "utf8");
    expect(source).toContain(sound);
    // The router has too many variables for the faster pipeline.
    const settings = name === "ShareRouter" ? { viaIR: true, optimizer: { enabled: true } } : {};
    const { evm } = compileContracts(new Map([[name, source.replace(sound, broken)]]), settings)[name][name];
    const results = forge({ [name]: `0x${evm.bytecode.object}` }, `--match-contract=${name}`, `--match-test=${finder}`);
    expect(Object.entries(results)).toEqual([[expect.stringContaining(finder), "Failure"]]);
  },
);
