/** An order that an exchange has under the desk's name, and that the desk's journal has not sent. */
export interface NamesakeOrder {
  /** The part of its id that names the journal which has sent it. */
  readonly tag: string;
  /** Its number in that journal. */
  readonly number: number;
  /** Whether the tag is this journal's, which therefore is an older copy. */
  readonly isOfThisJournal: boolean;
  /** Describes it for a person. */
  readonly text: string;
  /** A person has accepted it in advance, with `--take-over`. */
  readonly isAccepted?: true;
}

/** All that a desk knows of such orders at a venue. It replaces the entry before it. */
export interface UnknownPastEntry {
  readonly kind: "unknownPastKept";
  readonly venue: number;
  /** By tag: the highest number that was found. */
  readonly lastNumbers: readonly (readonly [tag: string, number: number])[];
  /** How many orders wait to be accepted, and the texts of the first few. */
  readonly count: number;
  readonly named: readonly string[];
}
