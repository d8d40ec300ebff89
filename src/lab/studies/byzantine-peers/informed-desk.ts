import { median } from "../../../agents/peers/distrust/aggregate.ts";
import type { PeerFollowerParameters } from "../../../agents/peers/distrust/peer-follower.ts";
import { accusationFigure } from "../../../agents/peers/distrust/peer-follower.ts";
import type { Misconduct } from "../../../agents/peers/distrust/peer-screen.ts";
import { MISCONDUCTS } from "../../../agents/peers/distrust/peer-screen.ts";
import type { Value } from "../../../results/performance/statistics/estimate.ts";
import { flyScenario, scenarioFrom } from "../../study/fly-scenario.ts";
import type { StudyRun } from "../../study/study.ts";
import { slowDealerScenario } from "../slow-dealer.ts";

/** Twenty of them are 49 %. */
export const INFORMANTS = 41;

export interface DeskTreatment extends Pick<PeerFollowerParameters, "rule" | "screens"> {
  readonly dishonest: number;
  readonly misconduct: Misconduct;
}

/** A desk trades on the estimates of its peers, some of whom cheat. */
export async function runInformedDesk({
  treatment: { rule, screens, dishonest, misconduct },
  seed,
  parameters: { simulatedSeconds, lieTicks },
}: StudyRun<DeskTreatment, "simulatedSeconds" | "lieTicks">): Promise<
  Record<"profit" | "caught" | "rounds" | "wronged", Value>
> {
  const peers = Array.from({ length: INFORMANTS }, (_, index) => `informant-${index + 1}`);
  const cheats = peers.slice(0, dishonest);
  const cheating = { audience: "audience", dishonest, misconduct, lieTicks: Math.round(lieTicks) };
  const world = await flyScenario(
    scenarioFrom({
      ...slowDealerScenario({ name: "byzantine-peers", seed, simulatedSeconds }, [
        { kind: "informant", name: "informant", count: INFORMANTS, parameters: cheating },
        { kind: "peerFollower", name: "follower", desk: "alpha", parameters: { rule, screens } },
      ]),
      desks: [{ name: "alpha", cash: { USD: 1_000_000 }, credit: { ACME: 1_000 } }],
      peers: { groups: { audience: ["follower", ...(misconduct === "copy" ? cheats : [])] } },
    }),
  );
  const figures = world.peers.counts.figures.get("follower-1");
  const roundOf = (peer: string, what: Misconduct): number | undefined =>
    figures?.get(accusationFigure({ peer, misconduct: what }));
  const rounds = cheats.flatMap((peer) => roundOf(peer, misconduct) ?? []);
  const wronged = peers
    .slice(dishonest)
    .filter((peer) => MISCONDUCTS.some((what) => roundOf(peer, what) !== undefined));
  const [desk] = world.desks;
  const profitCents = desk.equity.profitOf(desk.roster.agents.indexOf("follower-1"));
  return {
    profit: (profitCents / 100) * (3_600 / simulatedSeconds),
    caught: screens && dishonest > 0 ? (100 * rounds.length) / dishonest : null,
    rounds: median(rounds) ?? null,
    wronged: screens ? wronged.length : null,
  };
}
