package io.signalbox.runtime.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * One row as a link in its entity's hash chain.
 *
 * @param digest the hash of the stored bytes, which the next row must carry
 * @param previous the previous digest that the row records; absent if the row is not an event batch
 * @param turn the row as JSON; a missing node if it is not JSON
 */
public record Link(String digest, Optional<String> previous, JsonNode turn) {
  /** Parses the stored bytes. */
  public static Link of(byte[] payload) {
    JsonNode turn = tree(payload);
    JsonNode claimed = turn.path("previous");
    return new Link(
        Tree.digest(payload),
        claimed.isTextual() ? Optional.of(claimed.textValue()) : Optional.empty(),
        turn);
  }

  boolean follows(String before) {
    return previous.filter(before::equals).isPresent();
  }

  /** Returns whether the row records that its run and all earlier rows were deleted. */
  boolean deletes() {
    return turn.at("/facts/0/fact").asText().equals("runDeleted");
  }

  /** Returns whether the row records that the content of its run or session was erased. */
  boolean erases() {
    String fact = turn.at("/facts/0/fact").asText();
    return fact.equals("runErased")
        || fact.equals("sessionErased")
        || fact.equals("conversationErased");
  }

  private static JsonNode tree(byte[] payload) {
    try {
      JsonNode read = Json.MAPPER.readTree(payload);
      return read == null ? MissingNode.getInstance() : read;
    } catch (JsonProcessingException notJson) {
      return MissingNode.getInstance();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
