-- The equal MCP writes that wait for each other. The record of actions decides what is sent, so
-- losing this table repeats nothing, and its changes need not wait for the disk.
create unlogged table mcp_turn (
  tenant  text not null,
  run     text not null,
  digest  text not null, -- the keyed digest that equal requests of one caller share
  place   integer not null,
  stage   text not null,
  seen_at timestamptz not null,
  primary key (tenant, run)
);

create index mcp_turn_by_digest on mcp_turn (digest);
create index mcp_turn_by_time on mcp_turn (seen_at);
