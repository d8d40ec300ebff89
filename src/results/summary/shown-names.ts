import { type NamedDesk, namesOfAgent } from "../../desk/model/agent-names.ts";

/** An agent's name in `status`, whose table has one row for a strategy with a single agent, such as `maker` for `maker-1`. */
export function shownName({ agents }: NamedDesk, agent: string): string {
  return namesOfAgent({ agents, members: [] }, agent).shown;
}
