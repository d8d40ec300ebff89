import { boundedText } from "../../store/bounded-read.ts";

/** Of a frame or a snapshot. A snapshot of 5,000 levels a side has about 320 kB. */
export const FRAME_BYTES_MAX = 4 * 1024 * 1024;
export const FRAME_NESTING_MAX = 16;
/** Of one connection. */
export const FRAMES_PER_SECOND_MAX = 20_000;

/** Checks a live frame of JSON before it is parsed. @returns the limit that it breaks */
export function frameProblem(text: string): string | undefined {
  const bytes = Buffer.byteLength(text);
  if (bytes > FRAME_BYTES_MAX) return `expected a frame of at most ${FRAME_BYTES_MAX} bytes, found ${bytes}`;
  let depth = 0;
  let isQuoted = false;
  for (let at = 0; at < text.length && depth <= FRAME_NESTING_MAX; at++) {
    const char = text[at];
    if (char === '"') isQuoted = !isQuoted;
    else if (isQuoted) at += char === "\\" ? 1 : 0;
    else if (char === "[" || char === "{") depth++;
    else if (char === "]" || char === "}") depth--;
  }
  return depth > FRAME_NESTING_MAX ? `expected at most ${FRAME_NESTING_MAX} levels of nesting, found more` : undefined;
}

/** Reads a response's body. @throws {Error} as soon as it is beyond the limits of a frame */
export async function readBoundedBody({ body }: Response): Promise<string> {
  const text = await boundedText(body, FRAME_BYTES_MAX, "the answer");
  const problem = frameProblem(text);
  if (problem !== undefined) throw new Error(problem);
  return text;
}
