import { randomBytes } from "node:crypto";
import { readdirSync, rmSync, renameSync } from "node:fs";
import { connect, createServer } from "node:net";
import type { Server, Socket } from "node:net";
import { relative, dirname, join } from "node:path";
import { mismatches } from "../../core/expectation.ts";
import { UserError } from "../../core/errors.ts";
import type { DeskFolder } from "../desk/desk-folder.ts";
import { isAlive, readHeartbeat } from "../desk/heartbeat.ts";
import type { ControlAnswer, ControlRequest, TimedRequest } from "./control-requests.ts";
import { timedRequest } from "./control-requests.ts";
import { RateWindow } from "../../core/rate-window.ts";
import { hasLostFolder } from "../desk/folder-owner.ts";

const FILE = /^control-(\d+)\.sock$/;
/** The operating system takes no longer name for a socket. */
const PATH_BYTES_MAX = 103;
const LINE_BYTES_MAX = 4096;
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;
const CONNECTIONS_MAX = 256;
const CONNECTION_MS_MAX = 10_000;
export const REQUESTS_PER_SECOND_MAX = 500;

/** Answers people's requests to a running desk, over a socket in its folder that only its owner may open. */
export function listenForControl(
  folder: DeskFolder,
  answer: (request: ControlRequest) => ControlAnswer,
): Promise<Server> {
  const path = pathOf(folder, process.pid);
  for (const name of readdirSync(folder.path)) {
    const [, pid] = FILE.exec(name) ?? [];
    if (pid !== undefined && (Number(pid) === process.pid || !isAlive(Number(pid))))
      rmSync(folder.file(name), { force: true, recursive: true });
  }
  const rate = new RateWindow({ eventsMax: REQUESTS_PER_SECOND_MAX });
  const answerLine = (text: string): ControlAnswer => {
    const read = readRequest(text);
    if (typeof read === "string") return { problem: `that is no request: ${read}` };
    // A kill is never too late or too frequent.
    if (read.request.ask === "kill") return answer(read.request);
    if (!rate.admits(performance.now()))
      return { problem: `the desk answers at most ${REQUESTS_PER_SECOND_MAX} requests a second` };
    return Date.now() > read.untilMs ? { problem: "nobody waits any more" } : answer(read.request);
  };
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      socket.on("error", () => socket.destroy());
      socket.unref();
      const deadline = setTimeout(() => socket.destroy(), CONNECTION_MS_MAX).unref();
      socket.on("close", () => clearTimeout(deadline));
      void readLine(socket, LINE_BYTES_MAX).then((text) =>
        socket.end(`${JSON.stringify(answerLine(text))}\n`, () => socket.destroy()),
      );
    });
    server.maxConnections = CONNECTIONS_MAX;
    server.once("error", (error) => reject(new UserError(`cannot listen at ${path}: ${error.message}`)));
    // Node removes the name that it listened at, by then perhaps that of a successor with the same pid in another container.
    const draft = join(dirname(path), `.${randomBytes(4).toString("hex")}.sock`);
    server.listen(draft, () => {
      renameSync(draft, path);
      server.once("close", () => hasLostFolder(folder) || rmSync(path, { force: true }));
      resolve(server);
    });
  });
}

/** @returns the request, or what is wrong with the line */
function readRequest(text: string): TimedRequest | string {
  if (Buffer.byteLength(text) > LINE_BYTES_MAX) return `expected at most ${LINE_BYTES_MAX} bytes, found more`;
  const value = parse(text);
  if (value === undefined) return `expected a line of JSON, found ${JSON.stringify(text.slice(0, 40))}`;
  const read = timedRequest.safeParse(value);
  return read.success ? read.data : mismatches(timedRequest, value, "the line");
}

/** Why a desk did not answer: no process is listening, or the process hangs. */
export type Silence = "absent" | "hangs";

/** Asks a running desk. */
export async function requestDesk(
  folder: DeskFolder,
  request: ControlRequest,
  { patienceMs }: { readonly patienceMs: number },
): Promise<ControlAnswer | Silence> {
  const pid = readHeartbeat(folder)?.pid;
  const socket = pid === undefined ? undefined : await reach(pathOf(folder, pid));
  if (socket === undefined) return "absent";
  const timeout = setTimeout(() => socket.destroy(), patienceMs);
  socket.write(`${JSON.stringify({ untilMs: Date.now() + patienceMs, request })}\n`);
  const answer = parse(await readLine(socket, ANSWER_BYTES_MAX));
  clearTimeout(timeout);
  socket.destroy();
  return answer === undefined ? "hangs" : (answer as ControlAnswer);
}

function reach(path: string): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect(path);
    socket.once("connect", () => resolve(socket));
    socket.on("error", () => resolve(undefined));
  });
}

/** A line, truncated if the peer disconnected or exceeded the limit. */
function readLine(socket: Socket, bytesMax: number): Promise<string> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const finish = (): void => {
      socket.off("data", take).off("close", finish);
      resolve(Buffer.concat(chunks).toString());
    };
    const take = (chunk: Buffer): void => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (chunk.includes(10) || bytes > bytesMax) finish();
    };
    socket.on("data", take).on("close", finish);
  });
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** @throws {UserError} where the folder lies too deep */
function pathOf(folder: DeskFolder, pid: number): string {
  // Each process has its own, because one that is replaced takes its socket's name away when it ends.
  const path = folder.file(`control-${pid}.sock`);
  const shorter = relative(process.cwd(), path);
  const found = shorter.length < path.length ? shorter : path;
  if (Buffer.byteLength(found) <= PATH_BYTES_MAX) return found;
  throw new UserError(`${path}: expected a path of at most ${PATH_BYTES_MAX} bytes, since a socket stands there`);
}
