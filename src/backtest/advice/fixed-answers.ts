// Reads `--against risk.share=1`.
import { answerText } from "../../agents/advice/advice-record.ts";
import type { AnswerValues } from "../../agents/advice/adviser.ts";
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import type { NamedAdviser } from "./advised.ts";

export interface FixedAnswers {
  /** As the user has typed it. */
  readonly label: string;
  /** For every adviser. What the user has not named is as in `otherwise`. */
  readonly answers: readonly (NamedAdviser & { readonly answer: AnswerValues })[];
}

/** @param label `otherwise`, or fields with commas between them @throws {UserError} */
export function fixedAnswersOf(label: string, advisers: readonly NamedAdviser[]): FixedAnswers {
  const known = [...new Set(advisers.flatMap((each) => fieldsOf(each).flatMap((field) => pathsOf(each, field))))];
  const stated = new Map<string, string>();
  for (const part of label === "otherwise" ? [] : label.split(/, *(?=[\w.-]+=)/)) {
    const [, path, value] = /^([^=]+)=(.*)$/s.exec(part) ?? [];
    if (path === undefined)
      throw new UserError(`--against: expected otherwise, or a fixed answer such as ${known[0]}=1, found ${label}`);
    if (!known.includes(path))
      throw new UserError(
        `--against: there is no ${path}${didYouMean(path, known) || `; there are ${known.join(", ")}`}`,
      );
    stated.set(path, value);
  }
  return { label, answers: advisers.map((each) => Object.assign({ answer: answerOf(each, stated) }, each)) };
}

function answerOf(named: NamedAdviser, stated: ReadonlyMap<string, string>): AnswerValues {
  const { adviser } = named;
  const fields = Object.entries(adviser.otherwise).map(([field, usual]) => {
    const text = pathsOf(named, field)
      .flatMap((path) => stated.get(path) ?? [])
      .at(0);
    return [field, text === undefined ? usual : valueLike(usual, text)] as const;
  });
  const reading = adviser.read(JSON.stringify(Object.fromEntries(fields)));
  if ("problem" in reading) throw new UserError(`--against: ${adviser.name}.${reading.problem}`);
  return reading.answer;
}

/** Reads text as a value of the field's kind. The field's bounds then refuse what does not fit. */
function valueLike(usual: AnswerValues[string], text: string): AnswerValues[string] {
  if (typeof usual === "number" && text.trim() !== "") return Number(text);
  return typeof usual === "boolean" && /^(?:true|false)$/i.test(text) ? text.toLowerCase() === "true" : text;
}

function fieldsOf({ adviser }: NamedAdviser): string[] {
  return Object.keys(adviser.otherwise);
}

/** The one that overrides comes first. */
function pathsOf({ member, adviser }: NamedAdviser, field: string): string[] {
  const path = `${adviser.name}.${field}`;
  return member === undefined ? [path] : [`${member}.${path}`, path];
}

export function fixedText({ answers }: FixedAnswers): string {
  return [...new Set(answers.map(({ adviser, answer }) => `${adviser.name}: ${answerText(answer)}`))].join("; ");
}
