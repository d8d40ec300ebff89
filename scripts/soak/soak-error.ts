/** A problem that whoever started the soak can mend. Its message is printed without a stack. */
export class SoakError extends Error {}
