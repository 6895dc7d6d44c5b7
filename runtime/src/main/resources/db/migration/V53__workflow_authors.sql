-- The principal that deployed a workflow version, and the rights that it could delegate at that time.
-- The column is null for other resources, and for workflows that earlier versions deployed.
alter table resource add column author json;
