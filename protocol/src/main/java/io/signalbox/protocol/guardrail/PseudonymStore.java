package io.signalbox.protocol.guardrail;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.pekko.Done;

/**
 * Stores the values behind a run's pseudonyms separately from journals and logs, so that they can
 * be erased. A value has one pseudonym within a run and a different one in every other run. Model
 * calls outside a job share the pseudonyms of their thread instead, and a hosted agent's requests
 * those of its session.
 */
public interface PseudonymStore {
  /** Matches the form of a pseudonym, whether or not this gateway issued it. */
  Pattern PSEUDONYM = ActionDeclaration.PSEUDONYM;

  /** A value to redact, and its kind. */
  record SensitiveValue(String kind, String value) {
    private static final String ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final int RANDOM_LENGTH = 10; // 50 bits, enough to be unique in a run or thread.
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Returns a random pseudonym, which reveals only the kind. */
    public String newPseudonym() {
      byte[] random = new byte[RANDOM_LENGTH];
      RANDOM.nextBytes(random);
      return pseudonymOf(random);
    }

    /** Returns the pseudonym for at least ten bytes that cannot be predicted. */
    public String pseudonymOf(byte[] bytes) {
      StringBuilder text = new StringBuilder("[").append(kind.toUpperCase(Locale.ROOT)).append('_');
      for (int i = 0; i < RANDOM_LENGTH; i++) {
        text.append(ALPHABET.charAt(Math.floorMod(bytes[i], ALPHABET.length())));
      }
      return text.append(']').toString();
    }
  }

  /**
   * A model call whose request is in a thread.
   *
   * @param request the digest of the stored request
   * @param inJob whether the call's run is a job
   */
  record CallScope(String thread, String request, boolean inJob) {}

  /** Returns pseudonyms that are used once and never stored. */
  static Map<SensitiveValue, String> unstored(Set<SensitiveValue> values) {
    return values.stream().collect(Collectors.toMap(it -> it, SensitiveValue::newPseudonym));
  }

  /**
   * Returns the pseudonym of each value in a model call. In a job they are the run's, which its
   * tools share, and the values are stored unless the request keeps only metadata. Otherwise they
   * are the thread's, and no value is stored.
   */
  CompletionStage<Map<SensitiveValue, String>> assign(
      RunId run, CallScope call, Collection<SensitiveValue> values);

  /**
   * Returns the pseudonym of each value. The pseudonyms are stored by the time the stage completes.
   */
  CompletionStage<Map<SensitiveValue, String>> assign(RunId run, Collection<SensitiveValue> values);

  /**
   * Returns the values behind the pseudonyms. Pseudonyms that do not belong to this run are
   * omitted.
   */
  CompletionStage<Map<String, SensitiveValue>> resolve(RunId run, Set<String> pseudonyms);

  /**
   * Returns each value's pseudonym in a session. Every node derives the same, and stores nothing.
   */
  CompletionStage<Map<SensitiveValue, String>> derive(
      SessionId session, Set<SensitiveValue> values);

  /**
   * Makes pseudonyms of its session those of a run too.
   *
   * @param keepValues false if the run only has to assign the same pseudonyms, and not resolve them
   */
  CompletionStage<Done> adopt(
      RunId run, Map<String, SensitiveValue> pseudonyms, boolean keepValues);

  /** Returns the newest 10,000 values that these runs of one tenant have stored, by pseudonym. */
  CompletionStage<Map<String, SensitiveValue>> findAll(List<RunId> runs);
}
