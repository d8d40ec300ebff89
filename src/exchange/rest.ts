import type { IncomingMessage, ServerResponse } from "node:http";
import { ApiError, attempt, refuse } from "../venues/broker/api-error.ts";
import { jsonOf } from "../venues/broker/json-text.ts";
import type { Values } from "../venues/broker/params.ts";
import { peerOf } from "./callers.ts";
import { Download } from "./downloads.ts";
import type { ApiRequest, Gateway, Reply } from "./gateway.ts";
import { REQUEST_BYTES_MAX } from "./gateway.ts";
import { LimitError } from "./rate-limits.ts";
import type { TimeUnit } from "./time-unit.ts";
import { SBE_DISABLED, timeUnitOf } from "./time-unit.ts";
import { MADE_UP_HEADER } from "../connectors/local.ts";

export const TOO_LARGE = new ApiError(-1101, "Too many parameters sent for this endpoint.", 413);
export const NOT_FOUND = new ApiError(-1020, "This operation is not supported.", 404);
const SIGNATURE = /&signature=[^&]*|^signature=[^&]*&?/;

/** Calls back with the body, or with undefined if it was too large to keep. */
export function readBody(request: IncomingMessage, onBody: (body: string | undefined) => void): void {
  const { "content-length": length = "0", "transfer-encoding": encoding } = request.headers;
  if (length === "0" && encoding === undefined) return onBody("");
  const chunks: Buffer[] = [];
  let bytes = 0;
  request.on("data", (chunk: Buffer) => (bytes += chunk.length) <= REQUEST_BYTES_MAX && chunks.push(chunk));
  request.on("end", () => onBody(bytes <= REQUEST_BYTES_MAX ? Buffer.concat(chunks).toString() : undefined));
}

export function readRequest(gateway: Gateway, request: IncomingMessage, body: string | undefined): ApiRequest {
  const { url = "", headers } = request;
  const mark = url.indexOf("?");
  const [path, query] = mark < 0 ? [url, ""] : [url.slice(0, mark), url.slice(mark + 1)];
  // The query wins where both have a parameter.
  const values =
    body === undefined
      ? TOO_LARGE
      : attempt(() => (body && query ? { ...parseForm(body), ...parseForm(query) } : parseForm(body || query)));
  return {
    route: values instanceof ApiError ? values : routeOf(gateway, request, path),
    values: values instanceof ApiError ? {} : values,
    apiKey: headers["x-mbx-apikey"]?.toString(),
    payload: query.replace(SIGNATURE, "") + (body ?? "").replace(SIGNATURE, ""),
    peer: peerOf(request),
  };
}

function routeOf({ routes, product }: Gateway, request: IncomingMessage, path: string): ApiRequest["route"] {
  const { method, headers } = request;
  const route = routes.get(`${method} ${path}`);
  if (product === "usdm") return route ?? new ApiError(-5000, `Path ${path}, Method ${method} is invalid`, 404);
  // A client that also accepts JSON gets that.
  if (headers.accept === "application/sbe") return SBE_DISABLED;
  const unit = wantedUnit(request);
  return unit instanceof ApiError ? unit : (route ?? NOT_FOUND);
}

function wantedUnit({ url, headers }: IncomingMessage): TimeUnit | ApiError {
  return timeUnitOf(url?.startsWith("/api/") ? headers["x-mbx-time-unit"]?.toString() : undefined);
}

export function writeReply(response: ServerResponse, { body, meters, headers: more }: Reply): void {
  const [json, unit] = [body instanceof Download ? body.csv : jsonOf(body), wantedUnit(response.req)];
  const text = unit instanceof ApiError ? json : unit(json);
  const type = body instanceof Download ? "text/csv;charset=UTF-8" : "application/json;charset=UTF-8";
  const headers = ["content-type", type, "content-length", String(Buffer.byteLength(text)), MADE_UP_HEADER, "yes"];
  if (more) headers.push(...more);
  for (const { header, count } of meters) headers.push(header, String(count));
  if (meters.length > 0 && response.req.url?.startsWith("/api/"))
    headers.push("x-mbx-used-weight", String(meters.at(-1)?.count));
  if (body instanceof LimitError) headers.push("retry-after", retryAfter(body));
  response.writeHead(body instanceof ApiError ? body.status : 200, headers).end(text);
}

/** A whole response, for a socket that HTTP has given up or handed over. */
export function rawRefusal(error: ApiError): string {
  const text = JSON.stringify(error);
  const wait = error instanceof LimitError ? `retry-after: ${retryAfter(error)}\r\n` : "";
  return `HTTP/1.1 ${error.status} \r\nconnection: close\r\n${wait}content-type: application/json\r\ncontent-length: ${text.length}\r\n\r\n${text}`;
}

function retryAfter({ untilMs }: LimitError): string {
  return String(Math.max(1, Math.ceil((untilMs - Date.now()) / 1_000)));
}

function parseForm(form: string): Values {
  const values: Record<string, string> = {};
  const isEncoded = /[%+]/.test(form);
  for (const pair of form.split("&")) {
    if (pair === "") continue;
    const mark = pair.indexOf("=");
    const name = mark < 0 ? pair : pair.slice(0, mark);
    if (Object.hasOwn(values, name)) refuse(-1101, "Duplicate values for a parameter detected.");
    const value = pair.slice(name.length + 1);
    try {
      values[name] = isEncoded ? decodeURIComponent(name === "signature" ? value : value.replaceAll("+", " ")) : value;
    } catch {
      refuse(-1100, "Illegal characters found in a parameter.");
    }
  }
  return values;
}
