package io.signalbox.runtime.catalog;

import io.signalbox.protocol.access.AccessSettings;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.SafeDefaults;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a tenant's roles from all their stored versions, because a role that was emptied or deleted
 * still restricts its holders. An unreadable role grants nothing, and unreadable settings switch
 * the safe defaults on. The teams are read in the same way.
 */
final class RoleHistoryReader {
  static TenantRoles read(Connection connection, String tenant) throws SQLException {
    List<TenantRoles.Version> history = new ArrayList<>();
    Set<String> unreadable = new HashSet<>();
    List<Teams.Version> teams = new ArrayList<>();
    AccessSettings settings = AccessSettings.INITIAL;
    String sql =
        "select kind, name, body, deleted_at is not null as deleted from resource"
            + " where tenant = ? and kind in ('role', 'team', ?) order by ordinal";
    try (ResultSet rows = Sql.open(connection, Sql.ALL_ROWS, sql, tenant, AccessSettings.KIND)) {
      while (rows.next()) {
        String name = rows.getString("name");
        if (rows.getString("kind").equals(AccessSettings.KIND)) {
          settings =
              parse(tenant, rows, AccessSettings.class)
                  .orElse(
                      new AccessSettings(false, true, Optional.of(AccessSettings.SAFE_DEFAULTS)));
        } else if (rows.getString("kind").equals(Team.KIND)) {
          boolean deleted = rows.getBoolean("deleted");
          parse(tenant, rows, Team.class)
              .ifPresent(it -> teams.add(new Teams.Version(it, deleted)));
        } else {
          Optional<Role> role = parse(tenant, rows, Role.class);
          if (role.isEmpty()) {
            unreadable.add(name);
          }
          Role readable = role.orElseGet(() -> new Role(name, "", Set.of(), List.of()));
          history.add(new TenantRoles.Version(readable, rows.getBoolean("deleted")));
        }
      }
    }
    TenantRoles roles = TenantRoles.of(history, settings.memberDefault());
    unreadable.addAll(roles.exclusive());
    var allTeams =
        new Teams(teams, readGroups(connection, tenant, teams), settings.effective().separated());
    Optional<SafeDefaults> safeDefaults =
        settings.defaults().isPresent()
            ? Optional.of(SafeDefaultsTable.read(connection, tenant))
            : Optional.empty();
    return new TenantRoles(
        roles.roles(), unreadable, roles.restricted(), settings, allTeams, safeDefaults);
  }

  private static List<Teams.Groups> readGroups(
      Connection connection, String tenant, List<Teams.Version> teams) throws SQLException {
    List<String> groups =
        teams.stream().flatMap(it -> it.team().groups().stream()).distinct().toList();
    var members =
        teams.stream().flatMap(it -> it.team().listed()).map(it -> it.toLowerCase(Locale.ROOT));
    List<String> listed = members.distinct().toList();
    String sql =
        "select principal, groups, former_groups from person where tenant = ? and (former_groups && ?::text[] or lower(principal) = any (?))";
    Sql.RowMapper<Teams.Groups> mapper =
        row ->
            new Teams.Groups(
                row.getString("principal"),
                Set.copyOf(Sql.texts(row, "groups")),
                Set.copyOf(Sql.texts(row, "former_groups")));
    return Sql.query(connection, sql, mapper, tenant, groups, listed);
  }

  private static <T> Optional<T> parse(String tenant, ResultSet row, Class<T> type)
      throws SQLException {
    String id = String.join("|", tenant, row.getString("kind"), row.getString("name"));
    return UnreadableRows.read("resource", id, () -> Sql.json(row, "body", type));
  }
}
