package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Compares the arguments of two calls, and tells free text that was only reworded from a changed
 * value. Member order, the spelling of numbers and null members make no difference. It is pure.
 */
public final class ArgumentComparator {
  /** The kind of a change that leaves the call the same. */
  public static final String WORDING = "wording";

  private static final int MIN_PROSE_WORDS = 4;
  private static final Pattern WORD_START = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|[^A-Za-z0-9]+");
  private static final Pattern PROSE_FIELD =
      Pattern.compile(
          "text|body|message|msg|content|subject|title|note|comment|reason|summary|description"
              + "|explanation|memo|answer|reply|question|prompt|justification|detail|thought");
  private static final Pattern SEARCH_FIELD = Pattern.compile("query|q|search|topic|keyword");
  private static final Pattern EXACT_FIELD =
      Pattern.compile(
          "to|cc|bcc|from|recipient|payee|name|address|street|account|customer|user|id|key|path"
              + "|file|url|uri|sql|command|cmd|code|script|patch|diff|statu|date|time|amount");

  /** A client makes up a new value for these fields in every run. */
  private static final Pattern GENERATED_FIELD =
      Pattern.compile("(?i)idempotency.?(key|token|id)|nonce|(trace|correlation|span).?id");

  private static final Pattern CODE =
      Pattern.compile(
          "[{}|`]|&&|\\w ?= ?[\\w'\"]|\\w\\(|(?i:^\\s*(select|insert into|delete from|drop table)\\b)");

  private ArgumentComparator() {}

  /** Returns the differences. The calls are the same if all of them are of {@link #WORDING}. */
  public static List<ReplayComparison.Change> compare(JsonNode recorded, JsonNode replayed) {
    List<ReplayComparison.Change> changes = new ArrayList<>();
    compare("", "", recorded, replayed, changes);
    return changes;
  }

  /** Returns whether these differences leave the call the same. */
  public static boolean isOnlyWording(List<ReplayComparison.Change> changes) {
    return changes.stream().allMatch(it -> it.kind().equals(WORDING));
  }

  /** Leaves out the arguments that have their default, because only some frameworks send them. */
  static JsonNode withoutDefaults(JsonNode arguments, JsonNode schema) {
    if (!arguments.isObject()) {
      return arguments;
    }
    ObjectNode given = Json.object();
    arguments.forEachEntry(
        (name, value) -> {
          JsonNode standard = schema.path("properties").path(name).path("default");
          if (!value.isNull() && (standard.isMissingNode() || !isEqual(standard, value))) {
            given.set(name, value);
          }
        });
    return given;
  }

  private static void compare(
      String path, String field, JsonNode one, JsonNode other, List<ReplayComparison.Change> into) {
    if (one.isObject() && other.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      one.fieldNames().forEachRemaining(names::add);
      other.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        String step = name.replace("~", "~0").replace("/", "~1");
        compare(path + "/" + step, name, one.path(name), other.path(name), into);
      }
    } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
      for (int i = 0; i < one.size(); i++) {
        compare(path + "/" + i, field, one.get(i), other.get(i), into);
      }
    } else if (!isEqual(one, other)) {
      boolean isReworded =
          one.isTextual()
              && other.isTextual()
              && isReworded(field, one.textValue(), other.textValue());
      into.add(
          new ReplayComparison.Change(
              isReworded ? WORDING : "value", path, present(one), present(other)));
    }
  }

  private static Optional<JsonNode> present(JsonNode value) {
    return Optional.of(value).filter(it -> !it.isMissingNode() && !it.isNull());
  }

  private static boolean isEqual(JsonNode one, JsonNode other) {
    if (present(one).isEmpty() || present(other).isEmpty()) {
      return present(one).isEmpty() && present(other).isEmpty();
    }
    if (one.equals(other) || (one.isNumber() && other.isNumber())) {
      return one.equals(other) || JsonDigest.of(one).equals(JsonDigest.of(other));
    }
    return one.isValueNode() && other.isValueNode() && one.asText().equals(other.asText());
  }

  private static boolean isReworded(String field, String one, String other) {
    if (GENERATED_FIELD.matcher(field).matches()) {
      return true;
    }
    String noun = lastWord(field);
    if (EXACT_FIELD.matcher(noun).matches()
        || (CODE.matcher(one).find() && CODE.matcher(other).find())) {
      return false;
    }
    TextFacts first = TextFacts.of(one);
    TextFacts second = TextFacts.of(other);
    int fewest = Math.min(first.words().size(), second.words().size());
    int most = Math.max(first.words().size(), second.words().size());
    boolean isProse =
        PROSE_FIELD.matcher(noun).matches()
            ? fewest > 0 && most > 1
            : SEARCH_FIELD.matcher(noun).matches()
                ? sharesMostWords(first, second)
                : fewest >= MIN_PROSE_WORDS;
    return isProse && !first.contradicts(second);
  }

  /** Returns the last word of a field's name, in lower case and without a plural's ending. */
  static String lastWord(String field) {
    return WORD_START
        .splitAsStream(field)
        .reduce((_, last) -> last)
        .orElse("")
        .toLowerCase(Locale.ROOT)
        .replaceFirst("(?<!s)s$", "");
  }

  /** A search for something else is another call, even if it has no number and no name. */
  private static boolean sharesMostWords(TextFacts one, TextFacts other) {
    Set<String> first = stems(one);
    Set<String> second = stems(other);
    int shared = Sets.intersection(first, second).size();
    return shared > 0 && 3 * shared >= 2 * Math.min(first.size(), second.size());
  }

  private static Set<String> stems(TextFacts text) {
    return text.words().stream()
        .filter(it -> it.length() > 3)
        .map(it -> it.substring(0, Math.min(it.length(), 5)))
        .collect(Collectors.toSet());
  }
}
