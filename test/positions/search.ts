// node test/positions/search.ts FIRST_SEED [COUNT] [--basic] [--shared] [--examples N]
// Tries random strategies, and prints shrunk examples of each broken rule: one, unless --examples asks for more.
// With --shared, two desks and an owner use one account, through stalls, maintenance, suspensions and reboots.
import { parseArgs } from "node:util";
import { failureText, shrink, trySeed, trySharedSeed } from "./trial.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    basic: { type: "boolean", default: false },
    shared: { type: "boolean", default: false },
    examples: { type: "string", default: "1" },
  },
});
const [first = 1, count = 1] = positionals.map(Number);
const print = (text: string): void => void process.stdout.write(`${text}\n`);
const seedsByRule = new Map<string, number[]>();
let trades = 0;
let unjudged = 0;

for (let seed = first; seed < first + count; seed++) {
  const outcome = await (values.shared ? trySharedSeed : trySeed)(seed, { isBasic: values.basic });
  trades += outcome.reasons.length;
  unjudged += outcome.unjudged;
  if (outcome.violation === undefined) continue;
  const seeds = [...(seedsByRule.get(outcome.violation.rule) ?? []), seed];
  seedsByRule.set(outcome.violation.rule, seeds);
  if (seeds.length <= Number(values.examples)) print(`seed ${seed}: ${failureText(await shrink(outcome))}\n`);
}
for (const [rule, seeds] of seedsByRule)
  print(`"${rule}" is broken by ${seeds.length}: ${seeds.slice(0, 20).join(" ")}`);
print(`${count} seeds, ${trades} trades, ${unjudged} steps not judged, ${seedsByRule.size} rules broken`);
process.exitCode = seedsByRule.size === 0 ? 0 : 1;
