import type { Run } from "./best-time.ts";
import type { Flow } from "./flows.ts";
import type { Percentiles } from "./percentiles.ts";
import { percentilesOf } from "./percentiles.ts";

export interface Latencies {
  /** Nanoseconds of a command, less `clockNs`. */
  readonly percentiles: Percentiles;
  /** The median time of the same loop without a command. */
  readonly clockNs: number;
}

/** The best of three passes through a flow, each on a new engine, that read the clock after every command. */
export function latenciesOf(flow: Flow, create: () => Run): Latencies {
  const passes = Array.from({ length: 3 }, () => pass(flow, create()));
  return passes.toSorted((a, b) => a.percentiles.p999 - b.percentiles.p999)[0];
}

function pass({ opening, commands }: Flow, run: Run): Latencies {
  run(0, opening);
  // Filled, so that no stamp is the first to touch its page of memory.
  const stamps = new BigInt64Array(commands - opening + 1).fill(1n);
  stamp(stamps, run, opening, 0);
  const clockNs = percentilesOf(differences(stamps.subarray(-100_000))).p50;
  stamp(stamps, run, opening, 1);
  return { percentiles: percentilesOf(differences(stamps).map((ns) => Math.max(0, ns - clockNs))), clockNs };
}

/** Executes `each` commands between two stamps, from the one numbered `first`. */
function stamp(stamps: BigInt64Array, run: Run, first: number, each: 0 | 1): void {
  const { hrtime } = process;
  stamps[0] = hrtime.bigint();
  for (let i = 1, command = first; i < stamps.length; i++, command++) {
    run(command, command + each);
    stamps[i] = hrtime.bigint();
  }
}

function differences(stamps: BigInt64Array): Float64Array {
  return new Float64Array(stamps.length - 1).map((_, i) => Number(stamps[i + 1] - stamps[i]));
}
