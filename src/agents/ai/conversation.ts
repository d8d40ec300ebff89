import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { Facts } from "../decision-event.ts";
import { replyParts } from "./answers/reply-parts.ts";
import { hasCallAsText } from "./final-answer.ts";
import type { MeteredModel } from "./metered-model.ts";
import type { ModelAnswer, ModelFailure, ModelMessage, ModelReply, ModelRequest, ToolCall } from "./model-protocol.ts";
import { FAILURES } from "./model-protocol.ts";
import type { TradingSession } from "./trading-session.ts";
import { CALLS_PER_REPLY_MAX, hasCalledTool, isBrokenCall } from "./unusable-reply.ts";

const RETRIES_MAX = 2;
const RETRY_MS = 1_000;

export interface ConversationOptions {
  readonly session: TradingSession;
  readonly model: MeteredModel;
  readonly decision: string;
  readonly prompt: Pick<ModelRequest, "system" | "tools" | "answerSchema">;
  /** Runs a tool call. Left out for a reader, whose answer is broken if it has any. A call in the last reply may only reduce risk. */
  readonly call?: (call: ToolCall, done: (result: Facts) => void, reply: { readonly isLast: boolean }) => void;
  /** Called once, with the model's final text or the reason why there is none. */
  readonly onEnd: (end: string | ModelFailure) => void;
}

/** Requests and tool calls in turns, until a final answer, a failure or the timeout. Nothing acts after its end. */
export class Conversation {
  readonly #options: ConversationOptions;
  readonly #messages: ModelMessage[] = [];
  #deadlineNs: Nanos = 0;
  #replies = 0;
  #retries = 0;
  #isOver = false;

  constructor(options: ConversationOptions) {
    this.#options = options;
  }

  start(facts: Facts): void {
    const { agent, scheduler, settings } = this.#options.session;
    this.#deadlineNs = agent.nowNs + settings.timeout;
    scheduler.after(settings.timeout, () =>
      this.#end({ kind: "tooSlow", message: `no final answer within ${formatDuration(settings.timeout)}` }),
    );
    this.#messages.push({ role: "user", text: JSON.stringify(facts) });
    this.#ask();
  }

  #end(end: string | ModelFailure): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#options.onEnd(end);
  }

  #ask(): void {
    if (this.#isOver) return;
    const { session, model, decision, prompt } = this.#options;
    const timeoutMs = Math.max(1, Math.ceil((this.#deadlineNs - session.agent.nowNs) / NS_PER_MILLISECOND));
    const last = prompt.tools.length > 0 &&
      this.#replies === session.settings.requestsMax - 1 && { isLast: true as const };
    const request = { model: session.settings.model, ...prompt, messages: [...this.#messages], timeoutMs, ...last };
    model.ask(decision, request, (answer) => this.#onAnswer(answer));
  }

  #onAnswer(answer: ModelAnswer): void {
    if ("failure" in answer) return this.#onFailure(answer.failure);
    const { reply } = answer;
    if (reply.calls.length === 0) return this.#onText(reply);
    const callsMax = this.#options.call === undefined ? 0 : CALLS_PER_REPLY_MAX;
    if (reply.calls.length > callsMax)
      return this.#end({
        kind: "brokenAnswer",
        message: `expected at most ${callsMax} tool calls in a reply, found ${reply.calls.length}`,
      });
    this.#replies++;
    this.#messages.push({ role: "assistant", reply });
    this.#runCalls(reply.calls, []);
  }

  /** A call that is written as text never runs, as text can only be guessed at. The model hears of it, and may try again. */
  #onText(reply: ModelReply): void {
    const { tools } = this.#options.prompt;
    const isDone = reply.text.trim() === "" && hasCalledTool({ tools, messages: this.#messages });
    if (isDone) return this.#end("(no words after the tool calls)");
    if (tools.length === 0 || !hasCallAsText(replyParts(reply.text))) return this.#end(reply.text);
    if (++this.#replies >= this.#options.session.settings.requestsMax)
      return this.#endUnusable(
        "a tool call arrived as text, and did not run. Name fewer tools, or choose a stronger model. If the call is well formed, check the server's chat template",
      );
    const text = `Your tool call was malformed or written as text, so nothing ran. Call one of these tools, with valid \
JSON as its arguments, or give your final answer. Tools: ${tools.map(({ name }) => name).join(", ")}.`;
    this.#messages.push({ role: "assistant", reply }, { role: "user", text });
    this.#ask();
  }

  #endUnusable(problem: string): void {
    const replies = this.#replies === 1 ? "1 reply" : `${this.#replies} replies`;
    this.#end({ kind: "brokenAnswer", message: `no usable answer in ${replies}: ${problem}` });
  }

  /** One after the other, so that each order meets the books as the one before has left them. */
  #runCalls(calls: readonly ToolCall[], results: readonly { readonly id: string; readonly result: Facts }[]): void {
    if (this.#isOver) return;
    const { requestsMax } = this.#options.session.settings;
    const isLast = this.#replies >= requestsMax;
    const call = calls.at(results.length);
    if (call !== undefined)
      return this.#options.call?.(call, (result) => this.#runCalls(calls, [...results, { id: call.id, result }]), {
        isLast,
      });
    if (isLast && calls.every((each) => isBrokenCall(each, this.#options.prompt.tools)))
      return this.#endUnusable(
        "a call named no tool or had broken arguments, and did not run. Name fewer tools, or choose a stronger model",
      );
    if (isLast) return this.#end({ kind: "tooManyRequests", message: `no final answer in ${requestsMax} replies` });
    this.#messages.push({ role: "tool", results });
    this.#ask();
  }

  #onFailure(failure: ModelFailure): void {
    const { agent, scheduler } = this.#options.session;
    const pauseNs = (failure.retryAfterMs ?? RETRY_MS << this.#retries) * NS_PER_MILLISECOND;
    const mayRetry =
      FAILURES[failure.kind] === "transient" &&
      this.#retries++ < RETRIES_MAX &&
      agent.nowNs + pauseNs < this.#deadlineNs;
    if (mayRetry) scheduler.after(pauseNs, () => this.#ask());
    else this.#end(failure);
  }
}
