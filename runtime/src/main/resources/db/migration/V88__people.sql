-- A person gets a row at the first sign-in, from SCIM, or when an administrator disables them.
create table person (
  tenant          text        not null,
  principal       text        not null,
  display_name    text,
  email           text,
  groups          text[]      not null default '{}', -- at the identity provider
  roles           text[]      not null default '{}', -- to which the last token's claims were mapped
  claims_at       timestamptz, -- when the groups and roles were stated; an older token does not replace them
  last_sign_in_at timestamptz,
  disabled_at     timestamptz,
  disabled_by     text,
  created_at      timestamptz not null default now(),
  updated_at      timestamptz not null default now(),
  primary key (tenant, principal)
);
create index person_lower_principal on person (tenant, lower(principal));

alter table api_key
  add column name         text,
  add column team         text,    -- pays for a person's key; a service's team is in its principal
  add column personal     boolean not null default false, -- its holder created it
  add column mapped_roles boolean not null default false, -- it has the current person.roles
  add column parent       text,    -- the key with which a personal key was created
  add column last_used_at timestamptz;
