-- The latest repair of each problem. It outlives a problem that its success removes, and holds no content.
create table repair (
  id         text        primary key,
  problem    text        not null unique,
  request    jsonb       not null,
  started_at timestamptz not null default now(),
  ended_at   timestamptz,
  detail     text,                              -- why it stopped; null if it completed
  due_at     timestamptz not null default now() -- when a node may work on it, or delete it after its end
);
create index repair_due on repair (due_at);

create table repair_run (
  repair   text    not null references repair on delete cascade,
  run      text    not null,
  position integer not null,
  state    text    not null default 'pending',
  since    timestamptz,
  fault    jsonb,  -- the fault that is retried, written before the retry is sent
  detail   text,
  primary key (repair, run)
);
create index repair_run_next on repair_run (repair, state, position);
