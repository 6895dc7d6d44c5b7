-- A caller's lists are read in order from one index for its own rows, and from two for each of its teams.
-- The expression for the team must stay the same as the one in CallOwnerColumns.
drop index concurrently if exists model_call_people;
create index concurrently model_call_people
  on model_call (team, started_at) where team is not null;
drop index concurrently if exists model_call_services;
create index concurrently model_call_services
  on model_call ((coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)'))), started_at)
  where not starts_with(caller, 'user:');
drop index concurrently if exists model_call_end_user;
create index concurrently model_call_end_user
  on model_call (end_user, started_at) where end_user is not null;
drop index concurrently if exists model_thread_people;
create index concurrently model_thread_people
  on model_thread (team, created_at) where team is not null;
drop index concurrently if exists model_thread_services;
create index concurrently model_thread_services
  on model_thread ((coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)'))), created_at)
  where not starts_with(caller, 'user:');
drop index concurrently if exists model_thread_end_user;
create index concurrently model_thread_end_user
  on model_thread (end_user, created_at) where end_user is not null;
drop index concurrently if exists model_thread_caller;
create index concurrently model_thread_caller
  on model_thread (caller, created_at);
drop index concurrently if exists model_usage_caller;
create index concurrently model_usage_caller
  on model_usage (caller, day);
drop index concurrently if exists model_usage_team;
create index concurrently model_usage_team
  on model_usage ((coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)'))), day);
