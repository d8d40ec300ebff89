import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Allowance, Meter } from "./rate-limits.ts";

const GROUPS_MAX = 10_000;
/** A connection with this many requests belongs to a client that keeps its connections. */
const KEPT_REQUESTS = 5;

/** Where a request came from. */
export interface Peer {
  /** The address and user agent, which several programs may share. */
  readonly name: string;
  readonly link: Link;
  /** The scheme, host and port that it called. */
  readonly origin: string;
}

/** A TCP connection. */
interface Link {
  isOpen: boolean;
  /** The account that last signed a request on it. */
  account: string | undefined;
}

/** Connections that look alike. */
interface Group {
  readonly shared: Allowance;
  /** `own` counts a connection's part of the shared weight, and becomes its limit once it is set apart. */
  readonly members: Map<Link, { readonly own: Allowance; requests: number; isApart: boolean }>;
  /** The connections that used up the limit, if they were kept for many requests. */
  flood: readonly Link[];
  /** Those who came during a flood. There is one such group only, so further connections cannot prolong a flood. */
  later: Group | undefined;
}

const links = new WeakMap<Socket, Link>();

export function peerOf({ socket, headers }: IncomingMessage): Peer {
  const link = links.get(socket) ?? { isOpen: !socket.destroyed, account: undefined };
  if (!links.has(socket)) {
    links.set(socket, link);
    socket.once("close", () => (link.isOpen = false));
  }
  const origin = `${"encrypted" in socket ? "https" : "http"}://${headers.host}`;
  return { name: `${socket.remoteAddress} ${headers["user-agent"]?.slice(0, 100)}`, link, origin };
}

/** Decides whose limit a request counts against. Binance goes by address, but here all clients usually share one. */
export class Callers {
  readonly #newAllowance: () => Allowance;
  readonly #accounts = new Map<string, Allowance>();
  readonly #groups = new Map<string, Group>();

  constructor(newAllowance: () => Allowance) {
    this.#newAllowance = newAllowance;
  }

  /** For a request with a valid signature. */
  signed({ link }: Peer, account: string): Allowance {
    link.account = account;
    let allowance = this.#accounts.get(account);
    if (allowance === undefined) this.#accounts.set(account, (allowance = this.#newAllowance()));
    return allowance;
  }

  /**
   * For a request that needs no signature. One without a key never counts against an account's signed requests, since
   * a connection pool may serve several clients.
   * @param claimed the account whose key it names
   */
  unsigned(peer: Peer, claimed: string | undefined, weight: number, nowMs: number): Allowance {
    const { name, link } = peer;
    if (claimed !== undefined && claimed === link.account) return this.signed(peer, claimed);
    const kind = claimed === undefined ? `after ${link.account ?? ""}` : `key ${claimed}`;
    return this.#allowanceIn(this.#groupFor(`${kind} ${name}`, link, nowMs), link, weight, nowMs);
  }

  /** For a request that cannot be read or fails authentication. */
  refused({ name, link }: Peer, claimed: string | undefined, weight: number, nowMs: number): Allowance {
    return this.#allowanceIn(this.#groupFor(`refused ${claimed ?? ""} ${name}`, link, nowMs), link, weight, nowMs);
  }

  /** Counts new WebSockets. */
  socketsOf({ name }: Peer): Meter {
    return this.#groupOf(`sockets ${name}`).shared.connections;
  }

  /** While a blocked client still holds its connections, a new one is probably another client's. */
  #groupFor(name: string, link: Link, nowMs: number): Group {
    const group = this.#groupOf(name);
    const { shared, members, flood, later } = group;
    if (!shared.isBlocked(nowMs)) group.flood = [];
    if (later?.members.has(link)) return later;
    if (group.flood.length === 0 || members.has(link) || !flood.every(({ isOpen }) => isOpen)) return group;
    return (group.later ??= this.#newGroup());
  }

  #allowanceIn(group: Group, link: Link, weight: number, nowMs: number): Allowance {
    const { shared, members } = group;
    let member = members.get(link);
    const isBlocked = shared.isBlocked(nowMs);
    if (member?.isApart !== true && !isBlocked && shared.weight.add(0, nowMs) + weight > shared.weight.limit)
      separateFlood(group, nowMs);
    if (member?.isApart === true) return member.own;
    if (isBlocked) return shared;
    if (member === undefined) {
      for (const each of members.keys()) if (!each.isOpen) members.delete(each);
      members.set(link, (member = { own: this.#newAllowance(), requests: 0, isApart: false }));
    }
    member.own.weight.add(weight, nowMs);
    member.requests++;
    return shared;
  }

  #groupOf(name: string): Group {
    let group = this.#groups.get(name);
    if (group === undefined) {
      if (this.#groups.size >= GROUPS_MAX) this.#groups.delete(this.#groups.keys().next().value ?? "");
      this.#groups.set(name, (group = this.#newGroup()));
    }
    return group;
  }

  #newGroup(): Group {
    return { shared: this.#newAllowance(), members: new Map(), flood: [], later: undefined };
  }
}

/** A bystander has used less than half of an equal share, which the connections of an evenly spread flood have not. */
function separateFlood(group: Group, nowMs: number): void {
  const used = group.shared.weight.count;
  const sharing = [...group.members].filter(([{ isOpen }, { isApart }]) => isOpen && !isApart);
  for (const [, member] of sharing) member.isApart = member.own.weight.add(0, nowMs) < used / (2 * sharing.length);
  const kept = sharing.filter(([, { isApart, requests }]) => !isApart && requests >= KEPT_REQUESTS);
  const weight = kept.reduce((sum, [, { own }]) => sum + own.weight.count, 0);
  group.flood = 2 * weight > used ? kept.map(([link]) => link) : [];
}
