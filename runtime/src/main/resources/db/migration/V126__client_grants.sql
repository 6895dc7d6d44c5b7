-- A person's permission for one MCP client to act as them. The tables hold no usable credential.
create table client_grant (
  id           text        primary key,
  tenant       text        not null,
  principal    text        not null,
  request      json        not null, -- the client, and what it asked for
  claims       json        not null, -- of the issuer's newest token
  login_hash   text        unique,   -- set until the issuer has confirmed the consent
  key_hash     text        unique,   -- of the key that the code and all refresh tokens contain
  ticket_hash  text,                 -- of the one code or refresh token that is still unused
  issuer_token bytea,                -- the issuer's refresh token, encrypted with that ticket
  leased_until timestamptz,          -- one node is exchanging the ticket until then
  began_at     timestamptz not null,
  renewed_at   timestamptz,          -- null until the client has its first access token
  ends_at      timestamptz not null
);
create index client_grant_person on client_grant (tenant, principal, began_at);

create table client_token (
  secret_hash text        primary key,
  grant_id    text        not null references client_grant on delete cascade,
  expires_at  timestamptz not null
);
create index client_token_grant on client_token (grant_id);
