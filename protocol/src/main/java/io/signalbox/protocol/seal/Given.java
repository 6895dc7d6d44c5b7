package io.signalbox.protocol.seal;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Optional;

/** Puts content back into a row that is being read. Erased content becomes a placeholder. */
public final class Given {
  /** The placeholder for erased content. */
  public static final JsonNode ERASED = TextNode.valueOf("[erased]");

  private final Optional<JsonNode> values;

  private Given(Optional<JsonNode> values) {
    this.values = values;
  }

  /**
   * Returns whether the value is the placeholder itself. User text that looks the same does not
   * count.
   */
  public static boolean isErased(JsonNode value) {
    return value == ERASED;
  }

  /**
   * Reads a row that was written without its content.
   *
   * @param content the content that {@link Taken} extracted; absent if it was erased
   */
  public static <T> T into(ObjectMapper mapper, byte[] row, Optional<byte[]> content, Class<T> type)
      throws IOException {
    Optional<JsonNode> values = Optional.empty();
    if (content.isPresent()) {
      values =
          Optional.of(
              Json.MAPPER.readTree(
                  content
                      .get())); // Blob references are decoded later, at their positions in the row.
    }
    return mapper.readerFor(type).withAttribute(Given.class, new Given(values)).readValue(row);
  }

  /** Returns the restorer for the row being read, if its content was extracted. */
  public static Optional<Given> of(DeserializationContext context) {
    return context.getAttribute(Given.class) instanceof Given given
        ? Optional.of(given)
        : Optional.empty();
  }

  /** Returns the value with this index. */
  public JsonNode at(int number) {
    return values.map(it -> it.path(number)).orElse(ERASED);
  }
}
