import type { ReactNode } from "react";
import type { DeskView } from "../../src/runs/dashboard/state.ts";
import { labelText, numberText } from "../format.ts";
import { agentText } from "../member-names.ts";
import { Panel } from "../parts/panel.tsx";
import { Table } from "../parts/table.tsx";

type Standing = NonNullable<DeskView["forecasts"]>[number];

export function ForecastsPanel({ forecasts }: { forecasts: readonly Standing[] }): ReactNode {
  return (
    <Panel title="Forecasts" note="Recent means; skill is the error saved against a constant forecast">
      <Table
        rows={forecasts}
        empty={["No models", "The trained models of strategies appear here."]}
        minor={["Scored", "Forecast", "Outcome"]}
        columns={[
          ["Model", 4, ({ agent, model }) => <b>{`${agentText(agent)}/${model}`}</b>, "text"],
          ["Scored", 2, ({ right, wrong }) => numberText(right + wrong)],
          ["Right", 2, ({ right, wrong }) => percent(right + wrong > 0 ? right / (right + wrong) : null)],
          ["Forecast", 2, ({ output, meanForecast }) => meanText(output, meanForecast)],
          ["Outcome", 2, ({ output, meanOutcome }) => meanText(output, meanOutcome)],
          ["Skill", 2, ({ skill }) => percent(skill)],
          [
            "State",
            3,
            ({ state }) => <span className={state === "working" ? "muted" : "warning"}>{labelText(state)}</span>,
          ],
        ]}
      />
    </Panel>
  );
}

function percent(share: number | null): string {
  return share === null ? "–" : `${(100 * share).toFixed(1)}%`;
}

function meanText(output: Standing["output"], mean: number | null): string {
  return output === "values" && mean !== null ? `${(1e4 * mean).toFixed(2)} bp` : percent(mean);
}
