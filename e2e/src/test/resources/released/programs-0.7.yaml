# The programs of UpgradeFindingsJourney. A key is a path under /v1, or the name of a workflow.
# Each one whose name begins with "fine" resembles an affected program, but works as before.
secrets/key: {value: not-a-real-secret}
tools/search: {kind: http, description: d, config: {method: get, url: 'http://127.0.0.1:1'}, risk: write}
tools/fine-search: {kind: http, description: d, config: {method: get, url: 'https://h2.test'}, risk: read}
tools/pay: {kind: http, description: d, risk: write, config: {method: post, url: 'https://bank.test/pay'}, approvers: ['role:admin']}
tools/fine-pay: {kind: http, description: d, risk: write, config: {method: post, url: 'http://127.0.0.1:1'}, approvers: ['role:admin'], approval: {escalate: [{after: PT1H, to: ['user:ada']}]}}
tools/wire: {kind: http, description: d, risk: write, config: {method: post, url: 'http://127.0.0.1:1'}, approvers: ['role:admin'], approval: {escalate: [{after: PT1H, to: ['user:ada']}]}}
openapi-services/shop: {baseUrl: 'https://shop.test', operations: [list], document: {openapi: 3.0.3, info: {title: t, version: '1'}, paths: {/items: {get: {operationId: list, responses: {'200': {description: d}}}}}}}

agents/summary: {model: scripted/x, script: [{reply: done}]}
agents/fine-summary: {model: scripted/x, script: [{reply: done}]}
agents/scoped: {model: scripted/x, script: [{reply: done}]}
agents/fine-plain: {model: scripted/x, script: [{reply: done}], tools: [fine-search, pay], stopLoops: true}
agents/clerk: {model: scripted/x, script: [{reply: done}], tools: [search], stopLoops: false}
guardrails/private: {agents: [summary], checks: [{detector: personal, on: [input], action: redact}], reveal: {tools: [pay]}}
guardrails/fine-private: {agents: [fine-summary], checks: [{detector: personal, on: [input, output], action: redact}]}
guardrails/watch: {agents: [clerk], checks: [{detector: personal, on: [input], action: flag}]}
guardrails/elsewhere: {namespaces: [other], agents: [scoped], checks: [{detector: personal, on: [input], action: redact}]}
agents/named: {model: scripted/x, script: [{reply: done}], guardrails: [elsewhere]}
taint-rules/ask: {agents: [clerk], onSteered: confirm}
taint-rules/deny: {agents: [summary], onSteered: block}

model-routes/slow: {models: [{model: scripted/a}, {model: scripted/b}], firstToken: PT5S}
model-routes/fine-slow: {models: [{model: scripted/a}, {model: scripted/b}], firstToken: PT5S, timeout: PT1M}
hooks/linear: {type: linear, secret: key}
hooks/strict: {type: linear, secret: key, scheme: {tolerance: PT5M, uniqueSignature: false}}
channels/terse: {kind: slack, config: {channel: C1, token: key, baseUrl: 'http://127.0.0.1:1'}}
channels/open: {kind: slack, config: {channel: C1, token: key, baseUrl: 'http://127.0.0.1:1', showUserRequest: true}}

policies/orders:
  facts: {order: {tool: fine-search, arguments: {}}}
  rules: [{id: large, effect: deny, tools: [pay], when: facts.order.dollars > 100}]
policies/shell:
  rules:
    - {id: push, effect: ask, localTools: [exec_command], approvers: ['role:admin']}
    - {id: fine-push, effect: deny, localTools: ['exec*']}

crews/managed: {process: hierarchical, manager: fine-plain, members: [fine-summary]}
crews/filled: {process: sequential, members: [fine-plain], stopLoops: false, tasks: [{name: a, member: fine-plain, description: 'Read {{data.id}}.'}]}

forward:
  do: [sum: {call: agent, with: {agent: summary, message: m}}, tell: {call: http, with: {method: post, endpoint: 'https://crm.test', body: '${ . }'}}]
fine-forward:
  do: [sum: {call: agent, with: {agent: fine-summary, message: m}}, tell: {call: http, with: {method: post, endpoint: 'http://127.0.0.1:1'}}]
forward-named:
  do: [sum: {call: agent, with: {agent: named, message: m}}, tell: {call: tool, with: {tool: fine-search}}]
fine-elsewhere:
  do: [sum: {call: agent, with: {agent: scoped, message: m}}, tell: {call: tool, with: {tool: fine-search}}]
fine-inside:
  do: [sum: {call: agent, with: {agent: summary, message: m}}]
delegate:
  do: [ask: {call: crew, with: {crew: managed, topic: t}}]
saga:
  do: [charge: {call: tool, with: {tool: pay}, metadata: {signalbox: {compensate: [undo: {call: tool, with: {tool: pay}}]}}}]
again:
  do:
    - once: {try: [it: {call: tool, with: {tool: pay}}], catch: {retry: {limit: {attempt: {count: 2}}}}}
    - each: {try: [all: {for: {in: .items}, do: [it: {call: tool, with: {tool: pay}}]}], catch: {retry: {limit: {attempt: {count: 2}}}}}
    - fine: {try: [all: {for: {in: .items}, do: [it: {call: tool, with: {tool: fine-search}}]}], catch: {retry: {limit: {attempt: {count: 2}}}}}
    - fine-catch: {try: [it: {call: tool, with: {tool: pay}}], catch: {do: [it: {set: {a: 1}}]}}
edit:
  do:
    - sign: {call: approval, with: {title: t, approvers: ['role:admin'], onReject: fail, notify: [terse], data: {amount: 1, fine: 2}}}
    - go: {call: tool, with: {tool: pay, arguments: {amount: '${ .data.fine }'}}}
blind:
  do:
    - sign: {call: approval, with: {title: t, approvers: ['role:admin'], notify: [open]}}
    - go: {call: tool, with: {tool: pay, arguments: {amount: '${ first(1, 2) }'}}}
fine-blind:
  do:
    - sign: {call: approval, with: {title: t, approvers: ['role:admin'], notify: [terse], details: {a: 1}}}
    - go: {call: tool, with: {tool: pay}}
reply:
  do:
    - next: {listen: {to: {one: {with: {type: reply, subject: t1}}}}}
    - fine: {listen: {to: {one: {with: {type: reply}}}}}
review:
  do: [verdict: {call: tool, with: {tool: github.set-verdict}}]
order:
  do: [take: {call: http, with: {method: post, endpoint: 'http://127.0.0.1:1'}}]
fine-order:
  do: [look: {call: http, with: {method: get, endpoint: 'http://127.0.0.1:1'}}]
