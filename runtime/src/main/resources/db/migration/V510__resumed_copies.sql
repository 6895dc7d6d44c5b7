-- A resumed copy keeps its row, so release 0.7 would take it for a frozen one and never for a released one.
alter table database_copy add column resumed_at timestamptz, add column trusts_keys boolean not null default false;

-- A copy of a copy is frozen again, and the work that its original has begun is in doubt too.
create function replace_database_copy() returns trigger language plpgsql as $$
begin
  delete from database_copy;
  return new;
end
$$;
create trigger copy_replaces_copy before insert on database_copy
  for each row execute function replace_database_copy();

-- Runs learn of a resumption or a release from a sweep, which is repeated for nodes that notice it late.
create function sweep_after_copy() returns trigger language plpgsql as $$
begin
  insert into freeze_sweep (tenant, delay, due)
  select tenant, delay, now() + delay
  from (select tenant from catalog_version union select tenant from run_view where not hidden and ended_at is null) t,
    unnest(array[interval '0', interval '2 seconds', interval '15 seconds']) delay
  on conflict (tenant, delay) do update set due = excluded.due, after_run = '';
  return null;
end
$$;
create trigger copy_starts_freeze_sweep after update or delete on database_copy
  for each row execute function sweep_after_copy();
