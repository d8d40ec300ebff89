// Puts the files that a person adopts in the place of those that a desk has, wherever they lie now.
import { basename, dirname, relative, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import type { CodeRecord, KeptAgent } from "./code-record.ts";
import { findAgent, sourcesOfAgents } from "./kept-agents.ts";

/** A file as it was read, and then those that it names, if it is a swarm's. All names are absolute. */
export type NamedAgents = readonly [KeptAgent, ...KeptAgent[]];

/**
 * The desk's agents with these in the place of their namesakes. The others stay as they are, apart from shared imports.
 * @throws {UserError} for a file that stands for none of the desk's, or if two differ in an import that they share
 */
export function withAdopted({ agents, file }: CodeRecord, given: readonly NamedAgents[]): KeptAgent[] {
  const taken = given.map((named) => atPlaceOf(agents, named, file));
  const contents = new Map<string, string>();
  for (const { path, content } of taken.flat().flatMap((agent) => sourcesOfAgents([agent], "/"))) {
    const base64 = content.toString("base64");
    if ((contents.get(path) ?? base64) !== base64)
      throw new UserError(`these files have two versions of ${basename(path)}: adopt files from one folder`);
    contents.set(path, base64);
  }
  const adopted = new Map(taken.flat().map((agent) => [agent.name, agent]));
  // The members that a swarm's file had named give way to those that it names now.
  const replaced = agents.filter(({ name }) => name === file && adopted.has(name) && /\.(?:ya?ml|json)$/i.test(name));
  const members = sourcesOfAgents(replaced, "/").map(({ path }) => path);
  const others = agents.filter(({ name }) => adopted.has(name) || !members.includes(name));
  const renewed = others.map(({ name, files }) => ({
    name,
    files: files.map(({ path, base64 }) => ({ path, base64: contents.get(resolve(dirname(name), path)) ?? base64 })),
  }));
  return [...new Map([...renewed, ...adopted.values()].map((agent) => [agent.name, agent])).values()];
}

/** A restart looks for the files where the desk had them. */
function atPlaceOf(agents: readonly KeptAgent[], [first, ...named]: NamedAgents, deskFile: string): KeptAgent[] {
  const { name } = findAgent(agents, first.name) ?? {};
  if (name === undefined) {
    const names = agents.map((agent) => relative(".", agent.name)).join(", ") || deskFile;
    throw new UserError(`the desk has no single file called ${basename(first.name)}: expected one of ${names}`);
  }
  const text = Buffer.from(first.files[0].base64, "base64").toString();
  const moved = (path: string): string =>
    text.includes(path) ? path : resolve(dirname(name), relative(dirname(first.name), path));
  return [{ ...first, name }, ...named.map((agent) => ({ ...agent, name: moved(agent.name) }))];
}
