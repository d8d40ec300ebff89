// A scenario's desk is guarded as the desk of a strategy's file is: by its files' own fields, and by the default limits.
import { isDeepStrictEqual } from "node:util";
import { UserError } from "../../core/errors.ts";
import { defaultShare, LOSS_LIMITS } from "../../desk/model/limits.ts";
import type { KeptTerms } from "../../live/desk/kept-terms.ts";
import { type FileDesk, withFileDesks } from "../../loading/inputs/desk-fields/files-in-scenario.ts";
import type { DeskSpec, LimitSpec } from "../../world/scenario/desk-schema.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import type { DeskTerms, Terms } from "./desk-terms.ts";

type Guards = NonNullable<DeskTerms["guards"]>;

/** A desk that has traded keeps its guards. @param last its terms, if it has traded */
export function guardsOf(fileDesks: readonly FileDesk[], last: KeptTerms | undefined): Guards {
  if (last === undefined) return { hasDefaultLimits: true, unreadDesks: [] };
  const digests = [...new Set(fileDesks.map(({ digest }) => digest))];
  const { hasDefaultLimits = false, unreadDesks = digests } = last;
  return { hasDefaultLimits, unreadDesks: unreadDesks.filter((digest) => digests.includes(digest)) };
}

/** @throws {UserError} if a file's fields cannot hold */
export function withGuards(given: Scenario, fileDesks: readonly FileDesk[], terms: Terms): Scenario {
  const guardsAt = (desk: string): Guards | undefined => (Object.hasOwn(terms, desk) ? terms[desk].guards : undefined);
  const read = fileDesks.filter(({ desk = "", digest }) => guardsAt(desk)?.unreadDesks.includes(digest) === false);
  const scenario = withFileDesks(given, read);
  const desks = scenario.desks.map((desk) =>
    guardsAt(desk.name)?.hasDefaultLimits === true
      ? { ...desk, limits: [...desk.limits, ...defaultLimits(scenario, desk)] }
      : desk,
  );
  return { ...scenario, desks };
}

/** Names the files whose fields an existing desk goes on without, where they would make a difference. */
export function unreadWarnings(scenario: Scenario, fileDesks: readonly FileDesk[], { unreadDesks }: Guards): string[] {
  const unread = fileDesks.filter((each) => unreadDesks.includes(each.digest) && wouldChange(scenario, each));
  return [...new Set(unread.map(({ file }) => file))].map(
    (file) => `this desk has traded without the desk that ${file} exports, and goes on so until you edit that export`,
  );
}

function wouldChange(scenario: Scenario, fileDesk: FileDesk): boolean {
  try {
    return !isDeepStrictEqual(withFileDesks(scenario, [fileDesk]).desks, scenario.desks);
  } catch (error) {
    if (error instanceof UserError) return true;
    throw error;
  }
}

/** The portfolio's losses would include those of the owner's other coins, so a swarm or each strategy has them. */
function defaultLimits(scenario: Scenario, desk: DeskSpec): LimitSpec[] {
  const groups = groupsOf(scenario).filter(({ spec }) => spec.desk === desk.name);
  const strategies = [...new Set(groups.map(({ spec }) => spec.strategy ?? spec.name))];
  const scope = desk.swarm === undefined ? "strategy" : "swarm";
  return (scope === "swarm" ? [scope] : strategies).flatMap((of) =>
    Object.values(LOSS_LIMITS).flatMap((loss): LimitSpec[] => {
      const isStated = desk.limits.some(
        (own) =>
          (own.limit === loss.money || own.limit === loss.share) &&
          own.at === undefined &&
          (own.scope === "portfolio" || (own.scope === scope && own.of === of)),
      );
      return isStated ? [] : [{ scope, of, limit: loss.share, value: defaultShare(loss) }];
    }),
  );
}
