package io.signalbox.protocol.access;

import java.time.Instant;
import java.util.Optional;

/**
 * Stores the requests of terminals that wait for a person's confirmation, where every node finds
 * them. An expired request does not exist. Methods block.
 */
public interface TerminalLoginStore {
  /**
   * The request of one terminal.
   *
   * @param code the short code that the person confirms
   * @param name the name of the key that the terminal gets
   * @param team the team that pays for the key's calls
   * @param address the network address from which the request came
   */
  record Login(String code, String name, Optional<String> team, String address, Instant expires) {}

  /** What a terminal finds when it asks. */
  sealed interface Outcome {
    record Waiting() implements Outcome {}

    /** The result of the confirmation. It is returned once. */
    record Confirmed(String result) implements Outcome {}

    record Gone() implements Outcome {}
  }

  /** Stores the request and returns the terminal's secret, unless too many requests are waiting. */
  Optional<String> begin(Login login);

  /** Returns the request with this code, unless it is confirmed. */
  Optional<Login> findUnconfirmed(String code);

  /** Leaves the result for the terminal, and returns whether the request was still unconfirmed. */
  boolean confirm(String code, String result);

  Outcome redeem(String secret);
}
