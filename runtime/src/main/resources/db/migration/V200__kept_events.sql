-- A run gets its events in order, also those that preceded its listen task; decision 9.
create sequence inbox_ordinal;

alter table inbox
  -- The order of publication. It is null in the rows of earlier releases.
  add column ordinal bigint,
  -- The runs that may still find the event, or '*' for all. It is null below format level 9,
  -- because earlier releases do not record which runs have taken an event.
  add column kept_for text[],
  -- Whether any run has taken it.
  add column taken boolean not null default false;

alter table delivery
  add column ordinal bigint,
  add column queued_at timestamptz not null default now();

-- While this is set, the subscription lacks its earlier events and gets no later ones.
alter table subscription add column remind_at timestamptz;

-- The events from `since` up to the ordinal `up_to` have their keys of this shape in inbox_key.
create table inbox_shape (
  tenant  text not null,
  type    text not null,
  shape   text not null,
  since   timestamptz not null,
  up_to   bigint not null default 0,
  used_at timestamptz not null default now(),
  primary key (tenant, type, shape)
);

create table inbox_key (
  tenant text not null,
  source text not null,
  id     text not null,
  shape  text not null,
  key    text not null,
  primary key (tenant, source, id, shape),
  foreign key (tenant, source, id) references inbox on delete cascade
);
create index inbox_key_lookup on inbox_key (key, shape, tenant);
