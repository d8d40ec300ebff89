// A desk runs one agent for each symbol of a strategy's file, such as `fade.BTCUSDT-1`. People know only the member, `fade`.

/** Whom a finding is about. */
export interface About {
  /** The strategy or member, by the name that its user has given it. */
  readonly member?: string | undefined;
  readonly symbol?: string | undefined;
}

export interface AgentNames extends About {
  /** For a sentence that names the market too: the member's name, or else the agent's own. */
  readonly shown: string;
  /** For any other sentence. It adds the symbol if the member has several agents, as in `fade (BTCUSDT)`. */
  readonly title: string;
}

/** A desk's agents, as its roster and its summary list them. */
export interface NamedDesk {
  readonly agents: readonly { readonly name: string; readonly strategy: string }[];
  /** Only on the desk of a swarm. */
  readonly members?: readonly unknown[] | undefined;
}

/** The names by which people know an agent. Commands and files take the agent's own. */
export function namesOfAgent({ agents, members }: NamedDesk, agent: string): AgentNames {
  const member = agents.find(({ name }) => name === agent)?.strategy;
  if (member === undefined) return { shown: agent, title: agent };
  const isAlone = agents.filter(({ strategy }) => strategy === member).length === 1;
  if (agent.startsWith(`${member}.`) && agent.endsWith("-1")) {
    const part = agent.slice(member.length + 1, -2);
    // The one agent of a strategy with `onBars` trades all symbols.
    const symbol = part === "all" ? undefined : part;
    return { member, symbol, shown: member, title: isAlone || symbol === undefined ? member : `${member} (${symbol})` };
  }
  const shown = members !== undefined && isAlone && agent === `${member}-1` ? member : agent;
  return { member, shown, title: shown };
}

/** Takes only these two fields, and leaves out those that are not known. */
export function aboutOf({ member, symbol }: About): About {
  return { ...(member !== undefined && { member }), ...(symbol !== undefined && { symbol }) };
}
