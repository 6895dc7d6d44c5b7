-- A thread groups the model calls of one caller's conversation. Its key is the content_key row 'thread|ID'.
create table model_thread (
  id         uuid        primary key,
  generation bigint      not null, -- changes whenever content is removed, which invalidates the nodes' caches
  created_at timestamptz not null default now(),
  tenant     text        not null,
  caller     text        not null,
  name       text
);
create index model_thread_newest on model_thread (tenant, created_at);
create index model_thread_name on model_thread using hash (name) where name is not null;

-- Consecutive blocks (messages, tools, parts of a system prompt) of a chain. A block's digest covers its thread and all
-- blocks before it. A segment may continue its parent at any block, so the segments of a thread form a radix tree.
create table model_segment (
  id       uuid    primary key, -- the digest of the first block
  parent   uuid,
  position integer not null,    -- the number of blocks before the first
  digests  bytea   not null,    -- 16 bytes for each further block
  content  bytea   not null     -- compressed, then encrypted
) with (toast_tuple_target = 8160);
alter table model_segment alter column content set storage external;
create index model_segment_parent on model_segment (parent, position) where parent is not null;

-- A request that a run refers to. A segment is deleted when no request and no other segment refers to it.
create table model_request (
  thread    uuid        not null,
  digest    uuid        not null,
  stored_at timestamptz not null default now(),
  kept      boolean     not null, -- false: the segments hold only a fingerprint of each block
  run       text        not null, -- tenant|id
  lengths   integer[]   not null, -- the number of blocks of the envelope, tools, system prompt and messages
  heads     uuid[]      not null  -- the last segment of each of those that is not empty
);
create index model_request_digest on model_request (thread, digest);
create index model_request_run on model_request using hash (run);
create index model_request_age on model_request (stored_at);
create index model_request_heads on model_request using gin (heads) with (fastupdate = off);

-- The call log: one row for each attempt with a model.
create table model_call (
  started_at         timestamptz not null,
  cost_micros        bigint,     -- null: the model has no price
  input_tokens       integer     not null,
  cached_tokens      integer     not null,
  cache_write_tokens integer     not null,
  long_write_tokens  integer     not null,
  output_tokens      integer     not null,
  reasoning_tokens   integer     not null,
  latency_ms         integer     not null,
  first_token_ms     integer,
  status             smallint    not null,
  passthrough        boolean     not null,
  thread             uuid,
  request            uuid,
  response_key       uuid,       -- a digest of the id by which the journal refers to the response
  id                 text        not null,
  tenant             text        not null,
  run                text,
  caller             text        not null,
  namespace          text        not null,
  agent              text,
  api                text        not null,
  requested_model    text        not null,
  model              text        not null,
  error_code         text,
  tags               jsonb       not null,
  client_keys        uuid[],     -- digests of the ids by which the client refers to the response
  response           bytea,      -- compressed, then encrypted with the thread's key
  primary key (id, tenant)
) with (toast_tuple_target = 8160);
alter table model_call alter column response set storage external;
create index model_call_newest on model_call (tenant, started_at);
create index model_call_thread on model_call (thread, started_at) where thread is not null;
create index model_call_run on model_call using hash (run) where run is not null;
create index model_call_without_run on model_call (started_at) where run is null;
create index model_call_response on model_call (response_key) where response_key is not null;
create index model_call_client on model_call using gin (client_keys) with (fastupdate = off)
  where client_keys is not null;

-- Totals by UTC day, which are never deleted. Each process adds to a shard of its own, so nodes do not wait for each other.
create table model_usage (
  tenant             text    not null,
  day                date    not null,
  dimensions         uuid    not null, -- a digest of caller, namespace, agent, model and tags
  shard              integer not null,
  caller             text    not null,
  namespace          text    not null,
  agent              text,
  model              text    not null,
  tags               jsonb   not null,
  calls              bigint  not null,
  unpriced_calls     bigint  not null,
  failed_calls       bigint  not null,
  input_tokens       bigint  not null,
  cached_tokens      bigint  not null,
  cache_write_tokens bigint  not null,
  output_tokens      bigint  not null,
  reasoning_tokens   bigint  not null,
  cost_micros        numeric not null,
  primary key (tenant, day, dimensions, shard)
) with (fillfactor = 70);
