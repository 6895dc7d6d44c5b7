package io.signalbox.detectors;

import io.signalbox.protocol.support.concurrent.YieldPoint;

/**
 * A character sequence that allows a limited number of reads, which bounds regular expression
 * backtracking.
 */
final class ReadLimitedText implements CharSequence {
  private static final int READS_PER_YIELD = 1 << 14;

  private final CharSequence text;
  private long remainingReads;

  ReadLimitedText(CharSequence text, long maxReads) {
    this.text = text;
    this.remainingReads = maxReads;
  }

  /** Thrown when a regular expression exceeds the read limit. */
  static final class ReadLimitExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @Override
  public char charAt(int index) {
    if (--remainingReads < 0) {
      throw new ReadLimitExceededException();
    }
    if (remainingReads % READS_PER_YIELD == 0) {
      YieldPoint.pass();
    }
    return text.charAt(index);
  }

  @Override
  public int length() {
    return text.length();
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return text.subSequence(start, end);
  }

  @Override
  public String toString() {
    return text.toString();
  }
}
