/** The polynomial of ISO 3309 with its bits reversed. */
const POLYNOMIAL = 0xedb88320 | 0;

const TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ POLYNOMIAL;
  return crc;
});

/**
 * CRC-32 (ISO 3309, as in gzip and zip) of ASCII text, which venues use as the checksum of a book. The check value of
 * "123456789" is 0xCBF43926. It is for a desk, which also runs in a browser. Other code takes `crc32` from `node:zlib`.
 *
 * @returns an unsigned 32-bit integer
 */
export function crc32(text: string): number {
  let crc = -1;
  for (let i = 0; i < text.length; i++) crc = TABLE[(crc ^ text.charCodeAt(i)) & 255] ^ (crc >>> 8);
  return ~crc >>> 0;
}
