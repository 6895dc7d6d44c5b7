-- Hashes that identify the accepted deliveries of hooks. They outlast the events, because senders retry for days.
create table hook_delivery (
  tenant      text not null,
  key         text not null,
  received_at timestamptz not null default now(),
  primary key (tenant, key)
);
create index hook_delivery_age on hook_delivery (received_at);

-- The last refused delivery of each hook.
create table hook_refusal (
  tenant text not null,
  hook   text not null,
  at     timestamptz not null,
  code   text not null,
  detail text not null,
  primary key (tenant, hook)
);
