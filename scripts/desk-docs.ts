import { REJECT_REASONS } from "../src/desk/ingest/reject-reason.ts";
import { BLOCK_KINDS } from "../src/desk/model/block-kinds.ts";
import type { BlockKind } from "../src/desk/model/block-kinds.ts";
import { DENIED_REASONS } from "../src/desk/model/denied-reason.ts";
import type { LimitEntry } from "../src/desk/model/limits.ts";
import { LIMITS } from "../src/desk/model/limits.ts";
import type { FeedRules, SequenceRule } from "../src/model/feed-rules.ts";
import { FEED_RULES } from "../src/model/feed-rules.ts";

/** As a scenario has the values of limits. */
const WRITTEN: Readonly<Record<LimitEntry["unit"], string>> = {
  lots: "lots",
  money: "`2500.50`",
  millionths: "`1.5%`",
  count: "a number",
  ns: "`5s`",
  "time of day": "`16:00`",
  "yes or no": "`true`",
};

/** Every limit that may be set at a scope of the desk. */
export function renderLimits(): string {
  const rows = LIMITS.map(({ name, unit, meaning }) => `| \`${name}\` | ${WRITTEN[unit]} | ${meaning} |`);
  return ["| limit | value | meaning |", "| --- | --- | --- |", ...rows].join("\n");
}

/** Why the desk does not let an intent become an order. */
export function renderDeniedReasons(): string {
  const rows = DENIED_REASONS.map(({ code, name, meaning }) => `| ${code} | \`${name}\` | ${meaning} |`);
  return ["| code | reason | meaning |", "| --- | --- | --- |", ...rows].join("\n");
}

const BLOCK_TITLES: Readonly<Record<BlockKind["waitsFor"], string>> = {
  person: "These wait for you",
  recovery: "These end by themselves",
  schedule: "These are no faults",
  nextOrder: "These concern one order",
};

/** All that can hold an order back. */
export function renderBlocks(): string {
  const sections = Object.entries(BLOCK_TITLES).map(([waitsFor, title]) => {
    const rows = Object.entries(BLOCK_KINDS)
      .filter(([, kind]) => kind.waitsFor === waitsFor)
      .map(([name, { cause, scope, end, command }]) => {
        const help = command === undefined ? "" : `: \`tradeswarm ${command}\``;
        return `| \`${name}\` | ${cause} | ${scope} | ${end}${help} |`;
      });
    return [`### ${title}`, "", "| name | cause | scope | what ends it |", "| --- | --- | --- | --- |", ...rows].join(
      "\n",
    );
  });
  return sections.join("\n\n");
}

/** Why a message of a feed is refused. */
export function renderRejectReasons(): string {
  const rows = REJECT_REASONS.map(({ code, name, meaning }) => `| ${code} | \`${name}\` | ${meaning} |`);
  return ["| code | reason | meaning |", "| --- | --- | --- |", ...rows].join("\n");
}

const GOES_ON: Readonly<Record<SequenceRule["goesOn"], string>> = {
  first: "names its first and last change",
  previous: "names the one before",
  one: "counts up by one",
  unnumbered: "has no number",
};

/** How each venue numbers its market data. */
export function renderFeedRules(): string {
  const venues: readonly [string, FeedRules][] = Object.entries(FEED_RULES);
  const rows = venues.map(([name, { book, trades, start, checksum, countsFrames }]) => {
    const whole = start === "asked" ? "asked for apart" : "starts the subscription";
    const more = [checksum === undefined ? "" : "CRC-32", countsFrames ? "messages are counted" : ""];
    const also = more.filter((text) => text !== "").join(", ");
    return `| \`${name}\` | ${GOES_ON[book.goesOn]} | ${GOES_ON[trades.goesOn]} | ${whole} | ${also} |`;
  });
  const head = "| rules | a change of the book | a trade | the whole book | also checked |";
  return [head, "| --- | --- | --- | --- | --- |", ...rows].join("\n");
}
