import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";
import { errorMessage, UserError } from "../core/errors.ts";
import { mismatches } from "../core/expectation.ts";
import { boundedFile, boundedText, BytesMax } from "../store/bounded-read.ts";
import { isGone, thisProcess } from "../store/desk-journal/process-identity.ts";
import { parseJson } from "../venues/broker/params.ts";
import type { Credentials } from "./api-keys.ts";
import { checkKeyRequest, keyRequest, newToken } from "./api-keys.ts";
import type { ExchangeServer } from "./exchange-server.ts";
import { parseFault } from "./faults.ts";
import { listen } from "./listen.ts";
import { readBody } from "./rest.ts";
import { bypassProxy } from "../store/proxy.ts";

const controlRequest = z.strictObject({
  accounts: z.array(keyRequest).default([]),
  inject: z.array(z.string()).default([]),
});
const controlFile = z.object({
  control: z.string().regex(/^http:\/\/127\.0\.0\.1:\d+\/\w+$/),
  host: z.string(),
  process: z.int(),
  started: z.string(),
});

export type ControlRequest = z.output<typeof controlRequest>;

export interface ControlAnswer {
  readonly url: string;
  readonly fixPort?: number | undefined;
  readonly run: string;
  readonly accounts: readonly Credentials[];
}

const PATIENCE_MS = 60_000;

/** @throws {UserError} */
export function checkControl(request: unknown): ControlRequest {
  const { data } = controlRequest.safeParse(request);
  if (data === undefined) throw new UserError(mismatches(controlRequest, request, "the request"));
  data.accounts.forEach(checkKeyRequest);
  data.inject.forEach(parseFault);
  return data;
}

export function applyControl(server: ExchangeServer, { accounts, inject }: ControlRequest): ControlAnswer {
  const keys = accounts.map((each) => server.addAccount(each));
  for (const fault of inject) server.inject(fault);
  return { url: server.url, fixPort: server.fix?.port, run: server.session.directory.path, accounts: keys };
}

/**
 * Takes commands at a secret loopback address, written to a file that only its owner can read. The file also keeps a
 * second process away from the journal.
 * @returns a function that closes it
 */
export async function listenForCommands(path: string, exchange: Promise<ExchangeServer>): Promise<() => void> {
  const { server, url } = await listen({ port: 0 });
  const secretPath = `/${newToken()}`;
  server.unref().on("request", (request, response) => {
    if (request.url !== secretPath) return void response.writeHead(404).end();
    readBody(request, (body = "") => {
      exchange
        .then((running) => response.end(JSON.stringify(applyControl(running, checkControl(parseJson(body))))))
        .catch((error: unknown) => response.writeHead(400).end(errorMessage(error)));
    });
  });
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify({ control: url + secretPath, ...thisProcess() }), { mode: 0o600, flag: "wx" });
  } catch (error) {
    server.close();
    throw new UserError(`cannot claim the session: ${errorMessage(error)}`);
  }
  return () => {
    server.close().closeAllConnections();
    rmSync(path, { force: true });
  };
}

/** Sends a command to the exchange that holds the file. @returns undefined, and removes the file, if that one is gone */
export async function sendCommand(path: string, request: ControlRequest): Promise<ControlAnswer | undefined> {
  if (!existsSync(path)) return undefined;
  const holder = controlFile.safeParse(parseJson(boundedFile(path, BytesMax.note).toString())).data;
  if (holder !== undefined && !isGone(holder)) {
    bypassProxy(holder.control);
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const response = await fetch(holder.control, { method: "POST", body: JSON.stringify(request), signal }).catch(
      () => undefined,
    );
    if (signal.aborted) throw new UserError(`the exchange in process ${holder.process} does not answer`);
    if (response?.status === 400) throw new UserError(await boundedText(response.body, BytesMax.note, path));
    if (response?.ok) return JSON.parse(await boundedText(response.body, BytesMax.state, path)) as ControlAnswer;
  }
  rmSync(path, { force: true });
  return undefined;
}
