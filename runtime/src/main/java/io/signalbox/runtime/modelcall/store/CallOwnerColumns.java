package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The columns {@code caller}, {@code team} and {@code end_user}, which hold the owner of a call, a
 * thread or a usage total. A team that follows from the caller is not stored, so the rows that
 * earlier versions write have their owners too.
 */
public final class CallOwnerColumns {
  /** Indexes are built on this expression. */
  static final String TEAM =
      "coalesce(team, substring(caller from '" + TeamNames.IN_PRINCIPAL + "'))";

  static final String IS_PERSON = "starts_with(caller, '" + Owner.PERSON_PREFIX + "')";

  /** The conditions for the rows that a caller may see. */
  public static final VisibilitySql SQL = new VisibilitySql("caller", TEAM, "end_user");

  private CallOwnerColumns() {}

  /** Reads the owner from a row that has the three columns. */
  public static Owner read(ResultSet row) throws SQLException {
    String caller = row.getString("caller");
    var team = Sql.optionalText(row, "team").or(() -> TeamNames.of(caller));
    return new Owner(caller, team, Sql.optionalText(row, "end_user"));
  }

  /** Returns the value of the column {@code team}. */
  static Optional<String> storedTeam(Owner owner) {
    return owner.team().filter(_ -> !owner.team().equals(TeamNames.of(owner.principal())));
  }

  /**
   * Divides the rows that a list may show into disjoint parts, each of which one index has in
   * order. Without them, the list of an idle team would read the rows of all other teams. The parts
   * only narrow a query, which must still have the conditions of the caller's visibility.
   *
   * @param team the only team that the list asks for
   */
  static List<UnaryOperator<SqlConditions>> indexedParts(
      Visibility visibility, Optional<String> team) {
    if (visibility.overseesAll() && team.isEmpty()) {
      return List.of(UnaryOperator.identity());
    }
    String own = visibility.caller().principal();
    Set<String> teams = new TreeSet<>(visibility.teams());
    teams.addAll(visibility.led());
    List<UnaryOperator<SqlConditions>> parts = new ArrayList<>();
    parts.add(it -> it.and("caller = ?", own));
    for (String name : team.map(Set::of).orElse(teams)) {
      parts.add(it -> it.and(TEAM + " = ? and not " + IS_PERSON + " and caller <> ?", name, own));
      if (visibility.overseesAll() || visibility.led().contains(name)) {
        parts.add(it -> it.and("team = ? and " + IS_PERSON + " and caller <> ?", name, own));
      }
    }
    return parts;
  }
}
