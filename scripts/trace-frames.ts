export const FRAME_CATEGORIES: string[] = ["devtools.timeline", "disabled-by-default-devtools.timeline", "cppgc"];

/** All CPU time of the page's main thread from the end of one frame to the end of the next, in two parts. */
export interface Frame {
  /** Messages, scripts, layout, painting, and any garbage collection that interrupts them. */
  readonly workMs: number;
  /** Tasks that only collect garbage. Chromium keeps posting them until the next frame is due, however light that is. */
  readonly collectorMs: number;
}

/** `ts` is in microseconds of wall time, and `tts` and `tdur` of the thread's CPU time. */
interface Span {
  readonly name: string;
  readonly ph: string;
  readonly ts: number;
  readonly args?: { readonly id?: string; readonly data?: { readonly message?: string } };
  readonly pid: number;
  readonly tid: number;
  readonly tts: number;
  readonly tdur?: number;
}

/** Reads a trace of `FRAME_CATEGORIES`. */
export function spansOf(trace: Buffer): Span[] {
  return (JSON.parse(trace.toString()) as { traceEvents: Span[] }).traceEvents;
}

export function framesOf(trace: readonly Span[]): Frame[] {
  const frames: Frame[] = [];
  let startUs: number | undefined;
  let collectorUs = 0;
  for (const [{ tts, tdur = 0 }, ...inner] of mainTasks(trace)) {
    const has = (pattern: RegExp): boolean => inner.some(({ name }) => pattern.test(name));
    if (has(/GC/) && !has(/^(FunctionCall|Layout|Commit)$/)) collectorUs += tdur;
    if (!has(/^Commit$/)) continue;
    if (startUs !== undefined)
      frames.push({ workMs: (tts + tdur - startUs - collectorUs) / 1e3, collectorMs: collectorUs / 1e3 });
    startUs = tts + tdur;
    collectorUs = 0;
  }
  return frames;
}

/** Events count as evenly spread between two updates, one in this many milliseconds. */
const EVENT_MS = 5;

/**
 * The times from events to their pixels, in milliseconds. Whenever a panel draws a later update, the page must call
 * `console.timeStamp` with the panel's name and the update's age in milliseconds.
 */
export function latenciesOf(trace: readonly Span[]): number[] {
  const spans = trace.toSorted((a, b) => a.ts - b.ts);
  const presentedUs = new Map(
    spans.filter(({ name }) => name === "AnimationFrame::Presentation").map(({ args, ts }) => [args?.id, ts]),
  );
  const latencies: number[] = [];
  const drawnMs = new Map<string, number>();
  let frameUs: number | undefined;
  let waitingMs: number[] = [];
  for (const { name, ph, ts, args } of spans) {
    if (name === "AnimationFrame" && ph === "b") frameUs = presentedUs.get(args?.id);
    if (name === "TimeStamp") {
      const [panel, ageMs] = String(args?.data?.message).split(" ");
      const sentMs = ts / 1e3 - Number(ageMs);
      for (let ms = drawnMs.get(panel) ?? sentMs; ms < sentMs; ms += EVENT_MS) waitingMs.push(ms);
      drawnMs.set(panel, sentMs);
    }
    // What a dropped frame drew appears with the next one.
    if (frameUs === undefined) continue;
    for (const ms of waitingMs) latencies.push(frameUs / 1e3 - ms);
    waitingMs = [];
  }
  return latencies;
}

/** Each task of the thread that lays the page out, followed by what ran within it. */
function mainTasks(trace: readonly Span[]): Span[][] {
  const main = trace.find(({ name }) => name === "Layout");
  const spans = trace
    .filter(({ pid, tid, tdur }) => pid === main?.pid && tid === main.tid && tdur !== undefined)
    .sort((a, b) => a.tts - b.tts || Number(b.tdur) - Number(a.tdur));
  const tasks: Span[][] = [];
  for (const span of spans)
    if (span.name === "RunTask") tasks.push([span]);
    else tasks.at(-1)?.push(span);
  return tasks;
}
