import { errorText } from "../format.ts";
import { fetchJson } from "./api.ts";
import type { Address } from "./address.ts";
import type { DashboardState } from "../../src/runs/dashboard/state.ts";
import type { Update } from "../../src/runs/dashboard/protocol.ts";
import { useEffect, useRef, useState } from "react";
import { reduce } from "../../src/runs/dashboard/reduce.ts";

interface Answer {
  readonly query?: string;
  readonly past?: DashboardState;
  readonly error?: string;
}

/**
 * Loads the moment that the address names. One request is in flight at a time, so scrubbing skips the moments that
 * the server had no time for. While `isReady` is false nothing is requested, and afterwards the moment is reloaded.
 */
export function usePast({ time, event }: Address, { isReady }: { isReady: boolean }): Answer & { isSeeking: boolean } {
  const query = new URLSearchParams(event ? { event } : time ? { timeNs: time } : {}).toString();
  const [answer, setAnswer] = useState<Answer>({});
  const isBusy = useRef(false);
  useEffect(() => {
    if (query === "" || !isReady) {
      if (answer.query !== undefined) setAnswer(query !== "" && answer.past ? { past: answer.past } : {});
      return;
    }
    if (isBusy.current || query === answer.query) return;
    isBusy.current = true;
    const base = answer.query === undefined ? undefined : answer.past;
    void fetchJson<Update>(`api/moment?${query}${base ? `&after=${base.sequence}` : ""}`)
      .then((update) => ({ past: reduce(base, update) }))
      .catch((error: unknown) => ({ error: errorText(error) }))
      .then((result) => {
        isBusy.current = false;
        setAnswer({ query, ...result });
      });
  }, [query, answer, isReady]);
  return query === "" ? { isSeeking: false } : { ...answer, isSeeking: query !== answer.query };
}
