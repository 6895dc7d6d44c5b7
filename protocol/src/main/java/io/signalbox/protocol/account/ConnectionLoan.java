package io.signalbox.protocol.account;

import java.time.Instant;
import java.util.List;

/**
 * A person's permission for one agent to call the named tools under that person's connection.
 *
 * @param agent the name of a hosted agent, or the {@code service:} principal of an external one
 */
public record ConnectionLoan(
    String id, String lender, String server, String agent, List<String> tools, Instant until) {
  /** The prefix of a borrower that is an external agent. */
  public static final String SERVICE_PREFIX = "service:";

  public ConnectionLoan {
    tools = List.copyOf(tools);
  }

  /** Returns whether the loan covers a call by a hosted agent, or else by the run's owner. */
  public boolean covers(String borrower, String connection, String tool, Instant now) {
    return agent.equals(borrower)
        && server.equals(connection)
        && tools.contains(tool)
        && now.isBefore(until);
  }
}
