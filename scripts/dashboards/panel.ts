/** A query of a panel, and what its lines are called. */
export interface Query {
  readonly expr: string;
  readonly legend: string;
}

/** A panel of a dashboard, in what differs from panel to panel. */
export interface Panel {
  readonly title: string;
  readonly type: "stat" | "timeseries" | "table" | "row";
  /** Grafana's name of the unit. */
  readonly unit: string;
  /** Of the 24 columns. */
  readonly width: number;
  readonly queries: readonly Query[];
  /** What it means, and what to do about it. */
  readonly help: string;
  /** From which values on it is orange and red. */
  readonly warns?: readonly [orange: number, red: number];
}

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
}

const COLUMNS = 24;
const HEIGHTS = { stat: 4, timeseries: 8, table: 6, row: 1 } as const;
const SOURCE = { type: "prometheus", uid: "${source}" };

/** A dashboard as Grafana imports it. It asks which Prometheus and which desk. */
export function renderDashboard({ uid, title, panels }: Dashboard): string {
  const places = placed(panels);
  const dashboard = {
    uid,
    title,
    tags: ["tradeswarm"],
    schemaVersion: 39,
    editable: true,
    refresh: "5s",
    time: { from: "now-30m", to: "now" },
    templating: {
      list: [
        { name: "source", label: "Prometheus", type: "datasource", query: "prometheus" },
        {
          name: "desk",
          label: "Desk",
          type: "query",
          datasource: SOURCE,
          query: { query: "label_values(tradeswarm_time_seconds, desk)", refId: "desk" },
          refresh: 2,
          includeAll: true,
          current: { text: "All", value: "$__all" },
        },
      ],
    },
    panels: panels.map((panel, place) => renderPanel(panel, place + 1, places[place])),
  };
  return JSON.stringify(dashboard, undefined, 2);
}

/** Panels go from left to right, and to the next row where one does not fit. */
function placed(panels: readonly Panel[]): { x: number; y: number; w: number; h: number }[] {
  let [x, y, rowHeight] = [0, 0, 0];
  return panels.map(({ width: w, type }) => {
    const h = HEIGHTS[type];
    if (x + w > COLUMNS) [x, y, rowHeight] = [0, y + rowHeight, 0];
    const place = { x, y, w, h };
    x += w;
    rowHeight = Math.max(rowHeight, h);
    return place;
  });
}

function renderPanel({ title, type, unit, queries, warns, help }: Panel, id: number, gridPos: unknown): unknown {
  if (type === "row") return { id, title, type, gridPos, collapsed: false, panels: [] };
  const steps = [
    { color: "green", value: null },
    ...(warns ?? []).map((value, place) => ({ color: place === 0 ? "orange" : "red", value })),
  ];
  const isTable = type === "table";
  return {
    id,
    title,
    description: help,
    type,
    gridPos,
    datasource: SOURCE,
    fieldConfig: {
      defaults: {
        unit,
        thresholds: { mode: "absolute", steps },
        ...(type === "timeseries" && warns !== undefined ? { custom: { thresholdsStyle: { mode: "dashed" } } } : {}),
      },
      overrides: isTable ? [SEVERITY] : [],
    },
    options: OPTIONS[type],
    targets: queries.map(({ expr, legend }, place) => ({
      refId: String.fromCodePoint(65 + place),
      datasource: SOURCE,
      expr,
      legendFormat: legend,
      ...(isTable ? { format: "table", instant: true } : {}),
    })),
    ...(isTable
      ? { transformations: [{ id: "organize", options: { excludeByName: HIDDEN, renameByName: COLUMN_NAMES } }] }
      : {}),
  };
}

/** Labels that say nothing in a table. */
const HIDDEN = { Time: true, __name__: true, instance: true, job: true, Value: true };

/** Display names of the other labels. */
const COLUMN_NAMES = {
  desk: "Desk",
  alert: "Alert",
  severity: "Severity",
  runbook: "What to do",
  scope: "Scope",
  of: "Of",
  grade: "Grade",
};

const SEVERITY = {
  matcher: { id: "byName", options: COLUMN_NAMES.severity },
  properties: [
    { id: "custom.cellOptions", value: { type: "color-text" } },
    {
      id: "mappings",
      value: [{ type: "value", options: { critical: { color: "red" }, warning: { color: "orange" } } }],
    },
  ],
};

const OPTIONS = {
  stat: { reduceOptions: { calcs: ["lastNotNull"], fields: "", values: false }, colorMode: "value", graphMode: "area" },
  timeseries: {
    legend: { showLegend: true, displayMode: "list", placement: "bottom", calcs: [] },
    tooltip: { mode: "multi", sort: "desc" },
  },
  table: { frameIndex: 0, showHeader: true },
} as const;
