package io.signalbox.runtime.audit;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A relation with the columns of {@code audit_entry}. The two entries of a logged call's start are
 * not stored, but follow from its row in the call log. The entry of a deletion follows from its
 * journal row once nothing else is left.
 */
enum AuditSource {
  STORED("audit_entry"),
  // A tombstone means that a session was deleted again, which removes the earlier entry.
  DELETIONS(
      """
      (select persistence_id, seq_nr, 0 as place, tenant, at, '' as about, actor, 'done' as result, '' as rule,
        case when starts_with(persistence_id, 'run|') then 'run.deleted'
          else split_part(persistence_id, '|', 1) || '.erased' end as action,
        regexp_replace(persistence_id, '^run[|][^|]*[|]', '') as target
      from deletion_record d
      where coalesce((select false from tombstone t where t.persistence_id = d.persistence_id), true))
      """),
  LOGGED_STARTS(ofLoggedCalls(0, "run.start", "namespace || '/' || workflow")),
  LOGGED_CALLS(ofLoggedCalls(2, "model.call", "target"));

  /** The entries of all sources, in no order. */
  static final String ALL =
      Stream.of(values())
          .map(it -> "select " + AuditSearch.COLUMNS + " from " + it.relation + " e")
          .collect(Collectors.joining(" union all ", "(", ")"));

  private final String relation;

  AuditSource(String relation) {
    this.relation = relation;
  }

  String relation() {
    return relation;
  }

  private static String ofLoggedCalls(int place, String action, String target) {
    return """
        (select 'run|' || tenant || '|' || id as persistence_id, cast(1 as bigint) as seq_nr, %d as place,
          tenant, started_at as at, id as about, owner as actor, '%s' as action, %s as target,
          'done' as result, '' as rule from logged_run)
        """
        .formatted(place, action, target);
  }
}
