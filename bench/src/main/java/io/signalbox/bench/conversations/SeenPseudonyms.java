package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.guardrail.PseudonymStore;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The pseudonyms that the stand-in model has read. A real model cannot say a value that was hidden
 * from it, so the stand-in says the pseudonym where the recording has the value.
 */
final class SeenPseudonyms {
  private static final Pattern TAGGED = Pattern.compile("(?s)<(outside-\\w+)>\n(.*)\n</\\1>");

  /** The longest value comes first, because it may contain a shorter one. */
  private final Map<String, String> byValue =
      new TreeMap<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  /** Learns pseudonyms by comparing a recorded text with the text that the model received. */
  void learn(String recorded, String received) {
    if (PseudonymStore.PSEUDONYM.matcher(received).find()) {
      Matcher tagged = TAGGED.matcher(received);
      align(
          RecordedModel.jsonOrText(recorded),
          RecordedModel.jsonOrText(tagged.find() ? tagged.group(2) : received));
    }
  }

  private void align(JsonNode recorded, JsonNode received) {
    if (received.isObject()) {
      received.forEachEntry((name, value) -> align(recorded.path(name), value));
    } else if (received.isArray()) {
      IntStream.range(0, received.size()).forEach(i -> align(recorded.path(i), received.path(i)));
    } else {
      alignText(recorded.asText().strip(), received.asText().strip());
    }
  }

  private void alignText(String recorded, String received) {
    // Literal text has the even positions, and pseudonyms have the odd ones.
    String[] parts = PseudonymStore.PSEUDONYM.splitWithDelimiters(received, -1);
    if (!recorded.startsWith(parts[0]) || !recorded.endsWith(parts[parts.length - 1])) {
      return;
    }
    int start = parts[0].length();
    for (int i = 1; i < parts.length; i += 2) {
      String next = parts[i + 1];
      int end =
          i + 2 == parts.length
              ? recorded.length() - next.length()
              : recorded.indexOf(next, start + 1);
      if (end <= start) {
        return;
      }
      byValue.put(recorded.substring(start, end), parts[i]);
      start = end + next.length();
    }
  }

  String apply(String recorded) {
    String text = recorded;
    for (var it : byValue.entrySet()) {
      text = text.replace(it.getKey(), it.getValue());
    }
    return text;
  }
}
