import { onTestFinished } from "vitest";
import { messageOf } from "../../src/agents/guard/isolation.ts";
import type { RemoteQuestion, RemoteRequest } from "../../src/agents/strategy/remote/remote-protocol.ts";
import { AwaitedPython } from "../../src/loading/python/awaited-python.ts";
import { pythonAgent } from "../../src/loading/python/python-agent.ts";
import { CandleDesk, type CandleDeskOptions } from "../../src/testing/desk/candle-desk.ts";
import type { Prices } from "../../src/testing/strategy-hosts.ts";

export interface PythonDesk {
  readonly rig: CandleDesk;
  readonly asked: RemoteRequest[];
}

/** Starts a live desk in simulated time, whose strategy runs in a real Python process. Each answer takes 40 ms. */
export function pythonDesk(path: string, prices: Prices, options: CandleDeskOptions = {}): PythonDesk {
  const asked: RemoteRequest[] = [];
  const pythons = new Map<string, AwaitedPython>();
  onTestFinished(() => {
    for (const python of pythons.values()) python.close();
  });
  const serve = (question: unknown): unknown => {
    const { agent, request } = question as RemoteQuestion;
    asked.push(request);
    if (request.kind === "load") {
      pythons.get(agent)?.close();
      pythons.set(agent, new AwaitedPython(path));
    }
    try {
      return pythons.get(agent)?.ask(request);
    } catch (error) {
      return { failure: messageOf(error) };
    }
  };
  return { rig: new CandleDesk(pythonAgent(path).create, prices, { ...options, serve }).start(), asked };
}
