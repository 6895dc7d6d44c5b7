-- Problems replace run_failure, which stays because nodes of release 0.5 still write it.
-- Subjects and targets have the form KIND:NAME. The team is empty for work that no team pays for.

-- A queue of ended calls. The statements that record calls and runs append to it, and the problem monitor empties it.
create table call_sample (
  queued_at   timestamptz not null default now(),
  at          timestamptz not null,
  cost_micros bigint,
  millis      bigint  not null,
  failed      boolean not null,
  audited     boolean not null default false, -- the audit log may name a refused local tool call
  tenant      text    not null,
  run         text,
  namespace   text    not null,
  owner       text    not null,
  team        text    not null,
  subject     text    not null,
  target      text,   -- empty: a whole turn or run; null: no call, but a reason to check the run
  model       text    -- the model that was asked in this attempt
) with (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000, vacuum_truncate = false);
alter table call_sample replica identity full;
create index call_sample_queued on call_sample (queued_at);

-- The calls of a few seconds, which are later merged into five minutes. Time and cost are those of the successes.
create table call_total (
  at          timestamptz not null, -- the end of the last call
  calls       bigint  not null,
  failures    bigint  not null,
  millis      numeric not null,
  cost_micros numeric,
  merged      boolean not null default false,
  tenant      text    not null,
  team        text    not null,
  subject     text    not null,
  target      text    not null,
  provider    text    not null,
  namespace   text    not null,
  owner       text    not null,
  samples     jsonb   not null -- some of the successes, newest first
);
alter table call_total replica identity full;
create index call_total_series on call_total (tenant, team, subject, target, at);
create index call_total_recent on call_total (tenant, at);
create index call_total_age on call_total (merged, at);

-- The runs whose failures are still to be examined.
create table problem_check (
  tenant text not null,
  run    text not null,
  due    timestamptz not null,
  primary key (tenant, run)
);
create index problem_check_due on problem_check (due);

create table problem (
  id           text primary key, -- a digest of the fingerprint
  tenant       text not null,
  team         text not null,
  subject      text not null,
  target       text not null,
  kind         text not null,
  code         text not null,
  rule         text,
  state        text not null default 'watching',
  last_at      timestamptz not null,
  opened_at    timestamptz,
  confirmed_at timestamptz,      -- when its occurrences last exceeded the noise
  resolved_at  timestamptz not null default 'epoch',
  openings     integer not null default 0,
  evidence     jsonb             -- the onset and the suspect changes
);
create index problem_subject on problem (tenant, team, subject);
create index problem_open on problem (confirmed_at) where state = 'open';

-- One affected run. It holds no content, and is deleted with its run or its logged call.
create table problem_occurrence (
  problem     text not null references problem on delete cascade,
  tenant      text not null,
  run         text not null,
  at          timestamptz not null,
  task        text not null,
  calls       integer not null,
  used        text[] not null, -- the resources that the failed call depended on
  namespace   text not null,
  owner       text not null,
  owner_team  text,
  end_user    text,
  viewed_run  text,
  logged_call text,
  primary key (problem, run),
  foreign key (tenant, viewed_run) references run_view (tenant, id) on delete cascade,
  foreign key (logged_call, tenant) references model_call (id, tenant) on delete cascade
);
create index problem_occurrence_time on problem_occurrence (problem, at);
create index problem_occurrence_run on problem_occurrence (run, tenant);
create index problem_occurrence_viewed on problem_occurrence (viewed_run) where viewed_run is not null;
create index problem_occurrence_logged on problem_occurrence (logged_call) where logged_call is not null;

-- The number of occurrences by owner, so that the list never reads them.
create table problem_share (
  problem   text   not null references problem on delete cascade,
  namespace text   not null,
  owner     text   not null,
  runs      bigint not null,
  primary key (problem, namespace, owner)
);

create function count_occurrences() returns trigger language plpgsql as $$
begin
  insert into problem_share as s
  select c.problem, c.namespace, c.owner, case tg_op when 'INSERT' then count(*) else -count(*) end
  from changed c join problem p on p.id = c.problem group by 1, 2, 3 order by 1, 2, 3
  on conflict (problem, namespace, owner) do update set runs = s.runs + excluded.runs;
  return null;
end $$;
create trigger occurrences_added after insert on problem_occurrence
  referencing new table as changed for each statement execute function count_occurrences();
create trigger occurrences_removed after delete on problem_occurrence
  referencing old table as changed for each statement execute function count_occurrences();

-- The runs that can have occurrences, for lookups by id.
create view examined_run as
select tenant, id, namespace, workflow, owner, owner_team, end_user, false as is_logged, cast(null as text) as logged_call
from run_view v
where labels ->> 'signalbox.replay' is null and not exists (select from audit_entry e
  where e.persistence_id = 'run|' || v.tenant || '|' || v.id and e.action = 'run.erased' offset 0)
union all
select tenant || '', run, 'signalbox', 'ask-model', caller,
  coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)')), end_user, true, id
from model_call where log_secret is not null;

-- The people of a team are one subject, so that an outage is not announced once for each of them.
create function call_subject(agent text, namespace text, workflow text, owner text, team text) returns text
immutable language sql as $$
  select coalesce(case
    when agent <> '' then 'agent:' || agent
    when namespace = 'crews' then 'crew:' || workflow
    when namespace <> 'signalbox' then 'workflow:' || namespace || '/' || workflow
    when starts_with(owner, 'user:') and team <> '' then 'team:' || team
    else 'key:' || owner end, '')
$$;

-- Returns whether the route then preferred another model. An open circuit leaves no failed attempt that would show it.
create function is_fallback(of_tenant text, route text, model text, at timestamptz) returns boolean
stable language plpgsql as $$
begin
  return coalesce((
    select min((m ->> 'order')::int) filter (where m ->> 'model' = model)
      > min((m ->> 'order')::int) filter (where m ->> 'when' is null and m ->> 'maxInFlight' is null)
    from json_array_elements((
      select body -> 'models' from resource
      where (tenant, kind, namespace, name) = (of_tenant, 'model-route', '', route) and created_at <= at
      order by ordinal desc limit 1)) m), false);
exception when data_exception then
  return false; -- One unreadable route must not stop the monitor.
end $$;

-- MCP servers have no versions in the table resource, so their edits are kept here.
create table mcp_server_edit (
  tenant           text not null,
  name             text not null,
  at               timestamptz not null default clock_timestamp(),
  version          text not null,
  previous_version text not null,
  body             json not null,
  previous_body    json not null,
  primary key (tenant, name, at),
  foreign key (tenant, name) references mcp_server on delete cascade
);

create function keep_mcp_server_edit() returns trigger language plpgsql as $$
begin
  delete from mcp_server_edit where (tenant, name) = (new.tenant, new.name) and at < now() - interval '30 days';
  insert into mcp_server_edit (tenant, name, version, previous_version, body, previous_body)
  values (new.tenant, new.name, right(new.digest, 8), right(old.digest, 8), new.body, old.body);
  return null;
end $$;
create trigger mcp_server_edited after update on mcp_server
  for each row when (old.digest <> new.digest) execute function keep_mcp_server_edit();

-- Every creation, edit and deletion of a resource. A crew appears as its author wrote it.
create view resource_change as
with named as not materialized (
  select r.*, case when namespace = 'crews' then 'crew' else kind end as shown_kind,
    case when namespace in ('', 'crews') then name else namespace || '/' || name end as shown_name,
    coalesce(case when namespace = 'crews' then body #> '{document,metadata,crew}' end, body) as shown_body
  from resource r)
select c.tenant, c.shown_kind as kind, c.shown_name as name, c.created_at as at, c.version,
  p.version as previous_version, c.shown_body as body, p.shown_body as previous_body
from named c left join lateral (
  select version, shown_body from named p
  where (p.tenant, p.kind, p.namespace, p.name) = (c.tenant, c.kind, c.namespace, c.name) and p.ordinal < c.ordinal
  order by p.ordinal desc limit 1) p on true
union all
select tenant, kind, name, deleted_at, null, version, null, body from resource c
where deleted_at is not null and kind <> 'workflow' and not exists (
  select from resource n where (n.tenant, n.kind, n.namespace, n.name) = (c.tenant, c.kind, c.namespace, c.name)
    and n.ordinal > c.ordinal and n.created_at <= c.deleted_at)
union all
select tenant, 'mcp-server', name, at, version, previous_version, body, previous_body from mcp_server_edit;

alter table notification drop constraint notification_what_check;
alter table notification add constraint notification_what_check
  check (what in ('asked', 'escalated', 'settled', 'budget', 'connection', 'problem')) not valid;
