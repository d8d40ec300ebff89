import Slugger from "github-slugger";

import type { PublicModule } from "./modules.ts";
import { SUPPORTING } from "./supporting-types.ts";

export const NOTICE = "<!-- Generated from the source's types and comments by `npm run site:reference`. -->";

/** A section without a description or a link only repeats the signature above it. */
const BARE_PARAMETERS = /^#+ (?:Type )?Parameters\n\n\| (?:Parameter \| Type|Type Parameter) \|\n(?:\|[^#\n]*\n)+\n/gm;
const BARE_RETURNS = /^#+ Returns\n\n[^#\n]+\n\n(?=#|\*\*\*)/gm;
/** These are numbered across the page, so one new field would change many lines. */
const ROW_ANCHORS = /<a id="[^"]*"><\/a> /g;

/** Where a reader should begin on a long page. */
const MAIN_EXPORTS: Partial<Record<string, readonly string[]>> = {
  agents: ["defineAgent", "RunningAgent", "TradeOptions", "PlainExits", "PlainHolding", "Indicators", "BarSettings"],
};

/** Makes a page of the manual from TypeDoc's Markdown for a module. */
export function modulePage({ name, summary }: PublicModule, markdown: string): string {
  const body = markdown
    .replaceAll(BARE_PARAMETERS, "")
    .replaceAll(BARE_RETURNS, "")
    .replaceAll(ROW_ANCHORS, "")
    .replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[$1](../../$1)")
    .replace(`## ${SUPPORTING}\n`, "$&\nThe signatures above use these types. This module does not export them.\n");
  const mainLinks = MAIN_EXPORTS[name]?.map((main) => `[\`${main}\`](#)`);
  const start = mainLinks === undefined ? "" : `Most used: ${mainLinks.join(", ")}.\n\n`;
  const page = `# tradeswarm/${name}\n\n${NOTICE}\n\n${summary} See also the [other modules](README.md).\n\n${start}${body}`;
  return withGitHubAnchors(page);
}

/** TypeDoc numbers repeated names in another order than GitHub does, so its links could lead to a namesake. */
function withGitHubAnchors(page: string): string {
  const slugger = new Slugger();
  const anchors = new Map<string, string>();
  for (const [, level, title] of page.matchAll(/^(#+) (.+)$/gm)) {
    const anchor = slugger.slug(title);
    if (level === "###") anchors.set(title.replaceAll(/[\\()]/g, ""), anchor);
  }
  return page.replaceAll(/\[`([^`]+)`\]\(#[^)]*\)/g, (_link, name: string) =>
    anchors.has(name) ? `[\`${name}\`](#${anchors.get(name)})` : `\`${name}\``,
  );
}
