package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.encryption.ContentCipher;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replaces secrets and personal data in documents that leave the gateway. Values are first found in
 * all documents, and then replaced in all of them. Methods block.
 */
public interface Pseudonymizer {
  /**
   * How values are found and replaced.
   *
   * @param key the same key gives a value the same pseudonym in every document
   * @param keep detected values that stay
   * @param replace further texts to replace
   * @param fields the names of further fields whose values are replaced
   */
  record Rules(
      String tenant, ContentCipher key, Set<String> keep, Set<String> replace, Set<String> fields) {
    public Rules {
      keep = Set.copyOf(keep);
      replace = Set.copyOf(replace);
      fields = Set.copyOf(fields);
    }

    /** Returns a copy that also keeps these values. */
    public Rules keeping(Set<String> more) {
      return new Rules(tenant, key, Sets.union(keep, more), replace, fields);
    }
  }

  /**
   * The sensitive content of a document.
   *
   * @param values the kind of each value
   * @param fields those of the rules' fields that had a value
   * @param hasBinaryData whether it holds encoded data, such as an image, that was not inspected
   */
  record Findings(Map<String, String> values, Set<String> fields, boolean hasBinaryData) {
    public Findings {
      values = Map.copyOf(values);
      fields = Set.copyOf(fields);
    }
  }

  /**
   * A replaced value, for a person to review.
   *
   * @param value of a secret, at most its first characters
   */
  record Replacement(String kind, String value, String pseudonym) {}

  /** Replaces one set of values. */
  interface Replacer {
    /** Returns a copy in which every occurrence of each value is replaced. */
    JsonNode apply(JsonNode document);

    /** Returns the values in a stable order. */
    List<Replacement> replacements();
  }

  Findings find(JsonNode document, Rules rules);

  /** Returns the replacer of the rules' texts and of these values, which map to their kinds. */
  Replacer replacerOf(Map<String, String> values, Rules rules);
}
