// What a model's failed replies said, and how long its replies took.
import { SAID_CHARS_MAX } from "../../agents/ai/model-protocol.ts";
import type { ModelAsked } from "../../agents/decision-event.ts";
import { type Nanos, NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DecisionRecord } from "../../runs/decisions/decision-record.ts";
import { timeText } from "../../results/report/summary-section.ts";

/** A row for each request that has failed or brought nothing usable, and for the reply at which a decision has failed. */
export function failedReplyRows({ requests, failure }: DecisionRecord): (readonly [label: string, text: string])[] {
  const fatal = failure === null ? undefined : requests.at(-1);
  return requests
    .filter((request) => request.failure !== null || request.isUnusable === true || request === fatal)
    .map((request) => {
      const words = request.failure === null ? request.text.trim() : (request.said ?? "");
      const tookNs = tookNsOf(request);
      const after = tookNs === 0 ? "" : ` (after ${timeText(tookNs)})`;
      if (words === "") return ["request", (request.failure ?? "a reply without words") + after];
      const start = words.length < SAID_CHARS_MAX ? words : `${words.slice(0, SAID_CHARS_MAX).toWellFormed()}…`;
      return ["it said", start + after];
    });
}

/** How long a decision has waited; null if it has not ended. In a backtest it is the time that the model really took. */
export function waitNsOf({ requests, latencyNs }: DecisionRecord): Nanos | null {
  if (latencyNs === null || requests.every(({ tookMs }) => tookMs === undefined)) return latencyNs;
  return requests.reduce((sum, request) => sum + tookNsOf(request), 0);
}

function tookNsOf({ tookMs, latencyNs }: ModelAsked): Nanos {
  return tookMs === undefined ? latencyNs : tookMs * NS_PER_MILLISECOND;
}
