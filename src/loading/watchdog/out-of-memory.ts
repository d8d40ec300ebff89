// What to say when a backtest or a sweep has run out of memory.
import { plural } from "../../core/figure-text.ts";
import { heapBytesOf, type JobSize, PROGRAM_BYTES } from "./job-size.ts";

const MIB = 2 ** 20;
/** The estimate of a job's heap is rough, so this share of what the program leaves is enough to explain a full heap. */
const EXPLAINING_SHARE = 0.6;
const HEAP_FLAG = /--max[-_]old[-_]space[-_]size=(\d+)/g;

/** The limit that the user has given Node. It holds for each thread, whatever the thread was started with. */
export function givenHeapBytes(): number | undefined {
  const flags = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].join(" ");
  const mebibytes = Number([...flags.matchAll(HEAP_FLAG)].at(-1)?.[1]);
  return mebibytes > 0 ? mebibytes * MIB : undefined;
}

/** Whether the job would fill a heap of this size with any strategy that trades as often. */
export function fillsHeap(size: JobSize, heapBytes: number): boolean {
  return heapBytesOf(size) - PROGRAM_BYTES >= EXPLAINING_SHARE * (heapBytes - PROGRAM_BYTES);
}

export function tooLargeForHeapText(size: JobSize, heapBytes: number): string {
  const wantedMib = 2 ** Math.ceil(Math.log2((2 * Math.max(heapBytes, heapBytesOf(size))) / MIB));
  return [
    `the job is too large for Node's ${mibText(heapBytes)} of memory: ${sizeText(size)}`,
    `  Allow more with NODE_OPTIONS=--max-old-space-size=${Math.max(1_024, wantedMib)}, or ${smallerJobText(size)}.`,
  ].join("\n");
}

export function tooLargeForMachineText(size: JobSize, machineBytes: number): string {
  return [
    `the job was killed, probably as too large for this machine's ${mibText(machineBytes)} of memory: ${sizeText(size)}`,
    `  Use a larger machine, or ${smallerJobText(size)}.`,
  ].join("\n");
}

/** Follows the strategy's name. */
export function hoardingText(size: JobSize, heapBytes: number): string {
  const needed = `the job itself (${sizeText(size)}) needs about ${mibText(heapBytesOf(size))}`;
  return `it ran out of memory at ${mibText(heapBytes)}, while ${needed}: look for a list or a map that keeps growing`;
}

function sizeText({ symbols, bars, fills, plotted }: JobSize): string {
  if (symbols === 0) return "its data could not be read to the end";
  const given = `${plural(bars, "bar")} of ${plural(symbols, "symbol")}`;
  const made = [
    ...(fills > 0 ? [plural(fills, "fill")] : []),
    ...(plotted > 0 ? [plural(plotted, "plotted value")] : []),
  ];
  return made.length === 0 ? given : `${given}, with ${made.join(" and ")} so far`;
}

function smallerJobText({ symbols, fills, plotted }: JobSize): string {
  const ways = [
    "shorten the period with --from and --to",
    ...(symbols === 1 ? [] : ["give fewer symbols"]),
    ...(fills > 0 ? ["trade on a longer --interval"] : []),
    ...(plotted > 0 ? ["plot less"] : []),
  ];
  return ways.join(", or ");
}

function mibText(bytes: number): string {
  return `${Math.round(bytes / MIB).toLocaleString("en-US")} MiB`;
}
