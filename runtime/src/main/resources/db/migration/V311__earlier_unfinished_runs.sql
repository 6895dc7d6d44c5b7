-- An upgrade must not revive the runs of resolved problems. It cannot tell whether a parent has made up for a child.
update problem_occurrence o set dismissed_at = p.resolved_at, is_finished = v.labels ->> 'parent' is not null
from problem p, run_view v
where p.id = o.problem and (v.tenant, v.id) = (o.tenant, o.viewed_run) and o.namespace <> 'signalbox'
  and v.status not in ('completed', 'cancelled') and (o.at <= p.resolved_at or v.labels ->> 'parent' is not null);
