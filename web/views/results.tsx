import { useFlight } from "../session/flight.ts";
import { Empty, Panel } from "../parts/panel.tsx";
import { type ReactNode, useEffect, useRef, useState } from "react";

export function ResultsView(): ReactNode {
  return (
    <div className="view single">
      <ReportPanel title="Report" />
    </div>
  );
}

/** The report of this run, or of another. */
export function ReportPanel({ title, run }: { title: string; run?: string }): ReactNode {
  const { desk, isOffline } = useFlight();
  const [isLoaded, setLoaded] = useState(false);
  const path = `report?${new URLSearchParams({ ...(desk && { desk: desk.name }), ...(run && { run }) }).toString()}`;
  const frame = useRef<HTMLIFrameElement>(null);
  useEffect(() => {
    // The report is sandboxed, and asks this page to follow its links.
    const follow = ({ source, data }: MessageEvent<unknown>): void => {
      const address = URL.parse(String(data))?.href;
      if (source === frame.current?.contentWindow && address?.startsWith(`${location.origin}/report/`) === true)
        frame.current.src = address;
    };
    addEventListener("message", follow);
    return () => removeEventListener("message", follow);
  }, []);
  return (
    <Panel
      title={title}
      note={
        <a href={path} target="_blank">
          Open in a new tab
        </a>
      }
    >
      {isOffline && !isLoaded ? (
        <Empty title="No connection">The report loads when the server is back.</Empty>
      ) : (
        <iframe ref={frame} title={title} src={path} sandbox="allow-scripts" onLoad={() => setLoaded(true)} />
      )}
    </Panel>
  );
}
