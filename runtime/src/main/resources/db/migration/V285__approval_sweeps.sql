-- After a change of the rules, the runs with open approvals are woken in the order of their ids, so
-- that each revises its requests. The second pass finds the requests that the view did not have yet.
create table approval_sweep (
  tenant    text        not null,
  delay     interval    not null,
  due       timestamptz not null,
  after_run text        not null default '',
  primary key (tenant, delay)
);

create function start_approval_sweep() returns trigger language plpgsql as $$
begin
  -- No request relies on a tool that is defined for the first time.
  if new.kind <> 'tool' or exists (
    select from resource r where r.tenant = new.tenant and r.kind = 'tool'
      and r.namespace = new.namespace and r.name = new.name and r.ordinal < new.ordinal)
  then
    insert into approval_sweep (tenant, delay, due)
    select new.tenant, delay, now() + delay from unnest(array[interval '0', interval '15 seconds']) delay
    on conflict (tenant, delay) do update set due = excluded.due, after_run = '';
  end if;
  return null;
end $$;

-- It fires at the commit, so that its locks are the last that a change takes.
create constraint trigger resource_starts_approval_sweep after insert or update of deleted_at on resource
  initially deferred for each row when (new.kind in ('tool', 'policy', 'guardrail', 'taint-rule', 'team'))
  execute function start_approval_sweep();

insert into approval_sweep (tenant, delay, due)
select distinct tenant, interval '0', now() from approval_view where status = 'open';
