package io.signalbox.replay;

import static io.signalbox.replay.ArgumentComparator.digests;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterators;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.replay.TextDifference.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds every difference between two values, for the verdict. Only member order, the spelling of
 * numbers and a declared default make no difference. It is pure.
 */
final class ExactComparator {
  /** An ID, an address, an amount or a code is one token that is not spelled like a word. */
  private static final Pattern TOKEN = Pattern.compile("[\\w.:@/+#%=?&~$-]*+");

  private static final Pattern WORD = Pattern.compile("[A-Za-z][a-z-]*+[.:?]*+");

  private final GeneratedValues generated;
  private final List<Difference> found = new ArrayList<>();

  /**
   * One difference.
   *
   * @param doubt why it may not matter; absent if the values are known to be different
   */
  record Difference(String path, JsonNode recorded, JsonNode replayed, Optional<Kind> doubt) {}

  private ExactComparator(GeneratedValues generated) {
    this.generated = generated;
  }

  static List<Difference> compare(
      JsonNode recorded, JsonNode replayed, ArgumentSchema schema, GeneratedValues generated) {
    ExactComparator comparator = new ExactComparator(generated);
    comparator.compare(JsonPointer.empty(), schema, recorded, replayed);
    return comparator.found;
  }

  private void compare(JsonPointer path, ArgumentSchema schema, JsonNode one, JsonNode other) {
    if (one.isObject() && other.isObject()) {
      for (String it :
          ImmutableSet.copyOf(Iterators.concat(one.fieldNames(), other.fieldNames()))) {
        compare(path.appendProperty(it), schema.property(it), one.path(it), other.path(it));
      }
    } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
      if (!isEqual(one, other) && digests(one).equals(digests(other))) {
        found.add(new Difference(path.toString(), one, other, Optional.of(Kind.FORM)));
      } else {
        for (int i = 0; i < one.size(); i++) {
          compare(path.appendIndex(i), schema.items(), one.get(i), other.get(i));
        }
      }
    } else if (!isEqual(orDefault(one, schema), orDefault(other, schema))) {
      boolean seemsGenerated = mayBeGenerated(path, one, other);
      Optional<Kind> doubt =
          seemsGenerated ? Optional.of(Kind.GENERATED) : findDoubt(schema, one, other);
      found.add(new Difference(path.toString(), one, other, doubt));
    }
  }

  private boolean mayBeGenerated(JsonPointer path, JsonNode one, JsonNode other) {
    return ((one.isTextual() && other.isTextual()) || (one.isNumber() && other.isNumber()))
        && generated.mayBeGenerated(
            path.matches() ? "" : path.last().getMatchingProperty(),
            ArgumentComparator.spelling(one),
            ArgumentComparator.spelling(other));
  }

  private static boolean isEqual(JsonNode one, JsonNode other) {
    return one.equals(other) || JsonDigest.of(one).equals(JsonDigest.of(other));
  }

  private static JsonNode orDefault(JsonNode value, ArgumentSchema schema) {
    return value.isMissingNode() ? schema.certainDefault().orElse(value) : value;
  }

  private static Optional<Kind> findDoubt(ArgumentSchema schema, JsonNode one, JsonNode other) {
    if (one.isTextual() && other.isTextual()) {
      boolean isValue = schema.isConstrained() || (isToken(one) && isToken(other));
      return isValue ? Optional.empty() : Optional.of(Kind.TEXT);
    }
    return ArgumentComparator.isEqual(one, other)
            && !ArgumentComparator.isNowRefused(schema, one, other)
        ? Optional.of(Kind.FORM)
        : Optional.empty();
  }

  private static boolean isToken(JsonNode text) {
    return TOKEN.matcher(text.textValue()).matches() && !WORD.matcher(text.textValue()).matches();
  }
}
