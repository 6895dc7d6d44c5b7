package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.runtime.audit.ChainVerifier.Row;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Writes and reads an exported checkpoint in JSON Lines. It consists of the signed statement, the
 * heads that it covers, optionally the rows, and an end marker.
 */
final class CheckpointExport {
  /** Writes the latest checkpoint from one consistent database snapshot. */
  static void write(Connection connection, boolean withRows, OutputStream out)
      throws SQLException, IOException {
    AuditJournalReader journal = new AuditJournalReader(connection);
    journal.useSnapshotIsolation();
    Optional<AuditCheckpoint.Signed> newest = journal.latestCheckpoint();
    if (newest.isEmpty()) {
      throw new IOException("No checkpoint has been made yet.");
    }
    writeLine(out, newest.get().toJson());
    long[] count = {0, 0};
    journal.<IOException>heads(
        head -> {
          count[0]++;
          ObjectNode line = Json.object().put("head", head.id()).put("ordinal", head.ordinal());
          writeLine(out, line.put("seq", head.seq()).put("digest", head.digest()));
        });
    if (withRows) {
      journal.<IOException>forEachRow(
          Optional.empty(),
          newest.get().checkpoint(),
          (row, _) -> {
            count[1]++;
            ObjectNode line = Json.object().put("row", row.id()).put("seq", row.seq());
            writeLine(
                out,
                line.put("serializer", row.serializer())
                    .put("manifest", row.manifest())
                    .put("deleted", row.deleted())
                    .put("payload", Base64.getEncoder().encodeToString(row.payload())));
          },
          _ -> {});
    }
    ObjectNode trailer = Json.object().put("end", true).put("heads", count[0]);
    writeLine(out, trailer.put("rows", count[1]).put("withRows", withRows));
  }

  private static void writeLine(OutputStream out, ObjectNode json) throws IOException {
    out.write(json.toString().getBytes(StandardCharsets.UTF_8));
    out.write('\n');
  }

  /**
   * The contents of an export before its rows.
   *
   * @param root the root over the exported heads; absent if only the signed statement was exported
   */
  record Contents(AuditCheckpoint.Signed signed, Optional<String> root) {}

  /** Parses an export and passes each row to the consumer. */
  static Contents read(Path export, Consumer<Row> rows) throws IOException {
    Optional<AuditCheckpoint.Signed> signed = Optional.empty();
    MerkleTree tree = new MerkleTree();
    boolean complete = false;
    boolean hasHeads = false;
    try (MappingIterator<JsonNode> lines = open(export)) {
      while (lines.hasNextValue()) {
        JsonNode json = lines.nextValue();
        if (json.has("checkpoint")) {
          signed = Optional.of(AuditCheckpoint.Signed.of(json));
        } else if (json.has("head")) {
          hasHeads = true;
          tree.add(parseHead(json));
        } else if (json.has("row")) {
          rows.accept(
              new Row(
                  json.path("row").asText(),
                  json.path("seq").asLong(),
                  json.path("serializer").asInt(),
                  json.path("manifest").asText(),
                  json.path("deleted").asBoolean(),
                  true,
                  Base64.getDecoder().decode(json.path("payload").asText())));
        } else if (json.has("end")) {
          complete = true;
        }
      }
    }
    if (signed.isEmpty()) {
      throw new IOException("The file holds no checkpoint.");
    }
    if (hasHeads && !complete) {
      throw new IOException("The file is truncated. Export it again.");
    }
    boolean isBare = !hasHeads && signed.get().checkpoint().entities() > 0;
    return new Contents(signed.get(), isBare ? Optional.empty() : Optional.of(tree.finish()));
  }

  private static MappingIterator<JsonNode> open(Path export) throws IOException {
    return Json.MAPPER.readerFor(JsonNode.class).readValues(export.toFile());
  }

  private static ChainHead parseHead(JsonNode json) {
    long ordinal = json.path("ordinal").asLong();
    String digest = json.path("digest").asText();
    return new ChainHead(ordinal, json.path("head").asText(), json.path("seq").asLong(), digest);
  }

  /**
   * Hands out each head of an export once. It keeps only the heads that it had to pass over, which
   * are none if entities come in tree order.
   */
  static final class HeadCursor implements Closeable {
    private final MappingIterator<JsonNode> lines;
    private final Map<String, ChainHead> passed = new LinkedHashMap<>();

    HeadCursor(Path export) throws IOException {
      this.lines = open(export);
    }

    Optional<ChainHead> take(String id) {
      while (!passed.containsKey(id) && lines.hasNext()) {
        next().ifPresent(it -> passed.put(it.id(), it));
      }
      return Optional.ofNullable(passed.remove(id));
    }

    void forEachRemaining(Consumer<ChainHead> action) {
      passed.values().forEach(action);
      while (lines.hasNext()) {
        next().ifPresent(action);
      }
    }

    private Optional<ChainHead> next() {
      return Optional.of(lines.next())
          .filter(it -> it.has("head") && !it.has("checkpoint"))
          .map(CheckpointExport::parseHead);
    }

    @Override
    public void close() throws IOException {
      lines.close();
    }
  }
}
