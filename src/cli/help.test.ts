import type { Command } from "commander";
import { expect, test } from "vitest";
import { HELP_ALL, pathOf, useHelp } from "./help.ts";
import { MAIN_OPTIONS, OPTION_TOPICS } from "./option-groups.ts";
import { createProgram, EXAMPLES } from "./program.ts";

function helpOfEach(length: "short" | "long"): { command: Command; path: string; text: string }[] {
  const program = createProgram(() => undefined);
  useHelp(program, { examples: EXAMPLES, isLong: length === "long" });
  const withChildren = (command: Command): Command[] => {
    const visible = command.createHelp().visibleCommands(command);
    return [command, ...command.commands.filter((each) => visible.includes(each)).flatMap(withChildren)];
  };
  return withChildren(program).map((command) => ({ command, path: pathOf(command), text: command.helpInformation() }));
}

function optionsIn(text: string): string[] {
  return Array.from(text.matchAll(/^ {2}(?:-\w, )?--([\w-]+)/gm), ([, name]) => name);
}

function visibleOptionsOf({ options }: Command): string[] {
  return options.filter(({ hidden, long }) => !hidden && long !== HELP_ALL).map((option) => option.name());
}

test("each short help has few options and examples, and ends with the way to the rest", () => {
  for (const { command, path, text } of helpOfEach("short").slice(1)) {
    const shown = optionsIn(text);
    expect(shown.length, `${path}: name its main options in option-groups.ts`).toBeLessThanOrEqual(15);
    expect(text.match(/^ {2}tradeswarm /gm)?.length ?? 0, path).toBeLessThanOrEqual(3);
    expect(shown, path).toEqual(MAIN_OPTIONS[path]?.split(" ") ?? visibleOptionsOf(command));
    const required = command.options.filter(({ mandatory }) => mandatory).map((option) => option.name());
    expect(shown, path).toEqual(expect.arrayContaining(required));
    if (path in MAIN_OPTIONS) expect(text).toMatch(new RegExp(`tradeswarm ${path} --help-all\n$`));
  }
});

test("the program's short help has twelve commands", () => {
  const [{ text }] = helpOfEach("short");
  expect(text.split("Commands:\n")[1].match(/^ {2}\w/gm)).toHaveLength(12);
  expect(text).toMatch(/tradeswarm --help-all\n$/);
});

test("each long help has every option once, and every topic's options exist", () => {
  const helps = helpOfEach("long");
  for (const { command, path, text } of helps)
    expect(optionsIn(text).sort(), `${path}: give each option a topic in option-groups.ts`).toEqual(
      visibleOptionsOf(command).sort(),
    );
  const listed = new Set(helps.flatMap(({ path, text }) => (path in MAIN_OPTIONS ? optionsIn(text) : [])));
  const withTopic = Object.values(OPTION_TOPICS).join(" ").split(" ");
  expect(withTopic.filter((name) => !listed.has(name))).toEqual([]);
});
