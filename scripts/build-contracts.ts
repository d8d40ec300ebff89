import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";

// Compiles contracts/ into TypeScript modules, so that deploying them needs no compiler.

const ROOT = join(import.meta.dirname, "..");
const MODULES: Readonly<Record<string, string>> = {
  "contracts/HashTimeLock.sol": "src/chain/compiled/hash-time-lock.ts",
  "contracts/Settlement.sol": "src/chain/compiled/settlement.ts",
  "contracts/TestToken.sol": "src/chain/compiled/test-token.ts",
  "contracts/test/OddToken.sol": "src/testing/compiled/odd-token.ts",
};
/** As in contracts/foundry.toml. Without metadata, editing a comment changes no code hash. */
const SETTINGS = {
  evmVersion: "cancun",
  viaIR: true,
  optimizer: { enabled: true, runs: 10_000 },
  metadata: { appendCBOR: false },
};

interface Compiled {
  readonly abi: readonly object[];
  readonly evm: { readonly bytecode: { readonly object: string } };
}

/** The text of each generated module, by its absolute path. */
export function compiledModules(): Map<string, string> {
  const solc = createRequire(import.meta.url)("solc") as { compile(input: string, callbacks: object): string };
  const paths = Object.keys(MODULES);
  const outputSelection = Object.fromEntries(paths.map((path) => [path, { "*": ["abi", "evm.bytecode.object"] }]));
  const sources = Object.fromEntries(paths.map((path) => [path, { content: read(path) }]));
  const input = JSON.stringify({ language: "Solidity", sources, settings: { ...SETTINGS, outputSelection } });
  const output = JSON.parse(solc.compile(input, { import: (path: string) => ({ contents: read(path) }) })) as {
    errors?: { severity: string; formattedMessage: string }[];
    contracts: Record<string, Record<string, Compiled>>;
  };
  const errors = output.errors?.filter(({ severity }) => severity === "error") ?? [];
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join("\n"));
  return new Map(paths.map((path) => [join(ROOT, MODULES[path]), moduleText(path, output.contracts[path])]));
}

function read(path: string): string {
  return readFileSync(join(ROOT, path.startsWith("@") ? "node_modules" : "", path), "utf8");
}

function moduleText(path: string, contracts: Record<string, Compiled>): string {
  const name = basename(path, ".sol");
  const { abi, evm } = contracts[name];
  const items = abi.map((item) =>
    JSON.stringify(item, (key, value: unknown) => (key === "internalType" ? undefined : value)),
  );
  return `// Generated from ${path} by scripts/build-contracts.ts.
export const ${name.replaceAll(/\B[A-Z]/g, "_$&").toUpperCase()} = {
  abi: [
    ${items.join(",\n    ")}
  ],
  bytecode: "0x${evm.bytecode.object}" as \`0x\${string}\`,
} as const;
`;
}

if (import.meta.main) {
  for (const [path, text] of compiledModules()) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
