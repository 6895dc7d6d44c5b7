-- Short-lived tokens with which one end user's page chats with one agent or crew.
create table browser_token (
  secret_hash text        primary key, -- hex SHA-256 of a secret of 256 random bits
  key_hash    text        not null,    -- of the key that asked for it, as api_key has it
  team        text,                    -- the paying team that the request named
  kind        text        not null check (kind in ('agent', 'crew')),
  name        text        not null,
  end_user    text        not null,
  data        bytea       not null,    -- JSON, encrypted with the token's secret
  issued_at   timestamptz not null default now(),
  expires_at  timestamptz not null
);
create index browser_token_end on browser_token (expires_at);
