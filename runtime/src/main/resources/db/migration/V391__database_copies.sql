-- A founder compares these columns with its own view to recognize a copy. Earlier releases record no address.
alter table cluster_node add column database_address text, add column database_id text;

-- The row exists while this database is a copy that no operator has released.
create table database_copy (
  singleton boolean primary key default true check (singleton),
  reason    text not null,
  found_at  timestamptz not null default now()
);

-- The oids change with a dump or a template, and the timeline with a point-in-time recovery or a promotion.
create function database_id(node_table oid) returns text language plpgsql as $$
declare
  id text := (select oid from pg_database where datname = current_database()) || '/' || node_table;
begin
  return id || '/' || left(pg_walfile_name(pg_current_wal_lsn()), 8);
exception when others then
  -- Some managed services have no log to ask.
  return id;
end
$$;

-- Every heartbeat records the database that took it, so a failover under running nodes leaves no difference.
create function record_database_id() returns trigger language plpgsql as $$
begin
  new.database_id := database_id(tg_relid);
  return new;
end
$$;
create trigger heartbeat_database before update of seen_at on cluster_node
  for each row execute function record_database_id();
