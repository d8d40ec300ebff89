import { CHANGED_RULES, type ChangedRule, RELEASES, RULE_NAMES } from "../src/core/changed-rules.ts";
import type { GeneratedDoc } from "./generated-doc.ts";

/** One region of the page on upgrades for each release. A release without its region fails `npm run docs`. */
export const CHANGED_RULE_DOCS: readonly GeneratedDoc[] = RELEASES.map((_, edition) => ({
  path: "docs/live/upgrades.md",
  region: `rules-${edition}`,
  render: () => renderChangedRules(edition),
}));

function renderChangedRules(edition: number): string {
  const names = RULE_NAMES.filter((name) => CHANGED_RULES[name].edition === edition);
  const rows = names.map((name) => {
    const rule = CHANGED_RULES[name];
    return `| \`${name}\` | ${rule.now} | ${earlierText(name, rule)} |`;
  });
  return ["| rule | now | for the earlier behaviour |", "| --- | --- | --- |", ...rows].join("\n");
}

function earlierText(name: string, rule: ChangedRule): string {
  if (rule.kind === "explained") return rule.earlier ?? "none";
  if (rule.isPart === true) return `turn off \`${rule.needs}\``;
  const ways = [rule.isOptional && `\`--rules no-${name}\``, rule.earlier].filter((way) => way !== undefined);
  return ways.length === 0 ? "only stored runs keep it" : ways.join(", or ");
}
