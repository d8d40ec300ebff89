import { hostname } from "node:os";
import { trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { envDetector, resourceFromAttributes } from "@opentelemetry/resources";
import { NodeSDK, type NodeSDKConfiguration } from "@opentelemetry/sdk-node";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import type { DeskProcess } from "../desk/desk-process.ts";
import { OrderSpans } from "./order-spans.ts";

/** Also bounds how long a dead collector delays the desk's exit. */
const EXPORT_MS_MAX = 3_000;

/**
 * Sends the traces of a desk's orders to a collector, by OTLP over HTTP. A failing collector costs only traces.
 * @returns a function that sends the rest
 */
export function exportTraces(
  { standalone: { desk }, life, nowNs }: Pick<DeskProcess, "standalone" | "life" | "nowNs">,
  collector: URL,
  log: (text: string) => void,
): () => Promise<void> {
  const own = { "service.name": "tradeswarm", "host.name": hostname(), "desk.name": desk.name, "desk.epoch": life };
  const sdk = new NodeSDK({
    resource: resourceFromAttributes(own),
    resourceDetectors: [envDetector],
    traceExporter: reportingExporter(collector, log),
    textMapPropagator: null,
    metricReaders: [],
    logRecordProcessors: [],
  });
  sdk.start();
  const tracer = trace.getTracer("tradeswarm");
  // Other libraries, such as the clients of language models, would send their own spans to a global provider.
  trace.disable();
  const spans = new OrderSpans(desk, tracer, Date.now() - nowNs / NS_PER_MILLISECOND);
  desk.observers.add(spans);
  return () => {
    spans.close();
    // The exporter has logged any failure.
    return sdk.shutdown().catch(() => undefined);
  };
}

function reportingExporter(collector: URL, log: (text: string) => void): NodeSDKConfiguration["traceExporter"] {
  const url = new URL(collector);
  if (url.pathname === "/") url.pathname = "/v1/traces";
  const exporter = new OTLPTraceExporter({ url: url.href, timeoutMillis: EXPORT_MS_MAX });
  let isFailing = false;
  return {
    export: (spans, done) =>
      exporter.export(spans, (result) => {
        const { error } = result;
        if (error === undefined && isFailing) log(`traces reach ${url.origin} again`);
        if (error !== undefined && !isFailing)
          log(`warning: traces do not reach ${url.origin}: ${error.message || error.name}; the desk trades on`);
        isFailing = error !== undefined;
        done(result);
      }),
    shutdown: () => exporter.shutdown(),
  };
}
