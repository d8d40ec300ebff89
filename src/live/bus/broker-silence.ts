export const PING_MS = 250;
export const ANSWER_MS_MAX = 2_000;
export const SILENT = `no answer within ${ANSWER_MS_MAX / 1000} s`;

/** It counts ticks instead of time, so that a pause of this process is not blamed on the broker. */
export function inTime<Value>(answer: Promise<Value>, lateError = (): Error => new Error(SILENT)): Promise<Value> {
  const late = Promise.withResolvers<never>();
  let ticks = ANSWER_MS_MAX / PING_MS;
  const timer = setInterval(() => {
    if (--ticks === 0) late.reject(lateError());
  }, PING_MS).unref();
  return Promise.race([answer, late.promise]).finally(() => clearInterval(timer));
}
