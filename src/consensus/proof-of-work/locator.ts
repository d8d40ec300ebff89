import type { BlockId } from "./block.ts";
import { LOCATOR_IDS_MAX } from "./chain-message.ts";
import type { TreeBlock } from "./tree-block.ts";

/** Blocks per response. A peer that needs more sends another request. */
export const CATCH_UP_BLOCKS_MAX = 16;

/** Of each branch, so many blocks stand one by one in a question. */
const DENSE_IDS = 40;
const BRANCH_IDS_MAX = LOCATOR_IDS_MAX / 2;

/**
 * Ids from which a peer finds the fork point: those of this node's branch and of the branch last received. Without the
 * latter, a rival branch longer than one response could never be fetched in full: every request would be the same until
 * it became the heavier one.
 */
export function locatorOf(tip: TreeBlock, lastReceived: TreeBlock | undefined): BlockId[] {
  const ids = new Set(branchIds(tip));
  if (lastReceived !== undefined) for (const id of branchIds(lastReceived)) ids.add(id);
  return [...ids];
}

/** The last blocks of a branch one by one, then in steps that double, and the root. */
function branchIds(tip: TreeBlock): BlockId[] {
  const ids: BlockId[] = [];
  let step = 1;
  let next = tip.block.height;
  for (let each: TreeBlock | undefined = tip; each !== undefined; each = each.parent) {
    if (each.block.height > next && each.parent !== undefined) continue;
    ids.push(each.block.id);
    if (ids.length === BRANCH_IDS_MAX) break;
    if (ids.length >= DENSE_IDS) step *= 2;
    next = each.block.height - step;
  }
  return ids;
}

/**
 * The first blocks behind the highest that the asker knows, the lowest first. When none is known, those behind the root:
 * the asker's ids may have jumped over the part of the chain that is kept here.
 */
export function blocksBehind(locator: readonly BlockId[], tip: TreeBlock): TreeBlock[] {
  const known = new Set(locator);
  const path: TreeBlock[] = [];
  for (let each = tip; each.parent !== undefined && !known.has(each.block.id); each = each.parent) path.push(each);
  return path.toReversed().slice(0, CATCH_UP_BLOCKS_MAX);
}
