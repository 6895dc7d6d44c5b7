# The endpoints that are not the entrance of a row in ControlMatrix. ControlMatrixCoverageTest reads this file.

# These endpoints have no row of their own, because they continue or feed work that the rows of the named entrance cover.
continues:
  POST /mcp/{server}: MCP
  POST /mcp/toolsets/{toolset}: MCP
  POST /v1/runs/{id}/resume: RETRY
  POST /v1/runs/{id}/resolve: RETRY
  POST /v1/problems/{id}/repair: RETRY
  POST /v1/links/{token}: APPROVAL
  POST /v1/hooks/{tenant}/{name}: WEBHOOK
  POST /v1/dead-letters/{id}/resend: EVENT
  POST /v1/agents/{name}/ag-ui: REST
  POST /v1/agents/{name}/chat: REST
  POST /v1/crews/{name}/ag-ui: REST
  POST /v1/crews/{name}/chat: REST
  POST /v1/crews/{name}/sessions/{session}/messages: REST
  POST /v1/agents/{name}/sessions/{session}/mailbox: REST
  POST /v1/agents/{name}/sessions/{session}/waits/{waitId}/answer: REST
  POST /v1/crews/{name}/sessions/{session}/waits/{waitId}/answer: REST
  POST /v1/runs/{id}/conversations/{conversation}: REST
  PUT /v1/knowledge/{name}: REST
  POST /v1/evaluations/{id}/resume: EVALUATION
  POST /v1/evaluations/{id}/trials/{trial}/finish: JUDGE
  POST /v1/evaluations/{id}/trials/{trial}/decisions: JUDGE
  POST /v1/runs/{id}/decisions: JUDGE

# These endpoints reach no tool, model, agent, workflow or memory. They are grouped by the reason.
unrelated:
  They describe the gateway or sign a user in:
    /: GET
    /openapi.json: GET
    /metrics: GET
    /health/live: GET
    /health/ready: GET
    /health/started: GET
    /.well-known/oauth-protected-resource: GET
    /.well-known/oauth-protected-resource/mcp: GET
    /.well-known/oauth-protected-resource/mcp/{server}: GET
    /.well-known/oauth-protected-resource/mcp/toolsets/{toolset}: GET
    /.well-known/oauth-authorization-server: GET
    /oauth/register: POST
    /oauth/authorize: GET
    /oauth/token: POST
    /oauth/revoke: POST
    /v1/me/authorization: GET POST
    /v1/me/clients: GET
    /v1/me/clients/{id}: DELETE
    /v1/me: GET
    /v1/me/choices: GET
    /v1/me/readings: GET
    /v1/session: POST DELETE
    /v1/session/start: GET
    /v1/session/return: GET
    /v1/session/logout: POST
    /v1/session/ways: GET
    /v1/logins: POST
    /v1/logins/redeem: POST
    /v1/me/logins/{code}: GET POST
  They provision people and groups:
    /scim/v2/ServiceProviderConfig: GET
    /scim/v2/ResourceTypes: GET
    /scim/v2/ResourceTypes/{name}: GET
    /scim/v2/Schemas: GET
    /scim/v2/Schemas/{urn}: GET
    /scim/v2/.search: POST
    /scim/v2/Users: GET POST
    /scim/v2/Users/.search: POST
    /scim/v2/Users/{user}: GET PUT PATCH DELETE
    /scim/v2/Groups: GET POST
    /scim/v2/Groups/.search: POST
    /scim/v2/Groups/{group}: GET PUT PATCH DELETE
    /v1/cluster: GET
    /v1/cluster/members/{address}/drain: POST
    /v1/cluster/database: GET
    /v1/cluster/retention: POST
    /v1/cluster/upgrade: GET
    /v1/cluster/upgrade/finalize: POST
    /v1/connectors: GET
  They evaluate or simulate, and make no call:
    /v1/expressions: POST
    /v1/workflows/try: POST
    /v1/workflows/check: POST
    /v1/resources/check: POST
    /v1/resources/schema: GET
    /v1/resources/kinds: GET
    /v1/resources/kinds/{kind}: GET
    /v1/policy-templates: GET
    /v1/policies/replay: POST
    /v1/policies/simulate: POST
  They list what can be called, or keep a connection:
    /v1/models: GET
    /v1/models/{model}: GET
    /v1beta/models: GET
    /v1beta/models/{model}: GET
    /v1/responses: GET
    /v1/memory: GET
    /mcp: GET DELETE
    /mcp/{server}: GET DELETE
    /mcp/toolsets/{toolset}: GET DELETE
    /jobs/{job}: GET DELETE
    /jobs/{job}/recording: GET
    /jobs/{job}/comparison: GET
    /jobs/{job}/mcp: DELETE
    /v1/model/info: GET
    /v1/key/info: GET
    /jobs/{job}/v1/models: GET
    /jobs/{job}/v1/models/{model}: GET
    /jobs/{job}/v1beta/models: GET
    /jobs/{job}/v1beta/models/{model}: GET
    /jobs/{job}/v1/responses: GET
    /.well-known/agent-card.json: GET
    /a2a/{skill}/.well-known/agent-card.json: GET
    /a2a/{skill}/0.3/.well-known/agent-card.json: GET
  They hand a task to a worker, whose calls arrive at the endpoints of a job:
    /v1/tasks/{name}: GET PUT
    /v1/task-claims: POST
    /v1/task-leases/{lease}: POST
  They report or cancel evaluations and model comparisons:
    /v1/suites/{name}/evaluations: GET
    /v1/evaluations/{id}: GET DELETE
    /v1/evaluations/{id}/junit: GET
    /v1/evaluations/{id}/cancel: POST
    /v1/evaluations/{id}/trials: GET
    /v1/evaluations/{id}/trials/{trial}/comparison: GET
    /v1/threads/{id}/model-comparisons: GET
    /v1/model-comparisons/{id}: GET
    /v1/model-comparisons/{id}/cancel: POST
  They manage definitions:
    /v1/suites: GET
    /v1/suites/{name}: GET PUT DELETE
    /v1/suites/{name}/cases: GET POST
    /v1/suites/{name}/cases/{case}: GET PUT DELETE
    /v1/suites/{name}/export: POST
    /v1/suites/{name}/import: POST
    /v1/drafts/agents: GET
    /v1/drafts/crews: GET
    /v1/agents/{name}/draft: GET PUT DELETE
    /v1/agents/{name}/publish: POST
    /v1/agents/{name}/required-suite: GET PUT DELETE
    /v1/crews/{name}/draft: GET PUT DELETE
    /v1/crews/{name}/publish: POST
    /v1/crews/{name}/required-suite: GET PUT DELETE
    /v1/workflows: GET
    /v1/workflows/{namespace}/{name}: GET DELETE
    /v1/workflows/{namespace}/{name}/{version}: GET DELETE
    /v1/schedules: GET
    /v1/schedules/{namespace}/{name}/adopt: POST
    /v1/schedules/{namespace}/{name}/pause: POST
    /v1/schedules/{namespace}/{name}/resume: POST
    /v1/tools: GET
    /v1/tools/{name}: GET PUT DELETE
    /v1/toolsets: GET
    /v1/toolsets/{name}: GET PUT DELETE
    /v1/openapi-services: GET
    /v1/openapi-services/preview: POST
    /v1/openapi-services/{name}: GET PUT DELETE
    /v1/mcp-servers: GET
    /v1/mcp-servers/{name}: GET PUT DELETE
    /v1/mcp-servers/{name}/accept: POST
    /v1/agents: GET
    /v1/agents/{name}: GET PUT DELETE
    /v1/agents/{name}/versions: GET
    /v1/agents/{name}/versions/{version}: GET
    /v1/agents/{name}/versions/{version}/diff: GET
    /v1/agents/{name}/rollback: POST
    /v1/references: GET
    /v1/owners/{kind}/{name}: GET PUT
    /v1/owners/workflow/{namespace}/{name}: GET PUT
    /v1/knowledge: GET
    /v1/crews: GET
    /v1/crews/{name}: GET PUT DELETE
    /v1/knowledge/{name}: GET DELETE
    /v1/secrets: GET
    /v1/secrets/{name}: GET PUT DELETE
    /v1/provider-kinds: GET
    /v1/providers: GET
    /v1/providers/{name}: GET PUT DELETE
    /v1/model-routes: GET
    /v1/model-routes/{name}: GET PUT DELETE
    /v1/hooks: GET
    /v1/hooks/{name}: GET PUT DELETE
    /v1/channels: GET
    /v1/channels/{name}: GET PUT DELETE
    /v1/searches: GET
    /v1/searches/{name}: PUT DELETE
  They let an administrator test a connection, with a fixed prompt and at most one token:
    /v1/providers/{name}/test: POST
  They manage the controls themselves:
    /v1/keys: GET POST
    /v1/agents/{name}/tokens: POST
    /v1/crews/{name}/tokens: POST
    /v1/keys/{id}: DELETE
    /v1/keys/{id}/rotate: POST
    /v1/me/keys: GET POST
    /v1/me/keys/{id}: DELETE
    /v1/me/connections: GET
    /v1/me/connections/{server}: PUT DELETE
    /v1/me/connections/{server}/grants: GET POST
    /v1/me/connections/{server}/grants/{id}: DELETE
    /connect/{server}: GET
    /v1/connections: GET
    /v1/connections/return/{server}: GET
    /v1/connections/client/{server}: GET
    /v1/connections/keys: GET
    /v1/teams: GET
    /v1/teams/{name}: GET PUT DELETE
    /v1/people: GET
    /v1/people/{id}: GET DELETE
    /v1/people/{id}/adopt: POST
    /v1/people/{id}/enable: POST
    /v1/revocations: GET POST
    /v1/roles: GET
    /v1/roles/{name}: GET PUT DELETE
    /v1/access-settings: GET PUT
    /v1/unsafe-states: GET
    /v1/reservations: GET
    /v1/reservations/{name}: GET PUT DELETE
    /v1/policies: GET
    /v1/policies/{name}: GET PUT DELETE
    /v1/policies/{name}/versions: GET
    /v1/me/grants: GET
    /v1/me/grants/{name}: DELETE
    /v1/grants: GET
    /v1/grants/{name}: GET PUT DELETE
    /v1/budgets: GET
    /v1/budgets/{name}: GET PUT DELETE
    /v1/budgets/{name}/corrections: POST
    /v1/database-copy/resume: POST
    /v1/freezes: GET POST
    /v1/freezes/{id}: GET DELETE
    /v1/guardrails: GET
    /v1/guardrails/{name}: GET PUT DELETE
    /v1/price-lists: GET
    /v1/price-lists/{name}: GET PUT DELETE
    /v1/taint-rules: GET
    /v1/taint-rules/{name}: GET PUT DELETE
    /v1/audit/erasures: POST
    /v1/audit/keys: GET POST
    /v1/audit/retention: GET PUT
    /v1/audit/holds: GET
    /v1/audit/holds/{name}: PUT DELETE
  They read, copy, stop or delete the record of earlier work:
    /v1/changes: GET
    /v1/summary: GET
    /v1/actions: GET
    /v1/runs: GET
    /v1/runs/{id}: GET DELETE
    /v1/runs/{id}/history: GET
    /v1/runs/{id}/diagnosis: GET
    /v1/problems: GET
    /v1/problems/{id}: GET PATCH
    /v1/problems/{id}/customers: GET
    /v1/activity: GET
    /v1/runs/{id}/trace: GET
    /v1/runs/{id}/recording: GET
    /v1/runs/{id}/comparison: GET
    /v1/runs/{id}/suspend: POST
    /v1/runs/{id}/cancel: POST
    /v1/runs/{id}/conversations/{conversation}: GET DELETE
    /v1/runs/{id}/words: GET
    /v1/blobs/{digest}: GET
    /v1/unknown-outcomes: GET
    /v1/affected-runs: GET
    /v1/affected-runs/dismiss: POST
    /v1/actions/{id}/corrections: POST
    /v1/dead-letters: GET
    /v1/mailboxes: GET
    /v1/usage: GET
    /v1/model-calls: GET
    /v1/threads: GET
    /v1/threads/{id}: GET
    /v1/incidents/search: POST
    /v1/search: POST
    /v1/problems/{id}/repair: GET DELETE
    /v1/audit: GET
    /v1/audit/verify: GET
    /v1/audit/export: GET
    /v1/audit/feed: GET
    /v1/audit/report: GET
    /v1/audit/checkpoint: GET
    /v1/audit/unreadable: GET
    /v1/agents/{name}/ag-ui/{session}: GET
    /v1/agents/{name}/chat/{session}: GET
    /v1/agents/{name}/chat/{session}/stream: GET
    /v1/crews/{name}/ag-ui/{session}: GET
    /v1/crews/{name}/chat/{session}: GET
    /v1/crews/{name}/chat/{session}/stream: GET
    /v1/crews/{name}/sessions: GET
    /v1/crews/{name}/sessions/{session}: GET DELETE
    /v1/crews/{name}/sessions/{session}/events: GET
    /v1/agents/{name}/sessions: GET
    /v1/agents/{name}/sessions/{session}: GET DELETE
    /v1/agents/{name}/sessions/{session}/events: GET
    /v1/agents/{name}/sessions/{session}/export: GET
    /v1/agents/{name}/sessions/{session}/fork: POST
    /v1/agents/{name}/sessions/{session}/rewind: POST
    /v1/agents/{name}/sessions/{session}/waits/{waitId}/withdraw: POST
    /v1/agents/{name}/sessions/{session}/interrupt: POST
    /v1/crews/{name}/sessions/{session}/waits/{waitId}/withdraw: POST
    /v1/crews/{name}/sessions/{session}/interrupt: POST
    /v1/agents/{name}/sessions/{session}/mailbox: GET
    /v1/memory/{scope}: DELETE
    /v1/memory/{scope}/{id}: DELETE
    /v1/knowledge/{name}/documents/{document}: DELETE
  They show or assign an approval, and do not decide it:
    /v1/approvals: GET
    /v1/approvals/{id}: GET
    /v1/approvals/{id}/claim: POST DELETE
    /v1/approvals/{id}/delegations: POST
    /v1/links/{token}: GET
