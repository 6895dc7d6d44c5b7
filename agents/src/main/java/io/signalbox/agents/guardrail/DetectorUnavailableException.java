package io.signalbox.agents.guardrail;

/** Thrown when a detector cannot produce a result. The guardrail's error action then applies. */
public class DetectorUnavailableException extends Exception {
  private final String rule;

  /**
   * @param rule a short code for the failure, which is reported in the finding
   */
  public DetectorUnavailableException(String rule, String message) {
    super(message);
    this.rule = rule;
  }

  /** Returns the short code for the failure. */
  public String rule() {
    return rule;
  }
}
