// Plays cases with several members in simulated time, and has each step judged.
import { demand, Violation } from "../judge/evidence.ts";
import { BAR_MS } from "../simulated-desk.ts";
import type { Failure } from "../trial.ts";
import { violationOf } from "../trial.ts";
import { MemberJudge } from "./member-judge.ts";
import { MemberStage } from "./member-stage.ts";
import type { MemberCase, MemberStep } from "./member-steps.ts";
import { MEMBERS } from "./member-steps.ts";
import { RandomMembers } from "./random-members.ts";
import { checkNetProfits } from "../net-profits.ts";

const STEPS = 16;
/** How long things may take to settle once a trouble is over. Without one, two bars must do. */
const PATIENCE_MS = 90_000;
/** Shows that nothing comes back later. */
const AFTERMATH_MS = 30_000;
/** The alerts that need no trouble. */
const USUAL_ALERTS: ReadonlySet<string> = new Set(["stopWaits", "lotsWithoutStop"]);

export interface MemberOutcome extends Failure<MemberCase> {
  readonly judge: MemberJudge;
  readonly stage: MemberStage;
  /** How many closed trades have paid or received funding. */
  readonly fundedTrades: number;
}

export function tryMemberSeed(seed: number): Promise<MemberOutcome> {
  const random = new RandomMembers(seed);
  return tryMembers(
    { cancelsExcess: seed % 2 === 0, lagsQuotes: seed % 3 === 0, fundingSeed: seed },
    STEPS,
    (_, judge) => random.next(judge),
  );
}

export function tryMemberCase({ steps, ...exchange }: MemberCase): Promise<MemberOutcome> {
  return tryMembers(exchange, steps.length, (index) => steps[index]);
}

/** @param stepAt gives each step once the one before it has settled */
async function tryMembers(
  exchange: Omit<MemberCase, "steps">,
  count: number,
  stepAt: (index: number, judge: MemberJudge) => MemberStep,
): Promise<MemberOutcome> {
  const stage = new MemberStage(exchange);
  const judge = new MemberJudge();
  const steps: MemberStep[] = [];
  let fundedTrades = 0;
  const violation = await violationOf(async () => {
    for (let index = 0; index < count; index++) {
      const step = stepAt(index, judge);
      steps.push("calls" in step ? { ...step, calls: step.calls.filter((call) => judge.allows(call)) } : step);
      play(steps[index], stage, judge);
      checkAlerts(steps, stage);
    }
    stage.pass(Math.max(AFTERMATH_MS, 1_000 * (stage.ledger?.stop() ?? 0)));
    judge.check(stage);
    if (stage.ledger !== undefined) fundedTrades = await checkNetProfits(stage.desk);
  });
  stage.desk.close();
  return { played: { ...exchange, steps }, violation, said: [stage.desk.said], judge, stage, fundedTrades };
}

/** Plays a step, and waits until no rule is broken. @throws {Violation} */
function play(step: MemberStep, stage: MemberStage, judge: MemberJudge): void {
  stage.play(step);
  judge.follow(step, stage);
  const patienceMs = isTroubled(step) || "away" in step ? PATIENCE_MS : 2 * BAR_MS;
  for (let waitedMs = BAR_MS; ; waitedMs += BAR_MS) {
    stage.pass(BAR_MS);
    try {
      return judge.check(stage);
    } catch (error) {
      if (!(error instanceof Violation) || waitedMs >= patienceMs) throw error;
    }
  }
}

function checkAlerts(steps: readonly MemberStep[], { desk: { raised } }: MemberStage): void {
  const starts = 1 + steps.filter((step) => "away" in step || typeof step.trouble === "object").length;
  const notices = raised.filter((name) => name === "stopWaits").length;
  demand(notices <= starts * MEMBERS.length, "a waiting stop is told once", { raised });
  const isCalm = raised.every((name) => USUAL_ALERTS.has(name));
  demand(isCalm || steps.some(isTroubled), "opposite members raise no alarm", { raised });
}

function isTroubled(step: MemberStep): boolean {
  return "trouble" in step;
}
