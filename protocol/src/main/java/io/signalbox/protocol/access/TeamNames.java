package io.signalbox.protocol.access;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives a caller's team from its principal. {@code service:support} and {@code
 * service:support/chatbot} both belong to the team {@code support}, so budgets and usage reports
 * can span several keys without storing a membership.
 */
public final class TeamNames {
  private static final String NAME = "[A-Za-z0-9._-]+";

  /** A regular expression for Java and PostgreSQL whose only group is the principal's team. */
  public static final String IN_PRINCIPAL = "^service:(" + NAME + ")(?:/|$)";

  private static final Pattern PATTERN = Pattern.compile(IN_PRINCIPAL);

  private TeamNames() {}

  /** Returns the principal's team. Users, agents and the gateway's own callers have none. */
  public static Optional<String> of(String principal) {
    var service = Optional.of(principal).filter(it -> it.startsWith("service:"));
    return service.map(PATTERN::matcher).filter(Matcher::lookingAt).map(it -> it.group(1));
  }

  /** Returns whether a principal can have a team of this name. */
  public static boolean isValid(String team) {
    return team.matches(NAME);
  }
}
