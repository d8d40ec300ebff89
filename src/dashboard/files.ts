import { readFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { escapeHtml, pageOf } from "../results/report/html.ts";

const WEB = fileURLToPath(new URL("../../dist/web", import.meta.url));
const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".css": "text/css",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".woff2": "font/woff2",
};
const ERROR_STYLE =
  "html { color-scheme: light dark; } main { max-width: 40rem; margin: 2rem auto; padding: 0 1rem; font: 15px/1.5 system-ui, sans-serif; overflow-wrap: anywhere; } h1 { font-size: 1.3rem; }";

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

export function sendHtml(response: ServerResponse, html: string, status = 200): void {
  response.writeHead(status, { "content-type": TYPES[".html"] }).end(html);
}

/** A person who has followed a link gets a page, and a program gets JSON. */
export function sendError(response: ServerResponse, status: number, error: string): void {
  if (response.headersSent) response.destroy();
  else if (response.req.headers.accept?.includes("text/html") === true) {
    const title = "This page cannot be shown";
    const body = `<main><h1>${title}</h1><p>${escapeHtml(error)}</p></main>`;
    response.setHeader("content-security-policy", REPORT_POLICY);
    sendHtml(response, pageOf({ title, style: ERROR_STYLE, body }), status);
  } else sendJson(response, JSON.stringify({ error }), status);
}
