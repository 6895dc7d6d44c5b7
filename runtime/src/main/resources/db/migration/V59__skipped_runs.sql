-- Runs whose rows the views skipped, because their key could not be unwrapped.
create table skipped_run (
  persistence_id text   primary key,
  first_row      bigint not null
);
