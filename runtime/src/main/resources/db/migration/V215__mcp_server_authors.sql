-- The principal that saved a server, in the form of resource.author.
alter table mcp_server add column author json;
