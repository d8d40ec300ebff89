import type { Command, Help, Option } from "commander";
import { MAIN_COMMANDS } from "./groups.ts";
import { MAIN_OPTIONS, OPTION_TOPICS } from "./option-groups.ts";

export const HELP_ALL = "--help-all";
const SHORT_EXAMPLES_MAX = 3;

export type Examples = readonly (readonly [command: string, does: string])[];

interface HelpChoice {
  /** By command. The program's own have the empty name. */
  readonly examples: Readonly<Partial<Record<string, Examples>>>;
  /** Whether the help lists everything by topic, or only what most users need. */
  readonly isLong: boolean;
}

type Row = readonly [term: string, description: string];
type Section = readonly [heading: string, rows: readonly Row[]];

/**
 * Lays out the help of a command and of all commands below it.
 * The short help leaves options out only when it is printed, so a mistyped one still gets its suggestion.
 */
export function useHelp(command: Command, choice: HelpChoice): void {
  command.configureHelp({ formatHelp: (asked, help) => helpText(asked, help, choice) });
  for (const child of command.commands) useHelp(child, choice);
}

function helpText(command: Command, help: Help, { examples, isLong }: HelpChoice): string {
  const path = pathOf(command);
  const isProgram = command.parent === null;
  const allExamples = examples[path] ?? [];
  const shownExamples = isLong || isProgram ? allExamples : allExamples.slice(0, SHORT_EXAMPLES_MAX);
  const options = help.visibleOptions(command).filter(({ long }) => long !== "--help" && long !== HELP_ALL);
  const mainOptions = MAIN_OPTIONS[path]?.split(" ");

  const optionRow = (option: Option): Row => [
    option.flags,
    help.optionDescription(option).replace(" (default: [])", ""),
  ];
  const optionGroups = isLong && mainOptions ? byTopic(options) : [["Options", named(options, mainOptions)] as const];
  const sections: Section[] = [
    ["Arguments", help.visibleArguments(command).map((each) => [each.name(), help.argumentDescription(each)])],
    ...optionGroups.map(([topic, own]): Section => [topic, own.map(optionRow)]),
    ...commandSections(command, help, { isLong }),
  ];

  const wrapped = (text: string): string => help.boxWrap(text, help.helpWidth ?? 80);
  const paragraphs = [
    ...(shownExamples.length === 0 ? [] : [examplesText(shownExamples)]),
    `Usage: ${help.commandUsage(command)}`,
    wrapped(command.description()),
    ...sectionTexts(sections, help),
  ];
  if (isLong) return `${[...paragraphs, ...conditionTexts(options).map(wrapped)].join("\n\n")}\n`;

  if (isProgram) paragraphs.push(`All ${command.commands.length} commands, by topic: tradeswarm ${HELP_ALL}`);
  else if (mainOptions) paragraphs.push(`All ${options.length} options, by topic: tradeswarm ${path} ${HELP_ALL}`);
  else if (shownExamples.length < allExamples.length) paragraphs.push(`More examples: tradeswarm ${path} ${HELP_ALL}`);
  return `${paragraphs.join("\n\n")}\n`;
}

/** Such as `data import`. The program's own is empty. */
export function pathOf(command: Command): string {
  return command.parent === null ? "" : `${pathOf(command.parent)} ${command.name()}`.trim();
}

function commandSections(command: Command, help: Help, { isLong }: Pick<HelpChoice, "isLong">): Section[] {
  const commands = help.visibleCommands(command);
  const row = (each: Command): Row => [each.name(), each.description()];
  if (command.parent !== null) return [["Commands", commands.map(row)]];
  if (!isLong) return [["Commands", named(commands, MAIN_COMMANDS).map(row)]];
  const groups = Map.groupBy(commands, (each) => each.helpGroup());
  // Scripts that read the help look for the commands after the usual heading.
  return Array.from(groups, ([topic, own], at) => [at === 0 ? `Commands:\n\n${topic}` : topic, own.map(row)]);
}

function byTopic(options: readonly Option[]): [topic: string, options: Option[]][] {
  return Object.entries(OPTION_TOPICS).map(([topic, names]) => [topic, named(options, names.split(" "))]);
}

/** An option that applies only in some cases has that condition as its help group, such as "with --data". */
function conditionTexts(options: readonly Option[]): string[] {
  const groups = Map.groupBy(options, ({ helpGroupHeading }) => helpGroupHeading);
  groups.delete(undefined);
  return Array.from(groups, ([condition, own]) => `Only ${condition}: ${own.map(({ long }) => long).join(", ")}.`);
}

/** The items that have these names, in the order of the names. Without names, all items. */
function named<Item extends Command | Option>(items: readonly Item[], names: readonly string[] | undefined): Item[] {
  return names?.flatMap((name) => items.filter((item) => item.name() === name)) ?? [...items];
}

function sectionTexts(sections: readonly Section[], help: Help): string[] {
  const width = Math.max(0, ...sections.flatMap(([, rows]) => rows.map(([term]) => term.length)));
  return sections
    .filter(([, rows]) => rows.length > 0)
    .map(([heading, rows]) => {
      const lines = rows.map(([term, description]) => help.formatItem(term, width, description, help));
      return `${heading}:\n${lines.join("\n")}`;
    });
}

function examplesText(examples: Examples): string {
  const width = Math.max(...examples.map(([command]) => command.length));
  const isWide = examples.some(([command, does]) => command.length + does.length > 110);
  const lines = examples.map(([command, does]) =>
    isWide ? `  ${command}\n      ${does}` : `  ${command.padEnd(width)}  ${does}`,
  );
  return `Examples:\n${lines.join("\n")}`;
}
