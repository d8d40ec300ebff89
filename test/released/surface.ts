import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";

/** What programs and scripts can rely on in a checkout: each module's exports, and each command's flags. */
export async function surfaceOf(root: string): Promise<Record<string, string[]>> {
  const surface: Record<string, string[]> = {};
  for (const file of readdirSync(join(root, "src/api")).filter((name) => /^\w+\.ts$/.test(name)))
    surface[`tradeswarm/${file.slice(0, -3)}`] = Object.keys((await import(join(root, "src/api", file))) as object);
  const add = (command: Command, name: string): void => {
    surface[name] = command.options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
    for (const child of command.commands) add(child, `${name} ${child.name()}`);
  };
  const cli = (await import(join(root, "src/cli/program.ts"))) as { createProgram: (exit: () => void) => Command };
  add(
    cli.createProgram(() => undefined),
    "tradeswarm",
  );
  return surface;
}
