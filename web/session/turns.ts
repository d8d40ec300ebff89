import { flushSync } from "react-dom";

/** The chart and the tables are drawn in every round. A number is the least time between two renderings, in milliseconds. */
export type Turn = "chart" | "tables" | number;

interface Job {
  /** `update` hands the newest state to the page, which makes its panels ask for their turns. */
  readonly turn: Turn | "update";
  readonly dueMs?: number;
  readonly draw: () => void;
}

const waiting = new Set<Job>();
let isDrawing = false;

/** Runs a job when its turn comes, so that no frame does all the work. @returns a function that cancels it */
export function schedule(job: Job): () => void {
  waiting.add(job);
  if (!isDrawing) {
    isDrawing = true;
    void drawInTurns().finally(() => (isDrawing = false));
  }
  return () => void waiting.delete(job);
}

/** A round takes two frames, or three if a slow panel is due. */
async function drawInTurns(): Promise<void> {
  do {
    await new Promise(requestAnimationFrame);
    drawNewest("tables");
    // The chart takes its data between two frames, and paints itself in the second.
    await afterFrame();
    drawNewest("chart");
    await new Promise(requestAnimationFrame);
    if (nextDue() === undefined) continue;
    await new Promise(requestAnimationFrame);
    const next = nextDue();
    draw((job) => job === next);
  } while (nextDue() !== undefined || [...waiting].some(({ turn }) => typeof turn === "string"));
}

/** Without a priority, the next frame often comes first. */
function afterFrame(): Promise<unknown> {
  return "scheduler" in globalThis
    ? scheduler.postTask(() => undefined, { priority: "user-blocking" })
    : new Promise((resolve) => setTimeout(resolve));
}

function nextDue(): Job | undefined {
  const due = [...waiting].filter(({ dueMs = Infinity }) => dueMs <= performance.now());
  return due.sort((a, b) => Number(a.dueMs) - Number(b.dueMs)).at(0);
}

function drawNewest(turn: Turn): void {
  draw((job) => job.turn === "update");
  draw((job) => job.turn === turn);
}

function draw(isChosen: (job: Job) => boolean): void {
  flushSync(() => {
    for (const job of waiting) if (isChosen(job) && waiting.delete(job)) job.draw();
  });
}
