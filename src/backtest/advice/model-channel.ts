// A worker thread asks models through the main thread, which has the command's cache and cap.
import { MessageChannel, type MessagePort } from "node:worker_threads";

import type { ModelAnswer, ModelRequest } from "../../agents/ai/model-protocol.ts";
import type { AskModel } from "../model-calls/answers.ts";

/**
 * @param onStop gets what has stopped the model. The thread then gets no answer, and must be ended.
 * @returns the thread's end of the channel, which closes with the thread
 */
export function serveModel(askModel: AskModel, onStop: (error: unknown) => void): MessagePort {
  const { port1: here, port2: there } = new MessageChannel();
  here.on("message", ([id, request]: [number, ModelRequest]) => {
    askModel(request).then((answer) => here.postMessage([id, answer]), onStop);
  });
  here.unref();
  return there;
}

export function askThrough(port: MessagePort): AskModel {
  const open = new Map<number, (answer: ModelAnswer) => void>();
  let lastId = 0;
  port.on("message", ([id, answer]: [number, ModelAnswer]) => {
    open.get(id)?.(answer);
    open.delete(id);
  });
  return (request) =>
    new Promise((resolve) => {
      open.set(++lastId, resolve);
      port.postMessage([lastId, request]);
    });
}
