import { readFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

const WEB = fileURLToPath(new URL("../../dist/web", import.meta.url));
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".woff2": "font/woff2",
};

export const PAGE_POLICY =
  "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/** A report has inline scripts and may come from anywhere, so it gets an origin of its own and no network. */
export const REPORT_POLICY =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'self'";

/** Sends a file of the built page. A parsed URL's path has no dot segments, and is deliberately not decoded. */
export function sendAsset(response: ServerResponse, { pathname }: URL): Promise<void> {
  return pathname === "/"
    ? sendFile(response, { path: join(WEB, "index.html"), ifMissing: "the page is not built: run npm run build" })
    : sendFile(response, { path: join(WEB, pathname), ifMissing: `there is no ${pathname}` });
}

export async function sendFile(response: ServerResponse, file: { path: string; ifMissing: string }): Promise<void> {
  const content = await readFile(file.path).catch(() => undefined);
  if (content === undefined) sendError(response, 404, file.ifMissing);
  else response.writeHead(200, { "content-type": TYPES[extname(file.path)] ?? "text/plain" }).end(content);
}

export function sendJson(response: ServerResponse, json: string, status = 200): void {
  response.writeHead(status, { "content-type": TYPES[".json"] }).end(json);
}

export function sendError(response: ServerResponse, status: number, error: string): void {
  if (response.headersSent) response.destroy();
  else sendJson(response, JSON.stringify({ error }), status);
}
