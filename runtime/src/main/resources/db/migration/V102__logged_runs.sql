-- A logged call is listed and audited as a run. Its last attempt has the columns for that.
alter table model_call
  add column run_started_at timestamptz,
  add column run_ended_at   timestamptz,
  add column run_status     text,
  add column run_target     text,    -- null: the requested model
  add column run_audited    boolean; -- true: its end has rows in audit_entry, with the row number 2

-- The branches have no conditions, because only then are they merged in the order of their indexes.
create view logged_call as
select * from (
  select tenant, run as id, run_started_at as started_at, run_ended_at as ended_at, run_status as status,
    caller, team, end_user, coalesce(run_target, requested_model) as target, error_code from model_call
  union all
  select tenant, run, started_at, cast(null as timestamptz), cast('running' as text),
    caller, team, end_user, target, cast(null as text) from call_open) c
where started_at is not null;

-- The logged calls that have not become runs, with the columns of run_view.
create view logged_run as
select tenant, id, started_at, ended_at, status, target, error_code, caller as owner, end_user,
  coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)')) as owner_team,
  'signalbox' as namespace, 'ask-model' as workflow, '1.0.0' as version, true as hidden,
  jsonb '{}' as labels, jsonb '[]' as waiting_for, id || ' signalbox/ask-model' as search
from logged_call c
where not exists (select from audit_entry e
  where e.persistence_id = 'run|' || c.tenant || '|' || c.id and e.seq_nr <> 2);

-- For lookups by id. A list reads each of the two in the order of its own index.
create view any_run as
select tenant, id, namespace, workflow, version, owner, owner_team, end_user from run_view
union all
select tenant, id, namespace, workflow, version, owner, owner_team, end_user from logged_run;

-- The audit entries of a logged call go with it, unless they now belong to a journal.
create function delete_call_audit() returns trigger language plpgsql as $$
begin
  delete from audit_entry e where e.persistence_id = 'run|' || old.tenant || '|' || old.run
    and not exists (select from event_journal_live j where j.persistence_id = e.persistence_id);
  return null;
end $$;
create trigger call_audit after delete on model_call
  for each row when (old.run_audited) execute function delete_call_audit();
