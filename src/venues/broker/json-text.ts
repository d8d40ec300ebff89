/** A payload that is already JSON. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  /** For when it is part of another payload. */
  toJSON(): unknown {
    return JSON.parse(this.text);
  }
}

export function jsonOf(payload: object): string {
  return payload instanceof JsonText ? payload.text : JSON.stringify(payload);
}
