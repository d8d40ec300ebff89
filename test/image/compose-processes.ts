import type { ChildProcess } from "node:child_process";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { onTestFinished } from "vitest";

import { ROOT } from "../e2e/command-line.ts";
import { freePort } from "../ops/running-prometheus.ts";
import type { BuiltImage } from "./built-image.ts";

interface Service {
  readonly build?: object;
  readonly entrypoint: string[] | null;
  readonly command: string[];
  readonly environment?: Record<string, string>;
  readonly expose?: string[];
  readonly volumes?: { type: string; source: string; target: string }[];
  readonly healthcheck?: { test: string[] };
}

export interface ServiceProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<unknown>;
  stdout: string;
  stderr: string;
}

/** Runs the services of ops/compose.yaml as processes. Each exposed port becomes a free one on loopback. */
export class ComposeProcesses {
  readonly services: Readonly<Record<string, Service>>;
  readonly #image: BuiltImage;
  readonly #folder: string;
  readonly #ports = new Map<string, number>();

  /** Has Compose itself validate and resolve the file, which needs no engine. */
  constructor(image: BuiltImage, folder: string) {
    this.#image = image;
    this.#folder = folder;
    const args = ["-f", join(ROOT, "ops/compose.yaml"), "config", "--format=json"];
    const text = execFileSync("docker-compose", args, { env: { ...image.env, HOME: folder }, encoding: "utf8" });
    this.services = (JSON.parse(text) as Pick<ComposeProcesses, "services">).services;
  }

  async findPorts(): Promise<void> {
    const exposed = Object.entries(this.services).flatMap(([name, { expose = [] }]) =>
      expose.map((port) => `${name}:${port}`),
    );
    await Promise.all(exposed.map(async (address) => this.#ports.set(address, await freePort())));
  }

  /** Rewrites the addresses in a text of a service. @throws {Error} for one that no service exposes */
  onLoopback(name: string, text: string): string {
    return text
      .replaceAll(/([\w.]+):(\d{4})\b|^(\d{4})$/g, (_, host?: string, port?: string, barePort?: string) => {
        const found = this.#ports.get(`${host === undefined || host.includes(".") ? name : host}:${port ?? barePort}`);
        if (found === undefined) throw new Error(`${name}: no service exposes ${text}`);
        return host === undefined ? String(found) : `127.0.0.1:${found}`;
      })
      .replace("0.0.0.0", "127.0.0.1");
  }

  start(name: string): ServiceProcess {
    const { build, entrypoint, command } = this.services[name];
    return this.exec(name, [...(entrypoint ?? (build === undefined ? [] : this.#image.entrypoint)), ...command]);
  }

  exec(name: string, line: readonly string[]): ServiceProcess {
    const mounts = this.#mount(name);
    const local = (text: string): string =>
      this.onLoopback(name, text).replace(/(?<=^|=)\/.*/, (path) => {
        const [target, folder] = [...mounts].find(([each]) => path.startsWith(each)) ?? ["", this.#image.root];
        return folder + path.slice(target.length);
      });
    const env = { ...this.#image.env };
    for (const [key, value] of Object.entries(this.services[name].environment ?? {})) env[key] = local(value);
    const [program, ...args] = line.map(local);
    const child = spawn(program, args, { cwd: mounts.get("/data") ?? this.#folder, env });
    const started = { child, ended: once(child, "close"), stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const)
      child[stream].setEncoding("utf8").on("data", (text: string) => (started[stream] += text));
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail" && started.stderr !== "") process.stderr.write(`-- ${name}\n${started.stderr}`);
      child.kill("SIGKILL");
      await started.ended;
    });
    return started;
  }

  /** @returns the folders by their path in the container */
  #mount(name: string): Map<string, string> {
    const mounts = new Map<string, string>();
    for (const { type, source, target } of this.services[name].volumes ?? []) {
      const folder = join(this.#folder, type, basename(source));
      mkdirSync(folder, { recursive: true });
      mounts.set(target, folder);
      for (const file of type === "bind" ? readdirSync(source) : []) {
        const text = readFileSync(join(source, file), "utf8");
        const isNamed = this.services[name].command.some((arg) => arg.endsWith(`/${file}`));
        writeFileSync(join(folder, file), isNamed ? this.onLoopback(name, text) : text);
      }
    }
    return mounts;
  }
}
