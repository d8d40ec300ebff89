import type { Units } from "../core/units.ts";
import type { DeskObservers } from "../desk/model/desk-observer.ts";
import type { OrderPath } from "../desk/order-path/order-path.ts";
import { ShadowDesk } from "../desk/shadow/shadow-desk.ts";
import { Strategies } from "../desk/strategies/strategies.ts";
import type { DeskDependencies } from "./desk-dependencies.ts";

export interface DeskStrategiesDependencies extends DeskDependencies {
  /** The way of real orders. */
  readonly path: OrderPath;
  /** Observers that report both real and shadow orders to agents. */
  readonly toAgents: DeskObservers;
  readonly profitOf: (agent: number) => Units;
  readonly isValued: () => boolean;
  readonly awaitsRemovals: () => boolean;
  readonly followTrades: () => void;
  readonly onShadow: (shadow: ShadowDesk) => void;
}

/** The switches of a desk's strategies in a run, and the shadow desk when one of them needs it. */
export function openStrategies(dependencies: DeskStrategiesDependencies): Strategies {
  const { options, path, timers, nowNs, toAgents, followTrades, onShadow } = dependencies;
  const openShadow = (): ShadowDesk => {
    // Resting orders advance in their queues by trades.
    followTrades();
    const shadowDesk = new ShadowDesk({
      ...options.shadow,
      name: options.name,
      real: path,
      nowNs,
      after: (delayNs, run) => timers.after(delayNs, run),
      cancelTimer: (timer) => timers.cancel(timer),
    });
    shadowDesk.observers.addActing(toAgents);
    onShadow(shadowDesk);
    return shadowDesk;
  };
  const { roster, strategies: settings } = options;
  return new Strategies({ ...dependencies, roster, settings, real: path, openShadow });
}
