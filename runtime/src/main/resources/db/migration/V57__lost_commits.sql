-- Runs that lost journal rows, because a server that lacked them became the primary.
create table affected_run (
  id            text        primary key,
  number        bigint      generated always as identity,
  tenant        text        not null,
  run           text        not null,
  -- 'lost-commits', or 'gap' if an earlier version wrote behind the lost rows
  cause         text        not null,
  found_at      timestamptz not null default now(),
  stored_rows   bigint      not null,
  lost_rows     bigint      not null,
  -- the first history number that the lost rows did not use
  next_seq      bigint      not null default 0,
  calls         jsonb       not null default '[]',
  -- false if the node no longer remembered all lost rows
  complete      boolean     not null,
  -- true until the run has journalled its suspension or was found to have ended
  pending       boolean     not null,
  suspended_row bigint,
  closed_at     timestamptz,
  -- when a node should write the audit entry; null once it is written
  audit_at      timestamptz default now()
);
create index affected_run_of_tenant on affected_run (tenant, number);
create index affected_run_of_run on affected_run (tenant, run);
create index affected_run_open on affected_run (number) where closed_at is null;
create index affected_run_unaudited on affected_run (audit_at) where audit_at is not null;

-- Each node proves that it can write by updating its row. The row names the server with which the node has
-- compared its recent writes.
create table database_probe (
  node   text        primary key,
  server text        not null,
  at     timestamptz not null default now()
);

-- A snapshot that is written after a failover must not include rows that the new primary lacks.
create function refuse_snapshot_ahead() returns trigger language plpgsql set search_path from current as $$
begin
  if not exists (select 1 from event_journal_live j
                 where j.persistence_id = new.persistence_id and j.sequence_number >= new.sequence_number) then
    raise 'The snapshot of % at row % is ahead of its journal.', new.persistence_id, new.sequence_number;
  end if;
  return new;
end $$;
create trigger snapshot_not_ahead before insert on snapshot for each row execute function refuse_snapshot_ahead();
