package io.signalbox.http.hooks;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * A text with places of a delivery in braces: a header such as {@code {X-Id}}, a header's parameter
 * such as {@code {Signature:t}}, or a JSON pointer into the body such as {@code {/data/id}}. Of
 * several places such as {@code {A|B}}, the first that exists counts.
 */
record DeliveryTemplate(String text) {
  static final String BODY = "{body}";
  private static final String PLACE = "(?:[\\w.-]++(?::\\w++)?|/[^{}|]*+)";
  private static final Pattern PLACES = Pattern.compile("\\{(%1$s(?:\\|%1$s)*+)}".formatted(PLACE));

  /**
   * What a template reads.
   *
   * @param payload returns the body's value at a JSON pointer
   */
  record Delivery(
      Function<String, Optional<String>> headers,
      ByteString body,
      Function<String, JsonNode> payload) {}

  boolean isEmpty() {
    return text.isEmpty();
  }

  boolean isValid() {
    return !PLACES.matcher(text).replaceAll("").matches("(?s).*[{}].*");
  }

  /** Returns the contents of each pair of braces. */
  List<String> groups() {
    return PLACES.matcher(text).results().map(it -> it.group(1)).toList();
  }

  static Stream<String> placesOf(String group) {
    return Splitter.on('|').splitToStream(group);
  }

  boolean readsOnlyPayload() {
    return groups().stream().flatMap(DeliveryTemplate::placesOf).allMatch(it -> it.startsWith("/"));
  }

  boolean readsPayload() {
    return groups().stream().flatMap(DeliveryTemplate::placesOf).anyMatch(it -> it.startsWith("/"));
  }

  /** Returns the filled text, or nothing if the template is empty or the delivery lacks a place. */
  Optional<String> fill(Delivery delivery) {
    var filled = new StringBuilder();
    Matcher groups = PLACES.matcher(text);
    while (groups.find()) {
      var value = placesOf(groups.group(1)).flatMap(it -> find(it, delivery).stream()).findFirst();
      if (value.isEmpty()) {
        return Optional.empty();
      }
      groups.appendReplacement(filled, Matcher.quoteReplacement(value.get()));
    }
    return Optional.of(groups.appendTail(filled).toString()).filter(it -> !it.isEmpty());
  }

  private static Optional<String> find(String place, Delivery delivery) {
    if (place.startsWith("/")) {
      JsonNode value = delivery.payload.apply(place);
      return Optional.of(value).filter(it -> it.isTextual() || it.isNumber()).map(JsonNode::asText);
    }
    String[] names = place.split(":", 2);
    Optional<String> header = delivery.headers.apply(names[0]).filter(it -> !it.isEmpty());
    if (names.length == 1) {
      return header;
    }
    return header.stream()
        .flatMap(Splitter.onPattern("[,;]").trimResults()::splitToStream)
        .filter(it -> it.startsWith(names[1] + "="))
        .map(it -> it.substring(names[1].length() + 1))
        .findFirst();
  }
}
