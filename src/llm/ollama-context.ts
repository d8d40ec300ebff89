import { z } from "zod";

import { readAnswer } from "../agents/ai/answers/read-answer.ts";
import type { ModelSettings } from "../agents/ai/settings.ts";
import { boundedText, BytesMax } from "../store/bounded-read.ts";
import { boundedFetch, type Endpoint, headersOf } from "./endpoint.ts";

const loadedModels = z.object({ models: z.array(z.object({ name: z.string(), context_length: z.int().positive() })) });

/** The addresses that have shown that they have no list of loaded models. */
const withoutList = new Set<string>();

/** The context, in tokens, with which Ollama has loaded a model. @returns undefined if it does not say */
export async function ollamaContext(
  model: ModelSettings,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<number | undefined> {
  const url = `${endpoint.baseUrl.replace(/\/v1$/, "")}/api/ps`;
  if (withoutList.has(url)) return undefined;
  try {
    const response = await boundedFetch(url, { headers: headersOf(endpoint), signal });
    const reading = readAnswer(await boundedText(response.body, BytesMax.note, url), loadedModels);
    if ("problem" in reading) {
      if (response.status < 500) withoutList.add(url);
      return undefined;
    }
    const names = [model.name.toLowerCase(), `${model.name.toLowerCase()}:latest`];
    return reading.answer.models.find(({ name }) => names.includes(name.toLowerCase()))?.context_length;
  } catch {
    return undefined;
  }
}
