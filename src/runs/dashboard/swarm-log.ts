import { COALITION_FIGURES } from "../../agents/peers/coalition/coalition-member.ts";
import type { PeerRouter, SwarmWitness } from "../../agents/peers/peer-router.ts";
import type { Kernel } from "../../kernel/kernel.ts";
import { groupsOf, groupNameOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { shortened } from "./content-text.ts";
import type { Draft } from "./history-tables.ts";
import { messageSentence, signalSentence, type Speaker } from "./message-sentence.ts";
import type { RunInfo } from "./state.ts";
import type { SwarmView, Talk } from "./swarm-state.ts";
import { aboutOf, type AgentNames } from "../../desk/model/agent-names.ts";
import type { Roster } from "../../desk/model/roster.ts";

/** These keep the updates of a large swarm small. */
const TALKS_MAX = 300;
const TEXT_CHARS_MAX = 240;
const NAMES_MAX = 12;

type Say = () => string;

/** Follows the messages and opinions of a run's agents. */
export class SwarmLog implements SwarmWitness {
  readonly #kernel: Pick<Kernel, "events" | "nowNs">;
  readonly #markets: RunInfo["markets"];
  /** By the name of a group. */
  readonly #speakers: ReadonlyMap<string, Speaker>;
  readonly #names = new Map<string, AgentNames>();
  readonly #routers = new Set<PeerRouter>();
  readonly #talks = new Map<string, Draft<Talk>>();
  /** By receiver: what it was last told in one event; without a talk, if there was no room for one. */
  readonly #heard = new Map<string, Draft<Talk> | Say>();
  #heardAtEvent = -1;
  /** Reasons, by peer and by the agent that distrusts it. */
  readonly #reasons = new Map<string, Map<string, string>>();
  #unlisted = 0;

  constructor(kernel: Pick<Kernel, "events" | "nowNs">, scenario: Scenario, markets: RunInfo["markets"]) {
    this.#kernel = kernel;
    this.#markets = markets;
    this.#speakers = new Map(
      groupsOf(scenario).map(({ spec }) => {
        const kind = "kind" in spec ? String(spec.kind) : undefined;
        return [spec.name, { kind, market: this.#marketOf(spec) }];
      }),
    );
  }

  watch(router: PeerRouter): void {
    router.witness = this;
    this.#routers.add(router);
  }

  /** From now on, sentences call this desk's agents as people do. */
  name({ agents, names }: Roster): void {
    for (const [agent, name] of agents.entries()) this.#names.set(name, names[agent]);
  }

  onTold(message: Parameters<SwarmWitness["onTold"]>[0]): void {
    const speaker = this.#speakers.get(groupNameOf(message.from));
    this.#add(message, () => messageSentence({ ...message, from: this.#shown(message.from) }, speaker));
  }

  onSignal({ from, to, signal }: Parameters<SwarmWitness["onSignal"]>[0]): void {
    this.#add({ from, to, type: signal.name }, () =>
      signalSentence(this.#shown(from), signal, this.#marketOf(signal.market)),
    );
  }

  /** Counts an order for the message or signal that its agent is handling. @returns that one's sentence, if any */
  onOrder(agent: string): string | undefined {
    const talk = this.#heard.get(agent);
    if (talk === undefined || this.#heardAtEvent !== this.#kernel.events) return undefined;
    if (typeof talk === "function") return shortened(talk(), TEXT_CHARS_MAX);
    talk.orders++;
    return talk.text;
  }

  onDistrust({ agent, peer, reason }: Parameters<SwarmWitness["onDistrust"]>[0]): void {
    const reasons = this.#reasons.get(peer) ?? new Map<string, string>();
    if (reason !== undefined) this.#reasons.set(peer, reasons.set(agent, shortened(reason, TEXT_CHARS_MAX)));
    else if (reasons.delete(agent) && reasons.size === 0) this.#reasons.delete(peer);
  }

  /** Nothing while no agent has spoken. */
  view(): { swarm: SwarmView } | undefined {
    if (this.#talks.size + this.#reasons.size === 0) return undefined;
    const distrusted = Array.from(this.#reasons, ([peer, reasons]) => {
      const [reason] = reasons.values();
      return { peer, count: reasons.size, by: [...reasons.keys()].slice(0, NAMES_MAX), reason };
    });
    const shares = [...this.#routers]
      .flatMap(({ counts }) => Array.from(counts.figures))
      .flatMap(([agent, figures]) => {
        const tickLots = figures.get(COALITION_FIGURES.share);
        return tickLots === undefined ? [] : { agent, tickLots, deals: figures.get(COALITION_FIGURES.deals) ?? 0 };
      });
    const talks = Array.from(this.#talks.values(), (talk) => ({ ...talk }));
    return { swarm: { talks, unlisted: this.#unlisted, distrusted, shares } };
  }

  #add({ from, to, type }: Pick<Talk, "from" | "to" | "type">, say: Say): void {
    if (this.#heardAtEvent !== this.#kernel.events) this.#heard.clear();
    this.#heardAtEvent = this.#kernel.events;
    const key = `${from} ${to} ${type}`;
    if (this.#talks.size === TALKS_MAX && !this.#talks.has(key)) {
      this.#unlisted++;
      this.#heard.set(to, say);
      return;
    }
    const talk = this.#talks.get(key) ?? {
      from,
      to,
      type,
      ...aboutOf(this.#names.get(from) ?? {}),
      text: "",
      count: 0,
      orders: 0,
      timeNs: 0,
    };
    talk.count++;
    talk.timeNs = this.#kernel.nowNs;
    talk.text = shortened(say(), TEXT_CHARS_MAX);
    this.#talks.set(key, talk);
    this.#heard.set(to, talk);
  }

  #shown(agent: string): string {
    return this.#names.get(agent)?.title ?? agent;
  }

  #marketOf({ venue, symbol }: Readonly<Partial<Record<"venue" | "symbol", string | undefined>>>): Speaker["market"] {
    const markets = this.#markets;
    const isMeant = (market: Speaker["market"]): boolean =>
      market.venue === (venue ?? market.venue) && market.symbol === (symbol ?? market.symbol);
    return markets.find(isMeant) ?? markets[0];
  }
}
