package io.signalbox.runtime.access;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Answers what the provisioned users and groups say about a principal. The extension {@code scim}
 * writes them. Sign-ins obey them even on a node without it.
 */
public final class ScimTable {

  private ScimTable() {}

  /** Orders the transaction with the tenant's other changes of provisioned people. */
  public static void lock(Connection connection, String tenant, boolean shared)
      throws SQLException {
    String function = shared ? "pg_advisory_xact_lock_shared" : "pg_advisory_xact_lock";
    Sql.execute(connection, "select " + function + "(hashtextextended(?, 0))", "scim|" + tenant);
  }

  /** Returns these principals, in any case, as far as they have a record or a key. */
  public static List<String> known(
      Connection connection, String tenant, Collection<String> principals) throws SQLException {
    Object names = lowerCase(principals);
    String sql =
        """
        select principal from person where tenant = ? and lower(principal) = any(?) union
        select principal from api_key where tenant = ? and lower(principal) = any(?) and revoked_at is null
        """;
    return Sql.query(
        connection, sql, row -> row.getString("principal"), tenant, names, tenant, names);
  }

  /** Returns whether an active user stands for the principal, or nothing if no user does. */
  public static Optional<Boolean> isActive(Connection connection, String tenant, String principal)
      throws SQLException {
    String sql =
        "select active from scim_resource where principals @> ?::text[] and tenant = ? order by active desc";
    return Sql.first(
        connection, sql, row -> row.getBoolean("active"), lowerCase(List.of(principal)), tenant);
  }

  /**
   * Returns a person's groups: those that SCIM lists, and the claimed ones from which it has not
   * removed the person. SCIM lists only direct members, whereas tokens also list the groups around
   * them. A removal overrules the tokens of one more hour, because an issuer can lag.
   */
  public static Set<String> groupsOf(
      Connection connection,
      String tenant,
      String principal,
      Set<String> claimed,
      Instant claimedAt)
      throws SQLException {
    record Group(Set<String> names, boolean isMember) {}
    Object names = PersonTable.array(claimed);
    String sql =
        """
            with users as (select id from scim_resource where principals @> ?::text[] and tenant = ?)
            select array_remove(array[name, external_id], null) as names, true as is_member
            from scim_resource where id in (select group_id from scim_member where user_id in (select id from users))
            union all
            select array_remove(array[name, '/' || name, external_id], null), false from scim_resource g
            where tenant = ? and kind = 'GROUP' and (name = any(?) or external_id = any(?)) and exists (
              select from scim_removal where user_id in (select id from users)
                and group_id = g.id and removed_at + interval '1 hour' >= ?)
            """;
    Sql.RowMapper<Group> mapper =
        row -> new Group(PersonTable.texts(row, "names"), row.getBoolean("is_member"));
    var principals = lowerCase(List.of(principal));
    List<Group> groups =
        Sql.query(connection, sql, mapper, principals, tenant, tenant, names, names, claimedAt);
    Set<String> confirmed = new HashSet<>();
    groups.stream().filter(Group::isMember).forEach(it -> confirmed.addAll(it.names()));
    Set<String> result = new HashSet<>(claimed);
    groups.stream()
        .filter(it -> it.names().stream().noneMatch(confirmed::contains))
        .forEach(it -> result.removeAll(it.names()));
    result.addAll(confirmed);
    return result;
  }

  /** Returns the principals as a parameter for the column {@code principals}. */
  public static Object lowerCase(Collection<String> principals) {
    return PersonTable.array(principals.stream().map(it -> it.toLowerCase(Locale.ROOT)).toList());
  }
}
