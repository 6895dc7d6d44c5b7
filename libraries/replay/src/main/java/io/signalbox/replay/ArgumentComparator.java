package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9]\\d{0,39})(\\.\\d{1,40})?");
  private static final Pattern CODE =
      Pattern.compile(
          "[{}|`]|&&|\\w ?= ?[\\w'\"]|\\w\\((?!s\\))|(?i:^\\s*(select|insert into|delete from|drop table)\\b)");
  private static final Pattern SENTENCE =
      Pattern.compile("(?i)[.!?]\\s*$|\\b(i|we|you|your|is|are|was|were|has|have|will|please)\\b");

  /** The tags that a hosted agent puts around untrusted text. Their ID differs in every session. */
  private static final Pattern UNTRUSTED_TAG = Pattern.compile("<(/?)outside-[0-9a-f]{20}>");

  private final GeneratedValues generated;
  private final List<ReplayComparison.Change> changes = new ArrayList<>();

  /** The place of a value: its JSON pointer, the name of its member and its schema. */
  private record Place(String path, String field, ArgumentSchema schema) {
    Place member(String name) {
      return new Place(
          path + "/" + name.replace("~", "~0").replace("/", "~1"), name, schema.property(name));
    }

    Place item(int index) {
      return new Place(path + "/" + index, field, schema.items());
    }
  }

  private ArgumentComparator(GeneratedValues generated) {
    this.generated = generated;
  }

  /** Returns the differences. The calls are the same if all of them are of {@link #WORDING}. */
  public static List<ReplayComparison.Change> compare(JsonNode recorded, JsonNode replayed) {
    return compare(
        recorded, replayed, ArgumentSchema.of(Json.object()), GeneratedValues.WITHOUT_RECORDING);
  }

  static List<ReplayComparison.Change> compare(
      JsonNode recorded, JsonNode replayed, ArgumentSchema schema, GeneratedValues generated) {
    ArgumentComparator comparator = new ArgumentComparator(generated);
    comparator.compare(new Place("", "", schema), recorded, replayed);
    return comparator.changes;
  }

  private void compare(Place place, JsonNode one, JsonNode other) {
    if (one.equals(other)) {
      return;
    }
    if (one.isObject() && other.isObject()) {
      Set<String> names = new LinkedHashSet<>();
      one.fieldNames().forEachRemaining(names::add);
      other.fieldNames().forEachRemaining(names::add);
      names.forEach(it -> compare(place.member(it), one.path(it), other.path(it)));
    } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
      if (!ArgumentNames.isUnordered(place.field) || !digests(one).equals(digests(other))) {
        for (int i = 0; i < one.size(); i++) {
          compare(place.item(i), one.get(i), other.get(i));
        }
      }
    } else {
      compareValues(place, withoutTagIds(one), withoutTagIds(other));
    }
  }

  private void compareValues(Place place, JsonNode one, JsonNode other) {
    if (!isEqual(one, other) || isNowRefused(place.schema, one, other)) {
      changes.add(
          new ReplayComparison.Change(
              isReworded(place, one, other) ? WORDING : "value",
              place.path,
              present(one),
              present(other)));
    }
  }

  private static JsonNode withoutTagIds(JsonNode value) {
    return value.isTextual() && value.textValue().contains("outside-")
        ? Json.tree(UNTRUSTED_TAG.matcher(value.textValue()).replaceAll("<$1outside>"))
        : value;
  }

  /** Returns whether these differences leave the call the same. */
  public static boolean isOnlyWording(List<ReplayComparison.Change> changes) {
    return changes.stream().allMatch(it -> it.kind().equals(WORDING));
  }

  /** Leaves out the arguments that have their default, because only some frameworks send them. */
  static JsonNode withoutDefaults(JsonNode arguments, ArgumentSchema schema) {
    if (arguments.isArray()) {
      ArrayNode items = Json.MAPPER.createArrayNode();
      ArgumentSchema ofItems = schema.items();
      arguments.forEach(it -> items.add(withoutDefaults(it, ofItems)));
      return items;
    }
    if (!arguments.isObject()) {
      return arguments;
    }
    ObjectNode given = Json.object();
    arguments.forEachEntry(
        (name, value) -> {
          ArgumentSchema member = schema.property(name);
          if (!value.isNull() && member.defaultValue().filter(it -> isEqual(it, value)).isEmpty()) {
            given.set(name, withoutDefaults(value, member));
          }
        });
    return given;
  }

  /**
   * Returns a digest of the facts that no rewording changes. Two calls can be the same only if
   * these digests are equal, so a call need not be compared with every other one.
   */
  static String digestOfFacts(JsonNode arguments) {
    Set<String> facts = new TreeSet<>();
    collectFacts("", arguments, facts);
    return JsonDigest.of(Json.tree(facts));
  }

  private static void collectFacts(String field, JsonNode value, Set<String> facts) {
    if (value.isObject()) {
      value.forEachEntry((name, member) -> collectFacts(name, member, facts));
    } else if (value.isArray()) {
      value.forEach(it -> collectFacts(field, it, facts));
    } else if (!value.isNull() && !GeneratedValues.canHold(field) && !isJsonText(value)) {
      ArgumentNames.TextKind kind = ArgumentNames.textKind(field);
      String text = spelling(withoutTagIds(value));
      if (kind == ArgumentNames.TextKind.EXACT
          || (kind == ArgumentNames.TextKind.UNKNOWN && !SENTENCE.matcher(text).find())) {
        facts.add(text);
      } else {
        TextFacts.of(text).values().stream().filter(it -> !it.equals("1")).forEach(facts::add);
      }
    }
  }

  private static List<String> digests(JsonNode array) {
    return array.valueStream().map(JsonDigest::of).sorted().toList();
  }

  private static Optional<JsonNode> present(JsonNode value) {
    return Optional.of(value).filter(it -> !it.isMissingNode() && !it.isNull());
  }

  /** Two strings must be equal exactly, because "1.10" and "1.1" may be versions. */
  static boolean isEqual(JsonNode one, JsonNode other) {
    if (present(one).isEmpty() || present(other).isEmpty()) {
      return present(one).isEmpty() && present(other).isEmpty();
    }
    if (one.isContainerNode() || other.isContainerNode()) {
      return one.equals(other);
    }
    return (one.isTextual() && other.isTextual())
        ? one.equals(other) || (isJsonText(one) && isJsonText(other) && hasEqualJson(one, other))
        : spelling(one).equals(spelling(other));
  }

  private static boolean isJsonText(JsonNode value) {
    return value.isTextual()
        && value.textValue().startsWith("{")
        && value.textValue().endsWith("}");
  }

  private static boolean hasEqualJson(JsonNode one, JsonNode other) {
    return JsonDigest.of(ChatFormat.arguments(one))
        .equals(JsonDigest.of(ChatFormat.arguments(other)));
  }

  /** Returns the text of a value. That of a number is the same for all of its spellings. */
  static String spelling(JsonNode value) {
    boolean isNumber =
        value.isNumber()
            ? Double.isFinite(value.doubleValue()) && Math.abs(value.decimalValue().scale()) < 400
            : DECIMAL.matcher(value.asText()).matches();
    return isNumber
        ? new BigDecimal(value.asText()).stripTrailingZeros().toPlainString()
        : value.asText();
  }

  /** A real call with "10" in place of 10 fails if the tool's schema demands a number. */
  static boolean isNowRefused(ArgumentSchema schema, JsonNode one, JsonNode other) {
    return present(other).isPresent() && schema.permitsTypeOf(one) && !schema.permitsTypeOf(other);
  }

  private boolean isReworded(Place place, JsonNode one, JsonNode other) {
    if (one.getNodeType() != other.getNodeType() || !(one.isTextual() || one.isNumber())) {
      return false;
    }
    return generated.areGenerated(place.field, spelling(one), spelling(other))
        || (one.isTextual()
            && !place.schema.isConstrained()
            && !isJsonText(one)
            && !isJsonText(other)
            && isReworded(ArgumentNames.textKind(place.field), one.textValue(), other.textValue()));
  }

  private static boolean isReworded(ArgumentNames.TextKind kind, String one, String other) {
    if (kind == ArgumentNames.TextKind.EXACT
        || (CODE.matcher(one).find() && CODE.matcher(other).find())) {
      return false;
    }
    TextFacts first = TextFacts.of(one);
    TextFacts second = TextFacts.of(other);
    int fewest = Math.min(first.words().size(), second.words().size());
    int most = Math.max(first.words().size(), second.words().size());
    boolean isProse =
        switch (kind) {
          case PROSE -> fewest > 0 && most > 1;
          case SEARCH -> sharesMostWords(first, second);
          case EXACT, UNKNOWN ->
              fewest >= MIN_PROSE_WORDS
                  && SENTENCE.matcher(one).find()
                  && SENTENCE.matcher(other).find();
        };
    return isProse
        && !TextDefects.isDamaged(one, other)
        && !TextDefects.areUnrelated(first, second)
        && !TextDefects.swapsParties(first, second)
        && !TextDefects.flipsSign(one, other)
        && !first.contradicts(second)
        && (kind == ArgumentNames.TextKind.SEARCH
            ? TextLanguage.differOnlyInEnglishLetters(one, other)
            : TextLanguage.differOnlyInEnglish(one, other));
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
