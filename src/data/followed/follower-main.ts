/** The process that follows a desk's files of own data. Its argument lists them, as JSON. */

import { setTimeout as sleep } from "node:timers/promises";
import type { HistoryQuestion, NamesQuestion, NewsQuestion } from "../../desk-host/own-data/own-data-service.ts";
import { SeriesAnswers } from "./series-answers.ts";
import { SeriesFile, type SeriesSource } from "./series-file.ts";
import { avoidCompilerFault } from "../../loading/compiler-fault.ts";
import { allowSlowHandshakes } from "../../store/handshake-time.ts";

avoidCompilerFault();
allowSlowHandshakes();

export interface FollowerRequest {
  readonly number: number;
  readonly question: HistoryQuestion | NamesQuestion | NewsQuestion;
}

const LOOK_MS = 50;
/** An answer without news comes after this long, so that the desk can name further series. */
const WAIT_MS = 1_000;

const files = (JSON.parse(process.argv[2]) as SeriesSource[]).map((source) => new SeriesFile(source));
const answers = new SeriesAnswers(files);
const firstRead = refresh();

async function refresh(): Promise<void> {
  for (const file of files) await file.refresh();
}

async function answerTo(question: FollowerRequest["question"]): Promise<unknown> {
  const askedMs = performance.now();
  await firstRead;
  if (question.kind === "history") return answers.history(question);
  if (question.kind === "names") return answers.names(question);
  for (let { added } = question; ; added = []) {
    const waitedMs = Math.floor(performance.now() - askedMs);
    const news = answers.news({ kind: "news", added, nowMs: question.nowMs + waitedMs });
    if (news.length > 0 || waitedMs >= WAIT_MS) return news;
    await sleep(LOOK_MS / 2);
  }
}

process.on("message", ({ number, question }: FollowerRequest) => {
  void answerTo(question).then((answer) => process.send?.({ number, answer }));
});
process.on("disconnect", () => process.exit());
// Ctrl-C reaches the whole group, and the desk must not take that for a failure.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => undefined);

await firstRead;
for (let tookMs = 0; process.connected;) {
  // A large file that changes all the time leaves room for answers, and for the desk.
  await sleep(Math.max(LOOK_MS, tookMs / 2));
  const startMs = performance.now();
  await refresh();
  tookMs = performance.now() - startMs;
}
