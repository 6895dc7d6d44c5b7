-- Mailboxes that need an operator, memories, and the documents that knowledge is made of.

create table halted_session (
  tenant text        not null,
  agent  text        not null,
  id     text        not null,
  why    text        not null,
  since  timestamptz not null,
  primary key (tenant, agent, id)
);

-- Writers lock the row, so changes become visible in the order of their numbers.
create table memory_scope (
  id      bigint generated always as identity primary key,
  tenant  text   not null,
  name    text   not null,
  changes bigint not null default 0,
  bytes   bigint not null default 0,
  unique (tenant, name)
);

-- Note and vector are closed with the scope's content key. Of a forgotten memory the numbers and the key stay:
-- they tell other nodes to forget it, and keep a repeated request from bringing it back.
create table memory (
  scope         bigint not null references memory_scope on delete cascade,
  id            bigint not null,
  changed       bigint not null,
  key           text   not null,
  note          bytea,
  vector        bytea,
  model         text,
  topic         text,
  run           text,
  document      text,
  superseded_by bigint,
  expires       timestamptz,
  primary key (scope, id),
  unique (scope, key)
);
create index memory_changed_idx on memory (scope, changed);
create index memory_topic_idx on memory (scope, topic, id) where topic is not null;
create index memory_run_idx on memory (run) where run is not null;
create index memory_document_idx on memory (scope, document) where document is not null;
create index memory_superseded_idx on memory (scope, superseded_by) where superseded_by is not null;
create index memory_expires_idx on memory (expires) where expires is not null;

create table library (
  tenant    text        not null,
  name      text        not null,
  sources   jsonb       not null,
  due       timestamptz not null,
  looked_at timestamptz,
  primary key (tenant, name)
);

-- The source of an upload is empty.
create table library_document (
  tenant   text        not null,
  library  text        not null,
  name     text        not null,
  source   text        not null,
  digest   text        not null,
  passages integer     not null,
  read_at  timestamptz not null,
  trouble  text,
  primary key (tenant, library, name),
  foreign key (tenant, library) references library on delete cascade
);
