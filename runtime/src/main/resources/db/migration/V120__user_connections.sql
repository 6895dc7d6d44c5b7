-- One principal's credential for one MCP server, OpenAPI service or HTTP tool.
create table user_connection (
  tenant           text        not null,
  principal        text        not null,
  server           text        not null,
  id               text        not null unique, -- changes whenever the account may have changed
  account          text        not null,
  binding          text        not null, -- a digest of the places that may get the tokens
  state            text        not null default 'ACTIVE' check (state in ('ACTIVE', 'REJECTED', 'EXPIRED')),
  scopes           text[]      not null,
  missing_scopes   text[]      not null default '{}',
  of_administrator boolean     not null, -- it may list the server's tools
  connected_at     timestamptz not null,
  last_used_at     timestamptz,
  version          bigint generated always as identity, -- of the tokens
  renewing_until   timestamptz, -- the lease of the node that renews this version
  primary key (tenant, principal, server)
);
create index user_connection_listing on user_connection (tenant, server) where of_administrator;

-- Tokens, unfinished consents, OAuth client registrations and the keys that sign assertions.
create table connection_secret (
  tenant     text  not null,
  principal  text  not null, -- empty for the gateway's own values
  name       text  not null,
  key_id     text  not null, -- in content_key
  ciphertext bytea not null,
  primary key (tenant, principal, name)
);
