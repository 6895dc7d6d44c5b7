-- The call log, decision 37. A writer is one start of a node, and numbers its entries from 1.
create table call_writer (
  id      bigint      primary key,
  applied bigint      not null, -- the entries up to this number are in the other tables
  seen_at timestamptz not null default now()
) with (fillfactor = 50);

-- The entries of one commit with their new content, encrypted. A row stays until they are applied.
create table call_stage (
  writer    bigint      not null,
  last      bigint      not null, -- the number of the last entry
  staged_at timestamptz not null default now(),
  entries   bytea       not null,
  primary key (writer, last)
) with (toast_tuple_target = 8160, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);
alter table call_stage alter column entries set storage external;

-- The calls in flight, each with its latest entry.
create table call_open (
  tenant     text        not null,
  run        text        not null,
  writer     bigint      not null,
  started_at timestamptz not null,
  caller     text        not null,
  team       text,
  end_user   text,
  target     text        not null,
  entry      bytea       not null,
  primary key (run, tenant)
) with (toast_tuple_target = 8160);

-- The ended calls of one writer, tenant and hour are the journal of the entity 'calls|TENANT|ID'.
create table call_chain (
  id       bigint      generated always as identity primary key,
  writer   bigint      not null,
  tenant   text        not null,
  hour     timestamptz not null,
  last_at  timestamptz not null default now(),
  last_row integer     not null default 0,
  digest   text        not null default '', -- of the last row
  unique (writer, tenant, hour)
) with (fillfactor = 50);

-- Every attempt of a logged call names its chain. The last also has the row of its entry, and a part of the entry's key.
alter table model_call add column log_chain bigint, add column log_row integer, add column log_secret uuid;

-- What lost calls took from the budgets. It is given back if their writer turns out to have recorded more.
create table call_lost (
  writer  bigint not null,
  run     text   not null,
  tenant  text   not null,
  charges text   not null,
  primary key (writer, run)
);
