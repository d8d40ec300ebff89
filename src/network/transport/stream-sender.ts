import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { CongestionWindow } from "./congestion-window.ts";
import { RoundTripEstimate } from "./round-trip-estimate.ts";
import type { SegmentPool } from "./segment-pool.ts";
import type { StreamHost } from "./stream-host.ts";

/** Most messages that a stream keeps, in transit and waiting. Further ones are dropped and counted. */
export const SEND_BUFFER_MAX = 8_192;
/** Time without an answer after which a stream abandons its messages: the result of `tcp_retries2` = 15 on Linux. */
export const SILENCE_NS_MAX = 924.6 * NS_PER_SECOND;
/** Duplicate acknowledgements in a row after which a packet counts as lost. */
const REPEATED_MAX = 3;

const NONE = -1;

/**
 * The near end of a stream: Reno (RFC 5681) with NewReno's recovery (RFC 6582). A message is one packet. The stream
 * is open from the start, like the sessions of a trading day.
 */
export class StreamSender {
  readonly window = new CongestionWindow();
  readonly roundTrip = new RoundTripEstimate();
  /** Positions in the stream: the oldest unacknowledged message, the next one to send, the end of the buffer. */
  oldest = 0;
  next = 0;
  end = 0;
  readonly #stream: number;
  readonly #host: StreamHost;
  readonly #segments: SegmentPool;
  #head = NONE;
  #tail = NONE;
  /** The segment of `next`. */
  #unsent = NONE;
  /** One after the last message ever sent. */
  #sentEnd = 0;
  #sameAcknowledgements = 0;
  /** In recovery: the position whose acknowledgement ends it; else 0. */
  #recoverTo = 0;
  /** Whether this recovery had a partial acknowledgement. */
  #hasPartial = false;
  /**
   * Losses before this position have been handled. Retransmitted messages may arrive twice, so duplicate
   * acknowledgements for them are no sign of a new loss.
   */
  #answeredTo = 0;
  /** The first timeout since the last answer; Infinity without one. */
  #silentSinceNs: Nanos = Infinity;
  /** When the oldest packet counts as lost; Infinity if nothing is in transit. */
  #deadlineNs: Nanos = Infinity;
  /** When the current timer is due; Infinity without one. */
  #timerNs: Nanos = Infinity;

  constructor(stream: number, host: StreamHost, segments: SegmentPool) {
    this.#stream = stream;
    this.#host = host;
    this.#segments = segments;
  }

  /** Accepts a message with its own hold. @returns false if the buffer is full */
  offer(message: number, bytes: number, timeNs: Nanos): boolean {
    if (this.end - this.oldest >= SEND_BUFFER_MAX) return false;
    const segment = this.#segments.allocate(message, bytes, this.end++);
    if (this.#head === NONE) this.#head = segment;
    else this.#segments.setNext(this.#tail, segment);
    this.#tail = segment;
    if (this.#unsent === NONE) this.#unsent = segment;
    this.#sendSome(timeNs);
    return true;
  }

  /**
   * Handles an acknowledgement: the receiver has everything before `expected`.
   * @param echoNs when the packet that it answers was sent
   */
  acknowledge(expected: number, timeNs: Nanos, echoNs = NONE): void {
    const underWay = this.next - this.oldest;
    if (expected > this.oldest) this.#advance(expected, underWay, timeNs, echoNs);
    else if (expected === this.oldest && underWay > 0) this.#repeat(underWay, timeNs);
    this.#sendSome(timeNs);
  }

  onTimer(timeNs: Nanos): void {
    // This timer was replaced by an earlier one, which has already fired.
    if (timeNs !== this.#timerNs) return;
    this.#timerNs = Infinity;
    if (this.#deadlineNs > timeNs) {
      this.#armTimer();
      return;
    }
    const isFirst = this.#silentSinceNs === Infinity;
    if (isFirst) this.#silentSinceNs = timeNs;
    if (timeNs - this.#silentSinceNs >= SILENCE_NS_MAX) {
      this.#giveUp();
      return;
    }
    // A packet without a route was not lost to congestion. So the stream retries at a constant rate, and resumes soon
    // after the route is back: otherwise it could stay silent for as long again as the route was cut (RFC 6069).
    const hasWay = this.#host.hasWay(this.#stream);
    if (hasWay) this.roundTrip.backOff();
    // Everything unacknowledged is sent again, at first one packet, then more as acknowledgements arrive (RFC 5681,
    // 3.1). Repeated losses are no new information about the path's capacity.
    if (hasWay && isFirst) this.window.collapse(Math.max(this.next, this.#sentEnd) - this.oldest);
    else this.window.restart();
    this.#recoverTo = 0;
    this.#answeredTo = this.#sentEnd;
    this.#sameAcknowledgements = 0;
    this.next = this.oldest;
    this.#unsent = this.#head;
    this.#deadlineNs = Infinity;
    this.#sendSome(timeNs);
  }

  #advance(expected: number, underWay: number, timeNs: Nanos, echoNs: Nanos): void {
    const wasFull = underWay >= this.window.packets;
    const acknowledged = expected - this.oldest;
    this.#drop(expected, timeNs, echoNs);
    this.#silentSinceNs = Infinity;
    this.#sameAcknowledgements = 0;
    if (this.#recoverTo > 0 && expected < this.#recoverTo) {
      this.window.deflate(acknowledged);
      this.#send(this.#head, timeNs);
      // Recovery repairs one loss per round trip. With many losses the timeout is faster, so only the first partial
      // acknowledgement postpones it (RFC 6582, the impatient variant).
      if (this.#hasPartial) return;
      this.#hasPartial = true;
    } else if (this.#recoverTo > 0) {
      this.#recoverTo = 0;
      this.window.endRecovery();
    } else if (wasFull) {
      // A window that was not full is no evidence of the path's capacity.
      this.window.grow();
    }
    this.#deadlineNs = this.next === this.oldest ? Infinity : timeNs + this.roundTrip.timeoutNs;
  }

  #repeat(underWay: number, timeNs: Nanos): void {
    this.#sameAcknowledgements++;
    if (this.#recoverTo > 0) {
      this.window.inflate();
    } else if (this.#sameAcknowledgements === REPEATED_MAX && this.oldest >= this.#answeredTo) {
      this.#recoverTo = this.#sentEnd;
      this.#answeredTo = this.#sentEnd;
      this.#hasPartial = false;
      this.window.beginRecovery(underWay);
      this.#send(this.#head, timeNs);
    }
  }

  /**
   * Releases acknowledged messages, and measures the round trip of the last one. After a retransmission that would be
   * ambiguous (Karn's rule), so the echoed timestamp is used instead, as in Linux (RFC 6298, 3).
   */
  #drop(expected: number, timeNs: Nanos, echoNs: Nanos): void {
    let sentAtNs = -1;
    let isSentOnce = true;
    while (this.oldest < expected) {
      const segment = this.#head;
      isSentOnce &&= this.#segments.timesSent(segment) === 1;
      sentAtNs = this.#segments.sentAtNs(segment);
      if (this.#unsent === segment) this.#unsent = this.#segments.next(segment);
      this.#dropHead();
    }
    if (isSentOnce) this.roundTrip.measure(timeNs - sentAtNs);
    else if (echoNs !== NONE) this.roundTrip.measure(timeNs - echoNs);
    this.next = Math.max(this.next, expected);
  }

  #dropHead(): void {
    const segment = this.#head;
    this.#head = this.#segments.next(segment);
    if (this.#head === NONE) this.#tail = NONE;
    this.#host.release(this.#segments.message(segment));
    this.#segments.free(segment);
    this.oldest++;
  }

  #sendSome(timeNs: Nanos): void {
    while (this.#unsent !== NONE && this.next - this.oldest < this.window.packets) {
      const segment = this.#unsent;
      this.#unsent = this.#segments.next(segment);
      this.next++;
      this.#sentEnd = Math.max(this.#sentEnd, this.next);
      this.#send(segment, timeNs);
    }
  }

  #send(segment: number, timeNs: Nanos): void {
    const segments = this.#segments;
    if (segments.timesSent(segment) > 0) this.#host.countRepeated();
    segments.markSent(segment, timeNs);
    this.#host.sendData(this.#stream, segment, timeNs);
    if (this.#deadlineNs === Infinity) this.#deadlineNs = timeNs + this.roundTrip.timeoutNs;
    this.#armTimer();
  }

  /** There is one timer at a time: if it fires too early it is set again, which is cheaper than canceling each. */
  #armTimer(): void {
    if (this.#deadlineNs === Infinity || this.#timerNs <= this.#deadlineNs) return;
    this.#timerNs = this.#deadlineNs;
    this.#host.setStreamTimer(this.#stream, this.#deadlineNs);
  }

  #giveUp(): void {
    this.#host.countAbandoned(this.end - this.oldest);
    while (this.#head !== NONE) this.#dropHead();
    this.next = this.end;
    this.#unsent = NONE;
    this.#sentEnd = this.end;
    this.#silentSinceNs = Infinity;
    this.roundTrip.endBackOff();
    this.#deadlineNs = Infinity;
  }
}
