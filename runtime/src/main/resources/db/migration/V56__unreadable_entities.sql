-- Runs, sessions, conversations and quotas whose journal or snapshot could not be read or applied.
create table unreadable_entity (
  persistence_id text primary key,
  tenant text not null,
  reason text not null,
  found_at timestamptz not null default now()
);
