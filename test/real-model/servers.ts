// Real servers of language models on loopback, from the folder that `fetch.sh` has filled.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

export interface ModelServer {
  readonly baseUrl: string;
  /** Ends the server, unless it has ended. @returns all that it has logged */
  stop(): Promise<string>;
}

export const OLLAMA_MODEL = "smollm2-360m";

/** Serves SmolLM2-135M-Instruct, with a template that shows it how to call a tool. */
export async function startLlamaCpp(): Promise<ModelServer> {
  const port = await freePort();
  const files = ["--model", fetched("model.gguf"), "--chat-template-file", join(import.meta.dirname, "tools.jinja")];
  const options =
    `--jinja --host 127.0.0.1 --port ${port} --ctx-size 4096 --parallel 1 --threads 1 --flash-attn off`.split(" ");
  // This build of llama.cpp has no instructions for 16-bit floats, and would spend most of its time converting them.
  const cacheTypes = ["--cache-type-k", "f32", "--cache-type-v", "f32"];
  const args = [...options, ...cacheTypes, ...files];
  return serve(fetched("llama/bin/llama-server"), { args, port, readyLine: "server is listening" });
}

/** Serves SmolLM2-360M-Instruct as `OLLAMA_MODEL`. @param home the folder in which Ollama keeps its files */
export async function startOllama(home: string): Promise<ModelServer> {
  const port = await freePort();
  const ollama = fetched("ollama/bin/ollama");
  const env = { HOME: home, OLLAMA_HOST: `127.0.0.1:${port}`, OLLAMA_NO_CLOUD: "1", OLLAMA_FLASH_ATTENTION: "false" };
  const server = await serve(ollama, { args: ["serve"], env, port, readyLine: "Listening on" });
  try {
    await promisify(execFile)(ollama, ["create", OLLAMA_MODEL], { cwd: fetched("SmolLM2-360M-Instruct"), env });
  } catch (error) {
    await server.stop();
    throw error;
  }
  return server;
}

interface Launch {
  readonly args: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly port: number;
  /** What the server logs once it takes requests. */
  readonly readyLine: string;
}

async function serve(program: string, { args, env, port, readyLine }: Launch): Promise<ModelServer> {
  const server = spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  const closed = once(server, "close");
  const ready = Promise.withResolvers<void>();
  let log = "";
  for (const stream of [server.stdout, server.stderr]) {
    stream.setEncoding("utf8").on("data", (text: string) => {
      log += text;
      if (log.includes(readyLine)) ready.resolve();
    });
  }
  closed.then(() => ready.reject(new Error(`${program} ended: ${log}`)), ready.reject);
  await ready.promise;
  return {
    baseUrl: `http://127.0.0.1:${port}/v1`,
    async stop() {
      // After SIGKILL, Ollama would leave behind the process that holds its model.
      server.kill("SIGTERM");
      await closed;
      return log;
    },
  };
}

function fetched(path: string): string {
  const folder = process.env["TRADESWARM_TEST_MODEL"] ?? "";
  if (folder === "") throw new Error("Set TRADESWARM_TEST_MODEL to a folder that test/real-model/fetch.sh has filled.");
  return resolve(folder, path);
}

async function freePort(): Promise<number> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  return port;
}
