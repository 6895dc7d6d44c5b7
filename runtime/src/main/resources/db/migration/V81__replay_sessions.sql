-- Other statements queue behind this lock, so it is awaited only briefly, and requested again.
set local lock_timeout = '2s';
do $$
begin
  for try in 1..30 loop
    begin
      lock table session_view in access exclusive mode;
      return;
    exception when lock_not_available then
      perform pg_sleep(1);
    end;
  end loop;
  raise 'A long transaction is using session_view. Find it in pg_stat_activity, end it, and start this node again.';
end $$;

-- The replay to which a session belongs. It is null or empty for a real session.
alter table session_view add column replay text;
