-- One row for each replay. The row outlives its content, so that its name never starts a real job.
create table replay (
  tenant     text        not null,
  id         text        not null, -- the id of its first run
  runs       text[]      not null, -- the runs that its caller starts
  sources    text[]      not null, -- the runs and the session whose content the recording holds
  content    bytea,                -- the recording and the options; null once they are erased
  encrypted  boolean     not null,
  created_at timestamptz not null default now(),
  primary key (tenant, id)
);
create index replay_sources on replay using gin (sources);

-- The recorded step that has answered a call of a replay.
create table replay_claim (
  tenant text    not null,
  replay text    not null,
  call   text    not null,
  step   integer not null,
  primary key (tenant, replay, call)
);
