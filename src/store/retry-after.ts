/** The pause that an HTTP response asks for. `Retry-After` holds seconds, or a date by the server's clock. */
export function readRetryAfterMs(headers: { get(name: string): string | null }): number | undefined {
  const value = headers.get("retry-after") ?? "";
  const ms = /^[\d.]+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.parse(headers.get("date") ?? "");
  return ms >= 0 ? ms : undefined;
}
