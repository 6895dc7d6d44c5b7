package io.signalbox.runtime.thread;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A stored request: where each of its parts ends.
 *
 * @param kept false if its segments hold only fingerprints
 * @param heads the parts that are not empty, in their order
 */
record RequestHeads(UUID digest, boolean kept, Map<RequestPart, Head> heads) {
  /** The last segment of a chain, and the number of blocks in the chain. */
  record Head(UUID segment, int length) {}

  /** Reads the columns digest, kept, lengths and heads of {@code model_request}. */
  static RequestHeads read(ResultSet row) throws SQLException {
    Integer[] lengths = (Integer[]) row.getArray("lengths").getArray();
    UUID[] segments = (UUID[]) row.getArray("heads").getArray();
    Map<RequestPart, Head> heads = new EnumMap<>(RequestPart.class);
    for (RequestPart part : RequestPart.values()) {
      if (lengths[part.index()] > 0) {
        heads.put(part, new Head(segments[heads.size()], lengths[part.index()]));
      }
    }
    return new RequestHeads(row.getObject("digest", UUID.class), row.getBoolean("kept"), heads);
  }

  Optional<Head> head(RequestPart part) {
    return Optional.ofNullable(heads.get(part));
  }

  int length(RequestPart part) {
    return head(part).map(Head::length).orElse(0);
  }

  String lengthsLiteral() {
    return ColumnArrays.literal(Stream.of(RequestPart.values()).map(this::length));
  }

  String headsLiteral() {
    return ColumnArrays.literal(heads.values().stream().map(Head::segment));
  }
}
