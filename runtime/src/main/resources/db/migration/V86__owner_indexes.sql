-- These tables can be large, so their indexes are built without blocking writes. An interrupted build leaves an
-- invalid index, which is why each is dropped first.
drop index concurrently if exists run_view_owner_idx;
create index concurrently run_view_owner_idx on run_view
  (tenant, coalesce(owner, 'administrators'), started_at desc, id desc);

drop index concurrently if exists run_view_team_idx;
create index concurrently run_view_team_idx on run_view
  (tenant, owner_team, started_at desc, id desc) where owner_team is not null;

drop index concurrently if exists run_view_unowned_idx;
create index concurrently run_view_unowned_idx on run_view (tenant) where owner is null;

drop index concurrently if exists session_view_owner_idx;
create index concurrently session_view_owner_idx on session_view
  (tenant, agent, coalesce(owner, 'administrators'), end_user);

drop index concurrently if exists session_view_unowned_idx;
create index concurrently session_view_unowned_idx on session_view (tenant) where owner is null;
