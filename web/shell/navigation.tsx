import { labelText } from "../format.ts";
import { ComparisonView } from "../views/comparison.tsx";
import { ResultsView } from "../views/results.tsx";
import { SystemView } from "../views/system.tsx";
import { RiskView } from "../views/risk.tsx";
import { FlightDeck } from "../deck/flight-deck.tsx";
import { type Flight, useFlight } from "../session/flight.ts";
import { NetworkAndLedger } from "../network/network-and-ledger.tsx";
import { useKeys } from "../session/keys.ts";
import { Dialog } from "../parts/dialog.tsx";
import { FactList } from "../parts/figures.tsx";
import { DecisionsView } from "../decisions/decisions-view.tsx";
import { type ReactNode, useState } from "react";
import {
  Activity,
  FileChartColumn,
  Gauge,
  GitFork,
  Globe,
  Keyboard,
  type LucideIcon,
  MessageSquareText,
  Navigation2,
  Shield,
  SunMoon,
} from "lucide-react";

interface View {
  readonly name: string;
  readonly Icon: LucideIcon;
  readonly Content: () => ReactNode;
}

/** The views that have something to show for this run. */
export function viewsOf({ desk, now, status, address }: Flight): View[] {
  const results = { name: "results", Icon: FileChartColumn, Content: ResultsView };
  // A run that cannot be replayed, such as a backtest on bars, may still have its report.
  if (now.markets.length === 0 && status.phase === "ended" && status.can.includes("report")) return [results];
  return [
    { name: "deck", Icon: Gauge, Content: FlightDeck },
    desk !== undefined && { name: "decisions", Icon: MessageSquareText, Content: DecisionsView },
    desk !== undefined && { name: "risk", Icon: Shield, Content: RiskView },
    (now.network ?? now.ledger) !== undefined && { name: "network", Icon: Globe, Content: NetworkAndLedger },
    { name: "system", Icon: Activity, Content: SystemView },
    status.can.includes("report") && results,
    address.fork !== undefined && { name: "compare", Icon: GitFork, Content: ComparisonView },
  ].filter((view) => view !== false);
}

export function Navigation({
  views,
  current,
  onToggleTheme,
}: {
  views: readonly View[];
  current: View;
  onToggleTheme: () => void;
}): ReactNode {
  const { go } = useFlight();
  const [showsHelp, setShowsHelp] = useState(false);
  useKeys({
    ...Object.fromEntries(views.map(({ name }, index) => [index + 1, () => go({ view: name })])),
    "?": () => setShowsHelp(true),
  });
  return (
    <>
      <nav aria-label="Views">
        <Navigation2 fill="currentColor" />
        {views.map(({ name, Icon }) => (
          <button key={name} aria-current={name === current.name && "page"} onClick={() => go({ view: name })}>
            <Icon size={20} />
            {labelText(name)}
          </button>
        ))}
        <button className="settings" onClick={() => setShowsHelp(true)}>
          <Keyboard size={20} />
          Help
        </button>
        <button onClick={onToggleTheme}>
          <SunMoon size={20} />
          Theme
        </button>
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

const SHORTCUTS = {
  "Kill switch": "Shift + K",
  "Play or pause": "Space",
  "Previous or next event": "← →",
  "Previous or next decision or mark": ", .",
  "Back to now": "N",
  "Fork from the moment shown": "F",
  "Move through the list of decisions": "J K",
  "Search the list of decisions": "/",
  "Close a dialog": "Esc",
};
