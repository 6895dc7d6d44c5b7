-- Runs whose model calls are still to be removed.
create table model_cleanup (
  tenant text        not null,
  run    text        not null,
  reason text        not null check (reason in ('erased', 'deleted', 'unstarted')),
  due    timestamptz not null default now(),
  primary key (tenant, run, reason)
);
create index model_cleanup_due on model_cleanup (due);

-- Requests up to this time have been checked for a run that never started. Whoever holds the row's lock is checking.
create table model_sweep (checked_until timestamptz primary key);
insert into model_sweep values ('-infinity');

-- The usage of calls that have left the call log, by thread. Together with model_call it gives the totals of each thread.
create table model_thread_usage (
  like model_usage,
  thread uuid,
  primary key (tenant, day, dimensions)
);
alter table model_thread_usage drop column shard;
