package io.signalbox.text.pii;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the pseudonyms in content, and restores their values. All methods are pure. */
public final class PseudonymText {
  /** The rule that refuses a call with a pseudonym in place of a value that its tool needs. */
  public static final String RULE = "guardrail:pseudonym";

  /** Matches a pseudonym, also one that has lost its brackets, or lost or gained a character. */
  private static final Pattern COPY = Pattern.compile("[A-Z][A-Z-]{1,23}_[0-9a-z]{9,11}");

  private static final Pattern ANY_BRACKETS = Pattern.compile("\\[?(" + COPY + ")]?");
  private static final Pattern UNFINISHED = Pattern.compile("\\[[A-Z-]{0,24}(_[0-9a-z]{0,10})?\\z");

  private PseudonymText() {}

  /**
   * Returns every text in the content that has the form of a pseudonym, whether or not this gateway
   * issued it.
   */
  public static Set<String> findPseudonyms(JsonNode content) {
    Set<String> found = new LinkedHashSet<>();
    for (JsonTextExtractor.Text text :
        JsonTextExtractor.extract(content, Integer.MAX_VALUE).all()) {
      Matcher matcher = ActionDeclaration.PSEUDONYM.matcher(text.text());
      while (matcher.find()) {
        found.add(matcher.group());
      }
    }
    return found;
  }

  /**
   * Returns the content with the given pseudonyms replaced by their values. Other pseudonyms are
   * unchanged.
   */
  public static JsonNode restore(JsonNode content, Map<String, String> values) {
    return mapTexts(content, it -> restore(it, values));
  }

  /** Returns the content with the brackets that a model has left off any of these pseudonyms. */
  public static JsonNode withBrackets(JsonNode content, Set<String> issued) {
    Function<MatchResult, String> repair =
        it -> issued.contains("[" + it.group(1) + "]") ? "[$1]" : "$0";
    return mapTexts(content, it -> ANY_BRACKETS.matcher(it).replaceAll(repair));
  }

  private static JsonNode mapTexts(JsonNode content, UnaryOperator<String> change) {
    Map<String, String> texts = new HashMap<>();
    for (JsonTextExtractor.Text text :
        JsonTextExtractor.extract(content, Integer.MAX_VALUE).all()) {
      String changed = change.apply(text.text());
      if (!changed.equals(text.text())) {
        texts.put(text.location(), changed);
      }
    }
    return JsonTextExtractor.replace(content, texts);
  }

  /** Returns the text with the given pseudonyms replaced by their values. */
  public static String restore(String text, Map<String, String> values) {
    return ActionDeclaration.PSEUDONYM
        .matcher(text)
        .replaceAll(it -> Matcher.quoteReplacement(values.getOrDefault(it.group(), it.group())));
  }

  /** Restores the start of a streamed text, and holds back an unfinished pseudonym. */
  public static String restoreStart(String text, Map<String, String> values) {
    return restore(UNFINISHED.matcher(text).replaceFirst(""), values);
  }

  /** Returns the pseudonyms that the content may refer to, even if a model has miscopied them. */
  public static Set<String> findCopies(JsonNode content) {
    return COPY.matcher(content.toString())
        .results()
        .map(it -> "[" + it.group() + "]")
        .collect(Collectors.toSet());
  }

  /**
   * Returns the pseudonyms that remain in restored arguments. A text without brackets could be any
   * identifier, so it counts only if it is one of the issued pseudonyms.
   */
  public static List<String> findUnresolved(JsonNode arguments, Set<String> issued) {
    String text = arguments.toString();
    return COPY.matcher(text)
        .results()
        .filter(
            it ->
                issued.contains("[" + it.group() + "]")
                    || (text.startsWith("[", it.start() - 1) && text.startsWith("]", it.end())))
        .map(it -> "[" + it.group() + "]")
        .toList();
  }

  /** Tells a caller why its call with this pseudonym is refused. */
  public static String explain(String pseudonym) {
    return "The call was not sent, because the real value of the placeholder %s cannot be restored. Read or ask for the value again, and copy its placeholder exactly, with the brackets."
        .formatted(pseudonym);
  }
}
