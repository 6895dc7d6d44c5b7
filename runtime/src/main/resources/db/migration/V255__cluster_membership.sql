-- Nodes find each other in this table and decide partitions with it. They keep no state in a session.
alter table cluster_node
  -- The server process of the node's connection: 0 behind a pooler, which hides it, and -1 once the node has stopped.
  -- It is null for a node of release 0.5, which holds an advisory lock instead.
  add column backend int,
  add column registered_at timestamptz not null default now(),
  add column starting boolean not null default false,
  -- Whether the cluster has gone on without this node. This is never taken back.
  add column evicted boolean not null default false,
  -- A digest of the incarnation and the cluster's secret, or empty for a node without a secret.
  add column secret_digest text not null default '';

-- Whether a node is connected. Nodes of release 0.5 call this too, and so see the newer ones.
create or replace function node_holds(node int) returns boolean stable language sql as $$
  select exists (
    select from cluster_node n
    where n.id = node and case
      when n.backend is null then exists (
        select from pg_locks l
        where l.locktype = 'advisory' and l.granted and l.classid = 7420 and l.objid = node::oid
          and l.database = (select oid from pg_database where datname = current_database()))
      else not n.evicted and n.seen_at > now() - interval '15 s'
        and (n.backend = 0 or exists (
          select from pg_stat_activity a where a.pid = n.backend and a.datname = current_database()))
    end)
$$;

-- A node starts its modules before it is admitted, so its level is checked when it registers.
create trigger registration_check before insert on cluster_node
  for each row when (new.backend is not null) execute function check_node_level();

-- Each of the two decisions below is one statement, so a node that hangs never holds their lock.

-- Lets a node found the cluster unless another member is connected, and evicts all earlier members.
create function found_cluster(founder text) returns boolean language plpgsql as $$
begin
  perform pg_advisory_xact_lock(7420, 0);
  if exists (select from cluster_node
             where joined and incarnation <> founder and seen_at > now() - interval '15 s' and node_holds(id)) then
    return false;
  end if;
  update cluster_node set joined = true, admitted = true, seen_at = now() where incarnation = founder and not evicted;
  if not found then
    return false;
  end if;
  update cluster_node set evicted = true where joined and not evicted and incarnation <> founder;
  return true;
end
$$;

-- Evicts nodes, unless the claimant was evicted first. Of two nodes that claim against each other, exactly one wins.
create function evict_nodes(claimant text, losers text[]) returns boolean language plpgsql as $$
begin
  perform pg_advisory_xact_lock(7420, 0);
  if not exists (select from cluster_node where incarnation = claimant and not evicted) then
    return false;
  end if;
  update cluster_node set evicted = true where incarnation = any (losers);
  return true;
end
$$;
