import { readFileSync } from "node:fs";
import { join } from "node:path";

import type { Command, Option } from "commander";

import { EXAMPLES, createProgram } from "../src/cli/program.ts";
import { ExitCode } from "../src/core/errors.ts";

/** What each exit code means; one for each of the registry. */
const EXIT_CODES: { readonly [Name in keyof typeof ExitCode]: string } = {
  ok: "All is well: the run came to its end, the replay is equal.",
  failed: "A check failed, or an actor: the replay differs, the journal is corrupt, an agent threw.",
  usage: "The command line, the scenario or a file is not right. Nothing was written.",
  inconclusive:
    "Nothing was found wrong, but not everything could be proven: the journal is torn, or has no end; a desk's model gave no usable answer.",
  interrupted: "Ctrl-C, or SIGTERM. What was recorded until then is whole.",
};

/** An option that so many commands have stands in one table for all of them. */
const COMMON_FROM = 4;

/** Every command with its examples, arguments and options, from the program itself. */
export function renderCommands(): string {
  const { commands } = createProgram(() => undefined);
  const rows = commands
    .flatMap((command) => [command, ...subcommandsOf(command)])
    .flatMap(({ options }) => options.map(optionRow));
  const common = new Set(rows.filter((row) => rows.filter((other) => other === row).length >= COMMON_FROM));
  const title = "## Common options\n\nEach command below lists which of these it accepts.";
  return [title, optionTable([...common]), ...commands.map((command) => commandText(command, common))].join("\n\n");
}

export function renderExitCodes(): string {
  const rows = Object.entries(EXIT_CODES).map(
    ([name, text]) => `| ${ExitCode[name as keyof typeof ExitCode]} | ${text} |`,
  );
  return ["| code | |", "| --- | --- |", ...rows].join("\n");
}

/** A scenario that is shipped, as an example. */
export function renderScenario(file: string): string {
  const text = readFileSync(join(import.meta.dirname, "..", "scenarios", file), "utf8");
  return `\`\`\`yaml\n${text.trimEnd()}\n\`\`\``;
}

function subcommandsOf(command: Command): Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return command.commands.filter((each) => visible.includes(each));
}

function commandText(command: Command, common: ReadonlySet<string>): string {
  const name = command.name();
  const width = Math.max(...EXAMPLES[name].map(([line]) => line.length));
  const examples = EXAMPLES[name].map(([line, does]) => `${line.padEnd(width)}  # ${does}`);
  const subcommands = subcommandsOf(command).flatMap((each) => [
    `### ${name} ${each.name()}`,
    sentence(each.description()),
    ...optionsText(each, common),
  ]);
  return [
    `## ${name}`,
    sentence(command.description()),
    `\`\`\`sh\n${examples.join("\n")}\n\`\`\``,
    ...optionsText(command, common),
    ...subcommands,
  ].join("\n\n");
}

function optionsText(command: Command, common: ReadonlySet<string>): string[] {
  const args = command.registeredArguments.map((argument) => {
    const flags = argument.required ? `<${argument.name()}>` : `[${argument.name()}]`;
    return `| \`${flags}\` | ${argument.description} | |`;
  });
  const described = command.options.filter(({ description }) => description !== "");
  const own = described.map(optionRow).filter((row) => !common.has(row));
  const shared = command.options.filter((option) => common.has(optionRow(option))).map(({ long }) => `\`${long}\``);
  return [
    ...([...args, ...own].length === 0 ? [] : [optionTable([...args, ...own])]),
    ...(shared.length === 0 ? [] : [`Common options: ${shared.join(", ")}.`]),
  ];
}

function optionRow({ flags, description, defaultValue }: Option): string {
  const flagsCell = flags.replaceAll("|", "\\|");
  return `| \`${flagsCell}\` | ${description} | ${typeof defaultValue === "string" ? `\`${defaultValue}\`` : ""} |`;
}

function optionTable(rows: readonly string[]): string {
  return ["| option | meaning | default |", "| --- | --- | --- |", ...rows].join("\n");
}

function sentence(text: string): string {
  return `${text[0].toUpperCase()}${text.slice(1)}.`;
}
