package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Verifies one entity's rows from the stored bytes alone. Each row carries the hash of the previous
 * one, so a changed byte breaks the next row's link, or the head's digest if it is in the last row.
 */
final class EntityChainCheck {

  /** A stored row, whose array must not be modified. */
  @SuppressWarnings("ArrayRecordComponent")
  record Row(long sequenceNumber, byte[] bytes) {}

  /** The result of the verification. */
  sealed interface Result {
    /**
     * All links are valid. The {@code head} is the digest of the last row, or empty if there are no
     * rows.
     */
    record Intact(long rows, String head) implements Result {}

    /**
     * The run was deleted. The remaining rows end with the deletion record, and all links are
     * valid.
     *
     * @param rows the number of rows that the run had
     * @param last the digest of the last of them
     */
    record Deleted(long rows, String last, String by, String at, Optional<String> reason)
        implements Result {}

    /** The first row that was altered or that follows an altered row. */
    record Broken(long sequenceNumber, String why) implements Result {}
  }

  /**
   * Verifies all rows of an entity in order.
   *
   * @param head the expected digest of the last row, if it was recorded elsewhere
   */
  static Result check(List<Row> rows, Optional<String> head) {
    Optional<Result.Deleted> deleted =
        rows.isEmpty() ? Optional.empty() : asDeletion(rows.getLast());
    String previous = "";
    long expected = 1;
    if (deleted.isPresent() && rows.getFirst().sequenceNumber() > 1) {
      // The earlier rows were deleted on purpose, and the deletion record continues the chain.
      expected = rows.getFirst().sequenceNumber();
      previous = previousDigest(rows.getFirst().bytes()).orElse("");
    }
    for (Row row : rows) {
      if (row.sequenceNumber() != expected) {
        return new Result.Broken(
            row.sequenceNumber(), "row " + expected + " is missing or out of order");
      }
      Optional<String> recorded = previousDigest(row.bytes());
      if (recorded.isEmpty()) {
        return new Result.Broken(expected, "the row is not a readable event batch");
      }
      if (!recorded.get().equals(previous)) {
        return new Result.Broken(
            expected,
            expected == 1
                ? "the first row refers to a row before it"
                : "the row does not carry the hash of row " + (expected - 1));
      }
      previous = Sha256.hex(row.bytes());
      expected++;
    }
    if (head.isPresent() && !head.get().equals(previous)) {
      return new Result.Broken(
          expected - 1, "the last row does not match the entity's recorded head");
    }
    return deleted.<Result>map(it -> it).orElse(new Result.Intact(rows.size(), previous));
  }

  private static Optional<Result.Deleted> asDeletion(Row row) {
    try {
      JsonNode batch = Json.MAPPER.readTree(row.bytes());
      JsonNode event = batch.at("/facts/0");
      return event.path("fact").asText().equals("runDeleted")
          ? Optional.of(
              new Result.Deleted(
                  row.sequenceNumber() - 1,
                  batch.path("previous").asText(),
                  event.path("by").asText(),
                  batch.path("at").asText(),
                  Optional.ofNullable(event.get("reason")).map(JsonNode::asText)))
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static Optional<String> previousDigest(byte[] bytes) {
    try {
      JsonNode recorded = Json.MAPPER.readTree(bytes).path("previous");
      return recorded.isTextual() ? Optional.of(recorded.textValue()) : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
