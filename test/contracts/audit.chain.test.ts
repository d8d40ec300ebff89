import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";

import { auditContracts } from "../../src/chain/audit/audit.ts";
import { contractPackageFile, CONTRACTS_DIRECTORY } from "../../src/chain/local/contract-packages.ts";
import { scratchFolder } from "../import/scratch-folder.ts";
import { describeWithPrograms } from "../programs.ts";

const scratch = scratchFolder();

function project(name: string, files: Record<string, string>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(scratch, name, path)), { recursive: true });
    writeFileSync(join(scratch, name, path), text);
  }
  return join(scratch, name);
}

test.each([
  ["Reentrancy.sol", /^0\.8\.\d+$/, []],
  ["Access.sol", /^0\.8\.\d+$/, []],
  ["Emptied.sol", /^0\.8\.\d+$/, []],
  ["Old.sol", /old syntax rewritten/, []],
  ["Old.sol", /^0\.4\.25$/, [contractPackageFile("solc-0.4.25")]],
])("%s has exactly the findings that its comments name, with solc %s", async (name, compiler, compilers) => {
  const path = join(import.meta.dirname, "cases", name);
  const marked = readFileSync(path, "utf8")
    .split("\n")
    .flatMap((text, index) => {
      const mark = /\/\/ ((?:high|medium|low) \S+)$/.exec(text);
      return mark === null ? [] : [`${index + 1} ${mark[1]}`];
    });
  const { findings, audited, notAudited } = await auditContracts([path], { compilers });
  expect(notAudited).toEqual([]);
  expect(audited[0].compiler).toMatch(compiler);
  expect(
    findings.toSorted((a, b) => a.line - b.line).map(({ line, severity, rule }) => `${line} ${severity} ${rule}`),
  ).toEqual(marked);
});

test("OpenZeppelin's sources have no high finding", async () => {
  const { findings, audited, notAudited } = await auditContracts([
    join(CONTRACTS_DIRECTORY, "../node_modules/@openzeppelin/contracts"),
  ]);
  expect(audited.length).toBeGreaterThan(200);
  expect([...notAudited, ...findings.filter(({ severity }) => severity === "high")]).toEqual([]);
});

test("our settlement contract is flagged once its locks are removed", async () => {
  const text = readFileSync(join(CONTRACTS_DIRECTORY, "Settlement.sol"), "utf8").replaceAll(/ nonReentrant\b/g, "");
  const remappings = [`@openzeppelin/=${CONTRACTS_DIRECTORY}/../node_modules/@openzeppelin/`];
  const { findings } = await auditContracts([project("unlocked", { "Settlement.sol": text })], { remappings });
  expect(findings.map(({ reason }) => reason)).toEqual([expect.stringMatching(/^deposit\(\) .* counts twice/)]);
});

test("an abstract base is judged with its heir, even if that needs another compilation", async () => {
  const { findings, audited } = await auditContracts([
    project("two versions", {
      "Base.sol":
        "abstract contract Base { function refund(address payable to) external { to.transfer(address(this).balance); } receive() external payable {} }",
      "Router.sol": `pragma solidity =0.6.12; import "./Base.sol"; contract Router is Base {
        function multicall(bytes calldata data) external { (bool ok,) = address(this).delegatecall(data); require(ok && now > 0); } }`,
    }),
  ]);
  expect(new Set(audited.map(({ compiler }) => compiler)).size).toBe(2);
  expect(findings.map(({ severity }) => severity)).toEqual(["medium"]);
});

test("imports resolve as in Foundry and Hardhat, and dependencies and tests are skipped", async () => {
  const { audited, notAudited, skipped } = await auditContracts([
    project("my prøject", {
      "foundry.toml": '[profile.default]\nremappings = [\n  "@a/=lib/first/code/",\n]',
      "remappings.txt": "@b/=lib/second/\r\n",
      "src/Main.sol": `import "@a/A.sol"; import {B} from '@b/B.sol'; import "third/C.sol"; import "@npm/d/D.sol";
        import "src/lib/E.sol"; // import "commented/out.sol";
        contract Main is A, B, C, D, E { string note = "import 'nothing.sol';"; }`,
      "src/lib/E.sol": 'import "./E.sol" as Cycle; contract E {}',
      "lib/first/code/A.sol": "contract A {}",
      "lib/second/B.sol": "contract B {}",
      "lib/third/src/C.sol": "contract C {}",
      "node_modules/@npm/d/D.sol": "contract D {}",
      "test/Main.t.sol": "not Solidity",
    }),
  ]);
  expect(notAudited).toEqual([]);
  expect(audited.map(({ file }) => basename(file))).toEqual(["Main.sol", "E.sol"]);
  expect(skipped.map((path) => basename(path))).toEqual(["lib", "test"]);
});

test("each file that cannot be audited is named with its reason, and the rest are audited", async () => {
  const steps = Array.from({ length: 17 }, (_, i) => `function f${i}() private { f${i + 1}(); f${i + 1}(); }`);
  const { audited, notAudited } = await auditContracts([
    project("broken", {
      "Fine.sol": "contract Fine {}",
      "Huge.sol": `contract Huge { function go() external { f0(); } ${steps.join("")} function f17() private {} }`,
      "Missing.sol": 'import "@gone/X.sol";',
      "Old.sol": "pragma solidity ^0.4.0; contract Old { function f() { var x = 1; } }",
      "Typo.sol": "contract Typo {\n  uint x\n}",
    }),
  ]);
  expect(audited.map(({ file }) => basename(file))).toEqual(["Fine.sol"]);
  expect(notAudited.map(({ file, reason }) => `${basename(file)} ${reason}`).sort()).toEqual([
    expect.stringMatching(/^Huge.sol .*too many to follow/),
    expect.stringMatching(/^Missing.sol .*"@gone\/X.sol" was not found/),
    expect.stringMatching(/^Old.sol .*npm install solc-0.4.26@npm:solc@0.4.26/),
    expect.stringMatching(/^Typo.sol .*Typo.sol:3: Expected ';'/),
  ]);
});

describeWithPrograms({ slither: "pip install slither-analyzer" }, "with Slither", () => {
  test("its findings stand beside ours, at the user's own lines", async () => {
    const text = `pragma solidity 0.8.20;
      contract Dice { // Würfel
        function roll() external view returns (uint256) { return block.timestamp % 6; }
      }`;
    const { findings, notAudited, slither } = await auditContracts([project("my dice", { "Dice.sol": text })], {
      slither: true,
    });
    expect([slither, notAudited]).toEqual(["ran", []]);
    expect(findings).toMatchObject([{ line: 3, rule: "slither:weak-prng", severity: "high" }]);
  });
});
