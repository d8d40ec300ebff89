import { hash } from "node:crypto";
import { MODEL_SERVICE } from "../agents/ai/model-protocol.ts";
import { ExitCode, UserError } from "../core/errors.ts";
import { exactJson } from "../core/exact-json.ts";
import type { Nanos } from "../core/units.ts";
import type { Clock } from "../kernel/clock.ts";
import type { TimedAnswer } from "../kernel/outside.ts";
import { Outside } from "../kernel/outside.ts";
import type { Question } from "../kernel/questions.ts";
import { Handover } from "./watchdog/handover.ts";

const modelCalls = new Handover<string>("modelCall");
const answers = new Handover<{ key: string; tookNs: Nanos; words?: number[] }>("answer");
/** The runs of a contest may ask the same question. */
const earlierAnswers = Map.groupBy(answers.inherited, ({ key }) => key);
const earlierCalls = Map.groupBy(modelCalls.inherited, (key) => key);

/**
 * Lets a run that its supervisor starts over take the same course without paying twice. Models' answers are reused. Other
 * services may keep state, so they are asked again, and their answers arrive when they did before.
 */
export class RepeatingOutside extends Outside {
  /** Aborted with a `UserError` if the run has left its earlier course. */
  readonly departure: AbortController = new AbortController();

  override async timedAnswer(question: Question, clock: Clock): Promise<TimedAnswer> {
    const { number, askedNs, service, request, latencyNs } = question;
    const isModel = service === MODEL_SERVICE;
    const key = hash("sha256", exactJson([number, askedNs, service, isModel && request]), "base64");
    if (isModel && take(earlierCalls, key) === undefined) {
      if (earlierCalls.size > 0) return this.#depart();
      modelCalls.add(key);
    }
    const earlier = take(earlierAnswers, key);
    if (earlier?.words !== undefined) return { records: Int32Array.from(earlier.words), tookNs: earlier.tookNs };
    const { records, tookNs } = await super.timedAnswer(question, clock);
    if (isModel) answers.add({ key, tookNs, words: [...records] });
    else if (earlier === undefined && latencyNs === undefined) answers.add({ key, tookNs });
    return { records, tookNs: earlier?.tookNs ?? tookNs };
  }

  /** Stops the run, and leaves the question open. */
  #depart(): Promise<never> {
    const why = "it takes a different course this time, so its models would spend their budgets twice";
    this.departure.abort(new UserError(`this run cannot start over: ${why}`, { exitCode: ExitCode.failed }));
    return Promise.withResolvers<never>().promise;
  }
}

function take<Value>(groups: Map<string, Value[]>, key: string): Value | undefined {
  const group = groups.get(key);
  if (group?.length === 1) groups.delete(key);
  return group?.shift();
}
