-- A queue of requests that were refused before they had a run or a logged call. The problem monitor empties it.
create table refused_request (
  id      text primary key default 'refused|' || gen_random_uuid(), -- no run can have such an id
  tenant  text not null,
  at      timestamptz not null,
  owner   text not null,
  team    text not null,
  subject text not null,
  target  text not null,
  code    text not null,
  used    text[] not null
);

create or replace view examined_run as
select tenant, id, namespace, workflow, owner, owner_team, end_user, false as is_logged, cast(null as text) as logged_call
from run_view v
where labels ->> 'signalbox.replay' is null and not exists (select from audit_entry e
  where e.persistence_id = 'run|' || v.tenant || '|' || v.id and e.action = 'run.erased' offset 0)
union all
select tenant || '', run, 'signalbox', 'ask-model', caller,
  coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)')), end_user, true, id
from model_call where log_secret is not null
union all
select tenant, id, 'signalbox', '', owner, nullif(team, ''), null, true, null from refused_request;

-- Nodes of release 0.5 cannot read a problem's notice, so it may have to wait for the end of an upgrade.
alter table problem add column notice_due boolean not null default false;
