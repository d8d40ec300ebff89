import { checkOffer, DEADLINE_MARGINS } from "../../chain/cross-chain/swap-offer.ts";
import type { SwapTerms } from "../../chain/cross-chain/swap-party.ts";
import { UserError } from "../../core/errors.ts";
import { type Holdings, restOf, transferOf } from "./books.ts";
import type { Acts, Party, Scene } from "./party.ts";

/** The bridge: a liquidity provider that pays on one chain what it is paid on the other, less its fee. */
export async function* provide(party: Party, scene: Scene): Acts {
  const { margin, delay } = scene.scenario.bridge;
  const promised = [...scene.bridge.unlocked];
  for (const terms of scene.unanswered) {
    const swap = { terms, role: "responder" } as const;
    const offeredAt = terms.responder.deadline - DEADLINE_MARGINS.responder * margin;
    if (scene.time < offeredAt + delay) continue;
    const objection = await objectionTo(terms, party, scene, promised);
    party.add(objection === undefined ? swap : { ...swap, outcome: "kept" });
    if (objection === undefined) promised.push(terms);
    else yield `does not answer ${party.describe(terms)}: ${objection}`;
  }
  yield* party.advanceSwaps();
}

export function lessFee(amount: bigint, { scenario }: Scene): bigint {
  return amount - (amount * BigInt(scenario.bridge.feeBps)) / 10_000n;
}

/** What the provider has on a chain, less what it has yet to lock there for the swaps that it has `promised`. */
export function unpromised({ sides, bridge }: Scene, side: number, promised: readonly SwapTerms[]): Holdings {
  const payouts = promised.flatMap((terms) => {
    const { symbol, from } = transferOf(sides, terms);
    return from === side ? [] : [{ [symbol]: terms.responder.amount }];
  });
  return restOf(bridge.free[side], payouts);
}

async function objectionTo(
  terms: SwapTerms,
  { store, wallets }: Party,
  scene: Scene,
  promised: readonly SwapTerms[],
): Promise<string | undefined> {
  const { sides, scenario } = scene;
  const { symbol, from, amount } = transferOf(sides, terms);
  const pay = { wallet: wallets[1 - from], token: sides[1 - from].tokens[symbol], amount: lessFee(amount, scene) };
  const get = { wallet: wallets[from], token: sides[from].tokens[symbol], amount };
  if (scenario.bridge.fails.includes(store.ids().length + 1)) return "the scenario makes it fail";
  if (unpromised(scene, 1 - from, promised)[symbol] < pay.amount) return "it has too little there";
  try {
    await checkOffer(terms, { pay, get, marginSeconds: scenario.bridge.margin });
    return undefined;
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return error.problems.map(({ path, message }) => `${path}: ${message}`).join("; ") || error.message;
  }
}
