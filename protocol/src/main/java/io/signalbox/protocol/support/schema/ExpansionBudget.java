package io.signalbox.protocol.support.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.blob.JsonSizeEstimator;

/**
 * Limits what the placeholders or references of one document expand to. Every occurrence of a value
 * is charged before it is copied. Instances are not thread-safe.
 */
public final class ExpansionBudget {
  private final String subject;
  private final int maxMebibytes;
  private long remaining;

  /**
   * Creates a budget.
   *
   * @param subject begins the sentence of the refusal, for example "The tool's schema"
   */
  public ExpansionBudget(String subject, int maxMebibytes) {
    this.subject = subject;
    this.maxMebibytes = maxMebibytes;
    this.remaining = (long) maxMebibytes << 20;
  }

  /**
   * Charges a number of bytes.
   *
   * @throws RefusalException if the budget is exceeded
   */
  public void charge(long bytes) {
    remaining -= bytes;
    if (remaining < 0) {
      throw RefusalException.invalid(
          "%s would expand to more than %d MiB. Use smaller values, or refer to them less often."
              .formatted(subject, maxMebibytes));
    }
  }

  /** Charges the text and returns it. */
  public String charged(String text) {
    charge(text.length());
    return text;
  }

  /** Charges the value's size as JSON and returns the value. */
  public JsonNode charged(JsonNode value) {
    charge(JsonSizeEstimator.estimate(value, remaining));
    return value;
  }
}
