package io.signalbox.runtime.storage;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The column {@code caused_by} of runs and actions, which is null if no other person caused them.
 */
public final class CausedByColumn {
  private CausedByColumn() {}

  /** Returns the column's value as JSON text. */
  public static Optional<String> text(Owner owner) {
    return Optional.of(owner.causedBy())
        .filter(it -> !it.isEmpty())
        .map(it -> Json.tree(it).toString());
  }

  public static List<CausingPerson> read(ResultSet row) throws SQLException {
    return Sql.optionalText(row, "caused_by")
        .map(it -> List.of(Sql.parseJson(it, CausingPerson[].class)))
        .orElse(List.of());
  }

  /** Reads the owner of a run or an action, with the people who caused it. */
  public static Owner readOwner(ResultSet row) throws SQLException {
    return new Owner(
        row.getString("owner"),
        Sql.optionalText(row, "owner_team"),
        Sql.optionalText(row, "end_user"),
        read(row));
  }
}
