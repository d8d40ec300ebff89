import { errorText } from "../format.ts";
import { fetchJson } from "../session/api.ts";
import { useFlight } from "../session/flight.ts";
import type { DashboardState } from "../../src/runs/dashboard/state.ts";
import { useEffect, useRef, useState } from "react";

/** This run, and another one at the same time. */
export interface MomentPair {
  readonly own: DashboardState;
  readonly other: DashboardState;
}

interface Answer {
  readonly folder?: string;
  readonly query?: string;
  readonly value?: MomentPair;
  readonly error?: string;
}

/** Follows the moment shown with one request at a time. The last pair stays until the next is whole. */
export function useSameMoment(folder: string | undefined): Pick<Answer, "value" | "error"> {
  const own = useFlight();
  const [answer, setAnswer] = useState<Answer>({});
  const isBusy = useRef(false);
  const isReady = folder !== undefined && !own.isOffline && !own.isSeeking && own.status.phase !== "loading";
  const query = new URLSearchParams({ run: folder ?? "", timeNs: String(own.now.timeNs) }).toString();
  useEffect(() => {
    const hasFailed = answer.folder === folder && answer.error !== undefined && own.status.phase === "running";
    if (!isReady || isBusy.current || query === answer.query || hasFailed) return;
    isBusy.current = true;
    void fetchJson<DashboardState>(`api/end?${query}`)
      .then((other) => ({ value: { own, other } }))
      .catch((error: unknown) => ({ error: errorText(error) }))
      .then((result) => {
        isBusy.current = false;
        setAnswer({ folder, query, ...result });
      });
  }, [query, answer, isReady]);
  if (folder !== undefined && answer.folder === folder) return answer;
  return own.isOffline ? { error: "The server does not answer." } : {};
}
