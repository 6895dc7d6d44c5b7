-- A person's permission for one agent to use their connection. It ends with that connection.
create table connection_loan (
  id         text        primary key,
  tenant     text        not null,
  principal  text        not null,
  server     text        not null,
  agent      text        not null,
  tools      text[]      not null,
  until      timestamptz not null,
  created_at timestamptz not null default now(),
  foreign key (tenant, principal, server) references user_connection on delete cascade
);
create index connection_loan_lender on connection_loan (tenant, principal, server);

alter table notification drop constraint notification_what_check;
alter table notification add constraint notification_what_check
  check (what in ('asked', 'escalated', 'settled', 'budget', 'connection')) not valid;

-- The part of the version that changes of accounts caused. Nodes read no definitions for those.
alter table catalog_version add column account_changes bigint not null default 0;

-- Runs select accounts from the cached catalog, so a change raises its version and wakes the runs that wait for it.
-- A loan can end the wait of any principal.
create function announce_connection_change() returns trigger language plpgsql as $$
declare
  changed record := coalesce(new, old);
  awaited text := 'connection:' || changed.server || '/'
    || case tg_table_name when 'user_connection' then changed.principal else '' end;
begin
  insert into catalog_version (tenant, version) values (changed.tenant, 1)
    on conflict (tenant) do update set version = catalog_version.version + 1, account_changes = catalog_version.account_changes + 1;
  -- A locked row is being pinged or projected, and either one is followed by another ping.
  update wake set next_check = now(), attempts = 0 where (kind, entity_id) in (
    select w.kind, w.entity_id from run_view r
    join wake w on w.kind = 'run' and w.entity_id = r.tenant || '|' || r.id
    where r.tenant = changed.tenant and jsonb_path_exists(r.waiting_for, '$[*] ? (@ starts with "connection ")')
      and jsonb_path_exists(r.open, '$.*.hold.approval ? (@ starts with $rule)', jsonb_build_object('rule', awaited))
    for update of w skip locked);
  return null;
end $$;

create trigger user_connection_added_or_ended after insert or delete on user_connection
  for each row execute function announce_connection_change();
create trigger user_connection_changed after update on user_connection
  for each row when ((old.id, old.state = 'EXPIRED', old.connected_at) <> (new.id, new.state = 'EXPIRED', new.connected_at))
  execute function announce_connection_change();
create trigger connection_loan_added_or_ended after insert or delete on connection_loan
  for each row execute function announce_connection_change();
