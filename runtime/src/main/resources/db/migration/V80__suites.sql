-- Suites of recorded work, their evaluations, and the drafts that are evaluated before they are published.
create table suite (
  tenant      text        not null,
  name        text        not null,
  description text        not null,
  checks      json        not null,
  revision    text        not null, -- random, and new after every change of the checks or cases
  salt        bytea       not null, -- the key of the pseudonyms in exports
  updated_at  timestamptz not null default now(),
  primary key (tenant, name)
);

create table suite_case (
  id          text        primary key,
  tenant      text        not null,
  suite       text,                 -- null for the case that holds the key and the sources of a model comparison
  name        text        collate "C" not null,
  status      text        not null check (status in ('ready', 'erased', 'missing')),
  source_kind text        not null,
  source_id   text        not null,
  model_calls integer     not null,
  tool_calls  integer     not null,
  digest      text,                 -- keyed, so that it reveals nothing about the content
  content     bytea,
  created_at  timestamptz not null default now(),
  unique (tenant, suite, name)
);

-- The runs, threads and sessions whose content a case holds. The rows outlive their retention.
create table suite_case_source (
  case_id text not null references suite_case on delete cascade,
  tenant  text not null,
  source  text not null, -- run:ID, thread:ID, thread-name:NAME or session:AGENT/NAME
  labels  jsonb,
  primary key (case_id, source)
);
create index suite_case_source_lookup on suite_case_source (tenant, source);

-- The sources that were erased in the last day, so that a case that is being saved cannot bring one back.
create table suite_erased_source (
  tenant    text        not null,
  source    text        not null,
  erased_at timestamptz not null,
  primary key (tenant, source)
);
create index suite_erased_source_age on suite_erased_source (erased_at);

-- The runs that hold a copy of a case. A row with a due time waits for the erasure of its run.
create table suite_case_copy (
  tenant     text        not null,
  run        text        not null,
  case_id    text        not null,
  created_at timestamptz not null default now(),
  due        timestamptz,
  actor      text,
  reason     text,
  primary key (tenant, run, case_id)
);
create index suite_case_copy_case on suite_case_copy (case_id);
create index suite_case_copy_due on suite_case_copy (due) where due is not null;

create table evaluation (
  id             text        collate "C" primary key,
  tenant         text        not null,
  suite          text,                 -- null for a model comparison
  suite_revision text        not null,
  settings       json        not null,
  status         text        not null check (status in ('running', 'completed', 'cancelled')),
  detail         text,
  driver         text        not null, -- a token of the process that runs the trials
  lease_until    timestamptz not null, -- a running evaluation is interrupted after this time
  started_by     text        not null,
  started_at     timestamptz not null default now(),
  ended_at       timestamptz
);
create index evaluation_newest on evaluation (tenant, suite, started_at);

create table evaluation_trial (
  evaluation  text    collate "C" not null references evaluation on delete cascade,
  number      integer not null,
  case_id     text    not null,
  case_name   text    collate "C" not null,
  repeat      integer not null,
  status      text    not null default 'pending',
  attempt     integer not null default 0,
  detail      text,   -- never holds content of the case
  cost_micros bigint  not null default 0,
  started_at  timestamptz,
  ended_at    timestamptz,
  result      bytea,  -- encrypted with the key of the case
  primary key (evaluation, number)
);
create index evaluation_trial_case on evaluation_trial (case_id);

create table definition_draft (
  tenant       text        not null,
  kind         text        not null check (kind in ('agent', 'crew')),
  name         text        not null,
  definition   json        not null,
  digest       text        not null,
  author       text        not null,
  base_version text,
  updated_at   timestamptz not null,
  primary key (tenant, kind, name)
);

create table required_suite (
  tenant        text             not null,
  kind          text             not null check (kind in ('agent', 'crew')),
  name          text             not null,
  suite         text             not null,
  min_pass_rate double precision not null,
  min_repeats   integer          not null,
  primary key (tenant, kind, name),
  foreign key (tenant, suite) references suite
);
