package io.signalbox.protocol.encryption;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Optional;

/** Puts content back into a row that is being read. Erased content becomes a placeholder. */
public final class ContentRestorer {
  /** The placeholder for erased content. */
  public static final JsonNode ERASED = TextNode.valueOf("[erased]");

  private final Optional<JsonNode> values;

  private ContentRestorer(Optional<JsonNode> values) {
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
   * @param content the content that {@link ContentExtractor} extracted; absent if it was erased
   */
  public static <T> T restore(
      ObjectMapper mapper, byte[] row, Optional<byte[]> content, Class<T> type) throws IOException {
    Optional<JsonNode> values = Optional.empty();
    if (content.isPresent()) {
      // Blob references are decoded later, at their positions in the row.
      values = Optional.of(Json.MAPPER.readTree(content.get()));
    }
    var restorer = new ContentRestorer(values);
    return mapper.readerFor(type).withAttribute(ContentRestorer.class, restorer).readValue(row);
  }

  /** Returns the restorer for the row being read, if its content was extracted. */
  public static Optional<ContentRestorer> of(DeserializationContext context) {
    return context.getAttribute(ContentRestorer.class) instanceof ContentRestorer restorer
        ? Optional.of(restorer)
        : Optional.empty();
  }

  /** Returns the value with this index. */
  public JsonNode valueAt(int index) {
    return values.map(it -> it.path(index)).orElse(ERASED);
  }
}
