import type { Template } from "./templates.ts";

export const MODES = ["backtest", "sweep", "luck", "stress", "simulation", "paper", "live", "parity"] as const;
export type Mode = (typeof MODES)[number];

export type Outcome =
  | { readonly word: "trades" | "compares" | "reruns" }
  | { readonly word: "refused"; readonly reason: string };

/** One file of a template, after all commands. */
export interface Tried {
  readonly template: Template;
  readonly languages: readonly string[];
  readonly outcomes: Partial<Record<Mode, Outcome>>;
}

/** The table in Markdown, and the reasons below it. Languages share a row where all their cells agree. */
export function renderTable(all: readonly Tried[]): string {
  const reasons: string[] = [];
  const cellOf = ({ template, outcomes }: Tried, mode: Mode): string => {
    const outcome = outcomes[mode];
    if (outcome === undefined) throw new Error(`${template.row} has no outcome under ${mode}: see that cell's test`);
    if (outcome.word !== "refused") return outcome.word;
    if (!reasons.includes(outcome.reason)) reasons.push(outcome.reason);
    return `refused (${reasons.indexOf(outcome.reason) + 1})`;
  };
  const cellsOf = (tried: Tried): string[] => MODES.map((mode) => cellOf(tried, mode));
  const alike = Map.groupBy(all, (tried) => [tried.template.row, ...cellsOf(tried)].join());
  const rows = Array.from(alike.values(), (files) => {
    const [{ template }] = files;
    const languages = files.map((tried) => tried.languages.join(" with ")).join(" or ");
    return [`${template.row} (\`${template.from ?? template.kind}\`)`, languages, ...cellsOf(files[0])];
  });
  const head = ["template", "written in", ...MODES];
  const lines = [head, head.map(() => "-"), ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  return [...lines, "", ...reasons.map((reason, at) => `${at + 1}. “${reason}”`)].join("\n");
}
