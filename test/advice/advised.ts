// Strategies with advisers, scripted models, and markets for them.
import type { ModelAnswer, ModelFailure, ModelRequest } from "../../src/agents/ai/model-protocol.ts";
import { NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { DAY_MS } from "../../src/core/bar-interval.ts";
import { RandomStream } from "../../src/core/random.ts";
import { loadAdvisers } from "../../src/loading/inputs/load-advisers.ts";
import { chatCompletion, modelServer, type Served } from "../ai/model-server.ts";

export const RISK = { prompt: "How much?", answer: { share: { min: 0, max: 1 } }, otherwise: { share: 0 } };
/** Each answer costs 0.0012 USD. */
export const MODEL = {
  provider: "compatible",
  name: "script",
  baseUrl: "http://127.0.0.1:9/v1",
  outputTokensMax: 100,
  usdPerMillionTokens: { input: 1, output: 2 },
} as const;

export function advised(create: AgentFactory, advisers: object = { risk: RISK }, bars = {}): AgentFactory {
  return onBarsOf(create, { ...bars, advisers: loadAdvisers(advisers) });
}

export function reply(said: unknown): ModelAnswer {
  const text = typeof said === "string" ? said : JSON.stringify(said);
  return { reply: { text, calls: [] }, usage: { ...NO_USAGE, input: 1_000, output: 100 } };
}

export function failure(kind: ModelFailure["kind"]): ModelAnswer {
  return { failure: { kind, message: kind }, usage: NO_USAGE };
}

export function factsOf(request: unknown): Record<string, number> {
  return JSON.parse(((request as ModelRequest).messages[0] as { text: string }).text) as Record<string, number>;
}

export function says(said: unknown): Served {
  return chatCompletion("stop", { content: typeof said === "string" ? said : JSON.stringify(said) });
}

/** A model on loopback, with its settings for a program and for a command. */
export async function servedModel(script: (facts: Record<string, number>, index: number) => Served | undefined) {
  const { url, received } = await modelServer(({ body }, index) =>
    script(JSON.parse((body.messages[1] as { content: string }).content) as Record<string, number>, index),
  );
  const model = { ...MODEL, baseUrl: `${url}/v1` };
  const options = Object.entries(model).map(([field, value]) => `--model-option=${field}=${JSON.stringify(value)}`);
  return { received, model, flags: ["--model", "script", ...options] };
}

/** Daily candles from Monday, 4 January 2021. */
export function walk(seed: number, days: number, drift = 0) {
  const random = RandomStream.named(seed, "advice", "walk");
  let close = 1_000;
  return Array.from({ length: days }, (_, day) => {
    const open = close;
    close = Math.round(100 * open * (1 + drift + random.integer(-200, 200) / 10_000)) / 100;
    const time = Date.UTC(2021, 0, 4) + day * DAY_MS;
    return { time, open, high: Math.max(open, close), low: Math.min(open, close), close, volume: 1e6 };
  });
}

export function csvOf(rows: readonly object[]): string {
  return [Object.keys(rows[0]), ...rows.map((row): unknown[] => Object.values(row))].join("\n");
}
