-- Returns the transaction id below which no row can still appear in this database. A snapshot's
-- xmin would also wait for the transactions of the server's other databases. A transaction whose
-- database is unknown counts as one of this database.
create function settled_xid() returns xid8 stable language plpgsql as $$
begin
  return least(
    pg_snapshot_xmax(pg_current_snapshot()),
    pg_current_xact_id_if_assigned(),
    (select min(running) from pg_snapshot_xip(pg_current_snapshot()) running
     where running::xid not in (
       select backend_xid from pg_stat_activity
       where datname <> current_database() and backend_xid is not null
       union all
       select transaction from pg_prepared_xacts where database <> current_database())));
end
$$;
