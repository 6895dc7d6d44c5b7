-- The extensions that have had an erasure hook on any node, and so may have stored content.
create table erasure_hook (
  extension text primary key
);

-- The erased and deleted runs that an extension's hook has yet to remove.
create table extension_cleanup (
  extension text not null references erasure_hook on delete cascade,
  tenant text not null,
  run text not null,
  due timestamptz not null default now(),
  primary key (extension, tenant, run)
);
create index extension_cleanup_due on extension_cleanup (extension, due);
