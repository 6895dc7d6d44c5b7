package io.signalbox.runtime.view;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds tenants whose home is another cluster but that still have active runs or schedules in this
 * database, which would continue here.
 */
public final class Strays {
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

  private static final String AT_WORK =
      """
      select exists (select 1 from schedule where tenant = ?)
          or exists (select 1 from run_view where tenant = ? and ended_at is null)
      """;

  private Strays() {}

  /**
   * Returns the tenants ordered by name. Only tenants with another home cluster are checked for
   * work.
   */
  public static List<String> in(Connection connection, Predicate<String> elsewhere)
      throws SQLException {
    List<String> strays = new ArrayList<>();
    for (String tenant :
        Rows.all(connection, TENANTS, _ -> {}, row -> row.getString(1)).stream()
            .filter(elsewhere)
            .toList()) {
      Rows.each(
          connection,
          AT_WORK,
          statement -> {
            statement.setString(1, tenant);
            statement.setString(2, tenant);
          },
          row -> {
            if (row.getBoolean(1)) {
              strays.add(tenant);
            }
          });
    }
    return strays;
  }
}
