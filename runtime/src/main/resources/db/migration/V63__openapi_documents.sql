-- The pinned document of each imported OpenAPI service, as a JSON string or object.
create table openapi_document (
  tenant   text not null,
  service  text not null,
  document text not null,
  primary key (tenant, service)
);
