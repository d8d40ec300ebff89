// Kills and cuts off the leader of a desk on two hosts, again and again. Needs root, iproute2 and redis-server.
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { Command } from "commander";
import { milliseconds, wholeNumber } from "../../src/cli/shell/option-values.ts";
import { quantile } from "../../src/core/statistics/descriptive.ts";
import { ObservedMarket } from "../../src/testing/desk/observed-market.ts";
import { canMakeNamespaces, makeHosts, PRIVATE } from "./network.ts";
import type { Fault } from "./rounds.ts";
import { FAULTS, Rounds } from "./rounds.ts";
import { onInterrupt } from "../../src/cli/shell/interrupt.ts";

/** Of odd length, so that each fault hits both hosts. A kill costs most, because a new process must start. */
const CYCLE: readonly Fault[] = ["killed", "cut off", "split", "frozen", "cut off", "split", "frozen"];
const CUTS_EVERY = 50;

const program = new Command("npm run soak:two-hosts --")
  .option("--rounds <number>", "takeovers", wholeNumber, 1_000)
  .option("--lease-time <duration>", "the desk's lease", milliseconds, 300)
  .option("--inside", "internal: the private namespaces exist")
  .parse();
const options = program.opts<{ rounds: number; leaseTime: number; inside?: true }>();

if (options.inside) process.exit(await soak());
if (!canMakeNamespaces()) program.error("network namespaces cannot be made: this needs Linux, root and iproute2");
const env = { ...process.env, TRADESWARM_PAIR_SECRET: randomUUID() };
process.exitCode =
  spawnSync("unshare", [...PRIVATE, ...process.argv, "--inside"], { stdio: "inherit", env }).status ?? 1;

async function soak(): Promise<number> {
  const { signal } = onInterrupt();
  makeHosts();
  const market = await ObservedMarket.open({ host: "market" });
  const rounds = new Rounds(market, options.leaseTime);
  const { faults } = rounds.checker;
  const times: { fault: Fault; ms: number }[] = [];
  let notDue = 0;
  try {
    await rounds.handOver();
    while (times.length < options.rounds && faults.length === 0 && !signal.aborted) {
      if (times.length % CUTS_EVERY === 1) await rounds.tradeThroughCuts();
      const fault = CYCLE[times.length % CYCLE.length];
      const ms = await rounds.takeOver(fault);
      if (ms === undefined) notDue++;
      else process.stderr.write(`${times.push({ fault, ms })} ${fault}: ${ms} ms\n`);
    }
    faults.push(...(await market.settle(rounds.hosts[await rounds.whenPaired()].folder)));
  } catch (error) {
    faults.push(String(error));
  }
  for (const host of rounds.hosts) {
    if (faults.length === 0) await host.close();
    else process.stderr.write(`\n${host.folder.path}:\n${host.process.output.slice(-2_500)}`);
  }
  const beyondLeaseMs = Object.fromEntries(
    ["all", ...FAULTS].map((kind) => {
      const each = times.filter(({ fault }) => kind === "all" || fault === kind).map(({ ms }) => ms);
      const [median, p99, max] = [0.5, 0.99, 1].map((share) => Math.round(quantile(each, share) ?? NaN));
      return [kind, { median, p99, max }];
    }),
  );
  const result = {
    takeovers: times.length,
    notDue,
    cuts: rounds.cuts,
    orders: market.submitted.size,
    beyondLeaseMs,
    faults,
  };
  process.stdout.write(`${JSON.stringify(result)}\n`);
  return faults.length === 0 ? 0 : 1;
}
