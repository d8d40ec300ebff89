import type { Dice } from "../dice.ts";
import type { FaultyLine } from "../faulty-line.ts";
import type { LiveCommand } from "../live-command.ts";
import type { Condition } from "../player.ts";
import type { SteeredExchange } from "../steered-exchange.ts";

export interface FaultScene {
  readonly market: SteeredExchange;
  readonly line: FaultyLine;
  readonly desks: readonly LiveCommand[];
  /** Whom it hits, if not everyone. */
  readonly desk: LiveCommand;
  readonly symbol: string;
  readonly seconds: number;
  /** Lets those seconds pass. */
  readonly wait: () => Promise<void>;
}

/** Each returns when it is over, except a suspension, which later faults may meet. */
export const FAULTS: Readonly<Record<string, (scene: FaultScene) => Promise<void>>> = {
  "the trader of DESK hangs": (scene) => freeze(scene, "trader"),
  "all processes of DESK are paused": (scene) => freeze(scene, "all"),
  "the trader of DESK is killed": ({ desk, wait }) => {
    desk.signal("SIGKILL", "trader");
    return wait();
  },
  "the machine reboots": async ({ desks, wait }) => {
    for (const desk of desks) await desk.crash();
    await wait();
    for (const desk of desks) desk.boot();
  },
  maintenance: ({ market, wait }) => inMaintenance(market, wait),
  "the trader of DESK is killed in a maintenance": ({ market, desk, wait }) =>
    inMaintenance(market, () => {
      desk.signal("SIGKILL", "trader");
      return wait();
    }),
  "SYMBOL is suspended, for four times as long": ({ market, symbol, seconds }) =>
    market.inject(`suspension symbol=${symbol} for=${4 * seconds}s`),
  "sockets are cut": (scene) => troubleLine(scene, "reconnect"),
  "orders get a 429": (scene) => troubleLine(scene, "429"),
  "answers to orders are lost": (scene) => troubleLine(scene, "lostAnswers"),
};

/** Every fault comes once before any comes again. */
export function* faultNames(dice: Dice): Generator<string, never> {
  for (;;) {
    const left = new Set(Object.keys(FAULTS));
    while (left.size > 0) {
      const name = dice.pick([...left]);
      left.delete(name);
      yield name;
    }
  }
}

async function freeze({ desk, wait }: FaultScene, whom: "all" | "trader"): Promise<void> {
  desk.signal("SIGSTOP", whom);
  await wait();
  desk.signal("SIGCONT", "all");
}

async function inMaintenance(market: SteeredExchange, meanwhile: () => Promise<void>): Promise<void> {
  await market.inject("maintenance for=72h");
  await meanwhile();
  await market.inject("maintenance for=0s");
}

async function troubleLine({ line, wait }: FaultScene, condition: Condition): Promise<void> {
  line.setCondition(condition);
  await wait();
  line.setCondition("normal");
}
