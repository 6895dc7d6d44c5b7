-- Nodes cache MCP servers by the revision of the catalog. A trigger also covers the writes of older nodes.
create function count_mcp_server_change() returns trigger language plpgsql as $$
begin
  if (old.body::text, old.health, old.offered::text, old.accepted::text)
      is distinct from (new.body::text, new.health, new.offered::text, new.accepted::text) then
    insert into catalog_version (tenant, version) values (coalesce(new.tenant, old.tenant), 1)
      on conflict (tenant) do update set version = catalog_version.version + 1;
  end if;
  return null;
end $$;

-- It is deferred so that the revision is the last row that a transaction locks.
create constraint trigger mcp_server_change after insert or update or delete on mcp_server
  initially deferred for each row execute function count_mcp_server_change();

insert into catalog_version (tenant, version) select distinct tenant, 1 from mcp_server on conflict do nothing;
