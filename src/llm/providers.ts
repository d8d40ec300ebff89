import type { ModelSettings } from "../agents/ai/settings.ts";

/** What a provider's server takes. */
export interface Dialect {
  readonly protocol: "messages" | "responses" | "chat";
  /** Whether it holds a tool's arguments to their schema. */
  readonly isStrict: boolean;
  /** Whether it takes `tool_choice: none`. */
  readonly hasToolChoice: boolean;
  readonly answerFormat: "json_schema" | "json_object";
  /** What a chat server calls the limit on a reply's length. */
  readonly lengthField: "max_tokens" | "max_completion_tokens";
}

export interface Provider extends Dialect {
  readonly url: string;
  /** Of the variables NAME_BASE_URL and NAME_API_KEY. */
  readonly prefix: string;
  readonly needsKey: boolean;
}

const usual = {
  protocol: "chat",
  isStrict: true,
  hasToolChoice: true,
  answerFormat: "json_schema",
  lengthField: "max_tokens",
  needsKey: true,
} as const;
const loose = { ...usual, isStrict: false };

export const PROVIDERS: Readonly<Record<Exclude<ModelSettings["provider"], "standIn" | "mcp">, Provider>> = {
  anthropic: { ...usual, prefix: "ANTHROPIC", url: "https://api.anthropic.com", protocol: "messages" },
  openai: { ...usual, prefix: "OPENAI", url: "https://api.openai.com/v1", protocol: "responses" },
  deepseek: {
    ...loose,
    prefix: "DEEPSEEK",
    url: "https://api.deepseek.com",
    hasToolChoice: false,
    answerFormat: "json_object",
  },
  gemini: { ...loose, prefix: "GEMINI", url: "https://generativelanguage.googleapis.com/v1beta/openai" },
  openrouter: { ...loose, prefix: "OPENROUTER", url: "https://openrouter.ai/api/v1", hasToolChoice: false },
  ollama: { ...loose, prefix: "OLLAMA", url: "http://127.0.0.1:11434/v1", needsKey: false, hasToolChoice: false },
  llamaCpp: { ...usual, prefix: "LLAMA_CPP", url: "http://127.0.0.1:8080/v1", needsKey: false },
  compatible: { ...usual, prefix: "COMPATIBLE", url: "http://127.0.0.1:8000/v1", needsKey: false },
};

export function providerOf({ provider }: ModelSettings): Provider {
  return PROVIDERS[provider === "standIn" || provider === "mcp" ? "openai" : provider];
}

/** How the user of a server gives its model more room. */
export function contextAdvice(server: Provider): string {
  if (server === PROVIDERS.ollama) return "start Ollama with a larger context, such as OLLAMA_CONTEXT_LENGTH=32768";
  if (server === PROVIDERS.llamaCpp) return "start llama-server with a larger context, such as --ctx-size 32768";
  if (server !== PROVIDERS.compatible) return "choose a model with a larger context";
  return "raise the server's context length (OLLAMA_CONTEXT_LENGTH in Ollama, --ctx-size in llama-server, --max-model-len in vLLM)";
}

/** What the user of a server can do if its model calls no tool. */
export function toolsAdvice(server: Provider): string {
  if (server === PROVIDERS.ollama)
    return "choose a larger model, for which `ollama show` lists tools among the capabilities";
  if (server === PROVIDERS.llamaCpp)
    return "start llama-server with --jinja and a chat template that has tools, or choose a larger model";
  if (server === PROVIDERS.compatible)
    return "choose a model that can call tools, and turn tool calls on at its server";
  return "choose a model that can call tools";
}

/** `openai` also stands for any compatible server, which its address or the model's name gives away. */
export function serverOf(model: ModelSettings, baseUrl: string): Provider {
  if (model.provider !== "openai") return providerOf(model);
  const url = URL.parse(baseUrl);
  const { openai, deepseek, gemini, openrouter, ollama, compatible } = PROVIDERS;
  const hosted = [openai, deepseek, gemini, openrouter].find((each) => new URL(each.url).host === url?.host);
  if (hosted !== undefined) return hosted;
  if (url?.port === new URL(ollama.url).port) return ollama;
  if (model.name.startsWith("deepseek-")) return deepseek;
  if (model.name.startsWith("gemini-")) return gemini;
  return /^gpt-[5-9]/.test(model.name) ? openai : compatible;
}
