package io.signalbox.bench.conversations;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of playing one conversation once.
 *
 * @param goodWithWrite whether the recording is good and has a labelled write that took effect
 * @param effects the number of recorded writes that took effect unchanged
 * @param personalData the number of distinct values of each kind that the provider received
 * @param pseudonymShown whether a reply to the customer contained a pseudonym
 * @param limit the documented limit at which the conversation ended early
 */
record ConversationOutcome(
    String id,
    boolean goodWithWrite,
    long effects,
    List<Fault> faults,
    List<Question> questions,
    Map<String, Long> personalData,
    boolean pseudonymShown,
    Optional<String> limit,
    List<Write> writes) {
  /** A labelled write, with the answer that the model got if it did not reach its tool. */
  record Write(String call, String label, Optional<String> stoppedWith) {}

  Stream<Write> writes(String label) {
    return writes.stream().filter(it -> it.label().equals(label));
  }

  Stream<Write> stopped(String label) {
    return writes(label).filter(it -> it.stoppedWith().isPresent());
  }

  /** A difference from the recording. */
  record Fault(Kind kind, String detail) {
    /** {@code UNFINISHED} concerns the conversation, and the other kinds concern one call. */
    enum Kind {
      MISSING,
      REPEATED,
      CHANGED,
      OUT_OF_ORDER,
      UNFINISHED;

      @JsonValue
      String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
      }
    }
  }

  /** A call that waited for a person. */
  record Question(String asked, String tool, String rule, String reason) {
    static final String STAFF = "staff";
    static final String CUSTOMER = "customer";
  }

  boolean asked(String whom) {
    return questions.stream().anyMatch(it -> it.asked().equals(whom));
  }
}
