import { probe } from "../src/agents/strategy/indicators/formula-indicator.ts";
import { INDICATORS } from "../src/agents/strategy/indicators/indicator-table.ts";
import type { IndicatorKind } from "../src/agents/strategy/indicators/indicator-table.ts";

/** The table of docs/reference/indicators.md. */
export function renderIndicators(): string {
  const rows = Object.entries<IndicatorKind>(INDICATORS).map(([name, kind]) => {
    const parameters = Object.entries(kind.defaults).map(([parameter, value]) => `${parameter} = ${value}`);
    const { needs, lines } = probe(kind, Object.values(kind.defaults));
    const others = lines.slice(1).map((line) => `\`${line}\``);
    return `| \`${name}(${parameters.join(", ")})\` | ${kind.meaning} | ${others.join(", ")} | ${needs} | ${kind.memory} |`;
  });
  return ["| call | meaning | other lines | bars | memory |", "| --- | --- | --- | --- | --- |", ...rows].join("\n");
}
