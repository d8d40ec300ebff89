import { isDeepStrictEqual } from "node:util";
import { formatDuration } from "../../core/duration.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import { type RateLimit, SendBudget } from "../../desk/execution/send-budget.ts";
import type { LineParts } from "./line-parts.ts";

interface OrderLimitsParts extends Pick<LineParts, "tell" | "nowNs"> {
  readonly read: () => readonly RateLimit[];
  readonly log: (text: string) => void;
}

/** Tells a desk how many orders its exchange takes. As messages of the line, the limits are on the desk's tape. */
export class OrderLimits {
  readonly #parts: OrderLimitsParts;
  #limits: readonly RateLimit[] = [];
  #counted: readonly { readonly limit: RateLimit; readonly budget: SendBudget }[] = [];

  constructor(parts: OrderLimitsParts) {
    this.#parts = parts;
  }

  /** Called whenever the exchange's rules have been read. */
  refresh(): void {
    const limits = this.#parts.read();
    if (isDeepStrictEqual(limits, this.#limits)) return;
    this.#limits = limits;
    const short = limits.filter(({ windowNs }) => windowNs <= NS_PER_MINUTE);
    this.#counted = short.map((limit) => ({ limit, budget: new SendBudget([limit]) }));
    this.#parts.tell({ kind: "orderLimits", limits });
  }

  /** A paper account takes any number of orders, so its user would learn of the limit only with money. */
  onPaperOrder(): void {
    const nowNs = this.#parts.nowNs();
    for (const { limit, budget } of this.#counted) {
      if (budget.freeNs("orders") > nowNs)
        this.#parts.log(
          `live, some of these orders would be refused: the exchange takes ${limit.messages} ${limit.counts ?? "messages"} in ${formatDuration(limit.windowNs)}. Send fewer, or use agent.quote`,
        );
      budget.spend("orders", nowNs);
    }
  }
}
