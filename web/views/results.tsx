import { Panel } from "../parts/panel.tsx";
import type { ReactNode } from "react";

export function ResultsView(): ReactNode {
  return (
    <div className="view single">
      <Panel
        title="Report"
        note={
          <a href="report" target="_blank">
            Open in a new tab
          </a>
        }
      >
        <iframe title="The run’s report" src="report" sandbox="allow-scripts" />
      </Panel>
    </div>
  );
}
