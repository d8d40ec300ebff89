import { paced } from "../session/paced.tsx";
import { labelText } from "../format.ts";
import { ComparisonView } from "../views/comparison.tsx";
import { ResultsView } from "../views/results.tsx";
import { ResultView } from "../result/result-view.tsx";
import { SystemView } from "../views/system.tsx";
import { RiskView } from "../views/risk.tsx";
import { FlightDeck } from "../deck/flight-deck.tsx";
import { type Flight, useFlight } from "../session/flight.ts";
import { NetworkAndLedger } from "../network/network-and-ledger.tsx";
import { useKeys } from "../session/keys.ts";
import { Dialog } from "../parts/dialog.tsx";
import { FactList } from "../parts/figures.tsx";
import { DecisionsView } from "../decisions/decisions-view.tsx";
import { type ComponentType, type ReactNode, useState } from "react";
import {
  Activity,
  ClipboardCheck,
  ChartCandlestick,
  FileChartColumn,
  Gauge,
  GitFork,
  Globe,
  Keyboard,
  List,
  MessageSquareText,
  Navigation2,
  Shield,
  SunMoon,
  Users,
} from "lucide-react";
import { fromReplay, showsStoredEnd } from "../time/not-stored.tsx";
import { TradesView } from "../trades/trades-view.tsx";
import { RunsView } from "../views/runs.tsx";
import { SwarmView } from "../views/swarm.tsx";

interface View {
  /** In the address, where it never changes. */
  readonly name: string;
  /** Its button's text, if that is not its name. */
  readonly title?: string;
  readonly icon: ReactNode;
  readonly applies?: (flight: Flight) => boolean;
  readonly Content: ComponentType;
}

const RESULT: View = {
  name: "summary",
  title: "Result",
  icon: <ClipboardCheck size={20} />,
  Content: paced(ResultView, 1_000),
  applies: ({ status }) => status.can.includes("summary"),
};

/** Where there is a result, the report is a button in that view. */
const REPORT: View = {
  name: "results",
  title: "Report",
  icon: <FileChartColumn size={20} />,
  Content: paced(ResultsView, 1_000),
  applies: ({ status }) => status.can.includes("report") && !status.can.includes("summary"),
};

const VIEWS: readonly View[] = [
  { name: "deck", title: "Overview", icon: <Gauge size={20} />, Content: paced(FlightDeck, 1_000) },
  {
    name: "decisions",
    icon: <MessageSquareText size={20} />,
    Content: paced(fromReplay(DecisionsView), 250),
    applies: (flight) =>
      hasDesk(flight) ||
      flight.live.history.intents.length > 0 ||
      flight.live.history.decisions.length > 0 ||
      (flight.run.isSwarm === true && flight.live.now.agents.some(({ isAi }) => isAi)),
  },
  {
    name: "risk",
    icon: <Shield size={20} />,
    Content: paced(fromReplay(RiskView), 250),
    applies: hasDesk,
  },
  {
    name: "trades",
    icon: <ChartCandlestick size={20} />,
    Content: paced(TradesView, 1_000),
    applies: ({ run, desk, live, status }) =>
      run.isOnBars === true ||
      status.showsStoredTrades === true ||
      desk !== undefined ||
      live.history.fills.length > 0 ||
      run.mode === "PAPER" ||
      run.mode === "LIVE",
  },
  {
    name: "swarm",
    icon: <Users size={20} />,
    Content: paced(SwarmView, 500),
    applies: ({ live }) => live.now.swarm !== undefined,
  },
  {
    name: "network",
    icon: <Globe size={20} />,
    Content: paced(NetworkAndLedger, 250),
    applies: ({ now }) => (now.network ?? now.ledger) !== undefined,
  },
  {
    name: "system",
    icon: <Activity size={20} />,
    Content: paced(SystemView, 250),
    // A backtest on bars has no process, feeds or commands to watch.
    applies: ({ run }) => run.isOnBars !== true,
  },
  RESULT,
  REPORT,
  {
    name: "compare",
    icon: <GitFork size={20} />,
    Content: paced(ComparisonView, 1_000),
    applies: ({ status }) => status.can.includes("seek") && (status.phase !== "running" || status.can.includes("fork")),
  },
];

const RUNS: View = { name: "runs", icon: <List size={20} />, Content: paced(RunsView, 1_000) };

const WITHOUT_REPLAY = new Set(["summary", "trades", "results"]);

/** The end of one strategy's backtest has a desk only in a replay. */
function hasDesk(flight: Flight): boolean {
  return flight.desk !== undefined || (showsStoredEnd(flight) && flight.run.isSwarm !== true);
}

/** The views that have something to show for this run. */
function viewsOf(flight: Flight): View[] {
  const { run, now, status } = flight;
  if (status.can.includes("list")) return [RUNS];
  const hasStored = status.can.includes("report") || status.showsStoredTrades === true;
  const hasOnlyStored = now.markets.length === 0 && status.phase === "ended" && hasStored;
  const views = VIEWS.filter(
    ({ name, applies }) => (!hasOnlyStored || WITHOUT_REPLAY.has(name)) && (applies?.(flight) ?? true),
  );
  // A finished backtest opens on its result.
  const opensOnResult = (run.mode === "BACKTEST" || hasOnlyStored) && views.includes(RESULT);
  return opensOnResult ? [RESULT, ...views.filter((view) => view !== RESULT)] : views;
}

/** The result is of the whole run, so it needs neither the timeline nor the figures of a moment. */
export function showsResult(flight: Flight): boolean {
  return currentView(flight) === RESULT;
}

export function currentView(flight: Flight): View {
  if (flight.address.view === REPORT.name && flight.status.can.includes("report")) return REPORT;
  const views = viewsOf(flight);
  return views.find(({ name }) => name === flight.address.view) ?? views[0];
}

export function Navigation(): ReactNode {
  const flight = useFlight();
  const { go, toggleTheme } = flight;
  const views = viewsOf(flight);
  const current = views.includes(currentView(flight)) ? currentView(flight) : RESULT;
  const list = listAddress(flight);
  const [showsHelp, setShowsHelp] = useState(false);
  useKeys({
    ...Object.fromEntries(views.map(({ name }, index) => [index + 1, () => go({ view: name })])),
    "?": () => setShowsHelp(true),
  });
  return (
    <>
      <nav aria-label="Views">
        <Navigation2 fill="currentColor" />
        {list !== undefined && (
          <a href={list}>
            <List size={20} />
            All runs
          </a>
        )}
        {views.map(({ name, title, icon }) => (
          <button key={name} aria-current={name === current.name && "page"} onClick={() => go({ view: name })}>
            {icon}
            {title ?? labelText(name)}
          </button>
        ))}
        <div className="settings">
          <button onClick={() => setShowsHelp(true)}>
            <Keyboard size={20} />
            Help
          </button>
          <button onClick={toggleTheme}>
            <SunMoon size={20} />
            Theme
          </button>
        </div>
      </nav>
      {showsHelp && (
        <Dialog title="Keyboard shortcuts" onClose={() => setShowsHelp(false)}>
          <FactList facts={{ Views: `1 to ${views.length}`, ...SHORTCUTS }} />
          <p className="stack muted">
            <a href="https://www.tradingview.com/" target="_blank" rel="noreferrer">
              Price charts: TradingView Lightweight Charts™, © TradingView, Inc.
            </a>
          </p>
        </Dialog>
      )}
    </>
  );
}

/** The list that has opened this run. An address may come from anywhere, so only one of the same machine counts. */
function listAddress({ address: { list } }: Flight): string | undefined {
  const url = list === undefined ? null : URL.parse(`http://${list}`);
  return url !== null && [location.hostname, "localhost"].includes(url.hostname) ? url.origin : undefined;
}

const SHORTCUTS = {
  "Kill switch": "Shift + K",
  "Play or pause": "Space",
  "Previous or next event": "← →",
  "Previous or next decision or mark": ", .",
  "Back to now": "N",
  "Fork from the moment shown": "F",
  "Move through decisions or trades": "J K",
  "Search the list of decisions": "/",
  "Close a dialog": "Esc",
};
