import type { z } from "zod";

import type { Facts } from "../../decision-event.ts";
import { issuesText } from "../closed-schema.ts";
import type { TraderSettings } from "../settings.ts";
import { readAnswer, type Reading } from "./read-answer.ts";
import { rulesOfTrader } from "../../../core/stored-rules.ts";

export type ReaderChoice = Pick<TraderSettings, "answerReader">;

export function readerOf(choice: ReaderChoice): typeof readAnswer {
  return rulesOfTrader(choice)["fitting-answers"] ? readAnswer : readBetweenBraces;
}

/** Version 1: the answer is everything from the first brace to the last. */
export function readBetweenBraces<Answer>(text: string, schema: z.ZodType<Answer>): Reading<Answer> {
  const found = objectBetweenBraces(text);
  const result = schema.safeParse(found);
  if (result.success) return { answer: result.data };
  if (found !== undefined) return { problem: issuesText(result.error), isAmbiguous: false };
  const plain = text.trim() === "" ? "nothing" : "prose";
  return { problem: `expected a JSON object, found ${text.includes("{") ? "broken JSON" : plain}`, isAmbiguous: false };
}

export function objectBetweenBraces(text: string): Facts | undefined {
  try {
    return JSON.parse(text.slice(text.indexOf("{"), text.lastIndexOf("}") + 1)) as Facts;
  } catch {
    return undefined;
  }
}
