// Notes the connections that a strategy's code opens. No record holds what they bring, so each rerun might pay again.
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { ExitCode } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { runningOwner, setOwner } from "./watched-call.ts";

/** A command that starts many `run`s sets this to the option by which the user could let them connect. */
export const UNCONFIRMED_VARIABLE = "TRADESWARM_UNCONFIRMED_COST";

/** By the strategy's file: where its code has connected to from this thread, outside of its services. */
const peers = new Map<string, string>();
/** Set during a run that may not connect. */
let refusal: { peer?: string } | undefined;

/** Such as "api.example.com:443". Undefined if the file has opened no connection. */
export function peerOf(file: string): string | undefined {
  return peers.get(file);
}

/** For a program that runs one command after another, between which the file may have been mended. */
export function forgetPeerOf(file: string): void {
  peers.delete(file);
}

/** @param file undefined for the connection of a service, which matters only in a run whose answers no cache keeps */
export function noteConnection(peer: string, file?: string): void {
  const shown = printable(peer);
  if (file !== undefined) peers.set(file, shown);
  if (refusal !== undefined) refusal.peer ??= shown;
  const option = process.env[UNCONFIRMED_VARIABLE];
  if (option === undefined) return;
  process.stderr.write(`${refusalText(shown, option)}\n`);
  // An exit from within a strategy's code would only set that strategy aside.
  setOwner(undefined);
  process.exit(ExitCode.usage);
}

/** Whether the present run has connected although it may not, and should end at once. */
export function isRefused(): boolean {
  return refusal?.peer !== undefined;
}

/** Makes one of many runs whose cost the user has not confirmed. @returns the peer in place of a result, if it has connected */
export async function unlessItConnects<Result>(run: () => Promise<Result>): Promise<Result | { connectedTo: string }> {
  const own: typeof refusal = {};
  using _ = watchSockets();
  refusal = own;
  try {
    const result = await run();
    return own.peer === undefined ? result : { connectedTo: own.peer };
  } finally {
    refusal = undefined;
  }
}

export function refusalText(peer: string, option: string): string {
  return `the strategy connects to ${peer}, which may cost money, and each run would do so anew: add ${option} to go ahead`;
}

/** Watches users' code in TypeScript and JavaScript. @param file the one that is being imported */
export function watchSockets(file?: string): Disposable {
  const onSocket = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (runningOwner() === undefined) return;
    socket.once("connectionAttempt", (host, port) => noteConnection(`${host}:${port}`, file));
  };
  // `fetch` may use a connection that an earlier copy of the file has left open.
  const onFetch = (message: unknown): void => {
    const { request } = message as { readonly request: { readonly origin: string } };
    if (runningOwner() !== undefined) noteConnection(new URL(request.origin).host, file);
  };
  const watching = new DisposableStack();
  for (const [channel, listener] of Object.entries({
    "net.client.socket": onSocket,
    "undici:request:create": onFetch,
  })) {
    subscribe(channel, listener);
    watching.defer(() => void unsubscribe(channel, listener));
  }
  return watching;
}

if (UNCONFIRMED_VARIABLE in process.env) watchSockets();
