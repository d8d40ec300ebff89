/** The pause that an HTTP response asks for. `Retry-After` holds seconds, or a date by the server's clock. */
export function readRetryAfterMs(headers: { get(name: string): string | null }): number | undefined {
  const value = headers.get("retry-after") ?? "";
  // The obsolete asctime form names no zone, but is GMT like the others (RFC 9110, 5.6.7).
  const untilMs = Date.parse(value.replace(/:\d\d \d{4}$/, "$& GMT"));
  const ms = /^[\d.]+$/.test(value)
    ? Number(value) * 1000
    : untilMs - (Date.parse(headers.get("date") ?? "") || Date.now());
  return ms >= 0 ? ms : undefined;
}
