// The child process of the exchange bench: the exchange, or a bare server that gives one fixed answer at once.
import { WebSocketServer } from "ws";
import { readSingleRun } from "../../src/loading/inputs/read-scenario.ts";
import { ExchangeServer } from "../../src/exchange/exchange-server.ts";
import { listen } from "../../src/exchange/listen.ts";
import { EXCHANGE_SCENARIO as file } from "../../src/exchange/open-session.ts";

const [kind, argument] = process.argv.slice(2);

if (kind === "bare") {
  const { server, url } = await listen({ port: 0 });
  const body = JSON.stringify((JSON.parse(argument) as { result: unknown }).result);
  server.on("request", (_request, response) => response.setHeader("content-type", "application/json").end(body));
  const afterId = argument.slice(argument.indexOf(","));
  new WebSocketServer({ server }).on("connection", (socket) =>
    socket.on("message", (data: Buffer) =>
      socket.send(`{"id":${JSON.stringify((JSON.parse(data.toString()) as { id: unknown }).id)}${afterId}`),
    ),
  );
  process.send?.({ url });
} else {
  const { url, keys } = await ExchangeServer.start({
    scenario: readSingleRun(file, undefined),
    file,
    runs: argument,
    port: 0,
    limits: 1e6,
  });
  process.send?.({ url, ...keys.all[0] });
}

process.on("message", (wanted) => {
  if (wanted === "memory") globalThis.gc?.();
  const [{ user, system }, { heapUsed, arrayBuffers }] = [process.cpuUsage(), process.memoryUsage()];
  process.send?.(wanted === "memory" ? (heapUsed + arrayBuffers) / 2 ** 20 : (user + system) / 1e6);
});
process.on("disconnect", () => process.exit());
