package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.Archive.Search;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.seal.OpenRows;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Searches the audit entries. */
final class SearchTable {
  static final String COLUMNS =
      "e.at, e.persistence_id, e.seq_nr, e.place, e.tenant, e.about, e.actor, e.action, e.target,"
          + " e.result, e.rule";

  /** The fetch size is small because a row can be several MiB. */
  private static final int FETCH = 20;

  private final Connection connection;
  private final OpenRows open;

  SearchTable(Connection connection, OpenRows open) {
    this.connection = connection;
    this.open = open;
  }

  /** The tenants to search and an SQL condition with its parameters. */
  private record Condition(List<String> tenants, String text, List<Object> values) {}

  ObjectNode page(Search search) throws SQLException {
    Condition where = where(search);
    List<ObjectNode> found = new ArrayList<>();
    each(where, "desc", search.limit() + 1, found::add);
    boolean cut = found.size() > search.limit();
    ObjectNode page = Json.object();
    ArrayNode items = page.putArray("items");
    found.stream().limit(search.limit()).forEach(items::add);
    if (cut) {
      ObjectNode last = found.get(search.limit() - 1);
      String plain = last.path("at").asText() + " " + last.path("id").asText();
      page.put(
          "nextCursor",
          Base64.getUrlEncoder()
              .withoutPadding()
              .encodeToString(plain.getBytes(StandardCharsets.UTF_8)));
    }
    return page;
  }

  /** Passes all matches to the consumer, oldest first. */
  <E extends Exception> void all(Search search, JournalRows.Take<ObjectNode, E> take)
      throws SQLException, E {
    each(where(search), "asc", Integer.MAX_VALUE, take);
  }

  private <E extends Exception> void each(
      Condition where, String order, int limit, JournalRows.Take<ObjectNode, E> take)
      throws SQLException, E {
    String ordered =
        " order by e.at %1$s, e.persistence_id %1$s, e.seq_nr %1$s, e.place %1$s limit ?"
            .formatted(order);
    // The index is ordered within one tenant, so each tenant is queried separately.
    String one =
        "(select * from audit_entry e where e.tenant = ?%s%s)".formatted(where.text(), ordered);
    try (PreparedStatement statement =
        connection.prepareStatement(
            "select "
                + COLUMNS
                + ", coalesce(j.event_payload, (select a.event_payload from event_archive a where"
                + " (a.persistence_id, a.sequence_number) = (e.persistence_id, e.seq_nr))) from ("
                + String.join(" union all ", Collections.nCopies(where.tenants().size(), one))
                + ") e left join event_journal_live j"
                + " on (j.persistence_id, j.sequence_number) = (e.persistence_id, e.seq_nr)"
                + ordered)) {
      int at = 1;
      for (String tenant : where.tenants()) {
        statement.setString(at++, tenant);
        for (Object value : where.values()) {
          statement.setObject(at++, value);
        }
        statement.setInt(at++, limit);
      }
      statement.setInt(at, limit);
      statement.setFetchSize(FETCH);
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          take.one(shown(row));
        }
      }
    }
  }

  static Entry entry(ResultSet row) throws SQLException {
    return new Entry(
        row.getString(5),
        row.getObject(1, OffsetDateTime.class).toInstant(),
        row.getString(2),
        row.getLong(3),
        row.getInt(4),
        row.getString(6),
        row.getString(7),
        row.getString(8),
        row.getString(9),
        row.getString(10),
        row.getString(11));
  }

  /** Returns the entry with the details of its event from the journal. */
  private ObjectNode shown(ResultSet row) throws SQLException {
    Entry entry = entry(row);
    byte[] payload = row.getBytes(12);
    ObjectNode json = entry.json();
    if (payload != null) {
      json.set("detail", Entries.detail(fact(entry, payload)));
    }
    return json;
  }

  private JsonNode fact(Entry entry, byte[] payload) throws SQLException {
    if (!JournalRow.isClosed(payload)) {
      return Link.of(payload).turn().at("/facts/" + entry.place());
    }
    return Json.tree(open.turn(entry.source(), payload, Turn.class).facts().get(entry.place()));
  }

  private static Condition where(Search search) {
    List<String> texts = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    is("actor", search.actor(), texts, values);
    is("target", search.target(), texts, values);
    search
        .run()
        .ifPresent(
            run -> {
              texts.add("(e.persistence_id = ? or e.about = ?)");
              values.add("run|" + search.tenant() + "|" + run);
              values.add(run);
            });
    is("result", search.result(), texts, values);
    search
        .action()
        .ifPresent(
            action -> {
              texts.add("(e.action = ? or starts_with(e.action, ? || '.'))");
              values.add(action);
              values.add(action);
            });
    time("e.at >= ?", search.from(), texts, values);
    time("e.at < ?", search.to(), texts, values);
    search.cursor().ifPresent(cursor -> behind(cursor, texts, values));
    return new Condition(
        search.unnamed() ? List.of(search.tenant(), AuditNote.NOBODY) : List.of(search.tenant()),
        texts.stream().map(" and "::concat).collect(Collectors.joining()),
        values);
  }

  private static void is(
      String column, Optional<String> wanted, List<String> texts, List<Object> values) {
    wanted.ifPresent(
        value -> {
          texts.add("e." + column + " = ?");
          values.add(value);
        });
  }

  private static void time(
      String condition, Optional<Instant> wanted, List<String> texts, List<Object> values) {
    wanted.ifPresent(
        value -> {
          texts.add(condition);
          values.add(value.atOffset(ZoneOffset.UTC));
        });
  }

  /**
   * Adds the cursor's condition. Throws {@link IllegalArgumentException} if the cursor is
   * malformed.
   */
  private static void behind(String cursor, List<String> texts, List<Object> values) {
    String plain = new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8);
    int space = plain.indexOf(' ');
    if (space < 1) {
      throw new IllegalArgumentException("not a cursor of this list");
    }
    try {
      Instant at = Instant.parse(plain.substring(0, space));
      String id = plain.substring(space + 1);
      int place = id.lastIndexOf('#');
      int seq = id.lastIndexOf('#', place - 1);
      texts.add("(e.at, e.persistence_id, e.seq_nr, e.place) < (?, ?, ?, ?)");
      values.add(at.atOffset(ZoneOffset.UTC));
      values.add(id.substring(0, seq));
      values.add(Long.parseLong(id.substring(seq + 1, place)));
      values.add(Integer.parseInt(id.substring(place + 1)));
    } catch (DateTimeException | NumberFormatException | StringIndexOutOfBoundsException e) {
      throw new IllegalArgumentException("not a cursor of this list", e);
    }
  }
}
