// node test/positions/search.ts FIRST_SEED [COUNT] [--positions] [--orders] [--slots] [--members] [--pairs] [--makers] [--swarms] [--pools] [--safety] [--basic] [--shared] [--examples N]
// Tries random strategies, and prints shrunk examples of each broken rule: one, unless --examples asks for more.
// Each seed draws one strategy each for the judges of positions, of orders and of slots, members on both
// sides of a contract, a hedged pair, a maker, a swarm of all of these, positions in a pool, and leveraged strategies in a thin
// book, unless an option picks one.
// With --shared, two desks and an owner use one account, through stalls, maintenance, suspensions and reboots.
import { parseArgs } from "node:util";
import { tryMemberCase, tryMemberSeed } from "./members/member-trial.ts";
import { tryOrderCase, tryOrderSeed } from "./orders/order-trial.ts";
import { slotCaseOf, trySlotCase } from "./slot-trial.ts";
import type { Failure } from "./trial.ts";
import { failureText, shrink, tryCase, trySeed, trySharedSeed } from "./trial.ts";
import { tryPairCase } from "./pairs/pair-trial.ts";
import { pairCaseOf } from "./pairs/random-pairs.ts";
import { tryMakerCase } from "./makers/maker-trial.ts";
import { makerCaseOf } from "./makers/random-makers.ts";
import { swarmCaseOf } from "./swarms/random-swarms.ts";
import { trySwarmCase } from "./swarms/swarm-trial.ts";
import { tryPoolCase } from "./pools/pool-trial.ts";
import { poolCaseOf } from "./pools/random-pools.ts";
import { safetyCaseOf } from "./safety/random-safety.ts";
import { trySafetyCase } from "./safety/safety-trial.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    positions: { type: "boolean", default: false },
    orders: { type: "boolean", default: false },
    slots: { type: "boolean", default: false },
    members: { type: "boolean", default: false },
    pairs: { type: "boolean", default: false },
    makers: { type: "boolean", default: false },
    swarms: { type: "boolean", default: false },
    pools: { type: "boolean", default: false },
    safety: { type: "boolean", default: false },
    basic: { type: "boolean", default: false },
    shared: { type: "boolean", default: false },
    examples: { type: "string", default: "1" },
  },
});
const [first = 1, count = 1] = positionals.map(Number);
const picksPositions = values.positions || values.basic || values.shared;
const picksAll =
  !picksPositions &&
  !(
    values.orders ||
    values.slots ||
    values.members ||
    values.pairs ||
    values.makers ||
    values.swarms ||
    values.pools ||
    values.safety
  );
const print = (text: string): void => void process.stdout.write(`${text}\n`);
const seedsByRule = new Map<string, number[]>();
let trades = 0;
let unjudged = 0;
let orders = 0;

for (let seed = first; seed < first + count; seed++) {
  if (picksPositions || picksAll) {
    const outcome = await (values.shared ? trySharedSeed : trySeed)(seed, { isBasic: values.basic });
    trades += outcome.reasons.length;
    unjudged += outcome.unjudged;
    await report(seed, outcome, tryCase);
  }
  if (values.orders || picksAll) {
    const outcome = await tryOrderSeed(seed);
    orders += outcome.ledger.lives.size;
    await report(seed, outcome, tryOrderCase);
  }
  if (values.members || picksAll) {
    const outcome = await tryMemberSeed(seed);
    trades += outcome.stage.fills.length;
    await report(seed, outcome, tryMemberCase);
  }
  if (values.pairs || picksAll) {
    const outcome = await tryPairCase(pairCaseOf(seed));
    trades += outcome.fills;
    await report(seed, outcome, tryPairCase);
  }
  if (values.makers || picksAll) {
    const outcome = await tryMakerCase(makerCaseOf(seed));
    trades += outcome.fills;
    await report(seed, outcome, tryMakerCase);
  }
  if (values.swarms || picksAll) {
    const outcome = await trySwarmCase(swarmCaseOf(seed));
    trades += outcome.fills;
    await report(seed, outcome, trySwarmCase);
  }
  if (values.pools || picksAll) {
    const outcome = await tryPoolCase(poolCaseOf(seed));
    trades += outcome.exits.length;
    await report(seed, outcome, tryPoolCase);
  }
  if (values.safety || picksAll) {
    const outcome = await trySafetyCase(safetyCaseOf(seed));
    trades += outcome.fills;
    await report(seed, outcome, trySafetyCase);
  }
  if (values.slots || picksAll)
    await report(seed, trySlotCase(slotCaseOf(seed)), async (played) => trySlotCase(played));
}
for (const [rule, seeds] of seedsByRule)
  print(`"${rule}" is broken by ${seeds.length}: ${seeds.slice(0, 20).join(" ")}`);
const judged = `${trades} trades, ${unjudged} steps not judged, ${orders} orders followed`;
print(`${count} seeds, ${judged}, ${seedsByRule.size} rules broken`);
process.exitCode = seedsByRule.size === 0 ? 0 : 1;

async function report<Played extends { readonly steps: readonly object[] }>(
  seed: number,
  outcome: Failure<Played>,
  tryAgain: (played: Played) => Promise<Failure<Played>>,
): Promise<void> {
  if (outcome.violation === undefined) return;
  const seeds = [...(seedsByRule.get(outcome.violation.rule) ?? []), seed];
  seedsByRule.set(outcome.violation.rule, seeds);
  if (seeds.length <= Number(values.examples)) print(`seed ${seed}: ${failureText(await shrink(outcome, tryAgain))}\n`);
}
