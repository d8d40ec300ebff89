import type { JSONRPCRequest, RequestId, Transport } from "@modelcontextprotocol/server";
import { Handover } from "../../loading/watchdog/handover.ts";

/** The tool calls that have no result yet. A process that is restarted answers those of its predecessor. */
export class OpenCalls {
  /** A request opens a call, and its id alone closes it. */
  readonly #handover = new Handover<JSONRPCRequest | RequestId>("mcpCall");
  readonly #inherited = new Map<RequestId, JSONRPCRequest>();

  /** Call it once the server listens to the transport. */
  follow(transport: Transport): void {
    const { onmessage: receive } = transport;
    const send = transport.send.bind(transport);
    Object.assign(transport, {
      onmessage: (message) => {
        if ("id" in message && "method" in message && message.method === "tools/call")
          this.#handover.add({ ...message, params: { ...message.params, arguments: {} } });
        receive?.(message);
      },
      send: (message) => {
        if (!("method" in message) && message.id !== undefined) this.#handover.add(message.id);
        return send(message);
      },
    } satisfies Partial<Transport>);
    for (const each of this.#handover.inherited) {
      if (typeof each === "object") this.#inherited.set(each.id, each);
      else this.#inherited.delete(each);
    }
    for (const request of this.#inherited.values()) receive?.(request);
  }

  /** Whether an earlier process received this call, so that it must not run again. True only once. */
  takeInherited(id: RequestId): boolean {
    return this.#inherited.delete(id);
  }
}
