-- Describes how far the views are behind the journal, as one value that the elected node can poll for all nodes.
-- The planner cannot know that few rows follow the offset, and would scan the whole journal without these settings.
create function view_backlog(max_rows bigint) returns json language plpgsql stable
  set enable_seqscan = off set jit = off set plan_cache_mode = force_custom_plan as $$
begin
  return (select json_build_object(
      'fault', o.fault,
      'rows', (select count(*) from (select 1 from event_journal_live j
        where (j.xid, j.ordering) > (o.xid, o.ordering) order by j.xid, j.ordering limit max_rows) behind),
      'ageMillis', greatest(0, (select extract(epoch from now()) * 1000 - j.write_timestamp
        from event_journal_live j where (j.xid, j.ordering) > (o.xid, o.ordering)
        order by j.xid, j.ordering limit 1))::bigint,
      'unsettled', (select count(*) from run_view
        where jsonb_path_exists(waiting_for, '$[*] ? (@ starts with "outcome ")')))
    from view_offset o where o.name = 'views');
end $$;
