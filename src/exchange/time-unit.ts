import { ApiError } from "../venues/broker/api-error.ts";

/** Rewrites a spot payload's times, which are milliseconds, in the unit that the client has asked for. */
export type TimeUnit = (json: string) => string;

export const SBE_DISABLED = new ApiError(-1155, "SBE is not enabled.");
const INVALID = new ApiError(-1194, "Invalid value for time unit; expected either MICROSECOND or MILLISECOND.");

const CANDLE_END = /((?:",|"t":\d{13},"T":)\d{13})(?=,")/g;
/** `t` and `u` are ids in some events, but no id reaches 13 digits. */
const TIME = /("(?:\w*[tT]ime|timestamp|\w+Since|retryAfter|[CDEOTWtu])":\d{13}\b|\[\d{13}(?=,"))/g;

export const inMilliseconds: TimeUnit = (json) => json;
const inMicroseconds: TimeUnit = (json) => json.replaceAll(CANDLE_END, "$&999").replaceAll(TIME, "$&000");

export function timeUnitOf(name: string | null | undefined): TimeUnit | ApiError {
  const unit = name?.toUpperCase() ?? "MILLISECOND";
  return unit === "MILLISECOND" ? inMilliseconds : unit === "MICROSECOND" ? inMicroseconds : INVALID;
}
