/** A scenario's group, whose agents are called name-1, name-2 and so on. */
export interface PeerGroup {
  readonly name: string;
  readonly count: number;
  readonly desk?: string | undefined;
}

/** Resolves the names of agents and groups. It stores nothing per agent, so agents that never talk cost nothing. */
export class PeerDirectory {
  readonly #groups: ReadonlyMap<string, PeerGroup>;
  readonly #lists: ReadonlyMap<string, readonly string[]>;

  /** @param lists further groups, each a list of agents and of `groups` */
  constructor(groups: readonly PeerGroup[], lists: Readonly<Record<string, readonly string[]>> = {}) {
    this.#groups = new Map(groups.map((group) => [group.name, group]));
    this.#lists = new Map(Object.entries(lists));
  }

  get groupNames(): string[] {
    return [...this.#groups.keys(), ...this.#lists.keys()];
  }

  /** The agents that a name stands for; none if it is unknown. */
  members(name: string): string[] {
    if (this.hostOf(name) !== undefined) return [name];
    const group = this.#groups.get(name);
    if (group !== undefined) return Array.from({ length: group.count }, (_, index) => `${name}-${index + 1}`);
    return [...new Set(this.#lists.get(name)?.flatMap((entry) => this.members(entry)))];
  }

  /** The actor that carries an agent: its desk, or the agent itself. Undefined if there is no such agent. */
  hostOf(agent: string): string | undefined {
    const [, name = "", number] = /^(.+)-([1-9]\d*)$/.exec(agent) ?? [];
    const group = this.#groups.get(name);
    return group !== undefined && Number(number) <= group.count ? (group.desk ?? agent) : undefined;
  }
}
