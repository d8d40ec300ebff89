/** The listeners of one source of events, in the order in which they were added. */
export class Listeners<Listener> {
  /** Replaced on every change, so a loop over it is safe while listeners come and go. */
  all: readonly Listener[] = [];

  add(listener: Listener): void {
    this.all = [...this.all, listener];
  }

  remove(listener: Listener): void {
    this.all = this.all.filter((other) => other !== listener);
  }

  /** Removes one listener and adds another; either may be undefined. @returns the one that was added */
  replace<Next extends Listener | undefined>(old: Listener | undefined, next: Next): Next {
    if (old !== undefined) this.remove(old);
    if (next !== undefined) this.add(next);
    return next;
  }
}
