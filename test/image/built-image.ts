import { mkdirSync, readFileSync, readlinkSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

import { ROOT } from "../e2e/command-line.ts";
import { outputOf, writeStandInBase } from "./stand-in-base.ts";

const DOCKERFILE = join(ROOT, "ops/Dockerfile");
const BASE_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const NAME = "tradeswarm";

export interface BuiltImage {
  /** The major version of Node that the base image's tag names. */
  readonly nodeMajor: number;
  /** The image's `/`, as a folder of this machine. */
  readonly root: string;
  readonly entrypoint: readonly string[];
  /** The image's variables, with a `PATH` by which this machine runs the entrypoint out of `root`. */
  readonly env: Readonly<Record<string, string>>;
  /** Runs a program inside the image, with its user, folder and variables. @returns its stdout @throws if it fails */
  readonly run: (...line: readonly string[]) => string;
}

/** Builds ops/Dockerfile with buildah, which needs root but no engine. All of its storage is in `folder`. */
export function buildImage(folder: string): BuiltImage {
  const storage = ["--root", join(folder, "storage"), "--runroot", join(folder, "state"), "--storage-driver", "vfs"];
  const buildah = (...args: readonly string[]): string => outputOf("buildah", ...storage, ...args);
  const found = /^FROM (node:(\d+)-(\w+)-slim)\b/m.exec(readFileSync(DOCKERFILE, "utf8"));
  if (found === null) throw new Error("there is a stand-in only for a slim image of Node");
  const [, base, nodeMajor, release] = found;

  const empty = buildah("from", "scratch");
  writeStandInBase(buildah("mount", empty), release);
  buildah("config", "--env", `PATH=${BASE_PATH}`, empty);
  buildah("commit", "--rm", empty, base);
  buildah("bud", "--isolation", "chroot", "--pull-never", "--file", DOCKERFILE, "--tag", NAME, ROOT);

  const container = buildah("from", "--pull-never", NAME);
  const root = buildah("mount", container);
  const inspected = JSON.parse(buildah("inspect", "--type", "image", NAME)) as {
    OCIv1: { config: { Env: string[]; Entrypoint: string[] } };
  };
  const { Env, Entrypoint: entrypoint } = inspected.OCIv1.config;
  // The image's own link is absolute, so it leads nowhere from outside.
  const bin = join(folder, "bin");
  mkdirSync(bin);
  symlinkSync(join(root, readlinkSync(join(root, "usr/local/bin", entrypoint[0]))), join(bin, entrypoint[0]));
  const PATH = [bin, dirname(process.execPath), process.env["PATH"]].join(delimiter);
  return {
    nodeMajor: Number(nodeMajor),
    root,
    entrypoint,
    env: { ...Object.fromEntries(Env.map((line) => line.split("=") as [string, string])), PATH },
    run: (...line) => buildah("run", "--isolation", "chroot", container, "--", ...line),
  };
}
