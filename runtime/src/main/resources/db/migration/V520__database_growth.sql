-- The database's size, once an hour for the last day.
create table database_size (
  hour     timestamptz primary key,
  taken_at timestamptz not null,
  bytes    bigint not null
);

-- The row exists while an operator has chosen a retention time for what the settings keep forever.
create table gateway_retention (
  singleton boolean primary key default true check (singleton),
  keep_ms   bigint not null check (keep_ms > 0)
);
