package io.signalbox.protocol.access;

/** The result of verifying a credential. */
public sealed interface AuthenticationResult {
  record Authenticated(Principal principal) implements AuthenticationResult {}

  /** The credential belongs to a tenant of another home cluster, which alone may verify it. */
  record OtherCluster(String tenant) implements AuthenticationResult {}

  record Unknown() implements AuthenticationResult {}

  /** A token was rejected by the named rule for the given reason. */
  record Rejected(String rule, String why) implements AuthenticationResult {}
}
