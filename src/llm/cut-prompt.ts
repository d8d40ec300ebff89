// Some servers drop what does not fit their context, and answer as if nothing had happened. They cut the front of the
// prompt, or leave out the oldest messages. Only their count of the prompt's tokens gives that away.
import type { ModelAnswer, ModelRequest, TokenUsage } from "../agents/ai/model-protocol.ts";
import { FAILURES } from "../agents/ai/model-protocol.ts";
import type { Endpoint, ServedAnswer } from "./endpoint.ts";
import { ollamaContext } from "./ollama-context.ts";
import { contextAdvice, PROVIDERS, serverOf } from "./providers.ts";

/** Half of the smallest context in use. A lower count is of a short prompt, or leaves out what was cached. */
const CUT_TOKENS_MIN = 250;
/** A cut leaves the whole context or half of it, give or take the few tokens that are always kept. */
const EDGE_TOKENS = 16;
/** Prompts of one kind differ less than this in their tokens for each piece of text. */
const DENSITY_SHARE_MIN = 0.9;
/** Several tokens in any tokenizer. */
const PADDING = " 1 2 3 4 5 6 7 8";
/** Short words, groups of digits and runs of signs. Hardly any tokenizer makes less than one token of each. */
const PIECE = /\p{sc=Han}{1,2}|[^\s\p{L}\p{N}]?\p{L}{1,12}|\p{N}{1,3}|[^\s\p{L}\p{N}]+/gu;
/** These refuse a prompt that is too long. */
const REFUSING_HOSTS = [PROVIDERS.anthropic, PROVIDERS.openai, PROVIDERS.deepseek, PROVIDERS.gemini].map(
  ({ url }) => new URL(url).host,
);

interface Size {
  /** As the server has counted them. */
  readonly tokens: number;
  /** Of the text that was sent. */
  readonly pieces: number;
}

/** What a server's counts for whole prompts have been, so that the same doubt does not cost a request twice. */
interface Counts {
  /** The prompt with the most tokens. */
  readonly longest: Size;
  readonly hasVaried: boolean;
  /** Tokens for each piece of text: at the first prompt, or less at one that was proven whole. */
  readonly density: number;
}

export interface Exchange {
  readonly request: ModelRequest;
  readonly endpoint: Endpoint;
  readonly signal: AbortSignal;
  /** Sends a further request to the same server. */
  readonly send: (request: ModelRequest) => Promise<ModelAnswer>;
}

/** By address and model. A server that reports the same count for every prompt has `constant`. */
const servers = new Map<string, Counts | "constant">();

/** The answer, or a failure in its place if the model has not read the whole prompt. Its bill includes the check's. */
export async function unlessCut({ isOllama, ...answer }: ServedAnswer, exchange: Exchange): Promise<ModelAnswer> {
  const { request, endpoint, signal } = exchange;
  const place = `${endpoint.baseUrl} ${request.model.name}`;
  const counts = servers.get(place);
  const tokens = promptTokensOf(answer);
  const hasWritten = "reply" in answer || answer.failure.kind === "brokenAnswer";
  const mayCut = counts !== "constant" && !REFUSING_HOSTS.includes(URL.parse(endpoint.baseUrl)?.host ?? "");
  if (!hasWritten || !mayCut || tokens === 0) return answer;

  const server = isOllama === true ? PROVIDERS.ollama : serverOf(request.model, endpoint.baseUrl);
  const context = server === PROVIDERS.ollama ? await ollamaContext(request.model, endpoint, signal) : undefined;
  const extent = context === undefined ? `it read only ${tokens} tokens` : `its context has ${context} tokens`;
  const said = "reply" in answer ? answer.reply.text : answer.said;
  const message = `the server has cut the prompt (${extent}), so the answer is not used: ${contextAdvice(server)}`;
  const cut = { failure: { kind: "promptCut", message }, ...(said !== undefined && { said }) } as const;
  // A reply that outgrows the context also pushes the front of the prompt out of it.
  if (context !== undefined && tokens + (answer.usage?.output ?? 0) > context) return { ...cut, ...billOf([answer]) };

  const size = { tokens, pieces: piecesIn(request) };
  const isDoubtful = context === undefined ? looksCut(request, size, counts) : mayHavePassed(context, request, tokens);
  const { verdict, checks } = isDoubtful ? await recount(tokens, exchange) : { verdict: "whole", checks: [] };
  const bill = billOf([answer, ...checks]);
  if (verdict === "cut") return { ...cut, ...bill };
  if (verdict === "unknown") return { ...checks[checks.length - 1], ...bill };
  if (verdict === "constant") servers.set(place, verdict);
  else if (tokens >= CUT_TOKENS_MIN) servers.set(place, countsAfter(counts, { size, isProven: isDoubtful }));
  return { ...answer, ...bill };
}

function countsAfter(counts: Counts | undefined, { size, isProven }: { size: Size; isProven: boolean }): Counts {
  const density = size.tokens / size.pieces;
  if (counts === undefined) return { longest: size, hasVaried: false, density };
  return {
    longest:
      size.tokens > counts.longest.tokens || (isProven && size.tokens === counts.longest.tokens)
        ? size
        : counts.longest,
    hasVaried: counts.hasVaried || size.tokens !== counts.longest.tokens,
    density: isProven ? Math.min(density, counts.density) : counts.density,
  };
}

/** Whether a count could be what is left of a prompt that was longer than a known context. */
function mayHavePassed(context: number, { messages }: ModelRequest, tokens: number): boolean {
  if (isNear(tokens, context) || isNear(tokens, context / 2)) return true;
  // No tokenizer makes more than one token of a byte.
  return messages.length > 1 && tokens + Buffer.byteLength(JSON.stringify(messages.slice(0, -1))) > context;
}

/** Without a known context: whether a count is at one of the usual sizes, has stopped growing, or is low for the prompt's text. */
function looksCut({ model }: ModelRequest, { tokens, pieces }: Size, counts: Counts | undefined): boolean {
  if (tokens < CUT_TOKENS_MIN) return false;
  const density = tokens / pieces;
  if (tokens === counts?.longest.tokens)
    return pieces > counts.longest.pieces && (counts.hasVaried || density < DENSITY_SHARE_MIN);
  // Some servers keep room for the longest reply.
  const isAtEdge = [tokens, tokens + model.outputTokensMax].some((each) =>
    isNear(each, 2 ** Math.round(Math.log2(each))),
  );
  return (isAtEdge && tokens > (counts?.longest.tokens ?? 0)) || density < DENSITY_SHARE_MIN * (counts?.density ?? 1);
}

function isNear(tokens: number, edge: number): boolean {
  return Math.abs(tokens - edge) <= EDGE_TOKENS;
}

/** Each server lays out the tools' schemas in its own way, so only their descriptions count. */
function piecesIn({ system, tools, messages }: ModelRequest): number {
  const texts = messages.map((message) => {
    if (message.role === "user") return message.text;
    return JSON.stringify(message.role === "tool" ? message.results : [message.reply.text, message.reply.calls]);
  });
  return [system, ...tools.map(({ description }) => description), ...texts].join(" ").match(PIECE)?.length ?? 1;
}

interface Recount {
  /** It is `unknown` if the last of the checks has met an outage. */
  readonly verdict: "whole" | "cut" | "constant" | "unknown";
  readonly checks: readonly ModelAnswer[];
}

/**
 * Sends the prompt again with a longer first message, for the shortest reply. Whatever the tokenizer and the cache,
 * the count stays exactly the same only if the server cuts, or does not count at all. A tiny prompt tells those apart.
 */
async function recount(tokens: number, { request, endpoint, send }: Exchange): Promise<Recount> {
  // The Responses API takes no lower limit.
  const outputTokensMax = serverOf(request.model, endpoint.baseUrl).protocol === "responses" ? 16 : 1;
  const brief = { ...request, model: { ...request.model, outputTokensMax } };
  const messages = request.messages.map((message, at) =>
    at === 0 && message.role === "user" ? { ...message, text: message.text + PADDING } : message,
  );
  const longer = await send({ ...brief, messages });
  if (isOutage(longer)) return { verdict: "unknown", checks: [longer] };
  if (promptTokensOf(longer) !== tokens) return { verdict: "whole", checks: [longer] };

  const tiny = await send({ ...brief, system: "Answer in JSON.", tools: [], messages: [{ role: "user", text: "Hi" }] });
  const checks = [longer, tiny];
  if (isOutage(tiny)) return { verdict: "unknown", checks };
  return { verdict: promptTokensOf(tiny) === tokens ? "constant" : "cut", checks };
}

function isOutage(answer: ModelAnswer): boolean {
  return (
    "failure" in answer && (FAILURES[answer.failure.kind] === "transient" || answer.failure.kind === "spendingCap")
  );
}

function promptTokensOf({ usage }: ModelAnswer): number {
  return usage === null ? 0 : usage.input + usage.cacheRead + usage.cacheWrite;
}

function billOf(answers: readonly ModelAnswer[]): Pick<ModelAnswer, "usage" | "billedMicroUsd"> {
  const sum = (of: (answer: ModelAnswer) => number | undefined): number =>
    answers.reduce((total, answer) => total + (of(answer) ?? 0), 0);
  const used = (field: keyof TokenUsage): number => sum(({ usage }) => usage?.[field]);
  return {
    usage: {
      input: used("input"),
      cacheWrite: used("cacheWrite"),
      cacheRead: used("cacheRead"),
      output: used("output"),
    },
    ...(answers[0].billedMicroUsd !== undefined && { billedMicroUsd: sum(({ billedMicroUsd }) => billedMicroUsd) }),
  };
}
