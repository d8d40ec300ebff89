import { CHANGED_RULES, type ChangedRule, RELEASES, RULE_NAMES, type RuleName } from "../src/core/changed-rules.ts";
import type { GeneratedDoc } from "./generated-doc.ts";

const FIRST_RELEASE = "f61a103";
const EDITIONS = RELEASES.map((_, edition) => edition);
const WITH_SETTING = RULE_NAMES.filter((name) => settingsOf(name).length > 0);
const WITHOUT_SETTING = RULE_NAMES.filter((name) => settingsOf(name).length === 0);

/**
 * Each rule is listed once: on the page on upgrades if a setting turns it off, and else among the corrected rules.
 * A release that has such a setting and no region on that page fails `npm run docs`.
 */
export const CHANGED_RULE_DOCS: readonly GeneratedDoc[] = [
  ...EDITIONS.filter((edition) => ofEdition(WITH_SETTING, edition).length > 0).map((edition) => ({
    path: "docs/live/upgrades.md",
    region: `rules-${edition}`,
    render: () => renderRules(ofEdition(WITH_SETTING, edition)),
  })),
  { path: "docs/reference/corrected-rules.md", region: "corrected-rules", render: renderCorrectedRules },
];

function renderCorrectedRules(): string {
  const sections = EDITIONS.toReversed().map((edition) => {
    const releaseBefore = edition === 0 ? FIRST_RELEASE : RELEASES[edition - 1];
    return `## Since ${releaseBefore}\n\n${renderRules(ofEdition(WITHOUT_SETTING, edition))}`;
  });
  return sections.join("\n\n");
}

function renderRules(names: readonly RuleName[]): string {
  const rows = names.map((name) => `| \`${name}\` | ${CHANGED_RULES[name].now} | ${earlierText(name)} |`);
  return ["| rule | now | for the earlier behaviour |", "| --- | --- | --- |", ...rows].join("\n");
}

function ofEdition(names: readonly RuleName[], edition: number): RuleName[] {
  return names.filter((name) => CHANGED_RULES[name].edition === edition);
}

/** The options and fields that bring the earlier behaviour back in a new run. */
function settingsOf(name: RuleName): string[] {
  const rule: ChangedRule = CHANGED_RULES[name];
  const option = rule.kind === "kept" && rule.isOptional === true ? `\`--rules no-${name}\`` : undefined;
  return [option, rule.earlier].filter((setting) => setting !== undefined);
}

function earlierText(name: RuleName): string {
  const settings = settingsOf(name);
  if (settings.length > 0) return settings.join(", or ");
  const rule: ChangedRule = CHANGED_RULES[name];
  if (rule.kind === "explained") return "none";
  return rule.isPart === true ? `turn off \`${rule.needs}\`` : "only stored runs keep it";
}
