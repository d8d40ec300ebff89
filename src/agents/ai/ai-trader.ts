import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Conclusion, Facts } from "../decision-event.ts";
import type { AgentHandlers, AgentSetup, Fill, RunningAgent } from "../port.ts";
import { ClientLoop } from "./client-loop.ts";
import { issuesText, jsonSchemaOf, objectIn } from "./closed-schema.ts";
import { Conversation } from "./conversation.ts";
import { FailureLadder } from "./failure-ladder.ts";
import { MeteredModel } from "./metered-model.ts";
import type { ModelFailure } from "./model-protocol.ts";
import { NewsReader } from "./news-reader.ts";
import { conclusionSchema, snapshotOf, systemPrompt } from "./prompt.ts";
import { Scorekeeper } from "./scorekeeper.ts";
import type { RunFacts, TraderSettings } from "./settings.ts";
import type { Turn } from "./tools/tool.ts";
import { openTurn } from "./tools/tool.ts";
import { Toolbox } from "./tools/toolbox.ts";
import { TradingSession } from "./trading-session.ts";
import { WakeWatch } from "./wake-watch.ts";

const TICK_NS = NS_PER_SECOND;

/** An agent that a language model leads: the model proposes, the runtime and the desk decide (docs/ai/ai-trader.md). */
export function aiTrader(setup: AgentSetup<TraderSettings>, run: RunFacts): AgentHandlers<RunningAgent> {
  let session: TradingSession | undefined;
  let loop: DecisionLoop | undefined;
  let client: ClientLoop | undefined;
  return {
    onStart: (agent) => {
      session = new TradingSession(agent, setup, run);
      if (session.settings.model.provider === "mcp") client = new ClientLoop(session);
      else loop = new DecisionLoop(session);
    },
    onTimer: (_, tag) => session?.scheduler.onTimer(tag),
    onTrade: (agent, trade) => session?.memoryOf(trade.market).tape.add(trade, agent.nowNs),
    onOrder: (_, event) => session?.orders.onOrder(event),
    onFill: (_, fill) => void (loop ?? session)?.onFill(fill),
    onSignal: () => loop?.wake.add("signal"),
    onNote: (_, { content, values }) => loop?.news.add(content ?? values),
    onAnswer: (_, answer) => (loop?.model ?? client)?.onAnswer(answer),
  };
}

/** Makes one decision at a time. */
class DecisionLoop {
  readonly session: TradingSession;
  readonly model: MeteredModel;
  readonly wake: WakeWatch;
  readonly news: NewsReader;
  readonly #toolbox: Toolbox;
  readonly #ladder: FailureLadder;
  readonly #scores: Scorekeeper;
  #turn: Turn | undefined;
  #wasNews = false;

  constructor(session: TradingSession) {
    this.session = session;
    this.model = new MeteredModel(session);
    this.wake = new WakeWatch(session);
    this.news = new NewsReader(session, this.model);
    this.#toolbox = new Toolbox(session);
    this.#ladder = new FailureLadder(session);
    this.#scores = new Scorekeeper(session);
    for (const topic of session.settings.news.topics) session.agent.listen(topic);
    for (const name of session.settings.signals) session.desk.follow({ name });
    session.scheduler.after(TICK_NS, () => this.#tick());
  }

  onFill(fill: Fill): void {
    const decision = this.session.onFill(fill);
    if (decision === undefined) this.wake.add("exit");
    else if (decision !== this.#turn?.decision) this.wake.add("fill");
  }

  #tick(): void {
    const { account, scheduler } = this.session;
    scheduler.after(TICK_NS, () => this.#tick());
    if (this.#turn !== undefined || !account.isOpen) return;
    this.#ladder.tick();
    // News never takes two turns in a row, so it can neither starve the other decisions nor be starved by them.
    this.#wasNews = !this.#wasNews && this.#ladder.allowsEntries && this.news.isDue;
    if (this.#wasNews) return this.#decide(["news"], "outsideText");
    const reasons = this.wake.take();
    if (reasons.length > 0) this.#decide(reasons, this.#ladder.allowsEntries ? undefined : "noEntries");
  }

  #decide(wokenBy: readonly string[], restriction: Turn["restriction"]): void {
    const { session, model } = this;
    const turn = openTurn(session, restriction);
    this.#turn = turn;
    const { decision } = turn;
    const prompt = {
      system: systemPrompt(session),
      tools: this.#toolbox.descriptions,
      answerSchema: jsonSchemaOf(conclusionSchema(session)),
    };
    const snapshot = {
      woken_by: wokenBy,
      ...(restriction && { reduce_only: restriction }),
      ...snapshotOf(session),
      past_decisions: [...this.#scores.remembered],
    };
    const news = restriction === "outsideText" && { outsideTexts: this.news.unread };
    session.begin(decision, { wokenBy, snapshot, prompt, ...news });
    const { netUnits } = session.account.result();
    const onEnd = (end: string | ModelFailure): void =>
      this.#end(turn, typeof end === "string" ? this.#conclusionOf(end) : end, netUnits);
    const converse = (facts: Facts): void =>
      new Conversation({
        session,
        model,
        decision,
        prompt,
        onEnd,
        call: (call, done) => this.#toolbox.call(turn, call, done),
      }).start(facts);
    if (restriction !== "outsideText") converse(snapshot);
    else
      this.news.read(decision, (end) =>
        "reading" in end ? converse({ ...snapshot, unverified_news: end.reading }) : onEnd(end),
      );
  }

  #conclusionOf(text: string): Conclusion | ModelFailure {
    // Not every server can hold a model to a schema. Prose is kept as the reason, and has nothing to score.
    if (text.trim() !== "" && !text.includes("{")) return { observation: "", reason: text.trim(), expectations: [] };
    const parsed = conclusionSchema(this.session).safeParse(objectIn(text));
    return parsed.success
      ? parsed.data
      : { kind: "brokenAnswer", message: `the final answer breaks its schema: ${issuesText(parsed.error)}` };
  }

  #end(turn: Turn, end: Conclusion | ModelFailure, netUnitsBefore: number): void {
    this.#turn = undefined;
    // Outside text could provoke refusals, and so walk the agent down the ladder.
    const ladder = turn.restriction === "outsideText" ? undefined : this.#ladder;
    if ("kind" in end) {
      ladder?.onFailure(end);
      this.wake.pause((end.retryAfterMs ?? 0) * NS_PER_MILLISECOND);
    } else {
      ladder?.onSuccess();
      this.#scores.scoreLater(turn, end, netUnitsBefore);
    }
    const result = "kind" in end ? { conclusion: null, failure: end } : { conclusion: end, failure: null };
    this.session.record(turn.decision, { kind: "ended", ...result, rung: this.#ladder.rung });
  }
}
