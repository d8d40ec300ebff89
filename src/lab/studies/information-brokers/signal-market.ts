import { paidFigure } from "../../../agents/peers/peer-counts.ts";
import { Side } from "../../../model/side.ts";
import { flyScenario, scenarioFrom } from "../../study/fly-scenario.ts";
import { gainOf } from "../../study/gain.ts";
import { starNetwork } from "../../study/star-network.ts";
import type { StudyRun } from "../../study/study.ts";
import { ACCOUNT } from "../crowd.ts";
import { slowDealerScenario } from "../slow-dealer.ts";

/** The remote broker's conditions. */
export interface BrokerTreatment {
  readonly newsMs: number;
  readonly latencyMs: number;
  readonly boldness: number;
}

/** A remote and a local broker sell forecasts to one buyer. Dollars an hour. */
export async function runSignalMarket({
  treatment: { newsMs, latencyMs, boldness },
  seed,
  parameters: { simulatedSeconds, localNewsMs },
}: StudyRun<BrokerTreatment, "simulatedSeconds" | "localNewsMs">): Promise<
  Record<"remote" | "local" | "buyer", number>
> {
  const world = await flyScenario(
    scenarioFrom({
      ...slowDealerScenario({ name: "information-brokers", seed, simulatedSeconds }, [
        { kind: "informationBroker", name: "remote", parameters: { newsDelay: `${newsMs}ms`, boldness } },
        { kind: "informationBroker", name: "local", parameters: { newsDelay: `${Math.round(localNewsMs)}ms` } },
        { kind: "signalBuyer", name: "buyer", account: ACCOUNT },
      ]),
      network: starNetwork({ dealer: 1, buyer: 1, local: 1, remote: latencyMs }, 0.05),
      peers: { groups: { broker: ["remote", "local"] } },
    }),
  );
  const perHour = 3_600 / simulatedSeconds;
  const paid = (from: string, to: string): number => world.peers.counts.figures.get(from)?.get(paidFigure(to)) ?? 0;
  // A tick times a lot is a cent.
  const [remote, local] = ["remote-1", "local-1"].map(
    (broker) => ((paid("buyer-1", broker) - paid(broker, "buyer-1")) / 100) * perHour,
  );
  const [book] = world.venues[0].venue.books;
  const buyer = gainOf(world, "buyer", book.bestPriceTicks(Side.buy) || book.lastPriceTicks) * perHour;
  return { remote, local, buyer };
}
