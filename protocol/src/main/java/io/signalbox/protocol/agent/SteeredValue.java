package io.signalbox.protocol.agent;

import java.util.List;
import java.util.Optional;

/**
 * A part of a call that taint tracking asks the sender of the message to confirm.
 *
 * @param id a digest under which the session remembers the answer
 * @param argument a JSON pointer into the arguments, or empty for the decision to make the call
 * @param value an excerpt of the argument's value
 * @param sources the content that may have supplied it
 * @param passage an excerpt of that content
 */
public record SteeredValue(
    String id,
    String argument,
    String value,
    List<String> sources,
    String why,
    Optional<String> passage) {

  /** Precedes the name of a rule whose approval the sender gives. Its detail lists the values. */
  public static final String RULE_PREFIX = "confirm:";

  public SteeredValue {
    sources = List.copyOf(sources);
  }

  /** Returns the form in which a session remembers an answer. */
  public static String answer(String id, boolean confirmed) {
    return (confirmed ? "confirmed " : "declined ") + id;
  }
}
