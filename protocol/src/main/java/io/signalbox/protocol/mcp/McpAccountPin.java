package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The accepted forms of an item that differs between accounts. It holds digests and no text, so any
 * reader may see it. All methods are pure.
 *
 * @param isExtra whether the account that lists the server lacked the item when it was accepted
 */
public record McpAccountPin(List<Form> forms, boolean isExtra) {

  /** The field of an offer and of a tool's config that has these pins by their items' keys. */
  public static final String FIELD = "accountPins";

  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}_@.+-]*");
  private static final Set<String> PROSE = Set.of("description", "title", "instructions");
  private static final int MAX_OPEN_WORDS = 6;
  private static final int MAX_WORD_LENGTH = 64;

  /**
   * A UUID, or an ID or address of at most three parts, which leaves little room for a sentence.
   */
  private static final Pattern ACCOUNT_NAME =
      Pattern.compile(
          "([\\p{XDigit}-]+|[\\p{L}\\p{N}]{1,32}([_.+-][\\p{L}\\p{N}]{1,32}){0,2}(@[\\w.-]+)?)\\.?");

  public McpAccountPin {
    forms = List.copyOf(forms);
  }

  /**
   * One accepted form. Another account's form matches it if only the open words differ.
   *
   * @param openWords the positions of the words that name the account
   * @param digest the digest of everything else
   */
  public record Form(List<Integer> openWords, String digest) {

    public Form {
      openWords = List.copyOf(openWords);
    }

    /** Opens the words that the other form lacks, unless they are enough for an instruction. */
    static Form of(JsonNode item, JsonNode other) {
      String text = McpPins.canonical(item);
      List<String> words = wordsOf(text);
      Set<String> shared = Set.copyOf(wordsOf(McpPins.canonical(other)));
      var positions = IntStream.range(0, words.size());
      List<Integer> own = positions.filter(i -> !shared.contains(words.get(i))).boxed().toList();
      List<Integer> open = own.size() <= MAX_OPEN_WORDS ? own : List.of();
      return new Form(open, digestWithout(open, text));
    }

    private static String digestWithout(List<Integer> open, String text) {
      AtomicInteger position = new AtomicInteger();
      return Sha256.hex(
          WORD.matcher(text)
              .replaceAll(
                  it ->
                      open.contains(position.getAndIncrement())
                              && it.group().length() <= MAX_WORD_LENGTH
                              && ACCOUNT_NAME.matcher(it.group()).matches()
                          ? "\0"
                          : Matcher.quoteReplacement(it.group())));
    }
  }

  /** Returns the pin that an offer or a tool's config has for an item. */
  public static Optional<McpAccountPin> find(JsonNode parent, String key) {
    return Optional.ofNullable(parent.path(FIELD).get(key))
        .map(it -> Json.fromTree(it, McpAccountPin.class));
  }

  /** Returns whether an offer or a tool's config has accepted this form of the item. */
  public static boolean accepts(JsonNode parent, String key, JsonNode item) {
    return find(parent, key).filter(it -> it.matches(McpPins.canonical(item))).isPresent();
  }

  private boolean matches(String text) {
    return forms.stream().anyMatch(it -> it.digest.equals(Form.digestWithout(it.openWords, text)));
  }

  /**
   * Accepts one account's form of an item. The accepted item keeps only the parts that all forms
   * share, because every caller can read it. It changes the first two arguments.
   */
  public static void accept(ObjectNode accepted, ObjectNode offer, String key, JsonNode item) {
    JsonNode before = accepted.get(key);
    McpAccountPin pin = find(offer, key).orElse(new McpAccountPin(List.of(), before == null));
    List<Form> forms = new ArrayList<>(pin.forms);
    if (before != null) {
      if (forms.isEmpty()) {
        forms.add(Form.of(before, item));
      }
      forms.add(Form.of(item, before));
    }
    accepted.set(key, before == null ? item : intersect(key, before, item).orElse(before));
    offer.withObjectProperty(FIELD).set(key, Json.tree(new McpAccountPin(forms, pin.isExtra)));
  }

  /**
   * Returns a new offer with the pins of the stored one. An item in an accepted form is replaced by
   * its shared form, and the items of other accounts are added, so that neither counts as a change.
   */
  public static JsonNode applyTo(JsonNode offer, JsonNode stored, JsonNode accepted) {
    if (!stored.has(FIELD)) {
      return offer;
    }
    ObjectNode merged = offer.<ObjectNode>deepCopy().set(FIELD, stored.get(FIELD));
    var items = McpPins.items(offer);
    accepted.forEachEntry(
        (key, shared) -> {
          JsonNode item = items.get(key);
          if (item == null
              ? find(stored, key).filter(McpAccountPin::isExtra).isPresent()
              : accepts(stored, key, item)) {
            replace(merged, key, shared.deepCopy());
          }
        });
    return merged;
  }

  private static void replace(ObjectNode offer, String key, JsonNode item) {
    if (!(item instanceof ObjectNode fields)) {
      offer.set(key, item);
      return;
    }
    ArrayNode list = offer.withArrayProperty(key.substring(0, key.indexOf('/')));
    for (JsonNode other : list) {
      if (other instanceof ObjectNode it && it.path("name").equals(item.path("name"))) {
        it.retain("_meta").setAll(fields);
        return;
      }
    }
    list.add(item);
  }

  /** Returns the shared part of two values. A constraint that differs is left to the server. */
  private static Optional<JsonNode> intersect(String field, JsonNode first, JsonNode second) {
    if (first.equals(second)) {
      return Optional.of(first);
    }
    if (first.isObject() && second.isObject()) {
      ObjectNode both = Json.object();
      first.forEachEntry(
          (name, it) -> intersect(name, it, second.path(name)).ifPresent(v -> both.set(name, v)));
      int properties = Math.max(first.path("properties").size(), second.path("properties").size());
      return Optional.of(
          both.path("properties").size() < properties
              ? both.without("additionalProperties")
              : both);
    }
    if (PROSE.contains(field) && first.isTextual() && second.isTextual()) {
      Set<String> shared = Set.copyOf(wordsOf(second.asText()));
      String common =
          WORD.matcher(first.asText()).replaceAll(it -> shared.contains(it.group()) ? "$0" : "…");
      return Optional.of(TextNode.valueOf(common));
    }
    if (first.size() == second.size()
        && first.isArray()
        && first.valueStream().allMatch(JsonNode::isObject)) {
      ArrayNode both = Json.MAPPER.createArrayNode();
      for (int i = 0; i < first.size(); i++) {
        intersect("", first.get(i), second.path(i)).ifPresent(both::add);
      }
      return Optional.of(both);
    }
    return Optional.empty();
  }

  private static List<String> wordsOf(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).toList();
  }
}
