import { readFileSync } from "node:fs";
import { join } from "node:path";

import { chatCompletion, modelServer } from "../ai/model-server.ts";

export const EXAMPLES = join(import.meta.dirname, "../../examples");
/** A formula, HTML, an escape that clears a terminal, a chat's mention and a change of direction. */
export const MARKUP = "=cmd()<img src=x>\u001B[2J<!channel>\u202E";

interface Asked {
  readonly prompt: string;
  readonly facts: Record<string, unknown>;
}

/** A script on loopback in a model's place. An answer costs 0.1 USD. */
export async function servedModel(
  answer: (asked: Asked) => object | string,
): Promise<{ flags: string[]; asked: Asked[] }> {
  const asked: Asked[] = [];
  const { url } = await modelServer(({ body }) => {
    const [prompt, facts = ""] = ((body.messages ?? []) as { content: string }[]).map(({ content }) => content);
    const isProbe = prompt.startsWith("This is a test of the connection");
    if (isProbe) return chatCompletion("stop", { content: "{}" });
    const question = { prompt, facts: JSON.parse(facts) as Asked["facts"] };
    asked.push(question);
    const said = answer(question);
    return chatCompletion("stop", { content: typeof said === "string" ? said : JSON.stringify(said) });
  });
  const options = { provider: "compatible", baseUrl: url, usdPerMillionTokens: { input: 100, output: 0 } };
  return { flags: modelFlags("script", options), asked };
}

export function modelFlags(name: string, options: object): string[] {
  const fields = Object.entries(options).map(([field, value]) => `${field}=${JSON.stringify(value)}`);
  return ["--model", name, ...fields.flatMap((field) => ["--model-option", field])];
}

/** The first days of the made-up candles, from 2021-01-01. */
export function firstDays(count: number): string {
  return readFileSync(join(EXAMPLES, "synthetic-1d.csv"), "utf8")
    .split("\n", count + 1)
    .join("\n");
}

/** Asks two advisers at each bar, and does as `risk` says, with its words as the tag. */
export const OBEDIENT = `
const form = { answer: { qty: { min: -1, max: 1e6 }, why: "text" }, otherwise: { qty: 0, why: "silence" } };
export const advisers = { risk: { prompt: "How much?", ...form }, idle: { prompt: "Anything?", ...form } };
export default ({ market, indicators, parameters }) => {
  const news = parameters.blind ? undefined : indicators.texts("headline");
  let bar = 0;
  return {
    onBar(agent) {
      if (agent.isWarmingUp) return;
      agent.ask("risk", { bar: ++bar, news: news?.last(1, { within: "1d" }) });
      agent.ask("idle", { bar: -bar });
    },
    onAnswer(agent, { answer: { qty, why } }) {
      if (qty > 0) agent.buy(market, { qty, tag: why });
      if (qty < 0) agent.close(market, { tag: why });
    },
  };
};`;
export const NEWS = `time,headline\n2021-01-01T18:00Z,Hack ${MARKUP}\n`;

/** For `OBEDIENT`: a purchase, a sale, nonsense, and two purchases beyond its means. */
export function eventfulAnswer({ facts }: Asked): object | string {
  const greedy = { qty: 1000, why: "all in" };
  const byBar = [{ qty: 1, why: MARKUP }, { qty: -1, why: MARKUP }, `No. ${MARKUP}`, greedy, greedy];
  return byBar[Number(facts["bar"]) - 1] ?? { qty: 0, why: "wait" };
}
