import { exec } from "node:child_process";
import { delimiter } from "node:path";
import { promisify } from "node:util";

import { expect } from "vitest";

import { Workplace } from "../e2e/command-line.ts";

/** Runs a line in a place, with that place's variables. @throws {Error} with all output, if the line fails */
export type Shell = (place: Workplace, line: string) => Promise<{ stdout: string; stderr: string }>;

/** Installs Node 20, for a newcomer's shell: it is first on the path, and nothing of this checkout or its npm is left. */
export async function node20Shell(): Promise<Shell> {
  const home = new Workplace();
  await promisify(exec)("npm install --prefix . --no-audit --prefer-offline node@20", { cwd: home.path });
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => !folder.includes("node_modules"));
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(?:npm_|NODE_|TRADESWARM_|TEST_|VITEST)/.test(name) || name === "NODE_EXTRA_CA_CERTS",
  );
  const env = {
    ...Object.fromEntries(inherited),
    PATH: [home.file("node_modules/node/bin"), ...folders].join(delimiter),
  };
  const shell: Shell = (place, line) => promisify(exec)(line, { cwd: place.path, env: { ...env, ...place.env } });
  expect((await shell(home, "node --version")).stdout).toMatch(/^v20\./);
  return shell;
}
