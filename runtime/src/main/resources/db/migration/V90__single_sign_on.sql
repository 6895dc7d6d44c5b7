-- The users and groups that an identity provider has provisioned with SCIM.
create table scim_resource (
  id text primary key,
  tenant text not null,
  kind text not null,
  -- The userName of a user, or the displayName of a group.
  name text not null,
  external_id text,
  -- The principals, in lower case, that a token of this user can name.
  principals text[] not null,
  active boolean not null,
  attributes jsonb not null,
  created_at timestamptz not null default clock_timestamp(),
  modified_at timestamptz not null default clock_timestamp()
);
create unique index scim_resource_name on scim_resource (tenant, kind, lower(name));
create index scim_resource_external_id on scim_resource (tenant, kind, external_id);
create index scim_resource_created on scim_resource (tenant, kind, created_at, id);
create index scim_resource_principals on scim_resource using gin (principals) with (fastupdate = off);

create table scim_member (
  group_id text not null references scim_resource on delete cascade,
  user_id text not null references scim_resource on delete cascade,
  primary key (group_id, user_id)
);
create index scim_member_user on scim_member (user_id);

-- The terminals that wait for a person to confirm their code.
create table terminal_login (
  code text primary key,
  secret_hash text not null unique,
  public_key text not null,
  name text not null,
  team text,
  address text not null,
  expires_at timestamptz not null,
  -- The new key, encrypted for the terminal, from the confirmation until the terminal takes it.
  result text
);
