package io.signalbox.runtime.access;

import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.PersonDirectory;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.runtime.storage.Sql;
import java.sql.Array;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Stores what is known about people, and whether they are disabled. */
public final class PersonTable {
  private static final String COLUMNS =
      "principal, display_name, email, groups, roles, last_sign_in_at, disabled_at, disabled_by";

  private PersonTable() {}

  /** Returns the condition that two names stand for one principal; see {@link Owner#normalize}. */
  static String isSame(String column, String other) {
    return "(lower(%1$s) = lower(%2$s) and (%1$s = %2$s or %1$s like 'user:%%@%%'))"
        .formatted(column, other);
  }

  /**
   * Returns the spelling under which a principal is stored, or the given one if it is new. Content
   * is stored under that spelling, so each of several that an earlier release stored is kept.
   */
  static String spellingOf(Connection connection, String tenant, String id) throws SQLException {
    if (!id.startsWith(Owner.PERSON_PREFIX) || !id.contains("@")) {
      return id;
    }
    String sql =
        """
            select principal from (
              select principal, 1 as rank, created_at from person where tenant = ? and lower(principal) = lower(?)
              union all select principal, 2, created_at from api_key where tenant = ? and lower(principal) = lower(?)) known
            order by principal = ? desc, rank, created_at limit 1
            """;
    return Sql.first(connection, sql, row -> row.getString("principal"), tenant, id, tenant, id, id)
        .orElse(id);
  }

  /** Returns the stored record of a person. */
  public static Optional<Person> find(Connection connection, String tenant, String id)
      throws SQLException {
    if (!id.startsWith(Owner.PERSON_PREFIX)) {
      return Optional.empty();
    }
    String sql =
        "select %s from person where tenant = ? and %s order by principal = ? desc, created_at"
            .formatted(COLUMNS, isSame("principal", "?"));
    return Sql.first(connection, sql, PersonTable::read, tenant, id, id, id);
  }

  /** Returns whether the principal is a person who has been offboarded. */
  public static boolean isDisabled(Connection connection, String tenant, String id)
      throws SQLException {
    return find(connection, tenant, id).filter(it -> !it.isActive()).isPresent();
  }

  /** Creates the record of a person unless it exists. */
  public static void ensure(Connection connection, String tenant, String id) throws SQLException {
    String sql = "insert into person (tenant, principal) values (?, ?) on conflict do nothing";
    Sql.update(connection, sql, tenant, id);
  }

  /** Records what a token says about a person. It never enables a disabled person. */
  public static void recordSignIn(
      Connection connection,
      String tenant,
      String id,
      Person.Profile profile,
      Set<String> groups,
      Set<String> roles)
      throws SQLException {
    ensure(connection, tenant, id);
    String sql =
        """
        update person set display_name = coalesce(nullif(?, ''), display_name),
          email = coalesce(nullif(?, ''), email), groups = ?, roles = ?,
          last_sign_in_at = now(), updated_at = now()
        where tenant = ? and principal = ?
        """;
    String name = profile.displayName().orElse("");
    String email = profile.email().orElse("");
    Sql.update(connection, sql, name, email, array(groups), array(roles), tenant, id);
  }

  /** Disables a person, and records who did so last. */
  static void disable(Connection connection, String tenant, String id, String by)
      throws SQLException {
    ensure(connection, tenant, id);
    String sql =
        """
        update person set disabled_at = coalesce(disabled_at, now()), disabled_by = ?, updated_at = now()
        where tenant = ? and principal = ?
        """;
    Sql.update(connection, sql, by, tenant, id);
  }

  /** Enables a person, and returns whether the person was disabled. */
  static boolean enable(Connection connection, String tenant, String id) throws SQLException {
    ensure(connection, tenant, id);
    String sql =
        """
        update person set disabled_at = null, disabled_by = null, updated_at = now()
        where tenant = ? and principal = ? and disabled_at is not null
        """;
    return Sql.update(connection, sql, tenant, id) == 1;
  }

  static List<Person> list(
      Connection connection, String tenant, Teams teams, PersonDirectory.Filter filter)
      throws SQLException {
    List<Team> wanted =
        teams.defined().values().stream()
            .filter(team -> filter.teams().map(it -> it.contains(team.name())).orElse(true))
            .toList();
    return Sql.query(
        connection,
        """
        with listed as (select unnest(?::text[]) as principal),
        stored as (
          select principal from person where tenant = ?
          union select principal from api_key where tenant = ? and revoked_at is null),
        members as (select coalesce(s.principal, l.principal) as principal from listed l left join stored s on %s),
        known as (select principal from members union select principal from stored)
        select %s from known left join (select * from person where tenant = ?) p using (principal)
        where starts_with(principal, ?) and principal > ? and ? in ('', principal)
          and strpos(lower(concat_ws(' ', principal, display_name, email)), lower(?)) > 0
          and (? or principal in (select principal from members) or groups && ?::text[])
          and (? or (disabled_at is null) = ?)
        order by principal limit ?
        """
            .formatted(isSame("s.principal", "l.principal"), COLUMNS),
        PersonTable::read,
        array(wanted.stream().flatMap(Team::listed).toList()),
        tenant,
        tenant,
        tenant,
        Owner.PERSON_PREFIX,
        filter.after().orElse(""),
        spellingOf(connection, tenant, filter.id().orElse("")),
        filter.text().orElse(""),
        filter.teams().isEmpty(),
        array(wanted.stream().flatMap(it -> it.groups().stream()).toList()),
        filter.active().isEmpty(),
        filter.active().orElse(true),
        filter.limit());
  }

  private static Person read(ResultSet row) throws SQLException {
    return new Person(
        row.getString("principal"),
        new Person.Profile(Sql.optionalText(row, "display_name"), Sql.optionalText(row, "email")),
        texts(row, "groups"),
        texts(row, "roles"),
        Sql.optionalInstant(row, "last_sign_in_at"),
        Sql.optionalInstant(row, "disabled_at"),
        Sql.optionalText(row, "disabled_by"));
  }

  /** Reads a column of the type text[], in which null means no values. */
  static Set<String> texts(ResultSet row, String column) throws SQLException {
    Array values = row.getArray(column);
    return values == null ? Set.of() : Set.copyOf(List.of((String[]) values.getArray()));
  }

  /** Returns the values as a parameter of the type text[]. */
  public static Object array(Collection<String> values) {
    return values.stream().sorted().toArray(String[]::new);
  }
}
