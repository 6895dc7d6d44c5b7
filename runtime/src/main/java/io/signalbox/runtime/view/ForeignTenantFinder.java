package io.signalbox.runtime.view;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds tenants whose home is another cluster but that still have active runs or schedules in this
 * database, which would continue here.
 */
public final class ForeignTenantFinder {
  /** Steps from tenant to tenant through the index, regardless of how many runs each has. */
  private static final String TENANTS =
      """
      with recursive t (tenant) as (
        select min(tenant) from run_view
        union all
        select (select min(r.tenant) from run_view r where r.tenant > t.tenant)
          from t where t.tenant is not null)
      select tenant from t where tenant is not null
      union select tenant from schedule order by tenant
      """;

  private static final String HAS_ACTIVE_WORK =
      """
      select exists (select 1 from schedule where tenant = ?)
          or exists (select 1 from run_view where tenant = ? and ended_at is null) as active
      """;

  private ForeignTenantFinder() {}

  /**
   * Returns the tenants ordered by name. Only tenants with another home cluster are checked for
   * work.
   */
  public static List<String> find(Connection connection, Predicate<String> isHomedElsewhere)
      throws SQLException {
    List<String> foreignTenants = new ArrayList<>();
    List<String> tenants = Sql.query(connection, TENANTS, row -> row.getString("tenant"));
    for (String tenant : tenants.stream().filter(isHomedElsewhere).toList()) {
      if (Sql.single(
          connection, HAS_ACTIVE_WORK, row -> row.getBoolean("active"), tenant, tenant)) {
        foreignTenants.add(tenant);
      }
    }
    return foreignTenants;
  }
}
