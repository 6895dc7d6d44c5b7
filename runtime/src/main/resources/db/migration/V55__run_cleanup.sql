-- Erased and deleted runs whose content has yet to be removed from other places.
create table run_cleanup (
  tenant text not null,
  run text not null,
  action text not null check (action in ('erase', 'delete')),
  actor text not null,
  reason text not null,
  due timestamptz not null default now(),
  primary key (tenant, run, action)
);
create index run_cleanup_due on run_cleanup (due);

-- A fork reads the conversations and sessions of its source, so they stay while it exists.
create table run_fork (
  tenant text not null,
  source text not null,
  run text not null,
  primary key (tenant, source, run)
);
create index run_fork_of_run on run_fork (tenant, run);

insert into run_fork (tenant, source, run)
select tenant, source, run from (
  select e.tenant, split_part(e.persistence_id, '|', 3) as run,
    substring(encode(j.event_payload, 'escape') from '"fact":"runForked","run":"([^"]+)"') as source
  from audit_entry e
  join event_journal j on (j.persistence_id, j.sequence_number) = (e.persistence_id, e.seq_nr)
  where e.action = 'run.forked') fork
where source is not null
on conflict do nothing;

-- The runs that a stored response is about. It is null in rows of earlier versions.
-- This comes last, because it locks the table until the migration commits.
alter table idempotency add column runs text[];
