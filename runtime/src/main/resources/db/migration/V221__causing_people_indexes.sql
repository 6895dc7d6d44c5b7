drop index concurrently if exists action_by_person;
create index concurrently action_by_person on action
  (tenant, (coalesce(case when end_user is null or caused_by -> 0 ->> 'via' <> 'key' then caused_by -> 0 ->> 'person' end, owner)), tool, at);

drop index concurrently if exists run_view_caused_by_idx;
create index concurrently run_view_caused_by_idx on run_view using gin (caused_by jsonb_path_ops)
  where caused_by is not null;
