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
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of (body ?? []) as AsyncIterable<Uint8Array>) {
    bytes += chunk.length;
    if (bytes > FRAME_BYTES_MAX) throw new Error(`expected at most ${FRAME_BYTES_MAX} bytes, found more`);
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString();
  const problem = frameProblem(text);
  if (problem !== undefined) throw new Error(problem);
  return text;
}
