export const UTF8_ADVICE = "save the file as UTF-8";

/** The decoder for a file that begins with these bytes: UTF-16 if its byte-order mark says so, and otherwise UTF-8. */
export function decoderFor([first, second]: Uint8Array): InstanceType<typeof TextDecoder> {
  if (first === 0xff && second === 0xfe) return new TextDecoder("utf-16le");
  return new TextDecoder(first === 0xfe && second === 0xff ? "utf-16be" : "utf-8");
}

/** Whether a decoded text shows another encoding. Invalid bytes become U+FFFD, and UTF-16 without its mark has zeros. */
export function isGarbled(text: string): boolean {
  return text.includes("\uFFFD") || text.includes("\0");
}
