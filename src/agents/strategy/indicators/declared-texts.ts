import { parseFixedInterval } from "../../../core/bar-interval.ts";
import { check, fields, numberThat, optional, valueThat } from "../../guard/shape.ts";
import { type KnownText, type OpenTexts, type OwnTexts, TEXTS_A_CALL_MAX, type TextsRequest } from "../own-column.ts";
import type { LastTextsOptions, Texts } from "./series-types.ts";
import type { Timeline } from "./series-values.ts";

const COUNT = numberThat(
  `a whole number up to ${TEXTS_A_CALL_MAX}`,
  (count) => Number.isInteger(count) && count >= 0 && count <= TEXTS_A_CALL_MAX,
);
const DURATION = valueThat(
  '"bar", or a duration such as "15m", "4h" or "30d"',
  (within) => within === "bar" || (typeof within === "string" && parseFixedInterval(within) !== undefined),
);
const OPTIONS = fields<LastTextsOptions>({ within: optional(DURATION) });

/** A column of text that a strategy has declared. It is no series, so no warm-up waits for it. */
export class DeclaredTexts {
  readonly request: TextsRequest;
  /** What the strategy holds. It cannot name a time, so it cannot ask about a later one. */
  readonly view: Texts = { last: (count, options) => this.#last(count, options) };
  #source: { readonly texts: OwnTexts; readonly timeline: Timeline; readonly barMs: number } | undefined;

  constructor(request: TextsRequest) {
    this.request = request;
  }

  /** @throws if the host does not have the column */
  connect(open: OpenTexts | undefined, timeline: Timeline, barMs: number): void {
    if (open === undefined)
      throw new TypeError(
        `indicators.texts: this run has no column ${JSON.stringify(this.request.name)}; give its file with --extra-data`,
      );
    this.#source = { texts: open(this.request), timeline, barMs };
  }

  #last(count: number, options: LastTextsOptions = {}): KnownText[] {
    check("last: count", COUNT, count);
    check("last: options", OPTIONS, options);
    if (this.#source === undefined) return [];
    const { texts, timeline, barMs } = this.#source;
    // The function of a series may be asked about an earlier close.
    const { closeMs, previousCloseMs } = timeline.reading ?? timeline;
    if (options.within !== "bar")
      return texts.last(closeMs, count, parseFixedInterval(options.within ?? "") ?? Infinity);
    return texts.last(closeMs, count, previousCloseMs === -Infinity ? barMs : closeMs - previousCloseMs);
  }
}
