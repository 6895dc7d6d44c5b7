-- Runs whose rows the views skipped, because their key could not be unwrapped.
create table skipped_run (
  persistence_id text   primary key,
  first_row      bigint not null
);

-- A dismissed entry stays pending, so that its run is still suspended if it is started again.
create index affected_run_pending on affected_run (number) where pending;
