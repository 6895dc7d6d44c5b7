# Every kind of resource, with users before what they use. The first part omits defaults, and the
# resources named `full` have the optional fields.
kind: access-settings
name: default
spec: {memberDefault: false}
---
document: {dsl: '1.0.3', namespace: shop, name: refund, version: '1.0.0'}
do:
  - check: {run: {workflow: {namespace: shop, name: check, version: '1.0.0'}}}
---
document: {dsl: '1.0.3', namespace: shop, name: check, version: '2.0.0'}
do: [{answer: {set: {ok: true, rate: 1.10}}}]
---
kind: workflow
name: shop/check@1.0.0
spec:
  document: {dsl: '1.0.3', namespace: shop, name: check, version: '1.0.0'}
  do: [{answer: {set: {ok: false}}}]
---
kind: crew
name: desk
spec:
  members: [{crew: writers}]
  tasks: [{name: all, member: writers, description: Answer.}]
---
kind: crew
name: writers
spec:
  members: [Writer]
  tasks: [{name: write, member: Writer, description: Write.}]
---
kind: agent
name: Writer
spec:
  model: local/small
  instructions: |
    Grüße die Kundin 🙂.
      Never answer "no".
  tools: [lookup, shop.getOrder]
  guardrails: [words]
  knowledge: [handbook]
  handoffs: [writer]
---
kind: agent
name: writer
spec: {model: route/cheap}
---
kind: tool
name: lookup
spec: {kind: http, description: Finds an order., risk: read, config: {url: 'http://127.0.0.1:1/x'}}
---
kind: mcp-server
name: files
spec: {transport: http, url: 'http://127.0.0.1:1/mcp'}
---
kind: openapi-service
name: shop
spec:
  baseUrl: http://127.0.0.1:1
  operations: [getOrder]
  secret: token
  scheme: bearer
  tools: {getOrder: {risk: write, approvers: ['role:support'], approval: {quorum: 1}}}
  document: |
    openapi: 3.1.0
    info: {title: Shop, version: '1'}
    paths:
      /order:
        get: {operationId: getOrder, responses: {'200': {description: The order.}}}
---
kind: knowledge
name: handbook
spec: {}
---
kind: guardrail
name: words
spec:
  checks: [{detector: words, any: [no], on: [result], action: flag}]
---
kind: policy
name: careful
spec:
  rules: [{effect: ask, tools: [lookup], approvers: ['role:support']}]
---
kind: toolset
name: support
spec: {tools: [lookup], search: true}
---
kind: hook
name: orders
spec: {type: standard, secret: token}
---
kind: reservation
name: ledger
spec: {tools: [lookup]}
---
kind: price-list
name: local
spec:
  prices:
    large: {input: 1, output: 2, multipliers: {priority: 2}, tiers: [{above: 1000, input: 2, output: 3}]}
    speech: {units: {character: 0.000015}}
---
kind: taint-rule
name: strict
spec: {onSteered: block}
---
kind: budget
name: monthly
spec: {scope: 'model:local/small', limits: {money: 50}, period: P1M, warn: {channels: [ops]}}
---
kind: ModelRoute
name: cheap
spec:
  models: [{model: local/small}]
---
kind: channel
name: ops
spec: {kind: webhook, config: {url: 'http://127.0.0.1:1/hook', secret: token}}
---
kind: team
name: search
spec:
  members: ['user:grace']
  tools: [echo]
---
kind: role
name: support
spec:
  permissions: ['run:read', 'agent:read', 'tool:read']
---
kind: provider
name: local
spec:
  kind: openai
  baseUrl: http://127.0.0.1:1/v1
  apiKeySecret: token
  prices: {small: {input: 0.10, output: 2}}
---
kind: secret
name: token
spec: {fromFile: ../token}
---
kind: runbook
name: outage
spec: {owner: ops, steps: [page]}
---
kind: role
name: full
spec:
  description: Billing.
  members: ['user:ada']
  permissions: ['tool:full:call', 'run:read', {namespace: billing, permission: 'run:*'}]
  bindings: [{namespace: shop, permissions: ['workflow:read']}]
---
kind: tool
name: full
spec:
  kind: http
  description: Pays.
  risk: destructive
  parameters: {type: object, properties: {to: {type: string}, amount: {type: number}}}
  result: {type: object}
  timeout: PT90S
  approvers: ['role:support']
  approval: {quorum: 2, expires: P1D, notify: [ops], escalate: [{after: PT1H, to: ['role:full']}]}
  taint: {results: trusted, trustedFields: [id], outside: true, arguments: {to: destination}, onTainted: block}
  fuse: {failures: 3, resetAfter: PT1M, calls: 2, patience: PT1S}
  config: {url: 'http://127.0.0.1:1/pay', method: POST}
---
kind: agent
name: full
spec:
  model: local/small
  role: Clerk
  owner: 'user:ada'
  outputSchema: {type: object}
  limits: {hops: 2, tokens: 1000, money: 10, repairs: 1}
  fallbacks: [local/large]
  memory: [agent]
  record: agent
  window: {exchanges: 5}
  whenBusy: reject
  planning: true
  modelOptions: {reasoningEffort: low, temperature: 0.10, promptCaching: false}
---
kind: guardrail
name: full
spec:
  tools: [full]
  approvers: ['role:support']
  onError: ask
  reveal: {tools: [full]}
  checks: [{detector: words, any: [secret], on: [input, output], action: ask}]
---
kind: model-route
name: 'local/*:free'
spec:
  models: [{model: 'local/*', parameters: {temperature: 0.2}, headers: {X-Team: search}, secretHeaders: {X-Proxy: token}}]
  cacheMarkers: false
---
kind: model-route
name: full
spec:
  models: [{model: local/small, weight: 2, when: {tools: false, maxInputTokens: 99}, maxInFlight: 4}]
  timeout: PT1M
  firstToken: PT10S
  cache: PT1H
  content: metadata
  circuit: {failures: 2}
---
kind: budget
name: full
spec:
  scope: {namespace: shop, tool: full}
  limits: {calls: 9, money: 0.50, time: PT1H}
  period: P1W
  timeZone: Europe/Berlin
  rate: {calls: 5}
  concurrency: 2
  unpriced: refuse
  onLimit: wait
---
kind: channel
name: full
spec:
  kind: email
  people: [{principal: 'user:ada', address: ada@example.com, roles: [support]}]
  config: {host: 127.0.0.1, port: 1, from: gateway@example.com}
---
kind: mcp-server
name: full
spec:
  transport: http
  url: http://127.0.0.1:1/mcp
  headers: {X-Team: shop}
  risk: read
  tools: {remove: {risk: destructive, approvers: ['role:support'], timeout: PT5S}, debug: {hidden: true}}
