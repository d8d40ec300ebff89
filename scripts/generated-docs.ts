import { renderColumns } from "../src/results/events/columns.ts";
import { renderEntryKindTable } from "../src/store/journal/entry-kind.ts";
import { renderAgentEvents } from "./agent-docs.ts";
import { renderCities } from "./city-docs.ts";
import type { GeneratedDoc } from "./generated-doc.ts";
import { renderCommands, renderExitCodes, renderScenario, renderScenarioFields } from "./command-docs.ts";
import { DESK_DASHBOARD } from "./dashboards/desk-dashboard.ts";
import { EXECUTION_DASHBOARD } from "./dashboards/execution-dashboard.ts";
import { renderDashboard } from "./dashboards/panel.ts";
import { renderBlocks, renderDeniedReasons, renderFeedRules, renderLimits, renderRejectReasons } from "./desk-docs.ts";
import { renderBanList, renderDeterministicFolders } from "./determinism.ts";
import { renderLayerTable } from "./layers.ts";
import { renderLogKinds } from "./log-docs.ts";
import { renderAlerts, renderBreakerMeasures, renderMetrics } from "./monitor-docs.ts";
import { renderBookKinds, renderExample, renderReasons, renderRecordLayouts } from "./matching-docs.ts";
import { renderHeadlineRatios } from "./performance-docs.ts";
import { renderRules } from "./rule-docs.ts";
import { renderFeatures, renderSwitchReasons } from "./signal-docs.ts";
import { STUDY_CHARTS, renderStudies } from "./study-docs.ts";
import { renderDifferences } from "../test/strategies/differences.ts";
import { renderIndicators } from "./indicator-docs.ts";
import { renderPythonIndicators } from "./python-indicators.ts";

/**
 * Every generated document. A reason code, a metric or a command is listed in one registry, and its table in the
 * docs follows from it: add a line here, then run `npm run docs`.
 */
export const GENERATED_DOCS: readonly GeneratedDoc[] = [
  { path: "ARCHITECTURE.md", region: "layers", render: renderLayerTable },
  { path: "README.md", region: "agent", render: () => renderExample("strategies/dip.ts") },
  { path: "README.md", region: "python", render: () => renderExample("strategies/dip_table.py") },
  { path: "README.md", region: "ratios", render: renderHeadlineRatios },
  { path: "docs/reference/agent-events.md", region: "events", render: renderAgentEvents },
  { path: "docs/backtesting/backtests.md", region: "strategy", render: () => renderExample("strategies/trend.ts") },
  { path: "docs/strategies/bars.md", region: "example", render: () => renderExample("strategies/rsi-bollinger.ts") },
  { path: "docs/strategies/portfolios.md", region: "example", render: () => renderExample("strategies/rotation.ts") },
  { path: "docs/reference/indicators.md", region: "indicators", render: renderIndicators },
  { path: "docs/strategies/python.md", region: "table", render: () => renderExample("strategies/dip_table.py") },
  { path: "docs/strategies/python.md", region: "weights", render: () => renderExample("strategies/rotation_table.py") },
  { path: "docs/strategies/python.md", region: "example", render: () => renderExample("strategies/dip.py") },
  { path: "docs/simulation/peers.md", region: "relay", render: () => renderExample("swarm/relay.py") },
  { path: "python/src/tradeswarm/strategy/indicators.py", render: renderPythonIndicators },
  { path: "docs/start/tutorial.md", region: "example", render: () => renderExample("strategies/dip.ts") },
  { path: "docs/start/modes.md", region: "differences", render: renderDifferences },
  { path: "docs/reference/cli.md", region: "commands", render: renderCommands },
  { path: "docs/reference/cli.md", region: "exit-codes", render: renderExitCodes },
  { path: "docs/reference/compliance-log.md", region: "columns", render: renderColumns },
  { path: "docs/reference/compliance-log.md", region: "kinds", render: renderLogKinds },
  { path: "docs/internals/desk-ingest.md", region: "feed-rules", render: renderFeedRules },
  { path: "docs/internals/desk-ingest.md", region: "reject-reasons", render: renderRejectReasons },
  { path: "docs/reference/alerts.md", region: "alerts", render: renderAlerts },
  { path: "docs/live/desk-monitor.md", region: "blocks", render: renderBlocks },
  { path: "docs/live/desk-monitor.md", region: "breaker-measures", render: renderBreakerMeasures },
  { path: "docs/reference/alerts.md", region: "metrics", render: renderMetrics },
  { path: "docs/reference/risk-limits.md", region: "denied-reasons", render: renderDeniedReasons },
  { path: "docs/reference/risk-limits.md", region: "limits", render: renderLimits },
  { path: "docs/reference/indicators.md", region: "features", render: renderFeatures },
  { path: "docs/reference/desk-signal.md", region: "switch-reasons", render: renderSwitchReasons },
  { path: "docs/internals/determinism.md", region: "ban-list", render: renderBanList },
  { path: "docs/internals/determinism.md", region: "folders", render: renderDeterministicFolders },
  { path: "docs/internals/journal.md", region: "entry-kinds", render: renderEntryKindTable },
  { path: "docs/reference/matching.md", region: "book-kinds", render: renderBookKinds },
  { path: "docs/reference/matching.md", region: "record-layouts", render: renderRecordLayouts },
  { path: "docs/reference/matching.md", region: "stream-commands", render: () => renderExample("stream-commands.ts") },
  { path: "docs/reference/network.md", region: "cities", render: renderCities },
  { path: "docs/reference/reasons.md", render: renderReasons },
  { path: "docs/reference/scenario.md", region: "example", render: () => renderScenario("rmsc04.yaml") },
  { path: "docs/reference/venue-rules.md", region: "rules", render: renderRules },
  { path: "docs/reference/scenario.md", region: "fields", render: renderScenarioFields },
  { path: "docs/reference/studies.md", region: "studies", render: renderStudies },
  { path: "ops/grafana/desk.json", render: () => renderDashboard(DESK_DASHBOARD) },
  { path: "ops/grafana/execution.json", render: () => renderDashboard(EXECUTION_DASHBOARD) },
  ...STUDY_CHARTS,
];
