/**
 * The disk of an actor's machine. The kernel does not know what is written there: it has the disk fail and work again, and
 * brings the actor the record that reports it, as from outside.
 */
export interface Disk {
  /** Takes nothing from now on. */
  fail(): Int32Array;
  /** Takes everything again, and first what has waited. */
  recover(): Int32Array;
}
