-- The columns xid and written_xid hold positions: a transaction id plus a shift. Positions only grow, also when the
-- database moves to a server with other transaction ids. Until then the shift is 0, as release 0.5 expects.
create table journal_epoch (
  singleton boolean primary key default true check (singleton),
  shift     bigint not null,
  -- The table and the transaction that wrote this row. They differ in any copy by a dump or by logical replication.
  origin    text not null,
  began_at  timestamptz not null
);

-- This table stays empty; see write_position().
create table position_ticket () with (vacuum_truncate = false);
alter table position_ticket replica identity full;

create function position_of(id xid8) returns xid8 stable language plpgsql as $$
begin
  return (id::text::bigint + coalesce((select shift from journal_epoch), 0))::text::xid8;
end
$$;

-- Returns a position above those of all finished transactions.
create function end_position() returns xid8 stable language plpgsql as $$
begin
  return position_of(pg_snapshot_xmax(pg_current_snapshot()));
end
$$;

-- A plan that is kept from an empty journal must use the index too.
create function last_position() returns xid8 stable language plpgsql set enable_sort = off as $$
begin
  return (select xid from event_journal_live order by xid desc limit 1);
end
$$;

create function database_has_moved(seen xid8) returns boolean stable language plpgsql as $$
begin
  return not exists (select from journal_epoch where origin = tableoid || '/' || xmin)
    or greatest(seen, nullif(last_position(), position_of(pg_current_xact_id_if_assigned()))) >= end_position();
end
$$;

-- Logical replication copies no sequences. The ids of deleted rows must not return either, so the sequences continue
-- at the time in microseconds, which is above all earlier values and needs no scan.
create function advance_sequences() returns void language plpgsql as $$
declare
  last_node int := (select max(id) from cluster_node);
  last_row bigint := (select ordering from event_journal_live order by xid desc, ordering desc limit 1);
begin
  if last_node > (select last_value - (not is_called)::int from cluster_node_id_seq)
      or last_row > (select last_value - (not is_called)::int from event_journal_ordering_seq) then
    perform setval('cluster_node_id_seq', greatest(last_node, nextval('cluster_node_id_seq')));
    -- The schema may hold sequences of other applications.
    perform setval(name, greatest(nextval(name), (extract(epoch from clock_timestamp()) * 1e6)::bigint))
    from unnest(array[
      'action_identity_id_seq', 'action_reversal_due_id_seq', 'affected_run_number_seq', 'call_chain_id_seq',
      'dead_letter_ordinal_seq', 'event_journal_ordering_seq', 'gathered_ordinal_seq', 'inbox_ordinal',
      'memory_scope_id_seq', 'notification_ordinal_seq', 'resource_ordinal_seq', 'user_connection_version_seq'
    ]::regclass[]) name;
  end if;
end
$$;

-- Begins a new epoch if the database has been restored or moved. It rewrites no rows, and nodes may be running.
-- The caller may pass a stored position that it has seen.
create function adopt_database(seen xid8 default '0') returns void language plpgsql as $$
begin
  if not database_has_moved(seen) then
    return;
  end if;
  lock table journal_epoch in exclusive mode;
  if not database_has_moved(seen) then
    return;
  end if;
  perform advance_sequences();
  with recursive newest_call as (
    (select tenant, written_xid from model_call where log_chain is null order by tenant desc, written_xid desc limit 1)
    union all
    select c.* from newest_call n, lateral (
      select tenant, written_xid from model_call where log_chain is null and tenant < n.tenant
      order by tenant desc, written_xid desc limit 1) c),
  unused (position) as (
    select last_position()::text::bigint + 1
    union all select xid::text::bigint + 1 from view_offset
    union all select written_xid::text::bigint + 1 from newest_call
    union all select written_xid::text::bigint + 1 from call_deletion
    -- A new sink stands before the first row of a future transaction.
    union all select xid::text::bigint + (ordering > 0)::int from lifecycle_sink)
  insert into journal_epoch as e (shift, origin, began_at)
  select greatest(0, max(position) - pg_snapshot_xmax(pg_current_snapshot())::text::bigint),
    'journal_epoch'::regclass::oid || '/' || pg_current_xact_id()::xid, clock_timestamp()
  from unused
  on conflict (singleton) do update
    set shift = greatest(e.shift, excluded.shift), origin = excluded.origin, began_at = excluded.began_at;
end
$$;

-- Returns the position of this transaction's rows. The lock tells readers to wait for the transaction. They may have
-- passed an id that it took before the lock, so it then draws a fresh id through a subtransaction.
create function write_position() returns xid8 language plpgsql as $$
declare
  known text := current_setting('signalbox.write_position', true);
  id bigint;
begin
  if known <> '' then
    return known::xid8;
  end if;
  -- Every commit pays for this check, so one statement rules out what database_has_moved() looks for.
  perform from journal_epoch where origin = tableoid || '/' || xmin
    and last_position()::text::bigint < pg_snapshot_xmax(pg_current_snapshot())::text::bigint + shift;
  if not found then
    perform adopt_database();
  end if;
  lock table journal_epoch in row share mode;
  id := pg_current_xact_id_if_assigned()::text::bigint;
  if id is not null then
    begin
      -- xmin has only the lower 32 bits.
      insert into position_ticket default values returning id + ((xmin::text::bigint - id) & 4294967295) into id;
      raise sqlstate 'SB000';
    exception when sqlstate 'SB000' then
      null;
    end;
  end if;
  select coalesce(id, pg_current_xact_id()::text::bigint) + shift into strict id from journal_epoch;
  return set_config('signalbox.write_position', id::text, true);
end
$$;

-- Returns the position below which no row can still appear. It never decreases within a transaction.
create or replace function settled_xid() returns xid8 stable language plpgsql as $$
declare
  running xid8[] := array(select pg_snapshot_xip(pg_current_snapshot()));
  others xid[];
  oldest xid8;
begin
  if running <> '{}' then
    with locks as materialized (select * from pg_locks where granted)
    select coalesce(array_agg(transactionid), '{}') into others from locks
    where locktype = 'transactionid' and mode = 'ExclusiveLock' and virtualtransaction not in (
      select virtualtransaction from locks where relation = 'journal_epoch'::regclass and mode = 'RowShareLock'
        and database = (select oid from pg_database where datname = current_database()));
    -- A transaction counts as a writer unless its locks prove otherwise. It appears in snapshots a moment before it
    -- locks its id, and it releases its locks one by one after its commit.
    select id into oldest from unnest(running) id
    where id::xid <> all (others) or pg_xact_status(id) = 'committed' order by id limit 1;
  end if;
  return set_config('signalbox.settled_position', greatest(
    position_of(least(oldest, pg_snapshot_xmax(pg_current_snapshot()), pg_current_xact_id_if_assigned())),
    nullif(current_setting('signalbox.settled_position', true), '')::xid8)::text, true);
end
$$;

-- Released scripts call this procedure after a restore. Release 0.5 cannot read shifted positions, so the procedure
-- still rewrites them for as long as that release may start on this database.
alter procedure renumber_journal() rename to rewrite_positions;
create procedure renumber_journal() language plpgsql as $$
begin
  if (select level from format_level) < 9 then
    lock table view_offset, lifecycle_sink, journal_epoch in exclusive mode;
    perform adopt_database(xid) from view_offset;
    if (select shift from journal_epoch) > 0 then
      call rewrite_positions();
      delete from journal_epoch;
      insert into journal_epoch (shift, origin, began_at)
      values (0, 'journal_epoch'::regclass::oid || '/' || pg_current_xact_id()::xid, clock_timestamp());
    end if;
  end if;
end
$$;

select adopt_database();

alter table event_journal alter column xid set default write_position();
alter table model_call alter column written_xid set default write_position();
