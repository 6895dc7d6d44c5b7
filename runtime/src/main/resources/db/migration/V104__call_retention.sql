-- How long a tenant keeps its model calls. A tenant without a row has not chosen.
create table call_retention (
  tenant  text primary key,
  keep_ms bigint check (keep_ms > 0) -- null: forever
);
