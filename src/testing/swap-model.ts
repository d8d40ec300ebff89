import {
  type LockStatus,
  type LockView,
  type SwapMove,
  swapMoves,
  swapOutcome,
  type SwapView,
} from "../chain/cross-chain/swap-rules.ts";

// An exhaustive search over atomic swaps. Time is in blocks. Party 0 is the initiator and pays on chain 0.

export const ROLES = ["initiator", "responder"] as const;
/** A block with this many on top of it is final. */
const FINALITY = 2;

export interface SwapModel {
  readonly deadlines: readonly [number, number];
  readonly margin: number;
  readonly faultsMax: number;
  /** This party makes any move at any time, or none. */
  readonly cheat?: number | undefined;
  /** What the other parties do. */
  readonly rules?: (view: SwapView) => SwapMove[];
}

export interface Fault {
  /** A crash costs a party its turn and its memory. A drop loses what an honest party sent to a chain. */
  readonly kind: "crash" | "drop" | "reorg";
  /** The party or the chain. */
  readonly of: number;
  readonly depth?: number;
}

export interface Sent {
  readonly party: number;
  readonly move: SwapMove;
}

/** The parties read the chains and send; chains reorganise; each chain mines a block, the cheat's moves first. */
export interface Round {
  readonly faults: readonly Fault[];
  readonly sent: readonly Sent[];
  readonly after: State;
}

interface State {
  readonly time: number;
  /** By chain: the lock's status in each block, from the final one to the latest. */
  readonly blocks: readonly (readonly LockStatus[])[];
  readonly isSecretOut: boolean;
  readonly faultsLeft: number;
}

/** One sequence of moves and faults, with one timing that produces it. */
export interface Ordering {
  readonly events: string;
  readonly rounds: readonly Round[];
  /** Whether an honest party ends with neither asset, or never finishes. */
  readonly verdict: "safe" | "loss" | "stuck";
}

const FAULTS: readonly Fault[] = [0, 1].flatMap((of) => [
  { kind: "crash", of },
  { kind: "drop", of },
  { kind: "reorg", of, depth: 1 },
  { kind: "reorg", of, depth: FINALITY },
]);

/** Deadlines with the smallest margin that covers the faults. The worst of them costs three blocks. */
export function swapModel(faultsMax: number): SwapModel {
  const margin = (FINALITY + 1) * faultsMax + 1;
  const deadline = 2 * (FINALITY + 1) + 2 * margin;
  return { faultsMax, margin, deadlines: [deadline + margin, deadline] };
}

/** Tries every timing of every move and fault. With `by: "verdict"` it keeps one ordering for each verdict. */
export function exploreSwaps(model: SwapModel, { by }: { by: "events" | "verdict" }): Ordering[] {
  const known = new Map<string, Ordering[]>();
  const explore = (state: State): Ordering[] => {
    const verdict = verdictOf(model, state);
    if (verdict !== undefined) return [{ events: "", rounds: [], verdict }];
    const key = Object.values(state).join();
    const explored = known.get(key);
    if (explored !== undefined) return explored;
    const found = new Map<string, Ordering>();
    for (const round of roundsFrom(model, state)) {
      const first = eventsOf(round);
      for (const rest of explore(round.after)) {
        const events = first + rest.events;
        const identity = by === "events" ? events + rest.verdict : rest.verdict;
        if (!found.has(identity))
          found.set(identity, { events, rounds: [round, ...rest.rounds], verdict: rest.verdict });
      }
    }
    known.set(key, [...found.values()]);
    return [...found.values()];
  };
  const empty = Array.from({ length: FINALITY + 1 }, (): LockStatus => "absent");
  return explore({ time: 0, blocks: [empty, empty], isSecretOut: false, faultsLeft: model.faultsMax });
}

export function chainOf({ party, move }: Sent): number {
  return move === "claim" ? 1 - party : party;
}

export function isDropped({ cheat }: SwapModel, faults: readonly Fault[], sent: Sent): boolean {
  return sent.party !== cheat && faults.some(({ kind, of }) => kind === "drop" && of === chainOf(sent));
}

function verdictOf(model: SwapModel, state: State): Ordering["verdict"] | undefined {
  const honest = [0, 1].filter((party) => party !== model.cheat);
  if (honest.some((party) => swapOutcome(viewOf(model, state, party)) === undefined)) {
    return state.time > 2 * model.deadlines[0] ? "stuck" : undefined;
  }
  const final = state.blocks.map(([status]) => status);
  if (honest.some((party) => state.blocks[party].includes("locked"))) return "stuck";
  return honest.some((party) => final[party] === "claimed" && final[1 - party] !== "claimed") ? "loss" : "safe";
}

function viewOf({ deadlines, margin }: SwapModel, { time, blocks, isSecretOut }: State, party: number): SwapView {
  const lock = (chain: number): LockView => ({
    final: { status: blocks[chain][0], timeLeft: deadlines[chain] - time + FINALITY },
    latest: { status: blocks[chain][FINALITY], timeLeft: deadlines[chain] - time },
  });
  return { role: ROLES[party], own: lock(party), other: lock(1 - party), margin, hasRevealed: isSecretOut };
}

function* roundsFrom(model: SwapModel, state: State): Generator<Round> {
  const { cheat, rules = swapMoves, deadlines } = model;
  const time = state.time + 1;
  const due = [0, 1].flatMap((party) => {
    const view = viewOf(model, state, party);
    return party === cheat || swapOutcome(view) !== undefined ? [] : rules(view).map((move) => ({ party, move }));
  });
  const effective = FAULTS.filter(({ kind, of, depth = 0 }) => {
    if (kind === "reorg") return state.blocks[of][FINALITY - depth] !== state.blocks[of][FINALITY];
    return due.some((sent) => of === (kind === "crash" ? sent.party : chainOf(sent)));
  });
  for (const faults of subsets(effective, state.faultsLeft)) {
    const honest = due.filter(({ party }) => !faults.some(({ kind, of }) => kind === "crash" && of === party));
    const isSecretOut = state.isSecretOut || honest.some(({ party, move }) => party === 0 && move === "claim");
    const kept = state.blocks.map((blocks, chain) => {
      const depth = Math.max(0, ...faults.map((fault) => (fault.of === chain ? (fault.depth ?? 0) : 0)));
      return blocks.map((_, index) => blocks[Math.min(index, FINALITY - depth)]);
    });
    const head = (sent: readonly Sent[], chain: number): LockStatus =>
      sent
        .filter((each) => chainOf(each) === chain && !isDropped(model, faults, each))
        .reduce((status, { move }) => execute(status, move, deadlines[chain] - time), kept[chain][FINALITY]);
    const moves: SwapMove[] = cheat === 0 || isSecretOut ? ["lock", "claim", "refund"] : ["lock", "refund"];
    const possible = (cheat === undefined ? [] : moves.map((move) => ({ party: cheat, move }))).filter(
      (sent) => head([sent], chainOf(sent)) !== head([], chainOf(sent)),
    );
    for (const cheating of subsets(possible, possible.length)) {
      const sent = [...cheating, ...honest];
      const blocks = kept.map((statuses, chain) => [...statuses.slice(1), head(sent, chain)]);
      yield { faults, sent, after: { time, blocks, isSecretOut, faultsLeft: state.faultsLeft - faults.length } };
    }
  }
}

/** What the contract does. */
function execute(status: LockStatus, move: SwapMove, timeLeft: number): LockStatus {
  if (move === "lock") return status === "absent" && timeLeft > 0 ? "locked" : status;
  if (move === "claim") return status === "locked" && timeLeft > 0 ? "claimed" : status;
  return status === "locked" && timeLeft <= 0 ? "refunded" : status;
}

function eventsOf({ faults, sent }: Round): string {
  return [...faults.map(({ kind, of }) => `${kind}${of} `), ...sent.map(({ party, move }) => `${move}${party} `)].join(
    "",
  );
}

function subsets<T>(items: readonly T[], sizeMax: number): T[][] {
  if (sizeMax === 0) return [[]];
  return [
    [],
    ...items.flatMap((item, index) => subsets(items.slice(index + 1), sizeMax - 1).map((rest) => [item, ...rest])),
  ];
}
