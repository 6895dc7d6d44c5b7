package io.signalbox.runtime.access.oidc;

/** Thrown when a token is not accepted. It has no stack trace. */
final class TokenRejectedException extends Exception {
  private final String rule;

  /**
   * Creates a rejection.
   *
   * @param rule the short name under which it is reported and audited
   */
  TokenRejectedException(String rule, String message) {
    super(message, null, false, false);
    this.rule = rule;
  }

  /** Creates the rejection for a token that is not signed with a key of its issuer. */
  static TokenRejectedException unpublishedKey() {
    return new TokenRejectedException(
        "key", "it is signed with a key that its issuer does not publish");
  }

  String rule() {
    return "token:" + rule;
  }

  String reason() {
    return "The token is not accepted: " + getMessage() + ".";
  }
}
