package io.signalbox.runtime.thread;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Reads the user's latest words in the requests of calls, for lists. Nothing is stored for this
 * purpose, so a preview is encrypted, retained and erased as the request is.
 */
record PromptPreviewReader(Connection connection, ContentKeyStore keys, String tenant) {
  /** Reads only the last segment of each request, and skips one that is too large for a list. */
  private static final String LAST_MESSAGES =
      """
      select c.name, c.thread, r.length - s.position as blocks, s.skipped, s.content from (%%s) c,
        lateral (select lengths[%1$d] as length, heads[cardinality(heads)] as head, lengths, content
          from model_request
          where thread = c.thread and digest = c.request and kept and lengths[%1$d] > 0 limit 1) r,
        lateral (select 0 as position, r.lengths[1] + r.lengths[2] + r.lengths[3] as skipped, r.content
          where r.content is not null
          union all select position, 0, content from model_segment
          where id = r.head and octet_length(content) <= 262144 limit 1) s
      """
          .formatted(RequestPart.MESSAGES.index() + 1);

  private static final String CALLS =
      "select id as name, thread, request from model_call where tenant = ? and id = any (?)";

  private static final String FIRST_CALLS =
      """
      select name, thread, request from (select cast(? as text) as owning) p,
        unnest(cast(? as text[])) name,
        lateral (select thread, request, tenant from model_call
          where thread = cast(name as uuid) order by started_at limit 1) f
      where tenant = owning
      """;

  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  private record Segment(String name, String keyId, int skipped, int blocks, byte[] content) {}

  /** Returns the texts by the ids of those calls that added a message of the user. */
  Map<String, String> ofCalls(List<String> ids) throws SQLException {
    return read(CALLS, ids);
  }

  /** Returns the texts of the threads' first calls, by the ids of the threads. */
  Map<String, String> ofThreads(List<String> ids) throws SQLException {
    return read(FIRST_CALLS, ids);
  }

  private Map<String, String> read(String calls, List<String> ids) throws SQLException {
    List<Segment> segments =
        Sql.query(
            connection,
            LAST_MESSAGES.formatted(calls),
            row ->
                new Segment(
                    row.getString("name"),
                    ThreadVersion.keyId(row.getObject("thread", UUID.class)),
                    row.getInt("skipped"),
                    row.getInt("blocks"),
                    row.getBytes("content")),
            tenant,
            ids);
    Map<String, ContentCipher> ciphers =
        keys.lookUp(connection, segments.stream().map(Segment::keyId).distinct().toList())
            .ciphers();
    Map<String, String> texts = new HashMap<>();
    for (Segment it : segments) {
      UnreadableRows.read("model_segment", it.name(), () -> findText(it, ciphers))
          .flatMap(text -> text)
          .ifPresent(text -> texts.put(it.name(), text));
    }
    return texts;
  }

  private static Optional<String> findText(Segment segment, Map<String, ContentCipher> ciphers) {
    List<RequestBlock> blocks =
        SegmentCodec.decode(segment.content(), Optional.ofNullable(ciphers.get(segment.keyId())))
            .orElse(List.of());
    return blocks.stream()
        .skip(segment.skipped())
        .limit(segment.blocks())
        .toList()
        .reversed()
        .stream()
        .filter(it -> it.role().equals("user"))
        .flatMap(it -> lastText(it.parse()).stream())
        .findFirst();
  }

  /** Coding agents put their own reminders before the user's words, so the last text is taken. */
  private static Optional<String> lastText(JsonNode message) {
    JsonNode content = message.has("parts") ? message.get("parts") : message.path("content");
    return Stream.concat(
            Stream.of(message, content), content.valueStream().map(it -> it.path("text")))
        .filter(it -> it.isTextual() && !it.textValue().isBlank())
        .map(JsonNode::textValue)
        .reduce((_, later) -> later);
  }
}
