import { pendingTopic, pendingValues } from "../../agents/pending-swap.ts";
import { sendNote } from "../../agents/send-note.ts";
import type { Topics } from "../../agents/topics.ts";
import type { BlockPlan, MinedBlock, PlannedTransaction } from "../../chain/block-plan.ts";
import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import type { JournalPort } from "../../kernel/journal-port.ts";
import type { AnswerContent } from "../../kernel/questions.ts";
import { RecordKind } from "../../model/record.ts";
import { readStructured } from "../../model/structured.ts";
import { VenueActor } from "../simulated/venue-actor.ts";
import type { Included } from "./chain-log.ts";
import type { PoolVenue } from "./pool-venue.ts";

/** Below every tag of `VenueActor`. */
const BLOCK_TAG = -(1 << 30);
const WEI_PER_MWEI = 1_000_000n;

export interface ChainSurroundings {
  readonly journal: JournalPort;
  readonly topics: Topics;
}

/**
 * Builds a chain's blocks at simulated times. A service outside the kernel mines each one on a real node. Its answer,
 * with the receipts and the state root, is an input: it enters the run's hash and the journal.
 */
export class ChainActor extends VenueActor {
  declare readonly venue: PoolVenue;
  /** The name of the service, which takes a block's number and answers with the `MinedBlock`. */
  readonly service: string;
  /** From block 1 on. The service reads them here, because in a fork it has not seen the earlier questions. */
  readonly plans: BlockPlan[] = [];
  readonly #topics: Topics;
  #isMining = true;
  #blockNs: Nanos = 0;

  constructor(venue: PoolVenue, { journal, topics }: ChainSurroundings) {
    super(venue, journal);
    this.service = `the node of ${venue.name}`;
    this.#topics = topics;
  }

  /** Also called after a crash, which loses timers and answers. */
  override onStart(context: ActorContext): void {
    super.onStart(context);
    if (this.#isMining) this.#requestBlock(context);
    else this.#awaitSlot(context);
  }

  override onMessage(context: ActorContext, words: Int32Array, at: number): void {
    if (words[at] === RecordKind.answer) this.#onMined(context, readStructured(words, at) as AnswerContent);
    else super.onMessage(context, words, at);
    for (const swap of this.venue.announcements.splice(0)) {
      const topic = pendingTopic(swap);
      const others = this.#topics.listenersOf(topic).filter((listener) => listener !== context.sender);
      sendNote(context, { listenersOf: () => others }, { topic, content: pendingValues(swap), sentNs: context.nowNs });
    }
  }

  override onTimer(context: ActorContext, tag: number): void {
    if (tag !== BLOCK_TAG) return super.onTimer(context, tag);
    this.plans.push({
      seconds: this.#blockNs / NS_PER_SECOND,
      baseFeeWei: BigInt(this.venue.terms.baseFeeMwei) * WEI_PER_MWEI,
      transactions: this.venue.seal(this.#blockNs).map((included) => this.#transactionOf(included)),
    });
    this.flush(context);
    this.#requestBlock(context);
  }

  #transactionOf({ swap, curve, change }: Included): PlannedTransaction {
    const empty = { sender: `account ${swap.owner}`, priorityFeeWei: BigInt(swap.priorityFeeMwei) * WEI_PER_MWEI };
    if (swap.isCanceled) return empty;
    if (change !== undefined) return { ...empty, change: change.planned };
    const deadlineSeconds = Math.floor(swap.deadlineNs / NS_PER_SECOND);
    return {
      ...empty,
      swap: { ...curve.swapOf(swap), route: curve.routeOf(swap), limit: curve.limitOf(swap), deadlineSeconds },
    };
  }

  #requestBlock(context: ActorContext): void {
    assert(context.ask !== undefined, "a venue in a run can ask services");
    this.#isMining = true;
    context.ask(this.service, this.plans.length, { latencyNs: 0 });
  }

  #onMined(context: ActorContext, content: AnswerContent): void {
    if ("error" in content) throw new UserError(content.error);
    const block = content.answer as MinedBlock;
    if (!this.#isMining || block.number !== this.plans.length) return;
    this.#isMining = false;
    this.venue.settle(block);
    this.flush(context);
    this.#awaitSlot(context);
  }

  #awaitSlot(context: ActorContext): void {
    const { blockNs } = this.venue.terms;
    const lastNs = (this.plans.at(-1)?.seconds ?? 0) * NS_PER_SECOND;
    this.#blockNs = (Math.floor(Math.max(context.nowNs, lastNs) / blockNs) + 1) * blockNs;
    context.setTimer(this.#blockNs, BLOCK_TAG);
  }
}
