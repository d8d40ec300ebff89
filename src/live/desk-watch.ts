import { UserError } from "../core/errors.ts";
import type { Nanos } from "../core/units.ts";
import type { Desk } from "../desk-host/desk.ts";
import { AlertSender } from "./alerts/alert-sender.ts";
import type { DeskNewsOptions } from "./alerts/desk-news.ts";
import { DeskNews } from "./alerts/desk-news.ts";
import { DeskMetrics } from "./metrics/desk-metrics.ts";
import type { MetricsAddress } from "./metrics/metrics-server.ts";
import { MetricsServer } from "./metrics/metrics-server.ts";
import type { PairStatus } from "./standby/pair/pair-lease.ts";

export interface DeskWatchOptions {
  readonly desks: readonly Desk[];
  /** The desks' time. */
  readonly nowNs: () => Nanos;
  /** For a desk on two hosts. */
  readonly pair?: () => PairStatus | undefined;
  /** Answers `/readyz`; always ready if left out. */
  readonly isReady?: () => boolean;
  /** Where metrics are served; nowhere if left out. */
  readonly metrics?: MetricsAddress | undefined;
  /** Receives the error if metrics cannot be served. Without it, that error is fatal. */
  readonly onNoMetrics?: (problem: string) => void;
  /** Receives log lines, and enables sending alerts by the desks' rules. Without it, no alerts are sent. */
  readonly log?: ((line: string, fields?: object) => void) | undefined;
  /** The folder of the one desk of a paper or live process. */
  readonly folder?: string;
  /** For that desk, if it has chats. */
  readonly news?: DeskNewsOptions | undefined;
}

/** Serves the metrics and sends the alerts of a process's desks. */
export class DeskWatch {
  /** Where the metrics are. */
  readonly url: string | undefined;
  readonly #server: MetricsServer | undefined;
  readonly #sender: AlertSender | undefined;
  readonly #news: DeskNews | undefined;

  private constructor(server: MetricsServer | undefined, sender: AlertSender | undefined, news?: DeskNews) {
    this.#news = news;
    this.#server = server;
    this.#sender = sender;
    this.url = server?.url;
  }

  /** @throws {UserError} where the metrics cannot be served */
  static async open({
    desks,
    nowNs,
    pair,
    metrics: address,
    log,
    folder,
    news,
    ...serving
  }: DeskWatchOptions): Promise<DeskWatch> {
    const metrics = new DeskMetrics(desks, nowNs, pair);
    const server = address === undefined ? undefined : await serve(metrics, address, serving);
    if (log === undefined) return new DeskWatch(server, undefined);
    const onOutcome = (channel: string, outcome: string): void =>
      metrics.metrics.notifications.inc({ channel, outcome });
    const sender = new AlertSender({ log, onOutcome, folder });
    for (const desk of desks) desk.monitor.notify = (notification) => sender.send(desk.name, notification);
    return new DeskWatch(server, sender, news && new DeskNews(desks[0], sender, news));
  }

  get chatProblems(): readonly string[] {
    return this.#sender?.chatProblems ?? [];
  }

  async close(): Promise<void> {
    this.#news?.close();
    await this.#sender?.close();
    await this.#server?.close();
  }
}

async function serve(
  metrics: DeskMetrics,
  address: MetricsAddress,
  { onNoMetrics, isReady }: Pick<DeskWatchOptions, "onNoMetrics" | "isReady">,
): Promise<MetricsServer | undefined> {
  try {
    return await MetricsServer.open(metrics, address, isReady);
  } catch (error) {
    if (onNoMetrics === undefined || !(error instanceof UserError)) throw error;
    onNoMetrics(error.message);
    return undefined;
  }
}
