-- The transactions of the last journal row that the views have read, and of the newest one. They
-- show how far the views are behind without any machine's clock.
create or replace function view_positions() returns jsonb language plpgsql stable
  set enable_seqscan = off set enable_sort = off set jit = off
  set plan_cache_mode = force_generic_plan as $$
begin
  return (select jsonb_build_object(
      'read', o.xid::text::bigint,
      'written', (select j.xid from event_journal_live j order by j.xid desc limit 1)::text::bigint)
    from view_offset o where o.name = 'views');
end $$;
