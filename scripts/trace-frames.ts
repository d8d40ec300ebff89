export const FRAME_CATEGORIES: string[] = ["devtools.timeline", "disabled-by-default-devtools.timeline", "cppgc"];

/** All CPU time of the page's main thread from the end of one frame to the end of the next, in two parts. */
export interface Frame {
  /** Messages, scripts, layout, painting, and any garbage collection that interrupts them. */
  readonly workMs: number;
  /** Tasks that only collect garbage. Chromium keeps posting them until the next frame is due, however light that is. */
  readonly collectorMs: number;
}

/** `tts` and `tdur` are in microseconds of the thread's CPU time. */
interface Span {
  readonly name: string;
  readonly pid: number;
  readonly tid: number;
  readonly tts: number;
  readonly tdur?: number;
}

/** Reads a trace of `FRAME_CATEGORIES`. */
export function framesOf(trace: Buffer): Frame[] {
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

/** Each task of the thread that lays the page out, followed by what ran within it. */
function mainTasks(trace: Buffer): Span[][] {
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: Span[] };
  const main = traceEvents.find(({ name }) => name === "Layout");
  const spans = traceEvents
    .filter(({ pid, tid, tdur }) => pid === main?.pid && tid === main.tid && tdur !== undefined)
    .sort((a, b) => a.tts - b.tts || Number(b.tdur) - Number(a.tdur));
  const tasks: Span[][] = [];
  for (const span of spans)
    if (span.name === "RunTask") tasks.push([span]);
    else tasks.at(-1)?.push(span);
  return tasks;
}
