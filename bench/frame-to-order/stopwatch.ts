// Preloaded into a client: the CPU time from a socket's read of the signal to the write of the order that answers it.
import { appendFileSync } from "node:fs";
import { Socket } from "node:net";

type Method = (this: Socket, data: unknown, ...rest: unknown[]) => unknown;

const { STOPWATCH_FILE: file = "", STOPWATCH_SIGNAL: signal = "" } = process.env;
const methods = Socket.prototype as unknown as Record<"push" | "_write" | "_writev", Method>;
let began: readonly number[] | undefined;

/** Of the whole process and of this thread, in microseconds. The first call makes Linux bring the second up to date. */
function cpuTimes(): number[] {
  return [process.cpuUsage(), process.threadCpuUsage()].map(({ user, system }) => user + system);
}

function before(name: keyof typeof methods, look: (data: unknown) => void): void {
  const method = methods[name];
  methods[name] = function (data, ...rest) {
    look(data);
    return method.call(this, data, ...rest);
  };
}

function onWrite(data: unknown): void {
  const start = began;
  if (start === undefined || !String(data).startsWith("POST /fapi/v1/order")) return;
  const spent = cpuTimes().map((time, place) => time - start[place]);
  began = undefined;
  setTimeout(() => appendFileSync(file, `${spent.join(",")}\n`), 10);
}

before("push", (data) => {
  if (Buffer.isBuffer(data) && data.includes(signal)) began = cpuTimes();
});
before("_write", onWrite);
before("_writev", (parts) => onWrite((parts as { chunk: unknown }[])[0].chunk));
