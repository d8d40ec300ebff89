/** For an object that a hot path fills anew, or in steps. */
export type Mutable<Fields> = { -readonly [Key in keyof Fields]: Fields[Key] };
