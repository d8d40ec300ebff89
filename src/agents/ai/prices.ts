import type { TokenUsage } from "./model-protocol.ts";
import type { ModelSettings } from "./settings.ts";

/** US dollars per million tokens, which is millionths of a dollar per token. */
type Prices = Readonly<Record<keyof TokenUsage, number>>;

/** From platform.claude.com, December 2026. Cache writes are those that last an hour. */
const PRICES: ReadonlyMap<string, Prices> = new Map([
  ["claude-haiku-5-5", { input: 0.1, cacheWrite: 0.2, cacheRead: 0.01, output: 0.5 }],
  ["claude-sonnet-5-6", { input: 2, cacheWrite: 4, cacheRead: 0.1, output: 10 }],
  ["claude-opus-5-6", { input: 4, cacheWrite: 8, cacheRead: 0.2, output: 20 }],
  ["claude-fable-5-2", { input: 8, cacheWrite: 16, cacheRead: 0.2, output: 40 }],
]);

/** A model of unknown price counts as the dearest known one, so that a budget errs on the safe side. */
const UNKNOWN: Prices = { input: 8, cacheWrite: 16, cacheRead: 8, output: 40 };

export function costMicroUsd(model: ModelSettings, usage: TokenUsage): number {
  const { input, cacheWrite, cacheRead, output } = pricesOf(model);
  return Math.ceil(
    input * usage.input + cacheWrite * usage.cacheWrite + cacheRead * usage.cacheRead + output * usage.output,
  );
}

export function tokensOf({ input, cacheWrite, cacheRead, output }: TokenUsage): number {
  return input + cacheWrite + cacheRead + output;
}

function pricesOf({ provider, name, usdPerMillionTokens }: ModelSettings): Prices {
  const stated = provider === "standIn" ? { input: 0, output: 0 } : usdPerMillionTokens;
  if (stated === undefined) return PRICES.get(name) ?? UNKNOWN;
  return { ...stated, cacheWrite: 2 * stated.input, cacheRead: stated.input };
}
