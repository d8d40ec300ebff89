import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import type { Allowance } from "./rate-limits.ts";

const GROUPS_MAX = 10_000;

/** Where a request came from. */
export interface Peer {
  /** The address and user agent, which several programs may share. */
  readonly name: string;
  readonly link: Link;
}

/** A TCP connection. */
interface Link {
  isOpen: boolean;
  /** The account that last signed a request on it. */
  account: string | undefined;
}

interface Group {
  readonly shared: Allowance;
  /** `own` counts a connection's part of the shared weight, and becomes its limit once it is set apart. */
  readonly members: Map<Link, { readonly own: Allowance; isApart: boolean }>;
}

const links = new WeakMap<Socket, Link>();

export function peerOf({ socket, headers }: IncomingMessage): Peer {
  const link = links.get(socket) ?? { isOpen: !socket.destroyed, account: undefined };
  if (!links.has(socket)) {
    links.set(socket, link);
    socket.once("close", () => (link.isOpen = false));
  }
  return { name: `${socket.remoteAddress} ${headers["user-agent"]?.slice(0, 100)}`, link };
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
    const group = this.#groupOf(
      claimed === undefined ? `after ${link.account ?? ""} ${name}` : `key ${claimed} ${name}`,
    );
    const { shared, members } = group;
    let member = members.get(link);
    const isBlocked = shared.isBlocked(nowMs);
    if (member?.isApart !== true && !isBlocked && shared.weight.add(0, nowMs) + weight > shared.weight.limit)
      setBystandersApart(group, nowMs);
    if (member?.isApart === true) return member.own;
    // A new connection during a ban may be the banned client's.
    if (isBlocked) return shared;
    if (member === undefined) {
      for (const each of members.keys()) if (!each.isOpen) members.delete(each);
      members.set(link, (member = { own: this.#newAllowance(), isApart: false }));
    }
    member.own.weight.add(weight, nowMs);
    return shared;
  }

  /** For a new socket, or a request that cannot be read or fails authentication. */
  unknown({ name }: Peer, claimed = ""): Allowance {
    return this.#groupOf(`unknown ${claimed} ${name}`).shared;
  }

  #groupOf(name: string): Group {
    let group = this.#groups.get(name);
    if (group === undefined) {
      if (this.#groups.size >= GROUPS_MAX) this.#groups.delete(this.#groups.keys().next().value ?? "");
      this.#groups.set(name, (group = { shared: this.#newAllowance(), members: new Map() }));
    }
    return group;
  }
}

/** A bystander has used less than half of an equal share, which the connections of an evenly spread flood have not. */
function setBystandersApart({ shared, members }: Group, nowMs: number): void {
  const sharing = [...members].filter(([{ isOpen }, { isApart }]) => isOpen && !isApart);
  for (const [, member] of sharing)
    member.isApart = member.own.weight.add(0, nowMs) < shared.weight.count / (2 * sharing.length);
}
