-- What an MCP client has received of an action. A row whose call is 0 stands for an MCP request
-- that has no action of its own.
alter table action
  add column answer_run     text, -- the request whose response tells the client of this action
  add column answer_news    text, -- what that response tells
  add column invitation     text, -- the keyed digest of the request that fetches the result
  add column told_elsewhere boolean not null default false;
