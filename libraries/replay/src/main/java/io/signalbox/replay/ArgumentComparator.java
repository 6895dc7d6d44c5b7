package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
      String kind = isReworded(place, one, other) ? WORDING : "value";
      changes.add(new ReplayComparison.Change(kind, place.path, present(one), present(other)));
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

  static List<String> digests(JsonNode array) {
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
    var words = text.words().stream().filter(it -> it.length() > 3);
    return words.map(it -> it.substring(0, Math.min(it.length(), 5))).collect(Collectors.toSet());
  }

  /**
   * Recognizes a text that is no rewording of the recorded one although it contradicts none of its
   * facts, such as the output of a broken template. All methods are pure.
   */
  private static final class TextDefects {
    private static final int SHORT_LENGTH = 40;
    private static final int LONG_LENGTH = 200;
    private static final int MIN_WORDS = 4;
    private static final int STEM_LENGTH = 4;

    /** Related texts share at least one of this many stems of the shorter text. */
    private static final int STEMS_PER_SHARED_STEM = 6;

    /** Placeholders, and the ways in which programming languages print a missing or raw value. */
    private static final Pattern ARTIFACT =
        Pattern.compile(
            "\\{[^{}\\n]{0,80}+}|<%|%(\\(\\w{1,40}\\))?[sd]\\b|\\$[A-Za-z_]{2}"
                + "|(?i:[\\[<](your |insert |customer |first )?_?(name|date|amount)[\\]>])"
                + "|\\b(undefined|null|NULL|nil|NaN|None|Invalid Date)\\b|\\[object \\w{1,40}]"
                + "|<no value>| object at 0x|\\bOptional[\\[(]|(?<=\\p{L}) ,|\\x{FFFD}");

    private static final Set<String> FILLERS =
        TextValues.set("your have been this that with will from dear hello please");
    private static final Map<String, String> PARTIES =
        Map.of("i", "we", "me", "we", "us", "we", "my", "we", "our", "we", "your", "you");

    private static final List<List<String>> OPPOSITE_SIGNS =
        List.of(List.of("<≤", ">≥"), List.of("✅✔✓👍🟢", "❌✖✗👎🔴"), List.of("↑▲⬆", "↓▼⬇"));
    private static final Pattern TAG_OR_ARROW = Pattern.compile("</?\\p{L}[^<>]{0,200}+>|[-=]>|<-");

    /**
     * Returns whether the replayed text has a new artifact, or has lost much of the recorded one.
     */
    static boolean isDamaged(String recorded, String replayed) {
      int before = recorded.length();
      int now = replayed.length();
      boolean isCutOff =
          now > 0
              && now < before
              && recorded.startsWith(replayed)
              && (2 * now < before
                  || (Character.isLetter(recorded.charAt(now - 1))
                      && Character.isLetter(recorded.charAt(now))));
      return isCutOff
          || (before >= SHORT_LENGTH && now < before / (before >= LONG_LENGTH ? 2 : 3))
          || !Multisets.containsOccurrences(artifacts(recorded), artifacts(replayed));
    }

    private static Multiset<String> artifacts(String text) {
      Multiset<String> found = HashMultiset.create();
      ARTIFACT.matcher(text).results().forEach(it -> found.add(it.group()));
      return found;
    }

    /**
     * Returns whether the texts share almost no word. A few words can all be replaced by synonyms.
     */
    static boolean areUnrelated(TextFacts one, TextFacts other) {
      if (Math.max(one.words().size(), other.words().size()) < MIN_WORDS) {
        return false;
      }
      Set<String> first = stems(one);
      Set<String> second = stems(other);
      int shared = Sets.intersection(first, second).size();
      return !first.equals(second)
          && (shared == 0
              || STEMS_PER_SHARED_STEM * shared < Math.min(first.size(), second.size()));
    }

    private static Set<String> stems(TextFacts text) {
      Set<String> stems = new HashSet<>(text.values());
      text.words().stream()
          .filter(it -> it.length() >= STEM_LENGTH && !FILLERS.contains(it))
          .filter(it -> TextValues.of(it).isEmpty())
          .forEach(it -> stems.add(it.substring(0, STEM_LENGTH)));
      return stems;
    }

    /** Returns whether a sign such as ">" or a check mark has replaced its opposite. */
    static boolean flipsSign(String one, String other) {
      return OPPOSITE_SIGNS.stream()
          .anyMatch(it -> TextFacts.differ(sides(one, it), sides(other, it)));
    }

    private static Set<String> sides(String text, List<String> group) {
      String plain = TAG_OR_ARROW.matcher(text).replaceAll(" ");
      return group.stream()
          .filter(signs -> signs.codePoints().anyMatch(it -> plain.indexOf(it) >= 0))
          .collect(Collectors.toSet());
    }

    /** Returns whether only writer and reader have changed places, as in "you owe us". */
    static boolean swapsParties(TextFacts one, TextFacts other) {
      List<String> first = parties(one);
      List<String> second = parties(other);
      return !first.equals(second)
          && first.stream()
              .map(it -> it.equals("we") ? "you" : it.equals("you") ? "we" : it)
              .toList()
              .equals(second);
    }

    private static List<String> parties(TextFacts text) {
      return text.words().stream().map(it -> PARTIES.getOrDefault(it, it)).toList();
    }
  }
}
