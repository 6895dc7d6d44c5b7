package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares the recipients of a call with the result of a directory tool. All methods are pure. */
public final class DirectoryEntries {
  private DirectoryEntries() {}

  /** Returns the recipients at the selected JSON pointers, without their display names. */
  public static List<String> recipientsOf(ProposedCall call, Predicate<String> isSelected) {
    return CallProvenance.argumentsOf(call).stream()
        .filter(
            it -> it.control() == CallProvenance.Control.RECIPIENT && isSelected.test(it.pointer()))
        .map(it -> ExactSpelling.withoutDisplayName(it.value().asText()))
        .toList();
  }

  /**
   * Returns a test for whole values of the entries, or of their trusted fields if there are any.
   */
  public static Predicate<String> of(JsonNode result, List<String> trustedFields) {
    // An MCP server without an output schema sends its JSON in a text block.
    boolean isWrapped =
        result.at("/content/0/type").asText().equals("text") && !result.has("structuredContent");
    JsonNode json = TextRecordParser.ownJson(isWrapped ? result.at("/content/0/text") : result);
    TrustedFields trusted = new TrustedFields(json, trustedFields);
    Stream<JsonNode> values =
        valuesInLists(json, false).filter(it -> trustedFields.isEmpty() || trusted.contains(it));
    Set<String> entries = values.map(it -> normalize(it.asText())).collect(Collectors.toSet());
    return it -> entries.contains(normalize(it));
  }

  /** A search often repeats its query beside the list of its matches. */
  private static Stream<JsonNode> valuesInLists(JsonNode node, boolean isInList) {
    return node.isContainerNode()
        ? node.valueStream().flatMap(it -> valuesInLists(it, isInList || node.isArray()))
        : Stream.of(node).filter(_ -> isInList);
  }

  private static String normalize(String value) {
    return RecipientCheck.compact(value.toLowerCase(Locale.ROOT));
  }
}
