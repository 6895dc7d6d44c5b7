-- Adds programs to format-8.sql.gz, in the form in which release 0.5 stores them, for UpgradeCheckJourney.
-- Each one whose name begins with "fine" resembles an affected program, but works as before.
create function pg_temp.put(kind text, name text, body jsonb) returns void language sql as $$
  insert into resource (tenant, kind, namespace, name, version, digest, body, source)
  values ('default', kind, '', name, '9', md5(name), (jsonb_build_object('name', name) || body)::json, '') $$;
create function pg_temp.tool(name text, more jsonb) returns void language sql as $$
  select pg_temp.put('tool', name, '{"kind": "http", "description": "d", "parameters": {"type": "object"}, "risk": "write",
    "onUnknownOutcome": "ask", "timeout": "PT30S", "approvers": [], "config": {"method": "post", "url": "http://127.0.0.1:1"}}' || more) $$;
create function pg_temp.deploy(name text, author text, body jsonb) returns void language sql as $$
  insert into resource (tenant, kind, namespace, name, version, digest, body, source, author)
  values ('default', 'workflow', 'shop', name, '1.0.0', md5(name),
    (format('{"document": {"dsl": "1.0.3", "namespace": "shop", "name": "%s", "version": "1.0.0"}}', name)::jsonb || body)::json, '',
    format('{"caller": {"id": "%1$s", "roles": [%2$s], "ownedBy": {"principal": "%1$s", "team": "shop"}}}',
      author, case when author in ('user:admin', 'user:ada') then '"admin"' else '"team:shop"' end)::json) $$;
create function pg_temp.schedule(name text, author text, task jsonb) returns void language sql as $$
  select pg_temp.deploy(name, author, format('{"schedule": {"every": "P1D"}, "do": [{"it": %s}]}', task)::jsonb);
  insert into schedule (tenant, namespace, name, version, digest, kind, expression)
  values ('default', 'shop', name, '1.0.0', md5(name), 'every', 'PT24H') $$;
create function pg_temp.act(run text, tool text, owner text, end_user text, amount numeric) returns void language sql as $$
  insert into action (tenant, run, call, tool, agent, owner, end_user, request, delegates, arguments, amount, state, at, cleared, abandoned, seen_row, report)
  values ('default', run, 1, tool, '', owner, end_user, run, '{}', '', amount, 'succeeded', now(), true, false, 1, 'reported') $$;
create function pg_temp.answer(model text, latency int, first_token int) returns void language sql as $$
  insert into model_call (started_at, input_tokens, cached_tokens, cache_write_tokens, long_write_tokens, output_tokens, reasoning_tokens,
    latency_ms, first_token_ms, status, passthrough, id, tenant, caller, namespace, api, requested_model, model, tags)
  values (now(), 1, 0, 0, 0, 1, 0, latency, first_token, 200, false, model || latency, 'default', 'user:mia', 'signalbox', 'chat', model, model, '{}') $$;

select pg_temp.put('access-settings', 'access-settings', '{"memberDefault": true, "separated": true}');
select pg_temp.put('team', 'shop', '{"description": "", "members": ["user:mia"], "leads": ["user:lena"], "groups": [], "models": [], "tools": [],
  "memberBudget": "10/month", "allowances": {}, "warn": {"percent": 80, "channels": ["money"]}}');

-- Routes with only firstToken.
select pg_temp.put('model-route', name, format('{"description": "", "retries": 1, "firstToken": "PT20S", "live": true,
  "models": [{"model": "%s", "order": 0, "weight": 1}, {"model": "p/quick", "order": 1, "weight": 1}],
  "circuit": {"failures": 5, "resetAfter": "PT30S"}}', model)::jsonb) from (values ('whole', 'p/whole'), ('fine', 'p/streams')) r (name, model);
select pg_temp.answer('p/whole', 25000, null), pg_temp.answer('p/streams', 25000, null), pg_temp.answer('p/streams', 900, 100), pg_temp.answer('p/quick', 900, null);

-- Schedules and keys with a person behind them.
select pg_temp.tool('wage', '{"approvers": ["role:lead:shop"]}'), pg_temp.tool('rent', '{"approvers": ["user:fin"]}');
select pg_temp.put('agent', 'paymaster', (select body::jsonb - 'name' || '{"tools": ["wag*"]}' from resource where (kind, name) = ('agent', 'echo') limit 1));
select pg_temp.put('grant', 'rent', '{"id": "rent", "tool": "rent", "arguments": {}, "until": "2999-01-01T00:00:00Z", "grantedBy": "user:ada", "ownToo": false}');
select pg_temp.schedule(name, author, format('{"call": "tool", "with": {"tool": "%s"}}', tool)::jsonb) from (values
  ('payroll', 'user:lena', 'wage'), ('fine-payroll', 'user:mia', 'wage'), ('rent', 'user:ada', 'rent'), ('fine-rent', 'user:lena', 'rent')) s (name, author, tool);
select pg_temp.schedule(name, author, '{"call": "agent", "with": {"agent": "paymaster", "message": "Pay."}}') from (values
  ('delegated', 'user:lena'), ('digest', 'user:mia'), ('fine-digest', 'user:admin')) s (name, author);
insert into api_key (tenant, id, principal, roles, secret_hash, created_at) values
  ('default', 'key_app', 'service:shop/app', '{}', 'a', now()), ('default', 'key_fine', 'service:shop/fine', '{}', 'b', now() - interval '1 h');
insert into audit_entry values ('gate|default|9', 1, 0, 'default', now(), '', 'user:lena', 'keys.post', '/v1/keys', 'done', '');

-- MCP clients with a session for each call, and with one session.
select pg_temp.tool('search', '{}'), pg_temp.tool('fine-search', '{}');
select pg_temp.act('mcp-' || md5(n::text) || '.0', 'search', 'service:shop/app', null, null),
  pg_temp.act('mcp-' || md5('one') || '.' || n, 'fine-search', 'service:shop/app', null, null) from generate_series(1, 4) n;

-- Workflows that listen, that let a notice expire, and that use a secret of the settings.
select pg_temp.deploy(name, 'user:mia', format('{"do": [%s {"next": {"listen": {"to": {"one": {"with": {"type": "reply"%s}}}}}}]}', first, subject)::jsonb) from (values
  ('reply', '{"think": {"wait": "PT1M"}},', ', "subject": "t1"'), ('fine-first', '', ', "subject": "t1"'), ('fine-any', '{"think": {"wait": "PT1M"}},', '')) w (name, first, subject);
select pg_temp.deploy(name, 'user:mia', format('{"do": [{"veto": {"call": "approval", "with": {"title": "Veto", "approvers": ["user:fin"], "expires": "PT1H", "quorum": %s}}},
  {"go": {%s "call": "tool", "with": {"tool": "search"}}}]}', quorum, test)::jsonb) from (values
  ('notice', 1, ''), ('fine-notice', 1, '"if": ".decision != \"reject\"",'), ('board', 2, '"if": ".decision == \"approve\"",')) w (name, quorum, test);
select pg_temp.deploy(name, author, '{"use": {"secrets": ["crm"]}, "do": [{"get": {"call": "http", "with": {"method": "get",
  "endpoint": {"uri": "http://127.0.0.1:1", "authentication": {"bearer": {"token": "${ $secrets.crm }"}}}}}}]}')
from (values ('export', 'service:ci'), ('fine-export', 'user:admin')) w (name, author);
select pg_temp.tool(name, '{"config": {"method": "get", "url": "http://127.0.0.1:1", "credential": "crm"}}') from (values ('crm'), ('fine-crm')) t (name);
insert into definition_owner values ('default', 'tool', 'crm', 'user:mia', 'shop', false), ('default', 'tool', 'fine-crm', 'administrators', null, true);

-- A negative credit, and a person's key with several customers.
select pg_temp.tool(name, '{"action": {"amount": "/amount"}}') from (values ('credit'), ('fine-credit')) t (name);
select pg_temp.put('policy', 'day', '{"description": "", "mode": "enforce", "rules": [{"id": "day", "effect": "deny", "tools": ["*credit"], "approvers": [],
  "when": "history.sum(tool.name, duration(''24h'')) + arguments.amount > 500"}]}');
select pg_temp.act('minus', 'credit', 'service:shop/app', null, null);
select pg_temp.act('a' || n, 'credit', 'user:mia', 'c' || n, 300), pg_temp.act('b' || n, 'fine-credit', 'service:shop/app', 'c' || n, 300) from generate_series(1, 2) n;

-- The remaining kinds.
select pg_temp.deploy('review', 'user:mia', '{"do": [{"scan": {"call": "tool", "with": {"tool": "policy.scan"}}}]}');
select pg_temp.tool('people', '{"taint": {"trusted": false, "trustedFields": ["email"], "sensitive": false, "outside": false, "arguments": {}}}');
select pg_temp.tool('bank', '{"config": {"method": "get", "url": "https://127.0.0.1:1", "tls": {"use": "bank"}}}');
insert into mcp_server (tenant, name, digest, body) values
  ('default', 'files', 'a', '{"reach": {"command": "true", "env": {}}}'),
  ('default', 'fine-files', 'b', '{"reach": {"command": "true", "env": {"http_proxy": "", "https_proxy": ""}}}');
