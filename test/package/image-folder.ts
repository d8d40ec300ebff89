import { execSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { userInfo } from "node:os";
import { basename, delimiter, dirname, join } from "node:path";

import { ROOT } from "../e2e/command-line.ts";

export interface ImageFolder {
  /** Stands for the image's `/`. */
  readonly root: string;
  readonly env: Readonly<Record<string, string>>;
  readonly entrypoint: readonly string[];
}

/** Performs the steps of ops/Dockerfile in a folder for each stage, with this machine in place of the base image. */
export function buildImageFolder(folder: string): ImageFolder {
  const text = readFileSync(join(ROOT, "ops/Dockerfile"), "utf8").replaceAll("\\\n", "");
  const env: Record<string, string> = {};
  const { uid, gid } = userInfo();
  let [root, cwd] = [folder, folder];
  let entrypoint: string[] = [];
  for (const [, instruction, rest] of text.matchAll(/^(\w+) (.*)/gm)) {
    const words = rest.split(" ");
    if (instruction === "FROM") {
      root = join(folder, words.at(2) ?? "image");
      const bin = join(root, "usr/local/bin");
      mkdirSync(bin, { recursive: true });
      const { PATH } = process.env;
      env["PATH"] = [bin, dirname(process.execPath), PATH].join(delimiter);
    } else if (instruction === "WORKDIR") {
      cwd = join(root, rest);
      mkdirSync(cwd, { recursive: true });
    } else if (instruction === "COPY") {
      const stage = /^--from=(\w+)/.exec(rest)?.[1];
      const target = words.at(-1) ?? "";
      for (const source of words.slice(stage === undefined ? 0 : 1, -1)) {
        const to = join(cwd, target, target.endsWith("/") ? basename(source) : "");
        if (stage === undefined) cpSync(join(ROOT, source), to, { recursive: true });
        else renameSync(join(folder, stage, source), to);
      }
    } else if (instruction === "RUN") {
      const command = rest.replaceAll(" /", ` "${root}"/`).replace(/-o \d+ -g \d+/, `-o ${uid} -g ${gid}`);
      execSync(command, { cwd, env: { ...process.env, NODE_ENV: undefined, ...env }, stdio: "pipe" });
    } else if (instruction === "ENV") env[rest.split("=")[0]] = rest.split("=")[1];
    else if (instruction === "ENTRYPOINT") entrypoint = JSON.parse(rest) as string[];
    else if (instruction !== "USER") throw new Error(`cannot perform ${instruction}`);
  }
  return { root, env, entrypoint };
}
