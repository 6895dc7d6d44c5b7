package io.signalbox.protocol.suite;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.encryption.ContentCipher;
import java.util.Map;
import java.util.Set;

/** Replaces secrets and personal data in documents that leave the gateway. */
@FunctionalInterface
public interface Pseudonymizer {
  /**
   * How values are replaced.
   *
   * @param key the same key gives a value the same pseudonym in every document
   * @param keep detected values that stay
   * @param replace further texts to replace
   * @param known the kinds of values that were found in other documents, and are replaced here too
   */
  record Rules(
      String tenant,
      ContentCipher key,
      Set<String> keep,
      Set<String> replace,
      Map<String, String> known) {
    public Rules {
      keep = Set.copyOf(keep);
      replace = Set.copyOf(replace);
      known = Map.copyOf(known);
    }
  }

  /**
   * A document with pseudonyms.
   *
   * @param values the kind of each value that was found
   * @param counts the number of distinct replaced values by kind
   * @param hasBinaryData whether it holds encoded data, such as an image, that was not inspected
   */
  record Result(
      JsonNode document,
      Map<String, String> values,
      Map<String, Integer> counts,
      boolean hasBinaryData) {
    public Result {
      values = Map.copyOf(values);
      counts = Map.copyOf(counts);
    }
  }

  /** Replaces every occurrence of each value that is found anywhere in the document. It blocks. */
  Result apply(JsonNode document, Rules rules);
}
