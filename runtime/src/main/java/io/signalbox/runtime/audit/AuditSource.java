package io.signalbox.runtime.audit;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A relation with the columns of {@code audit_entry}. The two entries of a logged call's start are
 * not stored, but follow from its row in the call log.
 */
enum AuditSource {
  STORED("audit_entry"),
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
