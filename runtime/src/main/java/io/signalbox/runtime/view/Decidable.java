package io.signalbox.runtime.view;

import com.fasterxml.jackson.core.type.TypeReference;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.view.ViewQuery.ListDecidable;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.runtime.run.Approvals;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the open approvals that a principal can decide at a given time, earliest expiry first. */
final class Decidable {
  private static final TypeReference<ApprovalView> VIEW = new TypeReference<>() {};
  private static final int BATCH = 500;

  /** The maximum number of approvals examined for one page. Beyond it, a page may be short. */
  private static final int MOST = 10_000;

  private static final String SQL =
      """
      select a.id, a.ends_at, a.body, r.namespace from approval_view a
      join run_view r on r.tenant = a.tenant and r.id = a.run
      where a.tenant = ? and a.status = 'open' and (a.ends_at, a.id) > (?, ?) and a.ends_at > ?
        and (? or a.asked = '{}' or a.asked && ?)
      order by a.ends_at, a.id limit ?
      """;

  private Decidable() {}

  private record Asked(Cursor place, String namespace, ApprovalView approval) {}

  static Reply page(Connection connection, ListDecidable query) throws SQLException {
    int size = Math.clamp(query.limit(), 1, Page.MOST);
    List<ApprovalView> found = new ArrayList<>();
    Cursor place = query.cursor().map(Cursor::parse).orElse(new Cursor(Instant.EPOCH, ""));
    for (int read = 0; read < MOST; read += BATCH) {
      List<Asked> batch = after(connection, query, place);
      for (Asked it : batch) {
        if (found.size() == size) {
          return new Reply.Approvals(found, Optional.of(place.text()));
        }
        place = it.place();
        if (decides(query.by(), it, query.now())) {
          found.add(it.approval());
        }
      }
      if (batch.size() < BATCH) {
        return new Reply.Approvals(found, Optional.empty());
      }
    }
    return new Reply.Approvals(found, Optional.of(place.text()));
  }

  private static boolean decides(Principal by, Asked it, Instant now) {
    return by.rights().within(it.namespace(), "approval:decide")
        && Approvals.objection(it.approval(), by, now).isEmpty();
  }

  private static List<Asked> after(Connection connection, ListDecidable query, Cursor place)
      throws SQLException {
    Principal by = query.by();
    Object[] names =
        Stream.concat(Stream.of(by.id()), by.roles().stream().map(role -> "role:" + role))
            .toArray();
    return Rows.all(
        connection,
        SQL,
        statement -> {
          statement.setString(1, by.tenant());
          statement.setObject(2, place.at().atOffset(ZoneOffset.UTC));
          statement.setString(3, place.id());
          statement.setObject(4, query.now().atOffset(ZoneOffset.UTC));
          statement.setBoolean(5, by.localAdmin());
          statement.setArray(6, connection.createArrayOf("text", names));
          statement.setInt(7, BATCH);
        },
        row ->
            new Asked(
                new Cursor(Rows.instant(row, "ends_at"), row.getString("id")),
                row.getString("namespace"),
                Rows.json(row.getString("body"), VIEW)));
  }
}
