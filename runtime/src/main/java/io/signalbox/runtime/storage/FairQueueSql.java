package io.signalbox.runtime.storage;

/**
 * Builds SQL that takes due rows from a table round-robin by tenant, so that no tenant waits behind
 * another's backlog.
 */
public final class FairQueueSql {
  private FairQueueSql() {}

  /**
   * Returns the start of a statement that defines {@code due} as the rows whose {@code next_try}
   * has passed. These rows are locked, and rows that others have locked are skipped. Both
   * parameters are the maximum number of rows. The query steps through the tenants with an index on
   * {@code (tenant, next_try)}.
   *
   * @param condition the condition of that index
   */
  public static String due(String table, String condition) {
    return """
    with recursive owner (name) as (
      select min(tenant) from %1$s where %2$s
      union all
      select (select min(tenant) from %1$s where %2$s and tenant > name)
        from owner where name is not null),
    due as (
      select first.* from owner cross join lateral (
          select * from %1$s where %2$s and tenant = name
           order by next_try limit ? for update skip locked) first
       order by row_number() over (partition by tenant order by next_try), next_try limit ?)
    """
        .formatted(table, condition + " and next_try <= now()");
  }
}
