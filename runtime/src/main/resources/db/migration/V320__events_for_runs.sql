-- A run's events count from its trigger, reach it in order, and are kept while it may want them; decision 9.
alter table inbox
  -- An unfinished run that might listen for the event, which has outlasted the deduplication window for that reason.
  add column held_for    text,
  -- The sweeper looks at the event again one deduplication window after this time.
  add column reviewed_at timestamptz,
  -- The run that emitted the event, or '' for none. Earlier releases leave the '?'.
  add column emitted_by  text not null default '?';

alter table gathered add column emitted_by text not null default '?';

alter table delivery
  -- The task's queue was full, so the run's other tasks do not wait for this delivery.
  add column is_postponed boolean not null default false,
  -- The time of the trigger of a start that was resent. Other starts are queued at that time.
  add column published_at timestamptz;

alter table dead_letter
  add column inbox_ordinal bigint,
  add column published_at  timestamptz,
  add column emitted_by    text not null default '?';

-- The routing keys for which an unfinished run has listened. They tell which expired events concern it.
create table listened_key (
  tenant     text not null,
  run        text not null,
  type       text not null,
  key        text not null,
  extractors text[] not null,
  checked_at timestamptz not null default now(),
  primary key (tenant, run, type, key)
);
create index listened_key_lookup on listened_key (tenant, key);
create index listened_key_age on listened_key (checked_at);
insert into listened_key (tenant, run, type, key, extractors)
select tenant, run, type, key, extractors from subscription where key <> '' on conflict do nothing;
