const OUR_UUID = /^7d5a3c([\da-f]{2})-([\da-f]{4})-4([\da-f]{3})-8([\da-f]{3})-([\da-f]{12})$/;

/** Coinbase wants a UUID of version 4. Up to 18 small letters and digits fit into one, behind a mark of ours. */
export function toUuid(clientOrderId: string): string {
  if (!/^[\da-z]{0,18}$/.test(clientOrderId)) return clientOrderId;
  let number = 1n;
  for (const char of clientOrderId) number = number * 36n + BigInt(Number.parseInt(char, 36));
  return number
    .toString(16)
    .padStart(24, "0")
    .replace(/^(.{2})(.{4})(.{3})(.{3})/, "7d5a3c$1-$2-4$3-8$4-");
}

/** Other people's ids stay as they are, in both directions. */
export function fromUuid(uuid: string): string {
  const digits = OUR_UUID.exec(uuid)?.slice(1).join("");
  return digits === undefined ? uuid : BigInt(`0x${digits}`).toString(36).slice(1);
}
