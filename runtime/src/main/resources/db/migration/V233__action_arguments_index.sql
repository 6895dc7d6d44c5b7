-- A delayed call looks for its twin. An MCP caller's conversation never ends, so it must not be scanned.
drop index concurrently if exists action_by_arguments;
create index concurrently action_by_arguments on action (arguments, conversation, at)
  where conversation is not null;
