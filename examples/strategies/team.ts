import { type DeskFields, defineAgent, NS_PER_SECOND } from "tradeswarm/agents";

export const bars = { interval: "1d", warmUp: 10 };

// These limits hold whatever the team says, in a backtest, on paper and live.
export const desk: DeskFields = { limits: { concentrationMax: "25%", stopRequired: true } };

const ROLES = {
  analyst: "Describe this market's last closes in two sentences.",
  bull: "Argue in two sentences that the price will rise.",
  bear: "Refute the bull in two sentences.",
  manager:
    'Decide to buy, hold or sell. Reply only with JSON, such as {"action": "buy", "percent": 10}.' +
    " The percent is the part of our money to buy with.",
};

type Question = { model: string; symbol: string; time: string; closes: number[] };
type Decision = { action: string; percent?: number };

/** Put your own team here. It may be slow and use the network. */
async function decide({ model, closes }: Question, signal: AbortSignal): Promise<Decision> {
  const said: Record<string, string> = {};
  for (const [role, task] of Object.entries(ROLES))
    said[role] = await chat(model, `You are the ${role}. ${task}`, { closes, ...said }, signal);
  const { manager: verdict, ...debate } = said;
  const json = verdict.slice(verdict.lastIndexOf("{"), verdict.lastIndexOf("}") + 1);
  if (json === "") throw new Error(`expected JSON from the manager, found: ${verdict}`);
  return { ...debate, ...(JSON.parse(json) as Decision) };
}

/** Asks any server that speaks OpenAI's protocol. Ollama's OPENAI_BASE_URL is http://localhost:11434/v1. */
async function chat(model: string, task: string, facts: object, signal: AbortSignal): Promise<string> {
  const { OPENAI_BASE_URL: url = "https://api.openai.com/v1", OPENAI_API_KEY: key = "none" } = process.env;
  const headers = { Authorization: `Bearer ${key}`, "Content-Type": "application/json" };
  const messages = [
    { role: "system", content: task },
    { role: "user", content: JSON.stringify(facts) },
  ];
  const body = JSON.stringify({ model, messages });
  const reply = await fetch(`${url.replace(/\/$/, "")}/chat/completions`, { method: "POST", headers, body, signal });
  if (!reply.ok) throw new Error(`HTTP ${reply.status}: ${await reply.text()}`);
  const { choices } = (await reply.json()) as { choices: { message: { content: string } }[] };
  return choices[0].message.content;
}

/** An error is counted and is not kept as an answer, and the strategy then gets `otherwise`. */
async function checkedDecision(question: Question, signal: AbortSignal): Promise<Decision> {
  const decision = await decide(question, signal);
  const { action, percent } = decision;
  if (action === "hold" || action === "sell") return decision;
  if (action === "buy" && typeof percent === "number" && percent > 0 && percent <= 100) return decision;
  throw new Error(`expected hold, sell, or buy with a percent up to 100, found ${action} with ${percent}`);
}

/** A free script plays the roles until you name a model. */
function standIn({ closes }: Question): Decision {
  const rises = closes.slice(1).filter((close, at) => close > closes[at]).length;
  const falls = closes.length - 1 - rises;
  const said = { analyst: "I am a script. No model was asked.", bull: `${rises} rises.`, bear: `${falls} falls.` };
  return { ...said, action: rises >= falls ? "buy" : "sell", percent: 20 };
}

export const services = {
  // State what one decision costs at most, because --max-cost and the day's budget count with it.
  team: { call: checkedDecision, otherwise: { action: "hold" }, timeout: "20m", costUsd: 0.02 },
  stand_in: { call: standIn, otherwise: { action: "hold" }, costUsd: 0 },
};

/** Several roles argue, and a manager decides. A script stands in until you add `--set model=NAME`. */
export default defineAgent<{ model?: string; look?: number; stop?: string }>(({ market, parameters }) => {
  const { model = "", look = 10, stop = "10%" } = parameters;
  const service = model === "" ? "stand_in" : "team";
  return {
    onBar(agent, { closeMs }) {
      if (agent.state["isAsking"] === true) return;
      agent.state["isAsking"] = true;
      const closes = agent.history(market, look).map(({ close }) => close);
      const question = { model, symbol: market.symbol, time: new Date(closeMs).toISOString(), closes };
      agent.ask(service, question, { latencyNs: 300 * NS_PER_SECOND });
    },
    onAnswer(agent, { answer }) {
      agent.state["isAsking"] = false;
      const { action, percent } = answer as Decision;
      if (action === "buy" && agent.holding(market).qty === 0 && agent.orders.length === 0)
        agent.buy(market, { equity: `${percent}%`, exits: { stopLoss: stop }, tag: service });
      else if (action === "sell") agent.close(market, { tag: service });
    },
  };
});
