alter table action
  add column aliases           text[], -- the digests that its identity has under other declarations
  add column unit              text,   -- empty for no unit; null if the tool declared no amount
  add column correction        text,   -- overrules state until that changes
  add column corrected_by      text,
  add column corrected_at      timestamptz,
  add column correction_reason text;

-- What remains of an action after its run is deleted or erased. It names no run, tool or person.
create table action_identity (
  id         bigint generated always as identity primary key,
  tenant     text not null,
  identity   text not null,
  kept_since date not null
);

-- It is not unique, so that the parallel readers of the journal never wait for each other.
create index action_identity_by_digest on action_identity (tenant, identity);
create index action_identity_by_age on action_identity (kept_since);

-- A trigger also covers the deletions of older nodes.
create function keep_action_identity() returns trigger language plpgsql as $$
begin
  insert into action_identity (tenant, identity, kept_since) values (old.tenant, old.identity, current_date);
  return null;
end $$;

create trigger action_deleted after delete on action for each row
  when (old.identity is not null and coalesce(old.correction, old.state) in
    ('succeeded', 'compensated', 'resultHeld', 'unknown', 'sent', 'resent', 'withClient'))
  execute function keep_action_identity();

-- The runs whose compensations are not yet applied to their actions.
create table action_reversal_due (
  id     bigint generated always as identity primary key,
  tenant text not null,
  run    text not null
);
