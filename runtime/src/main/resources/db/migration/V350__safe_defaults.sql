alter table resource
  add column vouched_by text[], -- of a tool: the roles of the administrator or lead who saved its call
  add column adopted_by json,   -- of a workflow version: the caller who has taken its author's place
  add column adopted_at timestamptz;

-- With the safe defaults, the cached catalog knows who is offboarded, and open approvals drop their votes.
create function count_offboarding() returns trigger language plpgsql as $$
begin
  if (select body ->> 'defaults' is not null from resource
      where tenant = new.tenant and kind = 'access-settings' order by ordinal desc limit 1)
  then
    insert into catalog_version (tenant, version) values (new.tenant, 1)
      on conflict (tenant) do update set version = catalog_version.version + 1;
    insert into approval_sweep (tenant, delay, due)
    select new.tenant, delay, now() + delay from unnest(array[interval '0', interval '15 seconds']) delay
    on conflict (tenant, delay) do update set due = excluded.due, after_run = '';
  end if;
  return null;
end $$;

-- It is deferred so that its locks are the last that a transaction takes.
create constraint trigger person_offboarding after update of disabled_at on person initially deferred
  for each row when (old.disabled_at is distinct from new.disabled_at) execute function count_offboarding();
