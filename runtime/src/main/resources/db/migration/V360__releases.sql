-- The times at which a node started with another release than the one before it. A release can explain a problem.
create table release_change (
  at timestamptz primary key default clock_timestamp(),
  version text not null,
  previous_version text
);
