/** How a desk stands with one venue. Only `stateAfter` makes a new one. */
export interface VenueState {
  /**
   * - `answering`: its session is up.
   * - `silent`: its session is up, but it has said nothing since it left a request unanswered.
   * - `down`: its session is down. At an exchange, requests may still get through.
   * - `unreachable`: its session is down, and it has left a request unanswered.
   */
  readonly link: "answering" | "silent" | "down" | "unreachable";
  /**
   * - `reconciled`: its account agrees with the desk's books.
   * - `reconciling`: the desk takes no new risk there until it does.
   * - `awaited`: as `reconciling`, but the desk has started without it. Its last known positions and prices count meanwhile.
   */
  readonly account: "reconciled" | "reconciling" | "awaited";
}

export const FIRST_VENUE_STATE: VenueState = { link: "answering", account: "reconciling" };

/** What can happen between a desk and a venue, and the states that it changes. It leaves all others as they are. */
const CHANGES = {
  sessionUp: { link: { down: "answering", unreachable: "silent" } },
  sessionDown: { link: { answering: "down", silent: "unreachable" } },
  requestUnanswered: { link: { answering: "silent", down: "unreachable" } },
  answered: { link: { silent: "answering", unreachable: "down" } },
  /** The account may have changed unseen, or its last answer was too old to compare. */
  accountDoubted: { account: { reconciled: "reconciling" } },
  startedWithout: { account: { reconciling: "awaited" } },
  /** The account has been compared, but the desk must not rely on it yet. */
  accountUnsettled: { account: { reconciled: "reconciling", awaited: "reconciling" } },
  accountAgreed: { account: { reconciling: "reconciled", awaited: "reconciled" } },
} as const satisfies Record<string, Moves>;

type Moves = { readonly [Part in keyof VenueState]?: Partial<Record<VenueState[Part], VenueState[Part]>> };

export type VenueChange = keyof typeof CHANGES;

export function stateAfter(state: VenueState, change: VenueChange): VenueState {
  const moves: Moves = CHANGES[change];
  const link = moves.link?.[state.link] ?? state.link;
  const account = moves.account?.[state.account] ?? state.account;
  return link === state.link && account === state.account ? state : { link, account };
}

export function hasSession({ link }: VenueState): boolean {
  return link === "answering" || link === "silent";
}
