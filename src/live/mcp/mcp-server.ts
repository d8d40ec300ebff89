import type { Tool } from "@modelcontextprotocol/server";
import { McpServer } from "@modelcontextprotocol/server";

import type { ClientOffer } from "../../agents/ai/client-loop.ts";
import type { ToolDescription } from "../../agents/ai/model-protocol.ts";
import { currentVersions } from "../../loading/manifest.ts";
import type { CallQueue } from "./call-queue.ts";
import { CUT_OFF } from "./call-queue.ts";
import type { OpenCalls } from "./open-calls.ts";

/** `unknown` is not among them: clients retry errors. */
const ERRORS: ReadonlySet<unknown> = new Set(["invalid", "denied", "rejected"]);

/** The toolbox checks names and arguments, not the SDK, so that malformed calls are recorded too. */
export function mcpServer(
  { instructions, tools }: ClientOffer,
  queue: Pick<CallQueue, "call">,
  open?: OpenCalls,
): McpServer {
  const mcp = new McpServer({ name: "tradeswarm", version: currentVersions().tradeswarm }, { instructions });
  const { server } = mcp;
  server.registerCapabilities({ tools: {} });
  server.setRequestHandler("tools/list", () => ({ tools: tools.map(toolOf) }));
  server.setRequestHandler("tools/call", async ({ params }, { mcpReq }) => {
    const result =
      open?.takeInherited(mcpReq.id) === true
        ? CUT_OFF
        : await queue.call({ name: params.name, input: params.arguments ?? {} }, mcpReq.signal);
    return {
      content: [{ type: "text", text: JSON.stringify(result) }],
      structuredContent: result,
      isError: ERRORS.has(result["status"]),
    };
  });
  return mcp;
}

function toolOf({ name, description, schema, acts }: ToolDescription): Tool {
  return {
    name,
    description,
    inputSchema: { ...schema, type: "object" },
    annotations: {
      readOnlyHint: !acts,
      destructiveHint: acts,
      idempotentHint: !acts || /^(cancel|set)_/.test(name),
      openWorldHint: false,
    },
  };
}
