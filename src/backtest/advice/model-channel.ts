// A worker thread asks models and services through the main thread, which has the command's cache and cap.
import { MessageChannel, type MessagePort } from "node:worker_threads";

import type { ModelRequest } from "../../agents/ai/model-protocol.ts";
import type { Askers, ServiceQuestion } from "../model-calls/answers.ts";

type Asked = { readonly request: ModelRequest } | { readonly question: ServiceQuestion };

/** A thread's end of the channel, which closes with the thread. */
export interface AskersEnd {
  readonly port: MessagePort;
  readonly hasModel: boolean;
  readonly hasServices: boolean;
}

/**
 * @param onStop gets what has stopped the model. The thread then gets no answer, and must be ended.
 * @returns undefined if there is nobody to ask
 */
export function serveAskers({ askModel, askService }: Askers, onStop: (error: unknown) => void): AskersEnd | undefined {
  if ((askModel ?? askService) === undefined) return undefined;
  const { port1: here, port2: there } = new MessageChannel();
  here.on("message", ([id, asked]: [number, Asked]) => {
    const coming: Promise<unknown> | undefined =
      "request" in asked ? askModel?.(asked.request) : askService?.(asked.question);
    coming?.then((answer) => here.postMessage([id, answer]), onStop);
  });
  here.unref();
  return { port: there, hasModel: askModel !== undefined, hasServices: askService !== undefined };
}

export function askThrough({ port, hasModel, hasServices }: AskersEnd): Askers {
  const open = new Map<number, (answer: never) => void>();
  let lastId = 0;
  port.on("message", ([id, answer]: [number, never]) => {
    open.get(id)?.(answer);
    open.delete(id);
  });
  const ask = <Answer>(asked: Asked): Promise<Answer> =>
    new Promise((resolve) => {
      open.set(++lastId, resolve);
      port.postMessage([lastId, asked]);
    });
  return {
    askModel: hasModel ? (request) => ask({ request }) : undefined,
    askService: hasServices ? (question) => ask({ question }) : undefined,
  };
}
