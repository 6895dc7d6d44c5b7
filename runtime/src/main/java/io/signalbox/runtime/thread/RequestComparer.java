package io.signalbox.runtime.thread;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Compares the stored requests of one thread. Blocks that two requests share are recognized by
 * their segments, so only the content at which they part is loaded.
 */
final class RequestComparer {
  private static final String ANCESTORS =
      """
      with recursive chain as (
        select id, parent, position from model_segment where id = ?
        union all select s.id, s.parent, s.position from chain c
        join model_segment s on s.id = c.parent)
      select id, parent, position from chain limit ?
      """;

  private final Connection connection;
  private final ThreadContentReader content;
  private final Map<UUID, SegmentLink> links = new HashMap<>();
  private final Map<UUID, List<UUID>> fingerprints = new HashMap<>();

  private record SegmentLink(UUID id, Optional<UUID> parent, int position) {}

  RequestComparer(Connection connection, ThreadContentReader content) {
    this.connection = connection;
    this.content = content;
  }

  /** How a request continues an earlier one. */
  record Overlap(boolean sameTools, boolean sameSystem, int sharedMessages, boolean rewrites) {
    /** Orders earlier requests by how well they explain a request. */
    static final Comparator<Overlap> CLOSENESS =
        Comparator.comparingInt(Overlap::sharedMessages)
            .thenComparing(Overlap::sameTools)
            .thenComparing(Overlap::sameSystem)
            .thenComparing(it -> !it.rewrites());

    /** Returns false for another conversation in the same thread, such as a sub-agent's. */
    boolean isRelated() {
      return sharedMessages > 0 || (sameTools && sameSystem);
    }
  }

  Overlap compare(RequestHeads earlier, RequestHeads later) throws SQLException {
    int shared = sharedBlocks(earlier, later, RequestPart.MESSAGES);
    return new Overlap(
        isSame(earlier, later, RequestPart.TOOLS),
        isSame(earlier, later, RequestPart.SYSTEM),
        shared,
        shared < earlier.length(RequestPart.MESSAGES)
            && shared < later.length(RequestPart.MESSAGES));
  }

  private boolean isSame(RequestHeads one, RequestHeads other, RequestPart part)
      throws SQLException {
    return one.length(part) == other.length(part)
        && sharedBlocks(one, other, part) == one.length(part);
  }

  /** Counts the leading blocks that say the same. A moved cache marker is no difference. */
  private int sharedBlocks(RequestHeads one, RequestHeads other, RequestPart part)
      throws SQLException {
    SegmentLink[] first = segmentOfEachBlock(one, part);
    SegmentLink[] second = segmentOfEachBlock(other, part);
    int shared = 0;
    while (shared < Math.min(first.length, second.length)
        && (first[shared].id().equals(second[shared].id())
            || fingerprint(first[shared], shared, one.kept())
                .equals(fingerprint(second[shared], shared, other.kept())))) {
      shared++;
    }
    return shared;
  }

  private SegmentLink[] segmentOfEachBlock(RequestHeads request, RequestPart part)
      throws SQLException {
    SegmentLink[] segments = new SegmentLink[request.length(part)];
    int end = segments.length;
    Optional<UUID> next = request.head(part).map(RequestHeads.Head::segment);
    // A head usually continues known segments. If it does not, its ancestors are loaded at once.
    for (int batch = 1; next.isPresent(); batch = segments.length) {
      if (!links.containsKey(next.get())) {
        Sql.query(connection, ANCESTORS, RequestComparer::readLink, next.get(), batch)
            .forEach(it -> links.put(it.id(), it));
      }
      SegmentLink link = Objects.requireNonNull(links.get(next.get()));
      Arrays.fill(segments, link.position(), end, link);
      end = link.position();
      next = link.parent();
    }
    return segments;
  }

  private static SegmentLink readLink(ResultSet row) throws SQLException {
    return new SegmentLink(
        row.getObject(1, UUID.class),
        Optional.ofNullable(row.getObject(2, UUID.class)),
        row.getInt(3));
  }

  /** A block whose key has been destroyed equals only itself. */
  private UUID fingerprint(SegmentLink segment, int index, boolean kept) throws SQLException {
    List<UUID> known = fingerprints.get(segment.id());
    if (known == null) {
      known =
          content.loadSegment(segment.id()).orElse(List.of()).stream()
              .map(it -> kept ? BlockFingerprint.of(it) : it.asDigest())
              .toList();
      fingerprints.put(segment.id(), known);
    }
    return known.isEmpty() ? segment.id() : known.get(index - segment.position());
  }
}
