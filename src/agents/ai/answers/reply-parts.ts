import type { Facts } from "../../decision-event.ts";
import { JsonSpans } from "./json-spans.ts";

/** A model's text without its thinking. */
export interface ReplyParts {
  readonly text: string;
  /** The outermost valid JSON objects, without literal repeats. */
  readonly objects: readonly Facts[];
  /** The text around those objects. */
  readonly prose: string;
}

interface Piece {
  readonly kind: "prose" | "object" | "thinkingStart" | "thinkingEnd";
  readonly text: string;
}

/** Takes time in proportion to the text's length. */
export function replyParts(said: string): ReplyParts {
  const pieces = withoutThinking(piecesOf(said.trim()));
  const sources = new Set(pieces.filter(({ kind }) => kind === "object").map(({ text }) => text));
  return {
    text: joined(pieces),
    objects: Array.from(sources, (source) => JSON.parse(source) as Facts),
    prose: joined(pieces.filter(({ kind }) => kind !== "object")),
  };
}

/** Objects and tags are found in one pass, so that a tag inside a JSON string stays part of that string. */
function piecesOf(text: string): Piece[] {
  const marks = /\{(?=\s*["}])|<\/?(?:think|thinking|thought|reasoning)>|\[\/?think\]/gi;
  const spans = new JsonSpans(text);
  const pieces: Piece[] = [];
  let proseStart = 0;
  for (let mark = marks.exec(text); mark !== null; mark = marks.exec(text)) {
    const kind = kindOf(mark[0]);
    const end = kind === "object" ? spans.endOf(mark.index) : marks.lastIndex;
    if (end === undefined) continue;
    if (mark.index > proseStart) pieces.push({ kind: "prose", text: text.slice(proseStart, mark.index) });
    pieces.push({ kind, text: text.slice(mark.index, end) });
    proseStart = end;
    marks.lastIndex = end;
  }
  if (proseStart < text.length) pieces.push({ kind: "prose", text: text.slice(proseStart) });
  return pieces;
}

function kindOf(mark: string): Piece["kind"] {
  if (mark === "{") return "object";
  return mark[1] === "/" ? "thinkingEnd" : "thinkingStart";
}

/** An opening tag that is never closed counts as prose. */
function withoutThinking(pieces: readonly Piece[]): Piece[] {
  const firstTag = pieces.find(({ kind }) => kind === "thinkingStart" || kind === "thinkingEnd");
  // Some chat templates put the opening tag into the prompt, so the reply has only the closing one.
  const startsInThought = firstTag?.kind === "thinkingEnd" && firstTag !== pieces.at(-1);
  let thinkingFrom: number | undefined = startsInThought ? 0 : undefined;
  const kept: Piece[] = [];
  for (const piece of pieces) {
    if (piece.kind === "thinkingStart") thinkingFrom ??= kept.length;
    kept.push(piece);
    if (piece.kind === "thinkingEnd" && thinkingFrom !== undefined) {
      kept.length = thinkingFrom;
      thinkingFrom = undefined;
    }
  }
  return kept;
}

function joined(pieces: readonly Piece[]): string {
  return pieces
    .map(({ text }) => text)
    .join("")
    .trim();
}
