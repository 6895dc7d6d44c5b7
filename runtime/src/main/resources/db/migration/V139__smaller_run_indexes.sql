-- New rows arrive at the front of a descending index, which leaves its pages half empty. These indexes ascend and
-- omit the id, so they take a third of the space. A list reads them backwards and sorts only runs of the same instant.
-- An interrupted build leaves an invalid index, which is why each is dropped first.
drop index concurrently if exists run_view_by_time;
create index concurrently run_view_by_time on run_view (tenant, started_at);
drop index concurrently if exists run_view_newest_idx;

drop index concurrently if exists run_view_by_status;
create index concurrently run_view_by_status on run_view (tenant, status, started_at);
drop index concurrently if exists run_view_status_idx;

drop index concurrently if exists run_view_by_workflow;
create index concurrently run_view_by_workflow on run_view (tenant, namespace, workflow, started_at);
drop index concurrently if exists run_view_workflow_idx;

drop index concurrently if exists run_view_by_owner;
create index concurrently run_view_by_owner on run_view (tenant, coalesce(owner, 'administrators'), started_at);
drop index concurrently if exists run_view_owner_idx;

drop index concurrently if exists run_view_by_team;
create index concurrently run_view_by_team on run_view (tenant, owner_team, started_at) where owner_team is not null;
drop index concurrently if exists run_view_team_idx;
