import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { useProxy } from "../../../store/proxy.ts";
import { FRAME_BYTES_MAX } from "../../feeds/frame-limits.ts";
import { LeanRequests } from "./lean-requests.ts";

/** A server that is also a proxy to itself. */
async function serving(onOrder: (answer: ServerResponse) => unknown) {
  const seen: string[] = [];
  const server = createServer(({ method, url = "" }, answer) => {
    if (method === "GET") return void answer.end();
    seen.push(url);
    onOrder(answer);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  server.on("connect", ({ url = "" }, socket) => {
    seen.push(url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.pipe(connect(port, "127.0.0.1")).pipe(socket);
  });
  const requests = new LeanRequests();
  const order = { method: "POST", origin: `http://127.0.0.1:${port}`, path: "/order", headers: {}, timeoutMs: 60_000 };
  await requests.send({ ...order, method: "GET" });
  const fetched = vi.spyOn(globalThis, "fetch");
  onTestFinished(() => {
    fetched.mockRestore();
    server.close().closeAllConnections();
  });
  return { requests, order, seen, fetched, port };
}

test("an order bypasses fetch, but not the proxy", async () => {
  const { requests, order, seen, fetched, port } = await serving((answer) =>
    answer.writeHead(429, { "X-Used-1m": "7" }).end("{}"),
  );
  const proxy = new URL(order.origin);
  onTestFinished(useProxy({ plain: proxy, secure: proxy, direct: [] }));
  const { status, headers, text } = await requests.send(order);
  expect([status, headers.get("x-used-1M"), text]).toEqual([429, "7", "{}"]);
  expect(seen[0]).toContain(`127.0.0.1:${port}`);
  expect(fetched).not.toHaveBeenCalled();
});

test.each<[string, (answer: ServerResponse) => unknown]>([
  ["redirect", (answer) => answer.writeHead(307, { location: "/again" }).end()],
  ["closed", (answer) => answer.destroy()],
  ["expected at most", (answer) => answer.write(Buffer.alloc(FRAME_BYTES_MAX + 1))],
  ["levels of nesting", (answer) => answer.end("[".repeat(99))],
])("an order that fails with '%s' is sent once", async (problem, onOrder) => {
  const { requests, order, seen } = await serving(onOrder);
  await expect(requests.send(order)).rejects.toThrow(problem);
  expect(seen).toEqual(["/order"]);
});

test("an unanswered order times out", async () => {
  const { requests, order } = await serving(() => undefined);
  await expect(requests.send({ ...order, timeoutMs: 1 })).rejects.toThrow("timeout");
});

test("an order that is given up before it has a connection does not leave", async () => {
  const { requests, order, seen } = await serving((answer) => answer.end());
  const others = new LeanRequests();
  const first = others.send(order);
  const givenUp = requests.send({ ...order, path: "/late" });
  requests.close();
  await expect(givenUp).rejects.toThrow("closed");
  await expect(requests.send({ ...order, path: "/later" })).rejects.toThrow("aborted");
  await first;
  await others.send(order);
  expect(seen).toEqual(["/order", "/order"]);
});
