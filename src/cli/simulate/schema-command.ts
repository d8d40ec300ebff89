import { ExitCode, UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { wrap } from "../../results/report/results/results-text.ts";
import { scenarioJsonSchema } from "../../world/scenario/json-schema.ts";
import { createTerminal } from "../shell/terminal.ts";
import { type Field, scenarioSections, type Section } from "./scenario-fields.ts";

const WIDTH = 100;

/** `tradeswarm schema` @param path of a section to explain in words, or `all` @returns the exit code */
export function schemaCommand(path: string | undefined): number {
  const terminal = createTerminal({});
  if (path === undefined) terminal.outJson(scenarioJsonSchema());
  else terminal.out(fieldsText(path));
  return ExitCode.ok;
}

/** @throws {UserError} if a scenario has no such section */
export function fieldsText(path: string): string {
  const sections = scenarioSections();
  if (path === "all") return sections.map((section) => sectionText(section)).join("\n\n");
  const paths = [...new Set(sections.map((section) => section.path))];
  // Messages about a scenario name a place as venues[0].fees.
  const wanted = path.replaceAll(/\[\d*\]/g, "");
  if (!paths.includes(wanted))
    throw new UserError(`a scenario has no section ${path}${didYouMean(wanted, paths)}\nsee: tradeswarm schema all`);
  const below = paths.filter((each) => each.startsWith(`${wanted}.`));
  return [
    ...sections.filter((section) => section.path === wanted).map((section) => sectionText(section)),
    ...(below.length === 0 ? [] : [wrap(`Sections below it: ${below.join(", ")}`, WIDTH).join("\n")]),
  ].join("\n\n");
}

function sectionText({ path, description, fields }: Section): string {
  const title = [path || "a scenario", description].filter((part) => part !== undefined).join(": ");
  const groups = Array.from(
    Map.groupBy(fields, ({ kind }) => kind),
    ([kind, own]) =>
      kind === undefined
        ? own.flatMap((field) => fieldLines(field))
        : ["", `with kind: ${kind}`, ...own.flatMap((field) => (field.name === "kind" ? [] : fieldLines(field)))],
  );
  return [...wrap(title, WIDTH), ...groups.flat()].join("\n");
}

function fieldLines({ name, type, preset, meaning }: Field): string[] {
  const ifLeftOut = preset === "" ? "" : preset === "required" ? "; required" : `; ${preset} if left out`;
  const [first, ...more] = wrap(`${name} (${type}${ifLeftOut})`, WIDTH - 6);
  return [
    `  ${first}`,
    ...[...more, ...(meaning === "" ? [] : wrap(meaning, WIDTH - 6))].map((line) => `      ${line}`),
  ];
}
