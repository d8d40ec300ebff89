import { RandomStream } from "../../core/random.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { ParentPlan, Algorithm } from "../../desk/model/parent-plan.ts";
import { KILL_GRADES } from "../../desk/model/kill-grade.ts";
import { isSettled } from "../../desk/model/order-status.ts";
import { Side } from "../../model/side.ts";
import { DeskRig } from "./desk-rig.ts";
import { intentOf } from "./risk-stage.ts";

/** By then every question has been answered: the longest pause between two is 30 s. */
const CALM_NS = 200 * NS_PER_SECOND;
const STEP_NS = 100 * NS_PER_MILLISECOND;

/** Their last slice begins when nothing else works any more that they could trade with. */
const TIMES = { durationNs: 300 * NS_PER_SECOND, slices: 3 };
const ALGORITHMS: readonly Algorithm[] = [
  { kind: "twap", ...TIMES },
  { kind: "iceberg", displayLots: 7, ...TIMES },
  { kind: "shortfall", urgency: 2, ...TIMES },
  { kind: "pov", share: 1, ...TIMES },
];

export interface RoughDayOptions {
  readonly seed: number;
  /** How long the line is bad and agents trade. */
  readonly roughNs: Nanos;
  /** The writes after which the desk's process dies, in rising order. */
  readonly crashesAfter?: readonly number[];
  /** An extra action at each step. */
  readonly alsoAct?: (rig: DeskRig, random: RandomStream) => void;
}

/**
 * A desk that trades behind a bad line, is then left in peace, and in the end cancels what still works. Large orders that
 * it has begun go on over all of that.
 */
export function liveRoughDay({ seed, roughNs, crashesAfter = [], alsoAct }: RoughDayOptions): DeskRig {
  const random = RandomStream.named(seed, "test", "steps");
  const rig = new DeskRig(seed, crashesAfter);
  for (let atNs = 0; atNs < roughNs; atNs += STEP_NS) {
    rig.line.runUntil(atNs);
    act(rig, random);
    alsoAct?.(rig, random);
  }
  rig.calmDown();
  rig.line.runUntil(roughNs + CALM_NS);
  rig.compareOrders();
  // A request that is lost in a crash is retried.
  for (let time = 0; time <= crashesAfter.length; time++) {
    rig.live(() => {
      for (const { scope } of rig.kill.engaged) rig.kill.release(scope);
      for (const order of rig.path.execution.orders.working) rig.path.execution.cancel(order.plan.number);
    });
    rig.line.runUntil(roughNs + CALM_NS + (time + 1) * NS_PER_SECOND);
  }
  rig.line.runUntil(roughNs + 2 * CALM_NS);
  rig.reconcile();
  rig.line.runUntil(roughNs + 3 * CALM_NS);
  return rig;
}

function act(rig: DeskRig, random: RandomStream): void {
  const { path, venues, kill, limits } = rig;
  switch (random.integer(0, 14)) {
    case 0:
    case 1:
    case 2: {
      const intent = intentOf({
        agent: random.integer(1, 3),
        market: random.integer(0, 2),
        side: random.chance(0.5) ? Side.buy : Side.sell,
        limitTicks: random.chance(0.5) ? 98 : 102,
        qtyLots: random.integer(1, 20),
        expiresNs: Infinity,
      });
      rig.live(() => path.onIntent(intent));
      break;
    }
    case 3: {
      const { working } = path.execution.orders;
      if (working.length === 0) break;
      const { number } = working[random.integer(0, working.length - 1)].plan;
      rig.live(() => path.execution.cancel(number));
      break;
    }
    case 4: {
      const { all } = path.risk.desk.scopes;
      const scope = all[random.integer(0, all.length - 1)];
      const grade = KILL_GRADES[random.integer(0, 1)];
      rig.live(() => {
        if (kill.engaged.length > 0) kill.release(kill.engaged[0].scope);
        else kill.engage(scope, grade, { by: "test", nowNs: rig.line.nowNs });
      });
      break;
    }
    case 5: {
      const settings = [{ scope: "agent", name: "ann", limit: "ordersPerSecondMax", value: random.integer(1, 9) }];
      const change = limits.change(settings, { by: "test", atNs: rig.line.nowNs });
      rig.live(() => rig.memory.write({ kind: "limitsChanged", change }));
      break;
    }
    case 6: {
      const market = random.integer(0, 2);
      const plan: ParentPlan = {
        agent: random.integer(1, 3),
        market,
        markets: [market],
        // Two that could trade with each other would keep each other from ending.
        side: market === 1 ? Side.buy : Side.sell,
        qtyLots: random.integer(1, 60),
        limitTicks: undefined,
        algorithm: ALGORITHMS[random.integer(0, ALGORITHMS.length - 1)],
      };
      rig.live(() => rig.parents.start(plan));
      break;
    }
    case 7: {
      const number = random.integer(1, 4 * rig.parents.next);
      rig.live(() => rig.parents.cancel(number));
      break;
    }
    case 8:
    case 9:
    case 10: {
      // Child orders cannot be changed directly.
      const settled = path.execution.orders.working.filter(
        (order) => isSettled(order) && !order.isUnwanted && order.plan.parent === undefined,
      );
      if (settled.length === 0) break;
      const { plan } = settled[random.integer(0, settled.length - 1)];
      const intent = intentOf({
        ...plan,
        number: path.risk.nextIntent(plan.agent),
        limitTicks: random.chance(0.5) ? 98 : 102,
        qtyLots: random.integer(1, 20),
        replaces: plan.number,
        expiresNs: Infinity,
      });
      rig.live(() => path.onIntent(intent));
      break;
    }
    default:
      venues[random.integer(0, 1)].fillSome();
  }
}
