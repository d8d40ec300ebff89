import * as fc from "fast-check";
import { expect, test } from "vitest";
import { z } from "zod";

import { JsonSpans } from "../../src/agents/ai/answers/json-spans.ts";
import { readAnswer } from "../../src/agents/ai/answers/read-answer.ts";

const SCHEMA = z.strictObject({ code: z.string(), size: z.int() });
const RUNS = { numRuns: 2_000 };
const NOISE = [
  "{",
  "}",
  '"',
  "'",
  "\\",
  "[",
  "]",
  ",",
  "\n",
  "so ",
  "```json\n",
  "\\frac{3}{1}",
  '{"',
  '{"size":1}',
  '{"a": b',
];

function textOf(pieces: readonly string[]): fc.Arbitrary<string> {
  return fc.string({ unit: fc.constantFrom(...pieces), maxLength: 12 });
}

const noise = textOf([...NOISE, '<think>{ " {"code":"draft","size":0}</think>']);
const answers = fc.record({ code: textOf([...NOISE, "<think>", "</think>", "\u0001é"]), size: fc.integer() });

test("an answer is found in any noise, also if it is repeated in another layout", async () => {
  const property = fc.property(answers, noise, noise, (answer, before, after) => {
    const once = before + JSON.stringify(answer) + after;
    const repeat = JSON.stringify(answer, ["size", "code"], 2);
    expect(readAnswer(once, SCHEMA)).toEqual({ answer });
    expect(readAnswer(once + repeat, SCHEMA)).toEqual({ answer });
  });
  await fc.assert(property, RUNS);
});

test("two different answers are never chosen between", async () => {
  const property = fc.property(answers, noise, noise, (answer, before, between) => {
    const text = before + JSON.stringify(answer) + between + JSON.stringify({ ...answer, size: answer.size + 1 });
    expect(readAnswer(text, SCHEMA)).toMatchObject({ isAmbiguous: true });
  });
  await fc.assert(property, RUNS);
});

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

test("the scanner agrees with JSON.parse on damaged JSON", async () => {
  const damage = fc.constantFrom("", ...'{}[]",:\\0-.eu \n\u00A0'.split(""));
  const property = fc.property(fc.json(), fc.nat(), fc.nat(2), damage, (json, place, removed, added) => {
    const at = place % (json.length + 1);
    const text = `{"a":${json.slice(0, at)}${added}${json.slice(at + removed)}}`;
    expect(new JsonSpans(text).endOf(0) === text.length).toBe(isJson(text));
  });
  await fc.assert(property, RUNS);
});
