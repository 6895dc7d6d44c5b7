-- The owner of each agent, crew, workflow, tool, OpenAPI service, knowledge base and suite.
-- A row outlives its definition, because old versions and memories are stored under the same name.
-- A definition without a row belongs to the author that it records, or else to the administrators.
create table definition_owner (
  tenant    text    not null,
  kind      text    not null,
  name      text    not null, -- NAMESPACE/NAME for a workflow
  principal text    not null,
  team      text,
  shared    boolean not null,
  primary key (tenant, kind, name)
);
