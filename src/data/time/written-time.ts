import { zoneNamed } from "./time-zones.ts";

/** Abbreviations with one meaning. CST, IST and their like have several. */
const OFFSETS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "-08:00": "PST",
    "-07:00": "PDT MST",
    "-06:00": "MDT",
    "-05:00": "EST CDT",
    "-04:00": "EDT",
    "+01:00": "BST CET MEZ",
    "+02:00": "CEST MESZ EET SAST",
    "+03:00": "EEST MSK",
    "+08:00": "HKT SGT",
    "+09:00": "JST KST",
    "+10:00": "AEST",
    "+11:00": "AEDT",
  }).flatMap(([offset, names]) => names.split(" ").map((name) => [name, offset])),
);
const SHORT_ZONES: ReadonlyMap<string, string> = new Map([
  ["ET", "America/New_York"],
  ["CT", "America/Chicago"],
  ["PT", "America/Los_Angeles"],
  ["MET", "Europe/Berlin"],
]);

export interface WrittenTime {
  /** In a form that `readTime` takes. */
  readonly text: string;
  /** The IANA zone that the time names. */
  readonly zone?: string;
  /** An abbreviation that stands for several zones. */
  readonly unclearZone?: string;
}

/** Rewrites dates of East Asia and dates without punctuation, and takes the name of a zone off the end. */
export function writtenTime(field: string): WrittenTime {
  const whole = field
    .slice(0, 100)
    .replaceAll(/^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)[a-z]*,? | \([a-z ]+ Time\)$/gi, "")
    .replace(/^(\d{4})(?:[年년] ?|[-.] )(\d\d?)(?:[月월] ?|[-.] )(\d\d?)[日일.]?/, "$1-$2-$3")
    .replace(/^((?:19|20)\d{6})(\d{6})(?:000)?$/, "$1 $2")
    .replace(/^(\d{8})[-;](?=\d\d:?\d\d)/, "$1 ")
    .replace(/^(\d{8} \d\d)(\d\d)(\d\d) (\d{7})$/, "$1:$2:$3.$4")
    .replace(/^(\d{8}|\d{4}.\d\d.\d\d) (\d\d)(\d\d)$/, "$1 $2:$3");
  const named = /(?<=[\dMZ])(?: +| ?[[(])([A-Z][A-Za-z]+(?:\/[-+\w]+){0,2})[\])]?$/.exec(whole);
  if (named === null || /^(?:[AP]M|UTC|GMT)$/.test(named[0].trim())) return { text: whole };
  const name = named[1];
  const text = whole.slice(0, named.index);
  if (/:\d\d(?:\.\d+)? ?(?:Z|[-+]\d\d:?\d\d)$/.test(text)) return { text };
  const offset = OFFSETS.get(name);
  if (offset !== undefined) return { text: `${text}${/:| \d{6}$/.test(text) ? "" : " 00:00"}${offset}` };
  if (/^[A-Z]{2,3}T$/.test(name) && !SHORT_ZONES.has(name)) return { text, unclearZone: name };
  const zone = SHORT_ZONES.get(name) ?? zoneNamed(name);
  return zone === undefined ? { text: whole } : { text, zone };
}
