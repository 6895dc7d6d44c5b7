package io.signalbox.runtime.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * One row as a link in its entity's hash chain.
 *
 * @param digest the hash of the stored bytes, which the next row must carry
 * @param previous the previous digest that the row records; absent if the row is not an event batch
 * @param batch the row as JSON; a missing node if it is not JSON
 */
public record ChainLink(String digest, Optional<String> previous, JsonNode batch) {
  /** Parses the stored bytes. */
  public static ChainLink of(byte[] payload) {
    JsonNode batch = parse(payload);
    JsonNode claimed = batch.path("previous");
    Optional<String> previous =
        claimed.isTextual() ? Optional.of(claimed.textValue()) : Optional.empty();
    return new ChainLink(Sha256.hex(payload), previous, batch);
  }

  boolean follows(String previousDigest) {
    return previous.filter(previousDigest::equals).isPresent();
  }

  /** Returns whether the row records that all earlier rows of its entity were deleted. */
  public boolean deletesEarlierRows() {
    return batch.at("/facts/0/fact").asText().equals("runDeleted")
        || batch.at("/facts/0/deletion").isTextual();
  }

  /** Returns whether the row repeats its entity's state, so that earlier rows may be deleted. */
  boolean carriesStateOver() {
    JsonNode events = batch.path("facts");
    return events.path(events.size() - 1).path("fact").asText().equals("carriedOver");
  }

  /** Returns whether the row records that the content of its run or session was erased. */
  boolean erasesContent() {
    String event = batch.at("/facts/0/fact").asText();
    return !deletesEarlierRows()
        && (event.equals("runErased")
            || event.equals("sessionErased")
            || event.equals("conversationErased"));
  }

  private static JsonNode parse(byte[] payload) {
    try {
      return Json.MAPPER.readTree(payload);
    } catch (JsonProcessingException notJson) {
      return MissingNode.getInstance();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
