// The names by which people know a desk's agents.
import type { Roster } from "../../desk/model/roster.ts";

interface NamedDesk {
  readonly agents: readonly { readonly name: string; readonly strategy: string }[];
  /** Only on the desk of a swarm. */
  readonly members?: readonly unknown[] | undefined;
}

/** The strategy's name for an agent that is a member or a strategy's file, such as `fade` for `fade.BTCUSDT-1`, and else its own. */
export function shownName(desk: NamedDesk, agent: string): string {
  const strategy = desk.agents.find(({ name }) => name === agent)?.strategy;
  if (strategy === undefined) return agent;
  const isAlone = desk.agents.filter((each) => each.strategy === strategy).length === 1;
  const isItself =
    desk.members !== undefined || agent.startsWith(`${strategy}.`) || (isAlone && agent === `${strategy}-1`);
  return isItself ? strategy : agent;
}

/** A text with each agent under its shown name, and with its market if it has several copies. A command keeps the name that it needs. */
export function withShownNames(text: string, desk: NamedDesk): string {
  return text.replaceAll(/(?<!--(?:of|agent)[ =]|[\w.-])[\w.-]+-\d+\b/g, (agent) => {
    const name = shownName(desk, agent);
    const hasCopies = desk.agents.filter(({ strategy }) => strategy === name).length > 1;
    return name !== agent && hasCopies ? `${name} (${agent.replace(`${name}.`, "").replace(/-1$/, "")})` : name;
  });
}

/** The same for one line of a log or a chat, which needs no copy's market if it names that anyway. Agents of a scenario keep their names. */
export function lineWithShownNames(line: string, { agents, strategies, strategyOf }: Roster): string {
  const ofFiles = agents
    .map((name, agent) => ({ name, strategy: strategies[strategyOf[agent]] }))
    .filter(({ name, strategy }) => name.startsWith(`${strategy}.`));
  if (ofFiles.length === 0) return line;
  return withShownNames(line, { agents: ofFiles }).replace(/ \(([\w.-]+)\)(?=.* \1 (?:at|on) )/, "");
}
