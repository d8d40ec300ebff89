import type { OrderRequest, OrderTerms } from "../../agents/hosted-agent.ts";
import type { ExitUpdate } from "../../desk/model/position-plan.ts";

/** An agent's call that concerns its orders. It names its symbol if the agent has several. */
export type BarCommand = { readonly symbol?: string } & (
  | { readonly kind: "submit"; readonly request: OrderRequest }
  | { readonly kind: "replace"; readonly orderId: number; readonly change: OrderTerms }
  | { readonly kind: "cancel"; readonly orderId: number }
  | { readonly kind: "cancelAll" }
  | ({ readonly kind: "setExits" } & ExitUpdate)
);
