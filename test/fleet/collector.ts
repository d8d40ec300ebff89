import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { onTestFinished } from "vitest";

export interface OtlpSpan {
  readonly name: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly { readonly key: string; readonly value: { readonly stringValue?: string } }[];
  readonly events: readonly { readonly name: string }[];
}

/** Takes traces as an OpenTelemetry collector does, for the length of a test. */
export async function openCollector(): Promise<{ url: string; spans: OtlpSpan[]; status: number }> {
  const collector = { url: "", spans: [] as OtlpSpan[], status: 200 };
  const server = createServer((request, response) => {
    const take = (body: unknown): void => {
      const { resourceSpans } = body as { resourceSpans: { scopeSpans: { spans: OtlpSpan[] }[] }[] };
      if (request.url === "/v1/traces") collector.spans.push(...resourceSpans[0].scopeSpans[0].spans);
      response.writeHead(collector.status).end("{}");
    };
    json(request).then(take, () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  collector.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return collector;
}
