package io.signalbox.boot.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class VisibilitySqlTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final VisibilitySql COLUMNS = new VisibilitySql("principal", "team", "end_user");
  private static final List<Owner> OWNERS = everyOwner();

  @Test
  void theConditionsSelectExactlyTheRowsThatTheRulesAllow() throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password())) {
      Sql.update(
          connection, "create table owned (id int, principal text, team text, end_user text)");
      for (Owner it : OWNERS) {
        Sql.update(
            connection,
            "insert into owned values (?, ?, nullif(?, ''), nullif(?, ''))",
            OWNERS.indexOf(it),
            it.principal(),
            it.team().orElse(""),
            it.endUser().orElse(""));
      }
      for (Visibility rules : everyVisibility()) {
        compare(connection, COLUMNS.listed(rules), it -> rules.accessTo(it) != AccessLevel.NONE);
        compare(
            connection, COLUMNS.readable(rules), it -> rules.accessTo(it).allows(AccessLevel.READ));
        compare(connection, COLUMNS.searchable(rules), rules::listsContentOf);
        compare(connection, COLUMNS.spending(rules), rules::seesSpendingOf);
      }
    }
  }

  private static void compare(
      Connection connection, VisibilitySql.Condition condition, Predicate<Owner> rule)
      throws SQLException {
    List<Owner> selected =
        Sql.query(
            connection,
            "select id from owned where " + condition.sql() + " order by id",
            row -> OWNERS.get(row.getInt("id")),
            condition.parameters().toArray());
    assertThat(selected).as("%s", condition).isEqualTo(OWNERS.stream().filter(rule).toList());
  }

  private static List<Owner> everyOwner() {
    List<Owner> all = new ArrayList<>();
    for (String principal : List.of("user:one", "user:two", "service:one", "service:two")) {
      for (Optional<String> team : optionals("a", "b")) {
        optionals("ann", "bob").forEach(it -> all.add(new Owner(principal, team, it)));
      }
    }
    return all;
  }

  private static List<Visibility> everyVisibility() {
    List<Set<String>> sets = List.of(Set.of(), Set.of("a"), Set.of("a", "b"));
    List<Visibility> all = new ArrayList<>();
    for (Owner caller : OWNERS.stream().filter(it -> it.principal().endsWith("one")).toList()) {
      for (Visibility.Reach reach : Visibility.Reach.values()) {
        sets.forEach(
            teams -> sets.forEach(led -> all.add(new Visibility(caller, teams, led, reach))));
      }
    }
    return all;
  }

  private static List<Optional<String>> optionals(String one, String other) {
    return List.of(Optional.empty(), Optional.of(one), Optional.of(other));
  }
}
