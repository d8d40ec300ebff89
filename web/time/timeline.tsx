import { numberText } from "../format.ts";
import { showsStoredEnd } from "./not-stored.tsx";
import { type Flight, useFlight } from "../session/flight.ts";
import { useCommand } from "../session/api.ts";
import { NOW, atEvent, atTime } from "../session/address.ts";
import { useKeys } from "../session/keys.ts";
import { Receipt } from "../parts/dialog.tsx";
import { ForkButton } from "./fork.tsx";
import { Track } from "./track.tsx";
import { type ReactNode, useEffect, useEffectEvent, useState } from "react";
import { ChevronLeft, ChevronRight, History, type LucideIcon, Pause, Play, SkipBack, SkipForward } from "lucide-react";

const SPEEDS = [0.1, 1, 10, 60, 100, 1_000];
const PLAYBACK_TICK_MS = 100;
/** How far a replay's clock may be ahead of the panels, in wall time. */
const PLAYBACK_LEAD_MS = 1_000;

/** At the present of a running simulation, play and speed steer the run itself. In the past they steer the replay. */
export function Timeline(): ReactNode {
  const flight = useFlight();
  const { run, live, past, now, history, status, address, isSeeking, go } = flight;
  const [receipt, send] = useCommand(status.commands);
  const [replaySpeed, setReplaySpeed] = useState(10);
  const isPast = (address.time ?? address.event) !== undefined;
  // Only a narrow window folds it. In the past it opens by itself, since the panels could be taken for the present.
  const [opened, setOpened] = useState<boolean>();
  const isOpen = opened ?? isPast;
  const canSeek = status.can.includes("seek");
  const steersRun = !isPast && status.can.includes("pace");
  const canPlay = steersRun || (canSeek && (isPast || status.phase === "ended"));
  const isReplaying = isPast && address.play !== undefined;
  const isPlaying = isPast ? isReplaying : status.phase === "running";
  const timeNs = Math.max(0, Math.min(live.now.timeNs, Number(address.time ?? now.timeNs) || 0));
  const event = Number(address.event ?? now.event);
  const speed = steersRun ? status.pace : replaySpeed;

  const stepNs = (elapsedMs: number): number =>
    elapsedMs * (run.isOnBars === true ? run.barNs / 1e3 : 1e6) * replaySpeed;
  const leadNs = timeNs - (past?.now.timeNs ?? Infinity);
  // A replay's clock stands still until the panels have come close to it, as at its first moment.
  const isWaiting = isSeeking && (!isReplaying || leadNs < 0 || leadNs > stepNs(PLAYBACK_LEAD_MS));

  usePlayback(isReplaying, (elapsedMs) => {
    if (isWaiting) return;
    const nextNs = timeNs + stepNs(elapsedMs);
    go(nextNs >= live.now.timeNs ? NOW : { ...atTime(nextNs), play: "1" });
  });
  const toggle = (): void => {
    if (steersRun) send({ kind: isPlaying ? "pause" : "play" });
    else go(isReplaying ? { play: undefined } : { ...atTime(isPast ? timeNs : 0), play: "1" });
  };
  const changeSpeed = (text: string): void => {
    if (steersRun) send({ kind: "pace", pace: text === "max" ? null : Number(text) });
    else setReplaySpeed(Number(text));
  };
  const seek = (target: number): void => go(target >= live.now.event ? NOW : atEvent(Math.max(0, target)));
  const stops = (): number[] =>
    [history, live.history]
      .flatMap(({ decisions, intents, marks }) => [...decisions, ...intents, ...marks])
      .map((row) => row.event);
  const keys: Record<string, (() => void) | undefined> = {
    " ": canPlay ? toggle : undefined,
    n: () => go(NOW),
    ...(canSeek && {
      arrowleft: () => seek(event - 1),
      arrowright: () => seek(event + 1),
      ",": () => seek(Math.max(...stops().filter((stop) => stop < event))),
      ".": () => seek(Math.min(...stops().filter((stop) => stop > event))),
    }),
    ...(canSeek && run.isOnBars === true && backtestKeys(flight)),
  };
  useKeys(keys);
  const eventText = showsStoredEnd(flight) ? "The end" : `Event ${numberText(now.event)}`;
  const control = (key: string, label: string, Icon: LucideIcon): ReactNode =>
    keys[key] && (
      <button className="button" aria-label={label} title={label} onClick={keys[key]}>
        <Icon size={14} />
      </button>
    );

  return (
    <section className={isOpen ? "timeline" : "timeline folded"} aria-label="Timeline">
      <button className={isPast ? "fold warning" : "fold"} aria-expanded={isOpen} onClick={() => setOpened(!isOpen)}>
        <History size={20} />
        {isWaiting ? "Seeking…" : "Timeline"}
      </button>
      <div className="controls">
        <div className="row">
          {control(",", "Previous decision or mark", SkipBack)}
          {control("arrowleft", "Previous event", ChevronLeft)}
          {control(" ", isPlaying ? "Pause" : "Play", isPlaying ? Pause : Play)}
          {control("arrowright", "Next event", ChevronRight)}
          {control(".", "Next decision or mark", SkipForward)}
        </div>
        <div className="row spread">
          {canPlay && (
            <select aria-label="Speed" value={speed ?? "max"} onChange={({ target }) => changeSpeed(target.value)}>
              {[...new Set([...SPEEDS, speed ?? 1])]
                .sort((a, b) => a - b)
                .map((each) => (
                  <option key={each} value={each}>
                    {numberText(each)}
                    {run.isOnBars === true ? " bars/s" : "×"}
                  </option>
                ))}
              {steersRun && <option value="max">Max</option>}
            </select>
          )}
          <small className="event">{isWaiting ? "Seeking…" : eventText}</small>
        </div>
      </div>
      <Track timeNs={timeNs} />
      <div className="controls">
        {status.can.includes("fork") && <ForkButton />}
        {canSeek && (
          <button className={isPast ? "button warning" : "button"} disabled={!isPast} onClick={() => go(NOW)}>
            {status.phase === "ended" ? "To the end" : "Back to now"}
          </button>
        )}
      </div>
      {receipt && receipt.state !== "acknowledged" && (
        <div className="toast">
          <Receipt status={receipt} />
        </div>
      )}
    </section>
  );
}

/** A backtest's stored end has no numbers of events, so these steps go by the time. */
function backtestKeys(flight: Flight): Record<string, () => void> {
  const { now, live, history, go } = flight;
  const seek = (timeNs: number): void => go(timeNs >= live.now.timeNs ? NOW : atTime(Math.max(0, timeNs)));
  const stops = (): number[] =>
    [history.decisions, history.intents, history.fills, live.history.fills].flat().map(({ timeNs }) => timeNs);
  return {
    ",": () => seek(Math.max(...stops().filter((stop) => stop < now.timeNs))),
    ".": () => seek(Math.min(...stops().filter((stop) => stop > now.timeNs))),
    ...(now.timeNs >= live.now.timeNs && { arrowright: () => go(NOW) }),
    ...(showsStoredEnd(flight) && { arrowleft: () => seek(now.timeNs - 1e6) }),
  };
}

function usePlayback(isOn: boolean, onTick: (elapsedMs: number) => void): void {
  const tick = useEffectEvent(onTick);
  useEffect(() => {
    if (!isOn) return undefined;
    let lastMs = performance.now();
    const timer = setInterval(() => {
      const nowMs = performance.now();
      tick(nowMs - lastMs);
      lastMs = nowMs;
    }, PLAYBACK_TICK_MS);
    return () => clearInterval(timer);
  }, [isOn]);
}
