openapi: 3.1.0
info:
  title: Signalbox
  version: "1"
  summary: An agent gateway - durable workflows, approvals, tools and agents.
  description: |
    Errors are RFC 9457 problem documents. The credential sets the tenant. Every POST that needs a key takes an
    `Idempotency-Key`: the same key with the same request acts once and is answered the same for 24 hours
    (`Idempotency-Replayed: true`); with another request it gives 422. Lists are newest first. Times are RFC 3339 UTC,
    durations ISO 8601. Unknown fields in request bodies are refused. Where a tenant is at home in another cluster, requests
    are answered from there, or with 421 and the address (`home`) to ask instead.
  license: {name: Apache-2.0, identifier: Apache-2.0}
jsonSchemaDialect: https://json-schema.org/draft/2020-12/schema
security: [{bearer: []}]
tags:
  - {name: health}
  - {name: operations}
  - {name: session, description: Signing in at the console}
  - {name: workflows, description: CNCF Serverless Workflow DSL 1.0}
  - {name: runs}
  - {name: events}
  - {name: approvals}
  - {name: tools}
  - {name: mcp, description: The Model Context Protocol}
  - {name: guardrails}
  - {name: agents}
  - {name: crews}
  - {name: models, description: In the form of OpenAI's API}
  - {name: jobs, description: For agents that run elsewhere}
  - {name: a2a, description: Agent2Agent 1.0 and 0.3}
  - {name: memory}
  - {name: keys, description: Needs the role admin}
  - {name: audit, description: Needs the role admin}

paths:
  /:
    get:
      operationId: frontPage
      summary: The front page
      tags: [operations]
      security: []
      responses:
        "200": {description: HTML, content: {text/html: {schema: {type: string}}}}
  /openapi.json:
    get:
      operationId: openApi
      summary: This document
      tags: [operations]
      security: []
      responses:
        "200": {description: OpenAPI 3.1, content: {application/json: {schema: {type: object}}}}
  /metrics:
    get:
      operationId: metrics
      summary: Metrics as Prometheus text
      description: They count what all tenants do together, so a credential needs the role `gateway-operator`. Open where credentials are local.
      tags: [operations]
      security: [{}, {bearer: []}]
      responses:
        "200": {description: Metrics, content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /health/live:
    get:
      operationId: live
      summary: Whether the process is alive
      tags: [health]
      security: []
      responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}
  /health/ready:
    get: {operationId: ready, summary: Whether requests are served well now, tags: [health], security: [], responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}}
  /health/started:
    get: {operationId: started, summary: Whether the gateway has ever been ready, tags: [health], security: [], responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}}
  /v1/me:
    get:
      operationId: me
      summary: Who the caller is and what they may do
      description: |
        Needs no permission. An act is allowed where one of `permissions` covers it: its `permission` has the form of the act's name
        and its `namespace` that of where it is done; `*` in them stands for any text, and what begins with `admin:` is covered
        only by what begins so.
      tags: [keys]
      responses:
        "200": {description: The caller, content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/session:
    post:
      operationId: signIn
      summary: Sign a browser in at the console with a key
      description: |
        The answer sets a cookie that stands for the key wherever this API wants one, until it has not been used for a while,
        `DELETE` ends it, or the key is revoked or replaced. What changes something is taken with it from the console's own pages only.
      tags: [session]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [key], properties: {key: {type: string}}}}}}
      responses: {"204": {description: Signed in}, default: {$ref: "#/components/responses/Problem"}}
    delete:
      operationId: signOut
      summary: End the session, on every node
      tags: [session]
      security: []
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/start:
    get:
      operationId: signInAtIssuer
      summary: Send a browser to an issuer to sign in there
      tags: [session]
      security: []
      parameters: [{name: issuer, in: query, required: true, description: One of the ways, schema: {type: string}}]
      responses: {"303": {description: To the issuer}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/return:
    get:
      operationId: returnFromIssuer
      summary: Where the issuer sends the browser back, which is then signed in
      tags: [session]
      security: []
      parameters: [{name: state, in: query, schema: {type: string}}, {name: code, in: query, schema: {type: string}}]
      responses: {"303": {description: To the console}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/ways:
    get:
      operationId: waysToSignIn
      summary: How people may sign in at the console
      tags: [session]
      security: []
      responses: {"200": {description: The ways, content: {application/json: {schema: {$ref: "#/components/schemas/WaysToSignIn"}}}}, default: {$ref: "#/components/responses/Problem"}}

  /v1/changes:
    get:
      operationId: changes
      summary: What changes for the caller
      description: |
        With `Accept: text/event-stream` a stream of events `run`, `approval` and `agent`, each a `Change`, from now on or from after
        `Last-Event-ID`; else what has changed since `after`. Needs no permission; what the caller may not see is left out. Something
        may be told twice, and of several changes within a second only the last.
      tags: [operations]
      parameters: [{name: after, in: query, description: A position told before; without it nothing but the position is told, schema: {type: string}}]
      responses:
        "200":
          description: Ids and how things are now
          content:
            application/json: {schema: {$ref: "#/components/schemas/Changes"}}
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/summary:
    get:
      operationId: summary
      summary: What is under way, what needs somebody, and what was spent today
      description: Needs no permission; what the caller may not see is not counted. Counts are a moment behind.
      tags: [operations]
      responses:
        "200": {description: Counts and sums, content: {application/json: {schema: {$ref: "#/components/schemas/Summary"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/expressions:
    post:
      operationId: tryExpression
      summary: Evaluate an expression as a run would
      description: Within the same bounds. `$input` is the input unless it is given; what an expression of a run sees besides comes as `variables`.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [expression]
              properties:
                expression: {type: string, examples: [".order.total > 50"]}
                input: {description: The value of `.`; null without it}
                variables: {type: object, description: "By name, without `$`"}
      responses:
        "200": {description: Its value or what is wrong with it, content: {application/json: {schema: {$ref: "#/components/schemas/Tried"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster:
    get:
      operationId: cluster
      summary: Members, leader and shards of the cluster
      description: How many entities there are is told only to those who run the gateway (role `gateway-operator`).
      tags: [operations]
      responses:
        "200": {description: The cluster as this node sees it, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/members/{address}/drain:
    parameters: [{name: address, in: path, required: true, description: "As members are listed, or HOST:PORT", schema: {type: string}}]
    post:
      operationId: drain
      summary: Have a node leave in an orderly way and end
      description: Its runs go on elsewhere at once. Only for who runs the gateway; 409 for the only node.
      tags: [operations]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "202": {description: It leaves, content: {application/json: {schema: {type: object, properties: {address: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/connectors:
    get:
      operationId: listConnectors
      summary: The connections of the tenant's connectors, on all nodes
      tags: [operations]
      responses:
        "200": {description: One line for each connection, content: {application/json: {schema: {$ref: "#/components/schemas/ConnectorPage"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/workflows:
    post:
      operationId: deployWorkflow
      summary: Deploy a definition
      description: The very same again gives 200; the same version with other content 409; faults 422, each with its JSON pointer.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: string}}
          application/json: {schema: {type: object}}
      responses:
        "201": {description: Deployed, content: {application/json: {schema: {$ref: "#/components/schemas/DeployedWorkflow"}}}}
        "200": {description: Was there already, content: {application/json: {schema: {$ref: "#/components/schemas/DeployedWorkflow"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listWorkflows
      summary: All workflows
      tags: [workflows]
      parameters:
        - {name: namespace, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses: {"200": {$ref: "#/components/responses/Workflows"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/workflows/try:
    post:
      operationId: tryWorkflow
      summary: Play a definition through with stand-ins; nothing is deployed, called or kept
      description: Decided by the interpreter and the policies of real runs, while time jumps. It stops where a stand-in is lacking, and after 5 000 events, 8 MiB or 5 s. Budgets and guardrails have no say.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [definition]
              properties:
                definition: {type: string, description: YAML or JSON}
                input: {description: An empty object without it}
                standIns: {type: array, items: {$ref: "#/components/schemas/StandIn"}}
      responses:
        "200": {description: How far it came, content: {application/json: {schema: {$ref: "#/components/schemas/Rehearsed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/workflows/check:
    post:
      operationId: checkWorkflow
      summary: Check a definition without deploying it
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: string}}
          application/json: {schema: {type: object}}
      responses:
        "200": {description: "What a deployment would be refused for; no faults if nothing", content: {application/json: {schema: {$ref: "#/components/schemas/Checked"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/workflows/{namespace}/{name}:
    parameters: [{$ref: "#/components/parameters/Namespace"}, {$ref: "#/components/parameters/Name"}]
    get:
      operationId: listVersions
      summary: All versions of a workflow
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses: {"200": {$ref: "#/components/responses/Workflows"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/workflows/{namespace}/{name}/{version}:
    parameters:
      - {$ref: "#/components/parameters/Namespace"}
      - {$ref: "#/components/parameters/Name"}
      - {name: version, in: path, required: true, schema: {type: string}}
    get:
      operationId: getWorkflow
      summary: One version, with its definition
      tags: [workflows]
      parameters: [{name: format, in: query, schema: {enum: [json, yaml]}}]
      responses:
        "200":
          description: The version; with format=yaml the definition alone
          content:
            application/json: {schema: {$ref: "#/components/schemas/Workflow"}}
            application/yaml: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteWorkflow
      summary: Delete a version; 409 while a run of it is not ended
      tags: [workflows]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}

  /v1/runs:
    post:
      operationId: startRun
      summary: Start a run
      tags: [runs]
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: wait, in: query, description: "Answer when the run ends or waits on something outside, or after this time; at most PT60S", schema: {type: string, format: duration}}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/StartRun"}}}}
      responses:
        "201": {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listRuns
      summary: Find runs
      tags: [runs]
      parameters:
        - {name: status, in: query, schema: {$ref: "#/components/schemas/RunStatus"}}
        - {name: namespace, in: query, schema: {type: string}}
        - {name: workflow, in: query, schema: {type: string}}
        - {name: label, in: query, description: key=value, schema: {type: string, pattern: "^[^=]+=.*$"}}
        - {name: q, in: query, description: Text to look for, schema: {type: string}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: waitingFor, in: query, description: Those that wait for a decision or for somebody to settle an unknown outcome, schema: {enum: [approval, outcome]}}
        - {name: hidden, in: query, description: Also the runs of single tool calls and messages, schema: {type: boolean}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: Runs, content: {application/json: {schema: {$ref: "#/components/schemas/RunPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: getRun
      summary: A run as it is now
      tags: [runs]
      responses:
        "200": {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteRun
      summary: Delete a run that has ended
      description: |
        For administrators. The run's history, snapshots and places in lists go, and large values nobody else refers to. One row of its
        journal stays and says when it was deleted, by whom and why, and carries on the hash chain; its id stays used. 409 while the run
        has not ended.
      tags: [runs]
      parameters: [{name: reason, in: query, schema: {type: string}}]
      responses:
        "204": {description: Deleted}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/history:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: history
      summary: A run's history, oldest first
      description: >
        With Accept text/event-stream from the beginning (or after Last-Event-ID) and then live, until the run ends;
        each event has the number as its id and the type as its event name.
      tags: [runs]
      parameters:
        - {name: after, in: query, description: Only events with greater numbers, schema: {type: integer, minimum: 0}}
        - {$ref: "#/components/parameters/Limit"}
        - {name: Last-Event-ID, in: header, schema: {type: integer}}
      responses:
        "200":
          description: Events
          content:
            application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches:
    get:
      operationId: listSearches
      summary: The searches for runs that the caller has saved
      tags: [runs]
      responses:
        "200": {description: All of them by title, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Search"}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    put:
      operationId: saveSearch
      summary: Save a search for oneself; one person keeps at most 50
      tags: [runs]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, additionalProperties: false, required: [query], properties: {title: {type: string, minLength: 1, maxLength: 100}, query: {$ref: "#/components/schemas/SearchQuery"}}}}}
      responses:
        "200": {description: It is saved, content: {application/json: {schema: {$ref: "#/components/schemas/Search"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: forgetSearch
      summary: Forget a saved search
      tags: [runs]
      responses:
        "204": {description: It is not there any more}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/diagnosis:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: diagnoseRun
      summary: Why a run failed or what it waits for, and what to do next
      tags: [runs]
      responses:
        "200": {description: The diagnosis, content: {application/json: {schema: {$ref: "#/components/schemas/Diagnosis"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/trace:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: trace
      summary: A run's spans as one tree
      tags: [runs]
      responses:
        "200": {description: The root span, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/blobs/{digest}:
    parameters: [{name: digest, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{64}$"}}]
    get:
      operationId: largeValue
      summary: One large value
      description: |
        Answers show values in full up to a bound (16 MiB an answer by default). Beyond it a value is shown as
        `{"$large": "/v1/blobs/DIGEST", "bytes": N}` and is had here.
      tags: [runs]
      responses:
        "200": {description: The value, content: {application/json: {schema: true}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/suspend:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: suspendRun, summary: Suspend a run, tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/resume:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: resumeRun, summary: Resume a suspended run, tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/cancel:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: cancelRun, summary: Cancel a run, tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/retry:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: retryRun
      summary: Let a faulted run go on from the failed task
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {task: {type: string, format: json-pointer}}}}}}
      responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/runs/{id}/resolve:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: resolveCall
      summary: Settle a call whose outcome is unknown
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Resolution"}}}}
      responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/runs/{id}/migrate:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: migrateRun
      summary: Let a run that has not ended go on with another version of its workflow
      description: >
        First the run's journal is followed through that version; 409 with the first place where it would have gone another way,
        in errors[] with the task's pointer. With dryRun only that is done.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [workflowVersion]
              properties: {workflowVersion: {type: string, minLength: 1}, dryRun: {type: boolean, default: false}}
      responses:
        "200": {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/fork:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: forkRun
      summary: Begin a new run that shares this one's history up to a turn
      description: >
        The history is shared to the end of the turn with the number atSeq. Waits get ids of the new run; approvals are asked again;
        calls in flight at that point have an unknown outcome for the new run, and their policy decides. input and context replace
        those of the run from there on. 409 where the run had ended or was undoing what it did, or does not fit workflowVersion.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [atSeq]
              properties: {atSeq: {type: integer, minimum: 1}, input: {}, context: {}, workflowVersion: {type: string}}
      responses:
        "201": {description: The new run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/events:
    post:
      operationId: publishEvents
      summary: Publish CloudEvents 1.0
      description: >
        Structured, batched (at most 1000) or binary, with ce- headers. The same source and id acts once, within 24 hours
        unless configured otherwise. 503 with Retry-After when too many events are being published.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/cloudevents+json: {schema: {$ref: "#/components/schemas/CloudEvent"}}
          application/cloudevents-batch+json: {schema: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/CloudEvent"}}}
          "*/*": {schema: {}}
      responses:
        "202":
          description: Kept, and on the way
          content:
            application/json:
              schema:
                type: object
                required: [accepted, fresh]
                properties:
                  accepted: {type: integer}
                  fresh: {type: integer, description: How many had not been seen before}
        default: {$ref: "#/components/responses/Problem"}
  /v1/hooks/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: deliverHook
      summary: An inbound webhook, configured by name
      description: >
        Verifies X-Hub-Signature-256 (GitHub), X-Slack-Signature (Slack) or webhook-signature (Standard Webhooks) and
        turns the delivery into a CloudEvent, such as com.github.pull_request.opened with source
        https://github.com/OWNER/REPO and the delivery's id. The same delivery acts once. A button of the gateway's own messages
        in Slack decides instead: 200, 403 for a user whom the channel maps to nobody or who is no approver, 409, 422.
      tags: [events]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {}}, application/x-www-form-urlencoded: {schema: {}}}}
      responses:
        "200": {description: "Decided by a button, or the answer to Slack's url_verification", content: {application/json: {schema: {type: object}}}}
        "202":
          description: Kept, and on the way
          content:
            application/json:
              schema:
                type: object
                required: [source, id, type, fresh]
                properties: {source: {type: string}, id: {type: string}, type: {type: string}, fresh: {type: boolean}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/dead-letters:
    get:
      operationId: listDeadLetters
      summary: What was given up on, newest first
      description: >
        Deliveries that a run did not take however often they were tried, and those that no further attempt can change.
      tags: [events]
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: Dead letters, content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/dead-letters/{id}/resend:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: resendDeadLetter
      summary: Try it again
      description: It leaves the list; when all attempts fail once more it is back, under another id.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "202":
          description: On its way again
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/audit:
    get:
      operationId: searchAudit
      summary: Who did what to what, newest first
      description: >
        Fed from the journals of runs and gates; entries of deleted runs go with them. `action` is a whole action
        (`tool.call`) or its beginning up to a dot (`approval`). The gateway's own admin key also sees credentials that
        were not known.
      tags: [audit]
      parameters:
        - {name: actor, in: query, schema: {type: string}}
        - {name: action, in: query, schema: {type: string}}
        - {name: target, in: query, schema: {type: string}}
        - {name: run, in: query, schema: {type: string}}
        - {name: result, in: query, schema: {enum: [done, refused, failed]}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: Entries, content: {application/json: {schema: {$ref: "#/components/schemas/AuditPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/verify:
    get:
      operationId: verifyAudit
      summary: Whether the journal is what was written
      description: >
        Reads every row of the tenant: each must carry the hash of the one before, the last one of each entity must be the
        one that the newest signed checkpoint knows, and the search view must show what the rows hold.
      tags: [audit]
      responses:
        "200": {description: The verdict, content: {application/json: {schema: {$ref: "#/components/schemas/AuditVerdict"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/export:
    get:
      operationId: exportAudit
      summary: Entries as JSON Lines or CEF, oldest first
      tags: [audit]
      parameters:
        - {name: format, in: query, schema: {enum: [jsonl, cef], default: jsonl}}
        - {name: actor, in: query, schema: {type: string}}
        - {name: action, in: query, schema: {type: string}}
        - {name: target, in: query, schema: {type: string}}
        - {name: run, in: query, schema: {type: string}}
        - {name: result, in: query, schema: {enum: [done, refused, failed]}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
      responses:
        "200": {description: One entry a line, content: {application/x-ndjson: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/report:
    get:
      operationId: reportAudit
      summary: What happened in a period, in numbers
      description: The last 30 days unless told otherwise.
      tags: [audit]
      parameters:
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
      responses:
        "200": {description: The report, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/checkpoint:
    get:
      operationId: getCheckpoint
      summary: The newest signed checkpoint
      description: >
        With `heads`, the last row of every entity that it stands for; with `rows`, the whole journal as well. That file is
        what `./signalbox verify` takes. It stands for all tenants and is given to the gateway's own admin key alone.
      tags: [audit]
      parameters:
        - {name: with, in: query, schema: {enum: [heads, rows]}}
      responses:
        "200": {description: The checkpoint, content: {application/json: {schema: {type: object}}, application/x-ndjson: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/keys:
    get:
      operationId: listAuditKeys
      summary: Public keys of checkpoints, newest first
      tags: [audit]
      responses:
        "200": {description: Keys, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: rotateAuditKey
      summary: A new signing key takes over
      description: The key before it signs it. For the gateway's own admin key alone.
      tags: [audit]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "201": {description: The new key, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/holds:
    get:
      operationId: listHolds
      summary: Legal holds
      tags: [audit]
      responses:
        "200": {description: Holds, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/erasures:
    post:
      operationId: eraseContent
      summary: Erase content for good
      description: >-
        Of ended runs and idle sessions, given by id, by labels, or by a value that a guardrail found in them. What happened, when, by whom
        and by which rule stays, and the audit trail verifies as before. At most 100 runs at a time; `more` says whether to ask again. Sessions
        that a run's agents had to themselves go with it; those with a name of their own are listed. 409 where nothing could be erased.
      tags: [audit]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties:
                runs: {type: array, items: {type: string}}
                labels: {type: object, additionalProperties: {type: string}}
                value: {type: string, example: ada@example.com}
                session: {type: object, required: [agent, name], properties: {agent: {type: string}, name: {type: string}}}
                reason: {type: string}
      responses:
        "200": {description: "What was erased, and what not and why", content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/holds/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    put:
      operationId: putHold
      summary: Keep runs from being deleted
      description: By hand or by retention; all runs, those of a namespace, or one.
      tags: [audit]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {namespace: {type: string}, run: {type: string}, reason: {type: string}}
      responses:
        "200": {description: The hold, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteHold, summary: Release a hold, tags: [audit], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/schedules:
    get:
      operationId: listSchedules
      summary: Workflows started by time, and when they are due
      description: Of each workflow the newest version. A moment that passed while no node was there is made up for once, however many passed.
      tags: [events]
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: Schedules, content: {application/json: {schema: {$ref: "#/components/schemas/SchedulePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals:
    get:
      operationId: listApprovals
      summary: What people are asked
      tags: [approvals]
      parameters:
        - {name: status, in: query, schema: {$ref: "#/components/schemas/ApprovalStatus"}}
        - {name: mine, in: query, description: "Only those that the caller can decide now, the first to end first", schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: Approvals, content: {application/json: {schema: {$ref: "#/components/schemas/ApprovalPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getApproval
      summary: One approval
      tags: [approvals]
      responses:
        "200": {description: The approval, content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}/decisions:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: decideApproval
      summary: Approve or reject
      description: >
        403 for who is no approver, for the requester and for who has voted; 409 when it is decided or expired already, when
        somebody else has claimed it, and when argumentsHash is not that of the arguments as they are now; 422 without a reason
        that is needed, or with arguments that do not fit the tool. arguments, with approve, replaces those of the call: they are
        checked and judged again, and approvals of the former ones count no more.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Decision"}}}}
      responses:
        "200": {description: The approval, content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/approvals/{id}/claim:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: claimApproval
      summary: Take a question on
      description: Nobody else decides for a while (signalbox.runtime.approvals.claim). 409 when somebody else has claimed it.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The approval, content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: releaseApproval
      summary: Let a claimed question go
      tags: [approvals]
      responses:
        "200": {description: The approval, content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}/delegations:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: delegateApproval
      summary: Hand a question to somebody else
      description: Both together have one voice. Never to the requester or who is kept from deciding; what was handed on once is not handed on again.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, required: [to], properties: {to: {type: string, description: "user:ID"}, reason: {type: string}}}
      responses:
        "200": {description: The approval, content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/grants:
    get:
      operationId: listGrants
      summary: Standing grants
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Grants, content: {application/json: {schema: {$ref: "#/components/schemas/GrantPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/grants/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getGrant
      summary: One standing grant
      tags: [approvals]
      responses:
        "200": {description: The grant, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putGrant
      summary: Approve calls in advance
      description: >
        Needs the role admin. Calls of the tool with exactly these arguments, each as its schema says, are not held for an
        approver until then. Each use is recorded with the grant; it never covers what its giver requests themselves.
      tags: [approvals]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GrantDefinition"}}}}
      responses:
        "201": {description: Granted, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteGrant, summary: End a standing grant, tags: [approvals], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/links/{token}:
    parameters: [{name: token, in: path, required: true, schema: {type: string}}]
    get:
      operationId: lookAtLink
      summary: The page behind a link in a message
      description: For people. Opening it decides nothing. 410 once it is used, expired or settled, 404 where nobody made it.
      tags: [approvals]
      security: []
      responses:
        "200": {description: HTML, content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/PageOrProblem"}
    post:
      operationId: decideByLink
      summary: The form of that page
      tags: [approvals]
      security: []
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema: {type: object, properties: {decision: {enum: [approve, reject]}, reason: {type: string}}}
      responses:
        "200": {description: HTML, content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/PageOrProblem"}
  /v1/channels:
    get:
      operationId: listChannels
      summary: Channels that tell approvers
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Channels, content: {application/json: {schema: {$ref: "#/components/schemas/ChannelPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/channels/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getChannel
      summary: One channel
      tags: [approvals]
      responses:
        "200": {description: The channel, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putChannel
      summary: Declare a channel, or a new version of it
      description: Needs the role admin. Secrets are named, never given; who decides through a channel stands in people.
      tags: [approvals]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ChannelDefinition"}}}}
      responses:
        "201": {description: Declared, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteChannel, summary: Delete a channel, tags: [approvals], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/tools:
    get:
      operationId: listTools
      summary: All tools, built-in ones included
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Tools, content: {application/json: {schema: {$ref: "#/components/schemas/ToolPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tools/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getTool
      summary: One tool
      tags: [tools]
      responses:
        "200": {description: The tool, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putTool
      summary: Declare a tool, or a new version of it
      tags: [tools]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ToolDefinition"}}}}
      responses:
        "201": {description: Declared, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteTool, summary: Delete a tool, tags: [tools], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/tools/{name}/call:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: callTool
      summary: Call a tool
      description: >
        A hidden run. 202 with an approvalId when a person has to agree first, and without one when it takes long; 403
        with the deciding rule; 422 when the arguments do not fit; 429 when limited; 502 when the call failed outside.
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {arguments: {type: object}, onBehalfOf: {type: string, description: "A principal such as user:carol; the call is then allowed what both may do, and needs the permission act-for:PRINCIPAL"}}}
      responses:
        "200":
          description: The result
          content:
            application/json:
              schema: {type: object, required: [result, run], properties: {result: {}, run: {type: string}}}
        "202": {$ref: "#/components/responses/Pending"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/mcp-servers:
    get:
      operationId: listMcpServers
      summary: All servers of the Model Context Protocol, and how things stand with them
      tags: [mcp]
      responses:
        "200": {description: Servers, content: {application/json: {schema: {$ref: "#/components/schemas/McpServerPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/mcp-servers/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getMcpServer
      summary: One server, what it offers, and what of that is held back
      tags: [mcp]
      responses:
        "200": {description: The server, content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putMcpServer
      summary: Federate a server, or change how it is reached
      description: >
        Needs the role admin. Its tools become tools of the gateway under its prefix; what it offers first is accepted,
        what it changes later is held back until it is accepted.
      tags: [mcp]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/McpServerDefinition"}}}}
      responses:
        "200": {description: Kept, content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteMcpServer, summary: Forget a server and its tools, tags: [mcp], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/mcp-servers/{name}/accept:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: acceptMcpServer
      summary: Accept what a server offers otherwise than before
      description: Needs the role admin. Without items everything that changes lists is accepted.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {items: {type: array, items: {type: string}}}}
      responses:
        "200": {description: Accepted, content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /mcp:
    post:
      operationId: mcp
      summary: A message of the Model Context Protocol, over streamable HTTP
      description: >
        Revisions 2026-07-28 (without sessions, by _meta and headers of each request), 2025-11-25, 2025-06-18 and 2025-03-26. Tools,
        prompts and resources of federated servers, and the gateway's own tools, agents and workflows, as far as the caller may use
        them; every call is a run. A call may be a task (2025-11-25). A call that waits for an approval is answered with it, or has
        its client ask who may decide it. Answers are JSON, or for calls a stream of events.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The response, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: A notification or response was taken}
        default: {$ref: "#/components/responses/McpProblem"}
    get:
      operationId: mcpStream
      summary: What the server has to say, as events; with Last-Event-ID the rest of a stream that was cut off
      tags: [mcp]
      responses:
        "200": {description: Events, content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/McpProblem"}
    delete: {operationId: endMcpSession, summary: End a session, tags: [mcp], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/McpProblem"}}}
  /.well-known/oauth-protected-resource:
    get:
      operationId: protectedResource
      summary: Who gives out credentials for /mcp (RFC 9728)
      tags: [mcp]
      security: []
      responses:
        "200": {description: Metadata, content: {application/json: {schema: {type: object}}}}
  /.well-known/oauth-protected-resource/mcp:
    get:
      operationId: protectedResourceMcp
      summary: The same, where clients look for it first
      tags: [mcp]
      security: []
      responses:
        "200": {description: Metadata, content: {application/json: {schema: {type: object}}}}
  /v1/taint-rules:
    get:
      operationId: listTaintRules
      summary: What the tenant does about calls that content steers
      tags: [guardrails]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Rules, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRulePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/taint-rules/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getTaintRule
      summary: One rule
      tags: [guardrails]
      responses:
        "200": {description: The rule, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putTaintRule
      summary: Say what happens to calls that content steers, and to those against the rule of two
      description: Of all rules that match and the tool's own declaration the strictest holds, block before ask before allow before ignore.
      tags: [guardrails]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRuleDefinition"}}}}
      responses:
        "201": {description: Kept, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteTaintRule, summary: Delete a rule, tags: [guardrails], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/guardrails:
    get:
      operationId: listGuardrails
      summary: All guardrails
      tags: [guardrails]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Guardrails, content: {application/json: {schema: {$ref: "#/components/schemas/GuardrailPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/guardrails/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getGuardrail
      summary: One guardrail
      tags: [guardrails]
      responses:
        "200": {description: The guardrail, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putGuardrail
      summary: Say what is looked for in messages, arguments, results and replies, and what is done about it
      tags: [guardrails]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GuardrailDefinition"}}}}
      responses:
        "201": {description: Kept, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteGuardrail, summary: Delete a guardrail, tags: [guardrails], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/agents:
    get:
      operationId: listAgents
      summary: All agents
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Agents, content: {application/json: {schema: {$ref: "#/components/schemas/AgentPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getAgent
      summary: One agent
      tags: [agents]
      responses:
        "200": {description: The agent, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putAgent
      summary: Define an agent, or a new version of it
      tags: [agents]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AgentDefinition"}}}}
      responses:
        "201": {description: Defined, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteAgent, summary: Delete an agent, tags: [agents], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/agents/{name}/sessions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listSessions
      summary: An agent's conversations that the caller may read, the one spoken in last first
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200":
          description: Conversations
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [session, lastAt], properties: {session: {type: string}, lastAt: {type: string, format: date-time}}}}, nextCursor: {type: string}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getSession
      summary: A conversation so far
      tags: [agents]
      responses:
        "200": {description: The conversation, content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/messages:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: sendMessage
      summary: Say something to an agent
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [content]
              properties: {content: {type: string, minLength: 1}, data: {}}
      responses:
        "200":
          description: The reply
          content:
            application/json:
              schema:
                type: object
                required: [reply, session, run]
                properties:
                  reply:
                    type: object
                    description: The message, data where the agent has an output schema, and metadata that names provider and model
                    properties: {message: {type: string}, data: {}, metadata: {type: object}, toolCalls: {type: integer}}
                  session: {type: string}
                  run: {type: string}
        "202": {$ref: "#/components/responses/Pending"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/events:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: followSession
      summary: "Words, thoughts, tool calls and replies from a place on; as text/event-stream live"
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Cursor"}, {name: Last-Event-ID, in: header, schema: {type: string}}]
      responses:
        "200": {description: Events, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [id, type], properties: {id: {type: string}, type: {type: string}, key: {type: string}, text: {type: string}}}}, nextCursor: {type: string}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/export:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: exportSession
      summary: "All facts of a session, uncut"
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Facts, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [fact, at], properties: {fact: {type: string}, at: {type: string, format: date-time}}}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/fork:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: forkSession
      summary: "A new session that remembers this one through the message with that key, or all of it"
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [session], properties: {session: {$ref: "#/components/schemas/Name"}, through: {type: string}}}}}}
      responses:
        "200": {description: The session, content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/rewind:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: rewindSession
      summary: "Go on as after the message with that key; the journal keeps all"
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [through], properties: {through: {type: string}}}}}}
      responses:
        "200": {description: The session, content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/mailbox:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getMailbox
      summary: "The messages that are not answered yet"
      tags: [agents]
      responses:
        "200": {description: The mailbox, content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: steerMailbox
      summary: "Pause or resume, or step, edit or drop the message with that key"
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [action], properties: {action: {enum: [pause, resume, step, edit, drop]}, key: {type: string}, message: {type: string}}}}}}
      responses:
        "200": {description: The mailbox, content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/mailboxes:
    get:
      operationId: listMailboxes
      summary: "Sessions that are paused or hold undelivered messages, the oldest 500"
      tags: [agents]
      responses:
        "200": {description: Mailboxes, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/HaltedMailbox"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews:
    get:
      operationId: listCrews
      summary: "All crews"
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Crews, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Crew"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getCrew
      summary: "A crew"
      tags: [crews]
      responses:
        "200": {description: The crew, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putCrew
      summary: "Compile a crew to the next version of the workflow crews/NAME"
      tags: [crews]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CrewDefinition"}}}}
      responses:
        "200": {description: The crew, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        "201": {description: The crew, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCrew
      summary: "Delete all versions of its workflow"
      tags: [crews]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/conversations/{conversation}:
    parameters: [{$ref: "#/components/parameters/RunId"}, {name: conversation, in: path, required: true, schema: {type: string}}]
    get:
      operationId: followConversation
      summary: "What was said after a position; as text/event-stream live until the run ends"
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: Last-Event-ID, in: header, schema: {type: string}}]
      responses:
        "200": {description: Remarks, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Remark"}}, nextCursor: {type: string}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: say
      summary: "Say something; members hear it before their next model call"
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [text], properties: {text: {type: string}, to: {type: string}}}}}}
      responses:
        "201": {description: Its position, content: {application/json: {schema: {type: object, required: [position], properties: {position: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/memory:
    get:
      operationId: listScopes
      summary: "The scopes that the caller may read"
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Scopes, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [scope], properties: {scope: {type: string}}}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/memory/{scope}:
    parameters: [{name: scope, in: path, required: true, schema: {type: string, examples: ["agent:scout", "person:ada", "knowledge:handbook"]}}]
    get:
      operationId: searchMemory
      summary: "The best for a query, or without one the newest"
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: query, in: query, schema: {type: string}}, {name: recency, in: query, schema: {type: number, minimum: 0, maximum: 1}}]
      responses:
        "200": {description: Memories, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Memory"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: remember
      summary: "Add or correct one memory, or up to 500"
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/Note"}, {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Note"}}}}]}}}}
      responses:
        "201": {description: Kept, content: {application/json: {schema: {type: object, properties: {id: {type: integer}, ids: {type: array, items: {type: integer}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: forgetScope
      summary: "Forget all of a scope"
      tags: [memory]
      responses:
        "200": {description: How many, content: {application/json: {schema: {type: object, required: [forgotten], properties: {forgotten: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/memory/{scope}/{id}:
    parameters: [{name: scope, in: path, required: true, schema: {type: string, examples: ["agent:scout", "person:ada", "knowledge:handbook"]}}, {name: id, in: path, required: true, schema: {type: integer}}]
    delete:
      operationId: forget
      summary: "Forget a memory, and those that it has superseded"
      tags: [memory]
      responses:
        "200": {description: How many, content: {application/json: {schema: {type: object, required: [forgotten], properties: {forgotten: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/knowledge/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getKnowledge
      summary: "Its sources, and how each document fared"
      tags: [memory]
      responses:
        "200": {description: The knowledge, content: {application/json: {schema: {$ref: "#/components/schemas/Knowledge"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putKnowledge
      summary: "Name its sources; they are read in the background"
      tags: [memory]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/KnowledgeSources"}}}}
      responses:
        "200": {description: The knowledge, content: {application/json: {schema: {$ref: "#/components/schemas/Knowledge"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteKnowledge
      summary: "Forget all of it"
      tags: [memory]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/knowledge/{name}/documents/{document}:
    parameters: [{$ref: "#/components/parameters/Name"}, {name: document, in: path, required: true, schema: {type: string}}]
    put:
      operationId: uploadDocument
      summary: "Text, Markdown, HTML, PDF or Office, in the place of a document of that name"
      tags: [memory]
      requestBody: {required: true, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {description: The document, content: {application/json: {schema: {$ref: "#/components/schemas/KnowledgeDocument"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: removeDocument
      summary: "Forget an uploaded document"
      tags: [memory]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/budgets:
    get:
      operationId: listBudgets
      summary: All budgets and limits, without what has been drawn
      tags: [budgets]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Budgets, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Budget"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/budgets/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getBudget
      summary: One budget, and what has been drawn on it
      tags: [budgets]
      responses:
        "200": {description: The budget, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putBudget
      summary: Set a budget or limit; what was drawn stays drawn
      description: >
        Takes effect on every node within 2 s. Every call that falls under the scope is reserved here before it is made and settled after it;
        what failed for certain comes back, what nobody knows stays counted. Where there is no room the call fails with 429, or waits.
      tags: [budgets]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
      responses:
        "201": {description: Set, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteBudget, summary: Take a budget away and forget what was drawn, tags: [budgets], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/freezes:
    post:
      operationId: freeze
      summary: Freeze an agent, a tool, a namespace or everything, with what they started
      description: >
        Within 2 s nothing that it covers begins a call on any node. What is in flight is recorded and leads to nothing; calls wait and do not
        fail. Taken back, everything goes on where it stopped.
      tags: [freezes]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [scope, reason]
              properties:
                scope:
                  description: agent:NAME, tool:NAME, namespace:NAME or everything; or an object such as {agent NAME}
                  oneOf: [{type: string}, {type: object, minProperties: 1, maxProperties: 1}]
                reason: {type: string, minLength: 1, maxLength: 1000}
      responses:
        "201": {description: Frozen, content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listFreezes
      summary: What is frozen
      tags: [freezes]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Freezes, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Freeze"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/freezes/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getFreeze
      summary: One freeze
      tags: [freezes]
      responses:
        "200": {description: The freeze, content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: thaw, summary: Thaw; everything goes on where it stopped, tags: [freezes], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/keys:
    post:
      operationId: createKey
      summary: Make an API key; its secret is shown this once
      description: The same Idempotency-Key again gives the key without its secret.
      tags: [keys]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [principal]
              properties:
                principal: {type: string, pattern: "^(user|service|agent):[A-Za-z0-9._@-]{1,128}$"}
                roles: {type: array, items: {type: string}}
                scopes: {type: array, description: "What the key is narrowed to, where it may do less than its holder", items: {$ref: "#/components/schemas/Permission"}}
                expires: {type: string, format: date-time}
      responses:
        "201":
          description: The key
          content:
            application/json:
              schema:
                allOf: [{$ref: "#/components/schemas/Key"}]
                properties: {secret: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listKeys
      summary: All keys, without their secrets
      tags: [keys]
      responses:
        "200":
          description: Keys
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Key"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/keys/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    delete: {operationId: revokeKey, summary: Revoke a key, tags: [keys], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/keys/{id}/rotate:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post: {operationId: rotateKey, summary: Another secret for the same holder; the old one ends after the overlap (PT1H), tags: [keys], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {overlap: {type: string, format: duration}}}}}}, responses: {"201": {description: The new key with its secret, content: {application/json: {schema: {allOf: [{$ref: "#/components/schemas/Key"}], properties: {secret: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/revocations:
    get:
      operationId: listRevocations
      summary: Tokens that were ended before they expired, newest first
      tags: [keys]
      responses:
        "200": {description: Revocations, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Revocation"}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: revokeTokens
      summary: End one token of an issuer, or all that a principal has got until now; in force on every node within 2 s
      description: API keys are not touched; revoke them by their id.
      tags: [keys]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                principal: {type: string, description: "Such as `user:carol`"}
                token: {type: string}
                reason: {type: string}
      responses:
        "201": {description: What was ended, content: {application/json: {schema: {$ref: "#/components/schemas/Revocation"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/roles:
    get: {operationId: listRoles, summary: All roles, tags: [governance], parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}], responses: {"200": {description: Roles, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Role"}}, nextCursor: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/roles/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get: {operationId: getRole, summary: One role, tags: [governance], responses: {"200": {description: The role, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      operationId: putRole
      summary: Keep a role; each change is a new version, in force on every node within 2 s
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}
      responses: {"200": {description: The role, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, "201": {description: The role, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete: {operationId: deleteRole, summary: Delete a role, tags: [governance], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies:
    get: {operationId: listPolicies, summary: All policies, tags: [governance], parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}], responses: {"200": {description: Policies, content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Policy"}}, nextCursor: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get: {operationId: getPolicy, summary: One policy, tags: [governance], responses: {"200": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/Policy"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      operationId: putPolicy
      summary: Keep a policy; each change is a new version, in force on every node within 2 s
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Policy"}}}}
      responses: {"200": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/Policy"}}}}, "201": {description: The policy, content: {application/json: {schema: {$ref: "#/components/schemas/Policy"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete: {operationId: deletePolicy, summary: Delete a policy, tags: [governance], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies/{name}/versions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listPolicyVersions
      summary: Every version that the policy ever had, newest first
      description: Those of a deleted policy are kept as well, since they explain what was decided by them.
      tags: [governance]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200":
          description: Each as it was put, with `version` and `createdAt`
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Policy"}}, nextCursor: {type: string}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/policies/replay:
    post:
      operationId: replayPolicies
      summary: Which past tool calls would be decided otherwise under changed policies; nothing is done
      description: Judges the calls of past runs once more, by the roles and tools of now and the given policies in the place of those of the same name. What an agent had read is not known any more; what was held or refused because of that stays so.
      tags: [governance]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                policies: {type: array, items: {type: object}, description: "As they are put, each with its name"}
                from: {type: string, format: date-time, description: "Runs that began since then: a week before `to` unless said"}
                to: {type: string, format: date-time}
                workflow: {type: object, properties: {namespace: {type: string}, name: {type: string}}}
                runs: {type: integer, minimum: 1, maximum: 1000, default: 100, description: The newest so many are looked at}
      responses:
        "200":
          description: What would be different
          content:
            application/json:
              schema:
                type: object
                required: [runs, calls, different, complete, changed]
                properties:
                  runs: {type: integer}
                  calls: {type: integer}
                  different: {type: integer}
                  complete: {type: boolean, description: "False where more runs, rows or differences were there than are looked at or told"}
                  changed:
                    type: array
                    maxItems: 1000
                    items:
                      type: object
                      required: [run, task, at, tool, arguments, was, would]
                      properties:
                        run: {type: string}
                        task: {type: string}
                        at: {type: string, format: date-time}
                        tool: {type: string}
                        namespace: {type: string}
                        workflow: {type: string}
                        agent: {type: string}
                        arguments: {}
                        was: {type: object, properties: {decision: {type: string}, rules: {type: array, items: {type: string}}}}
                        would: {type: object, properties: {decision: {type: string}, rules: {type: array, items: {type: string}}, reason: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/policies/simulate:
    post:
      operationId: simulatePolicies
      summary: What would be decided about a tool call, and the rules that lead to it; nothing is done
      tags: [governance]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [principal, tool]
              properties:
                principal:
                  oneOf:
                    - {type: string}
                    - {type: object, required: [id], properties: {id: {type: string}, roles: {type: array, items: {type: string}}, onBehalfOf: {type: string}}}
                roles: {type: array, items: {type: string}}
                onBehalfOf: {type: string}
                agent: {type: string, description: That asks for the tool; without one a task of the workflow does}
                tool: {type: string}
                arguments: {type: object}
                context: {type: object, properties: {agent: {type: string}, namespace: {type: string}, workflow: {type: string}, labels: {type: object}, time: {type: string, format: date-time}}}
                policies: {type: array, description: Tried in the place of those of the same name, items: {$ref: "#/components/schemas/Policy"}}
      responses:
        "200":
          description: The decision
          content: {application/json: {schema: {type: object, required: [decision, rule, rules], properties: {decision: {enum: [allow, ask, deny]}, rule: {type: string}, reason: {type: string}, approvers: {type: array, items: {type: string}}, rules: {type: array, items: {type: object}}, shadow: {type: array, items: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/model-routes:
    get:
      operationId: listModelRoutes
      summary: All routes of models
      tags: [models]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: Routes, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoutePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-routes/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getModelRoute
      summary: One route
      tags: [models]
      responses:
        "200": {description: The route, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putModelRoute
      summary: Name a chain of models; needs the role admin
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
      responses:
        "201": {description: Kept, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        "200": {description: Was like that already, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteModelRoute
      summary: Delete a route
      tags: [models]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/chat/completions:
    post:
      operationId: createChatCompletion
      summary: A chat completion
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/responses:
    post:
      operationId: createResponse
      summary: A response
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/embeddings:
    post:
      operationId: createEmbeddings
      summary: Embeddings
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/models:
    get:
      operationId: listModels
      summary: The routes, agents and priced models that the caller may ask
      tags: [models]
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/chat/completions:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}]
      operationId: createJobChatCompletion
      summary: A chat completion, from the journal where the job has had this request
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/responses:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}]
      operationId: createJobResponse
      summary: A response, from the journal where the job has had this request
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/embeddings:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}]
      operationId: createJobEmbeddings
      summary: Embeddings, from the journal where the job has had this request
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/models:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: listJobModels
      summary: The routes, agents and priced models that the caller may ask
      tags: [jobs]
      responses:
        "200": {description: In OpenAI's form, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: getJob
      summary: The job's run
      tags: [jobs]
      responses:
        "200": {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: openJob
      summary: Open the job, as any first request does
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/Idle"}]
      responses:
        "200": {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endJob
      summary: End the job; its name cannot be used again while its run is kept
      tags: [jobs]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /jobs/{job}/mcp:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      operationId: jobMcp
      summary: The job's tools, by the Model Context Protocol
      tags: [jobs]
      parameters:
        - {$ref: "#/components/parameters/Idle"}
        - {$ref: "#/components/parameters/Process"}
        - {name: hold, in: query, description: "Seconds until a call is answered as not done yet; also as the header Signalbox-Hold", schema: {type: string}}
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: JSON-RPC, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: A notification was taken}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endJobMcpSession
      summary: End an MCP session; the job goes on
      tags: [jobs]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /.well-known/agent-card.json:
    get:
      operationId: agentCard
      summary: The gateway's card, without skills
      tags: [a2a]
      security: []
      responses:
        "200": {description: The card, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a:
    post:
      operationId: a2a
      summary: All skills of the caller; `metadata.skill` of a message chooses
      tags: [a2a]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: JSON-RPC, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    post:
      operationId: a2aSkill
      summary: One skill
      tags: [a2a]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: JSON-RPC, content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}/.well-known/agent-card.json:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    get:
      operationId: skillCard
      summary: The card of one skill
      tags: [a2a]
      responses:
        "200": {description: The card, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}/0.3/.well-known/agent-card.json:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    get:
      operationId: olderSkillCard
      summary: The card of one skill, for clients of 0.3
      tags: [a2a]
      responses:
        "200": {description: The card, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key}
  parameters:
    Job: {name: job, in: path, required: true, description: Any name that the caller chooses, schema: {type: string, minLength: 1, maxLength: 200}}
    Idle: {name: idle, in: query, description: "Seconds without requests, or a duration, after which a job that this request opens ends; also as the header Signalbox-Idle", schema: {type: string, default: PT24H}}
    Process: {name: Signalbox-Process, in: header, description: A name that the process chooses anew at each start, schema: {type: string}}
    Skill: {name: skill, in: path, required: true, description: "An agent's name, crew.NAME or workflow.NAMESPACE.NAME", schema: {type: string}}
    IdempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string, minLength: 1, maxLength: 256}}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
    Cursor: {name: cursor, in: query, description: nextCursor of the page before, schema: {type: string}}
    Namespace: {name: namespace, in: path, required: true, schema: {type: string}}
    Name: {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    Session: {name: session, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    RunId: {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
  requestBodies:
    Reason: {content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}}
  responses:
    ModelError:
      description: An error in OpenAI's form
      content:
        application/json:
          schema:
            type: object
            required: [error]
            properties:
              error:
                type: object
                properties: {message: {type: string}, type: {type: string}, param: {type: [string, "null"]}, code: {type: string}, signalbox_code: {$ref: "#/components/schemas/ErrorCode"}, rule: {type: string}, run: {type: string}}
    Up: {description: Up, content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    Down: {description: Down, content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    Steered: {description: The run, content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
    Workflows: {description: Versions, content: {application/json: {schema: {$ref: "#/components/schemas/WorkflowPage"}}}}
    Gone: {description: Gone}
    Pending: {description: Not done yet, content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
    Problem:
      description: >
        400 malformed, 401 no or bad credential, 403 not permitted, 404 unknown or not visible, 405 wrong method, 409 at odds
        with the current state, 413 too large, 415 wrong media type, 422 well-formed but invalid, 429 limited, 500, 503 not ready
      headers:
        Retry-After: {description: Seconds; with 429 and 503, schema: {type: integer}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    McpProblem:
      description: The protocol's own errors as JSON-RPC, in which also a request without a session is answered; anything before that, such as a bad credential, as a problem
      content:
        application/json: {schema: {type: object, properties: {jsonrpc: {type: string}, id: {type: [string, number, "null"]}, error: {type: object}}}}
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
    PageOrProblem:
      description: A page that says why not; what is no form, or comes while the gateway cannot answer, gets a problem
      content:
        text/html: {schema: {type: string}}
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
  schemas:
    ModelRequest:
      type: object
      description: As OpenAI's API has it
      required: [model]
      additionalProperties: true
      properties:
        model: {type: string, description: "PROVIDER/MODEL, a route, or agent:NAME; any other name is a model of the provider openai"}
    ModelRoute:
      type: object
      required: [models]
      properties:
        name: {type: string}
        description: {type: string}
        models:
          type: array
          minItems: 1
          maxItems: 16
          items:
            type: object
            required: [model]
            properties:
              model: {type: string, description: PROVIDER/MODEL}
              order: {type: integer, minimum: 0, description: "The lowest first; without one its place in the list, or 0 where it has a weight"}
              weight: {type: integer, minimum: 1, description: Among those of one order}
              when:
                type: object
                properties: {minInputTokens: {type: integer}, maxInputTokens: {type: integer}, tools: {type: boolean}, images: {type: boolean}, callers: {type: array, items: {type: string}}}
              maxOutputTokens: {type: integer, minimum: 1}
              maxInFlight: {type: integer, minimum: 1, description: At each node}
        retries: {type: integer, minimum: 0, maximum: 5, description: Further rounds; 1 unless given}
        firstToken: {type: string, format: duration}
        betweenTokens: {type: string, format: duration}
        circuit: {type: object, properties: {failures: {type: integer, minimum: 0}, resetAfter: {type: string, format: duration}}}
        cache: {type: string, format: duration, description: How long the very same request gets the same reply}
        live: {type: boolean, description: Whether words are streamed while another model could still take over}
        version: {type: string}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
    ModelRoutePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/ModelRoute"}}, nextCursor: {type: string}}
    Me:
      type: object
      required: [principal, name, tenant, roles, permissions, localAdmin, operator]
      properties:
        principal: {type: string, examples: ["user:carol"]}
        name: {type: string, description: The principal without its kind, examples: [carol]}
        tenant: {type: string}
        roles: {type: array, items: {type: string}}
        permissions:
          type: array
          items:
            type: object
            required: [namespace, permission]
            properties:
              namespace: {type: string, examples: ["*", billing]}
              permission: {type: string, examples: ["*", "run:start", "tool:jira.*:call"]}
        localAdmin: {type: boolean, description: "Whether it is the one person of local mode, who may decide their own requests"}
        operator: {type: boolean, description: Whether it runs the gateway for all tenants}
    WaysToSignIn:
      type: object
      required: [key, oidc]
      properties:
        key: {type: boolean, description: "With a key, by `POST /v1/session`"}
        oidc:
          type: array
          description: At these issuers
          items: {type: object, required: [name, label, start], properties: {name: {type: string}, label: {type: string}, start: {type: string, description: Where the browser is sent to}}}
    Summary:
      type: object
      required: [at, approvals, unknownOutcomes, faulted, running, waiting, suspended, spentToday]
      properties:
        at: {type: string, format: date-time}
        approvals: {type: integer, description: "That the caller can decide now; counted up to 500"}
        unknownOutcomes: {type: integer, description: Runs with a call of which somebody has to say what became of it}
        faulted: {type: integer, description: In the last 24 hours}
        running: {type: integer}
        waiting: {type: integer, description: Counted up to 200000}
        suspended: {type: integer}
        spentToday:
          type: array
          description: "By agent, since midnight UTC, the dearest first; empty without the permission agent:read"
          items:
            type: object
            required: [agent, calls, tokens, money]
            properties:
              agent: {type: string}
              calls: {type: integer, description: Of models}
              tokens: {type: integer}
              money: {type: number, description: Dollars}
              budget:
                type: object
                description: "The closest one over the agent; only with the permission admin:budget:read"
                required: [name, limits, used]
                properties:
                  name: {type: string}
                  period: {type: string}
                  limits: {type: object, description: Those that are set, properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}}
                  used: {$ref: "#/components/schemas/Amounts"}
    Change:
      type: object
      required: [kind, id, status]
      properties: {kind: {enum: [run, approval, agent]}, id: {type: string}, status: {type: string, description: "Of a run or an approval; busy or idle for an agent"}}
    Changes:
      type: object
      required: [items, position]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Change"}}, position: {type: string}}
    Diagnosis:
      type: object
      required: [state, causes, chain, differs, alike, next]
      properties:
        state: {enum: [failed, waiting, stuck, well], description: "stuck: it goes on only once somebody does something about it"}
        causes:
          type: array
          description: The likeliest first
          items:
            type: object
            required: [task, seq, kind, why]
            properties:
              task: {type: string, format: json-pointer, description: Empty for the run as a whole}
              seq: {type: integer, description: Number of the event in the history}
              kind: {enum: [toolError, timeout, result, policy, budget, modelRefusal, expression, lostNode, lostDatabase, approvalExpired, approvalRejected, toolChanged, missingSecret, input, childRun, unknownOutcome, rateLimit, frozen, egress, guardrail, raised, cancelled, suspended, approval, event, timer, other]}
              why: {type: string}
        chain:
          type: array
          description: From the first cause to where the run stands
          items: {type: object, required: [seq, task, why], properties: {seq: {type: integer}, task: {type: string}, why: {type: string}}}
        differs:
          type: array
          description: What is otherwise than in the last good run of the same workflow
          items: {type: object, required: [what, then, now], properties: {what: {type: string}, then: {type: string}, now: {type: string}}}
        alike:
          type: object
          description: Other runs of the workflow that failed in the same way; counted up to 1000
          required: [count, runs]
          properties: {count: {type: integer}, runs: {type: array, items: {type: string}}}
        next: {type: string}
    Checked:
      type: object
      required: [faults]
      properties:
        faults:
          type: array
          items: {type: object, required: [pointer, message], properties: {pointer: {type: string, format: json-pointer}, message: {type: string}}}
    SearchQuery:
      type: object
      description: Parameters of `GET /v1/runs`
      propertyNames: {enum: [status, namespace, workflow, label, q, from, to, waitingFor, hidden]}
      additionalProperties: {type: string, minLength: 1, maxLength: 600}
    Search:
      type: object
      required: [id, title, query]
      properties: {id: {type: string}, title: {type: string}, query: {$ref: "#/components/schemas/SearchQuery"}}
    StandIn:
      type: object
      additionalProperties: false
      required: [task]
      properties:
        task: {type: string, description: Its JSON pointer or its name}
        result: {description: What its call answers}
        status: {type: integer, minimum: 400, maximum: 599, description: The call fails with it instead}
        decision: {enum: [approve, reject, nobody], description: Of the people who are asked there; nobody lets the time pass}
        events: {type: array, maxItems: 100, items: {type: object, additionalProperties: true}, description: CloudEvents that arrive while it listens; only their type is needed}
    Rehearsed:
      type: object
      required: [status, asked, history, cut]
      properties:
        status: {$ref: "#/components/schemas/RunStatus"}
        output: {}
        error: {$ref: "#/components/schemas/WorkflowError"}
        asked:
          type: array
          description: All that it wanted of the outside
          items:
            type: object
            required: [task, wants, what, with, answered]
            properties:
              task: {type: string}
              wants: {enum: [result, decision, events], description: The field of a stand-in that answers it}
              what: {type: string}
              with: {description: The arguments or the attributes of the event that is wanted}
              answered: {type: boolean}
        history: {type: array, items: {$ref: "#/components/schemas/HistoryEvent"}}
        cut: {type: boolean, description: Whether it was broken off for its length}
    Tried:
      type: object
      description: One of both
      properties:
        value: {}
        error: {type: string}
    Permission:
      description: A permission such as run:start or tool:jira.*:call, in every namespace or in those of a pattern
      oneOf:
        - {type: string}
        - {type: object, required: [permission], properties: {namespace: {type: string, default: "*"}, permission: {type: string}}}
    Role:
      type: object
      properties:
        name: {type: string}
        description: {type: string}
        permissions: {type: array, items: {$ref: "#/components/schemas/Permission"}}
        bindings: {type: array, description: The same by namespace, items: {type: object, properties: {namespace: {type: string}, permissions: {type: array, items: {type: string}}}}}
        grants: {type: array, description: Both as they are kept, items: {$ref: "#/components/schemas/Permission"}}
        members: {type: array, description: Principals that have the role whatever their credential says, items: {type: string}}
        implied: {type: array, readOnly: true, description: "What its holders may do besides, as members", items: {$ref: "#/components/schemas/Permission"}}
        notice: {type: string, readOnly: true, description: What that means for a role that names a namespace or some tools}
        version: {type: string}
    Policy:
      type: object
      required: [rules]
      properties:
        name: {type: string}
        description: {type: string}
        mode: {enum: [enforce, shadow]}
        version: {type: string}
        rules:
          type: array
          items:
            type: object
            required: [effect, tools]
            properties:
              id: {type: string}
              effect: {enum: [deny, allow, ask]}
              tools: {type: array, items: {type: string}}
              when: {type: string, description: "A CEL condition over principal, agent, run, tool, arguments, usage and time"}
              approvers: {type: array, items: {type: string}}
              reason: {type: string}
    AuditPage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, at, actor, action, target, result, detail]
            properties:
              id: {type: string}
              at: {type: string, format: date-time}
              actor: {type: string}
              action: {type: string}
              target: {type: string}
              result: {enum: [done, refused, failed]}
              run: {type: string}
              rule: {type: string}
              detail: {type: object}
        nextCursor: {type: string}
    AuditVerdict:
      type: object
      required: [valid, entries]
      properties:
        valid: {type: boolean}
        entries: {type: integer, description: Rows that were read}
        entities: {type: integer}
        firstBroken: {type: object, properties: {id: {type: string}, row: {type: integer}, why: {type: string}}}
    ToolTaint:
      type: object
      description: What the tool's results may decide and what its arguments do; see docs/administration/prompt-injection.md
      properties:
        results: {enum: [untrusted, trusted], description: "Whether results may decide where effects go; untrusted unless said otherwise"}
        trustedFields: {type: array, items: {type: string}, description: Names of fields of the results that are trusted though the rest is not}
        sensitive: {type: boolean, description: Whether the results are nobody's business outside}
        outside: {type: boolean, description: "Whether a call tells the outside something, though its risk is read"}
        arguments: {type: object, additionalProperties: {enum: [destination, object, power, address, detail, payload]}, description: "What arguments do, by name; the rest is seen from name and value"}
        onTainted: {enum: [ask, block, allow, ignore], description: "What happens to a call that content steers; the tenant's policy decides where it is absent"}
    Name: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$"}
    Problem:
      type: object
      required: [type, title, status, detail, instance]
      properties:
        type: {type: string, format: uri}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string}
        code: {$ref: "#/components/schemas/ErrorCode"}
        rule: {type: string, description: "With 403, the rule that decided"}
        run: {type: string, description: "With failed calls, the run that made them"}
        errors:
          type: array
          items:
            type: object
            required: [pointer, message]
            properties: {pointer: {type: string, format: json-pointer}, message: {type: string}}
    Health:
      type: object
      required: [status, checks]
      properties:
        status: {enum: [up, down]}
        checks:
          type: array
          items:
            type: object
            required: [name, status]
            properties: {name: {type: string}, status: {enum: [up, down]}, detail: {type: string}}
    ConnectorPage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, status, node, address, version, since, tools, places, underWay, calls, certificateUntil]
            properties:
              name: {type: string, description: Several processes may bear one name and share its calls}
              status: {enum: [greeting, connected, leaving], description: One that is leaving ends its calls and takes no more}
              node: {type: string, description: The gateway's node that it is connected to}
              address: {type: string, description: Where it calls from}
              version: {type: string}
              since: {type: string, format: date-time}
              tools: {type: array, items: {type: string}, description: What it is willing to carry out}
              places: {type: integer, description: Calls that it takes at the same time}
              underWay: {type: integer}
              calls: {type: integer, description: So far}
              certificateUntil: {type: string, format: date-time}
    Cluster:
      type: object
      required: [self, members, shards]
      properties:
        self: {type: string}
        leader: {type: string}
        members:
          type: array
          items:
            type: object
            required: [address, status, reachable, version, roles]
            properties:
              address: {type: string}
              status: {type: string}
              reachable: {type: boolean}
              version: {type: string}
              roles: {type: array, items: {type: string}}
        shards:
          description: a node that cannot be asked just now is left out
          type: array
          items:
            type: object
            required: [node, type, shards, entities]
            properties: {node: {type: string}, type: {type: string}, shards: {type: integer}, entities: {type: integer}}
    WorkflowRef:
      type: object
      required: [namespace, name, version]
      properties: {namespace: {type: string}, name: {type: string}, version: {type: string}}
    WorkflowVersion:
      allOf: [{$ref: "#/components/schemas/WorkflowRef"}]
      required: [digest]
      properties:
        digest: {type: string}
        createdAt: {type: string, format: date-time}
    DeployedWorkflow:
      allOf: [{$ref: "#/components/schemas/WorkflowVersion"}]
      properties:
        latest: {type: string, description: The version that a run takes which names none; the one that was deployed last}
    Workflow:
      allOf: [{$ref: "#/components/schemas/WorkflowVersion"}]
      required: [definition]
      properties: {definition: {type: object}}
    WorkflowPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/WorkflowVersion"}}, nextCursor: {type: string}}
    StartRun:
      type: object
      additionalProperties: false
      required: [workflow]
      properties:
        workflow:
          type: object
          additionalProperties: false
          required: [namespace, name]
          properties:
            namespace: {type: string}
            name: {type: string}
            version: {type: string, description: Without it the newest}
        input: {description: Anything; without it an empty object}
        id: {$ref: "#/components/schemas/Name"}
        labels: {type: object, maxProperties: 64, additionalProperties: {type: string, maxLength: 256}}
    RunStatus: {enum: [pending, running, waiting, suspended, cancelled, faulted, completed]}
    WaitingFor:
      type: object
      required: [kind, task, what]
      properties:
        kind: {enum: [approval, event, timer, outcome, run, quota, freeze]}
        task: {type: string, format: json-pointer}
        id: {type: string, description: "Of the approval, the subscription, the child run or the rule; for an outcome the key that the call bears outside"}
        until: {type: string, format: date-time}
        what: {type: string}
    Usage:
      type: object
      properties: {calls: {type: integer}, inputTokens: {type: integer}, outputTokens: {type: integer}, costMicros: {type: integer}}
    WorkflowError:
      type: object
      required: [type, status, title, instance]
      properties:
        type: {type: string, format: uri}
        status: {type: integer}
        title: {type: string}
        detail: {type: string}
        instance: {type: string, format: json-pointer}
        code: {$ref: "#/components/schemas/ErrorCode"}
    ErrorCode:
      type: string
      description: A stable error code, listed in docs/reference/errors.md. Later versions may add codes. Errors that were stored before codes existed have none.
      examples: [run_not_found, egress_denied]
    Run:
      type: object
      required: [id, workflow, digest, status, input, labels, startedAt, waitingFor, currentTasks, usage]
      properties:
        id: {type: string}
        workflow: {$ref: "#/components/schemas/WorkflowRef"}
        digest: {type: string}
        status: {$ref: "#/components/schemas/RunStatus"}
        input: {}
        output: {}
        error: {$ref: "#/components/schemas/WorkflowError"}
        labels: {type: object, additionalProperties: {type: string}}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        waitingFor: {type: array, items: {$ref: "#/components/schemas/WaitingFor"}}
        currentTasks: {type: array, items: {type: string, format: json-pointer}}
        usage: {$ref: "#/components/schemas/Usage"}
        forkedFrom:
          type: object
          description: The run whose history this one shares, up to this number
          required: [run, atSeq]
          properties: {run: {type: string}, atSeq: {type: integer}}
        compensation:
          type: object
          description: How far the run has undone what it did; cause is absent while only a part of it is undone
          required: [open, completed, failed]
          properties:
            cause: {enum: [fault, cancel]}
            open: {type: integer}
            completed: {type: integer}
            failed:
              type: array
              items:
                type: object
                required: [task, error]
                properties: {task: {type: string, format: json-pointer}, error: {$ref: "#/components/schemas/WorkflowError"}}
        parent: {$ref: "#/components/schemas/Parent"}
    Schedule:
      type: object
      required: [workflow, kind, expression]
      properties:
        workflow: {$ref: "#/components/schemas/WorkflowRef"}
        kind: {enum: [cron, every, after]}
        expression: {type: string, description: "A Unix cron expression in UTC, or a duration in ISO 8601"}
        nextAt: {type: string, format: date-time, description: "Absent while the run before has not ended (after)"}
        lastAt: {type: string, format: date-time}
        lastRun: {type: string}
    SchedulePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}, nextCursor: {type: string}}
    Parent:
      type: object
      description: "The run whose task (`run.workflow`) this run carries out. A run's children have its id as their label `parent`."
      required: [run, task, key, awaited, depth]
      properties:
        run: {type: string}
        task: {type: string, format: json-pointer}
        key: {type: string}
        awaited: {type: boolean}
        depth: {type: integer, minimum: 1}
    RunLine:
      type: object
      required: [id, workflow, status, labels, startedAt, waitingFor]
      properties:
        id: {type: string}
        workflow: {$ref: "#/components/schemas/WorkflowRef"}
        status: {$ref: "#/components/schemas/RunStatus"}
        labels: {type: object, additionalProperties: {type: string}}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        waitingFor: {type: array, items: {type: string}}
    RunPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/RunLine"}}, nextCursor: {type: string}}
    HistoryEvent:
      type: object
      required: [seq, time, type, task, data]
      properties:
        seq: {type: integer}
        time: {type: string, format: date-time}
        type: {type: string, examples: [workflow.started, task.completed, approval.requested]}
        task: {type: string, format: json-pointer}
        data: {}
    HistoryPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/HistoryEvent"}}, nextCursor: {type: string}}
    Reason: {type: object, additionalProperties: false, properties: {reason: {type: string}}}
    Resolution:
      type: object
      additionalProperties: false
      required: [task, outcome, reason]
      properties:
        task: {type: string, format: json-pointer}
        call: {type: string, description: "The id that waitingFor gives. 409 when the call's outcome is no longer in question; needed where several calls of the task are"}
        outcome: {enum: [succeeded, failed, retry]}
        result: {}
        reason: {type: string, minLength: 1}
    CloudEvent:
      type: object
      required: [specversion, id, source, type]
      properties:
        specversion: {const: "1.0"}
        id: {type: string, minLength: 1, maxLength: 1024}
        source: {type: string, minLength: 1, maxLength: 1024}
        type: {type: string, minLength: 1, maxLength: 1024}
        subject: {type: string}
        time: {type: string, format: date-time}
        datacontenttype: {type: string}
        dataschema: {type: string}
        data: {}
        data_base64: {type: string, contentEncoding: base64}
    ApprovalStatus: {enum: [open, approved, rejected, expired, withdrawn]}
    Approval:
      type: object
      required: [id, run, task, status, title, details, requestedBy, approvers, quorum, requestedAt, escalate, escalated, decisions]
      properties:
        id: {type: string}
        run: {type: string}
        task: {type: string, format: json-pointer}
        status: {$ref: "#/components/schemas/ApprovalStatus"}
        title: {type: string}
        details: {}
        tool: {type: string}
        arguments: {}
        argumentsHash: {type: string}
        risk: {type: string}
        requestedBy: {type: string}
        approvers: {type: array, items: {type: string}}
        quorum: {type: integer}
        requestedAt: {type: string, format: date-time}
        expires: {type: string, format: date-time}
        escalate:
          type: array
          items: {type: object, properties: {at: {type: string, format: date-time}, to: {type: array, items: {type: string}}, notify: {type: array, items: {type: string}}}}
        escalated: {type: integer}
        decisions:
          type: array
          items:
            type: object
            required: [decision, by, at]
            properties:
              decision: {enum: [approve, reject]}
              by: {type: string}
              reason: {type: string}
              at: {type: string, format: date-time}
              argumentsHash: {type: string, description: Of the arguments the vote is for}
              via: {type: string, description: "The channel it came through, such as slack:ops"}
              onBehalfOf: {type: string}
        terms:
          type: object
          properties:
            rules: {type: array, items: {type: string}, description: What made the gateway ask}
            granted: {type: array, items: {type: string}, description: Rules whose question was answered before}
            reasonRequired: {type: boolean}
            neverBy: {type: array, items: {type: string}}
            delegable: {type: boolean}
            why: {}
        claim: {type: object, properties: {by: {type: string}, until: {type: string, format: date-time}}}
        delegations: {type: array, items: {type: object, properties: {by: {type: string}, to: {type: string}, reason: {type: string}}}}
    GrantDefinition:
      type: object
      required: [tool, arguments, until]
      properties:
        tool: {type: string}
        agent: {type: string, description: Only when this agent calls it}
        arguments: {type: object, additionalProperties: {type: object}, description: "A JSON Schema for each argument; a call with others, or fewer, is not covered"}
        until: {type: string, format: date-time}
        reason: {type: string}
    Grant:
      allOf: [{$ref: "#/components/schemas/GrantDefinition"}, {$ref: "#/components/schemas/Stamp"}]
      properties: {grantedBy: {type: string}, ownToo: {type: boolean, description: Given by the one person of local mode}}
    GrantPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Grant"}}, nextCursor: {type: string}}
    ChannelDefinition:
      type: object
      required: [kind, config]
      properties:
        kind: {enum: [slack, teams, email, webhook]}
        people:
          type: array
          description: Who is reached, and as whom they decide. Teams and webhook channels have one at most.
          items:
            type: object
            required: [principal]
            properties:
              address: {type: string, description: Slack user id or mailbox}
              principal: {type: string, description: "user:ID"}
              roles: {type: array, items: {type: string}}
        config:
          type: object
          description: "slack: channel, token, team?, baseUrl?; teams: url; email: host, port?, security? (starttls, tls, none), from, username?, password?; webhook: url, secret. token, password, secret and the url of teams are names of secrets."
    Channel: {allOf: [{$ref: "#/components/schemas/ChannelDefinition"}, {$ref: "#/components/schemas/Stamp"}]}
    ChannelPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Channel"}}, nextCursor: {type: string}}
    DeadLetter:
      type: object
      required: [id, kind, at, attempts, reason, run, body]
      properties:
        id: {type: string}
        kind: {type: string, enum: [event, start, notification], description: "An event for a listening run, one that should have started a run, or a message to approvers"}
        at: {type: string, format: date-time, description: When it was given up}
        attempts: {type: integer}
        reason: {type: string, description: What the last attempt failed with}
        run: {type: string, description: The run it was meant for}
        body: {description: What was to be delivered}
    DeadLetterPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}, nextCursor: {type: string}}
    ApprovalPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Approval"}}, nextCursor: {type: string}}
    Decision:
      type: object
      additionalProperties: false
      required: [decision]
      properties:
        decision: {enum: [approve, reject]}
        reason: {type: string}
        arguments: {type: object, description: "With approve, those that the call is to have instead"}
        argumentsHash: {type: string, description: Of the arguments that were seen; a decision about others is refused}
    ApprovalPolicy:
      type: object
      additionalProperties: false
      description: How a tool's approvers are asked
      properties:
        quorum: {type: integer, minimum: 1, maximum: 100, default: 1}
        reasonRequired: {type: boolean, default: false}
        excludeOwner: {type: boolean, default: false, description: Whether the owner of the calling agent is kept from deciding}
        delegable: {type: boolean, default: true}
        expires: {type: string, format: duration}
        escalate:
          type: array
          items:
            type: object
            required: [after, to]
            properties: {after: {type: string, format: duration}, to: {type: array, items: {type: string}}, notify: {type: array, items: {type: string}}}
        notify: {type: array, items: {type: string}, description: Channels that tell the approvers}
    ToolDefinition:
      type: object
      required: [kind, description, risk, config]
      properties:
        kind: {enum: [http, sql, a2a], description: Tools that come with the gateway are of kind builtin}
        description: {type: string, minLength: 1}
        parameters: {type: object, description: JSON Schema of the arguments}
        result: {type: object, description: JSON Schema of the result}
        risk: {enum: [read, write, destructive]}
        onUnknownOutcome: {enum: [idempotent, probe, ask, fail], description: "Without it idempotent for reads, ask for the rest; probe is for tools of kind http with a probe in their config, and for built-in tools"}
        timeout: {type: string, format: duration, default: PT30S, description: At most PT1H}
        approvers: {type: array, items: {type: string}, description: "role:NAME or user:ID; when there are any, every call is held until one approves"}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        config: {type: object, description: "What the kind needs: http a url (and method, headers, query, body, output, idempotencyHeader, and with onUnknownOutcome probe a probe with a url with {idempotencyKey} in it, which answers 2xx when the call of this key took effect and 404 when it did not), sql a datasource and a query (and rowLimit)"}
        taint: {$ref: "#/components/schemas/ToolTaint"}
        connector: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$", description: "Who carries its calls out, inside a private network; without it the gateway itself"}
    McpServerDefinition:
      type: object
      additionalProperties: false
      required: [transport]
      properties:
        name: {type: string}
        description: {type: string}
        transport: {enum: [http, stdio]}
        url: {type: string, description: "Of streamable HTTP"}
        headers: {type: object, additionalProperties: {type: string}}
        authentication: {type: object, description: "{SCHEME: {use: SECRET}} with basic, bearer, digest, oauth2 or oidc; the secret is a JSON object of what the scheme needs. A credential in plain words is refused"}
        command: {type: string, description: "Of a process; only where the operator has enabled stdio"}
        args: {type: array, items: {type: string}}
        env: {type: object, additionalProperties: {type: string}}
        secrets: {type: object, additionalProperties: {type: string}, description: "Headers or environment variables, and the secrets they hold, by name"}
        prefix: {type: string, description: "Before the names of its tools and prompts; NAME. unless given"}
        timeout: {type: string, description: "For one call; PT60S unless given"}
        risk: {enum: [read, write, destructive]}
        trustAnnotations: {type: boolean, description: "Believe the server's own hints about risk"}
        tools:
          type: object
          description: What is known better than the server says, by its own names of tools
          additionalProperties:
            type: object
            properties:
              risk: {enum: [read, write, destructive]}
              onUnknownOutcome: {enum: [ask, idempotent, fail]}
              timeout: {type: string}
              approvers: {type: array, items: {type: string}}
              hidden: {type: boolean}
    McpServer:
      type: object
      required: [name, transport, digest, health, changes]
      properties:
        name: {type: string}
        transport: {enum: [http, stdio]}
        digest: {type: string}
        health: {enum: [unknown, up, down]}
        trouble: {type: string}
        since: {type: string, format: date-time}
        seenAt: {type: string, format: date-time}
        offered: {type: object}
        changes:
          type: array
          items:
            type: object
            properties: {item: {type: string}, kind: {enum: [added, changed, removed]}, accepted: {}, offered: {}}
        leftOut: {type: object, description: "Accepted tools that are not among the gateway's, by the server's names, and why; only where one server is asked for", additionalProperties: {type: string}}
    McpServerPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/McpServer"}}, nextCursor: {type: string}}
    Stamp:
      type: object
      required: [name, version, digest, createdAt]
      properties:
        name: {$ref: "#/components/schemas/Name"}
        version: {type: string}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
    Tool:
      allOf: [{$ref: "#/components/schemas/Stamp"}]
      required: [kind, description, parameters, risk, onUnknownOutcome, timeout, approvers, config]
      properties:
        kind: {enum: [http, sql, a2a, builtin]}
        description: {type: string}
        parameters: {type: object}
        result: {type: object}
        risk: {enum: [read, write, destructive]}
        onUnknownOutcome: {enum: [idempotent, probe, ask, fail]}
        timeout: {type: string, format: duration}
        approvers: {type: array, items: {type: string}}
        config: {type: object}
        connector: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$", description: "Who carries its calls out, inside a private network; without it the gateway itself"}
        fuse:
          type: object
          description: When the tool is left alone, and how often it is called at once, on each node; what is absent is as configured in signalbox.agents.tools.circuit-breaker
          additionalProperties: false
          properties:
            failures: {type: integer, minimum: 0, description: in a row that open its circuit; 0 for never}
            resetAfter: {type: string, format: duration, description: so long nothing is sent while it is open; then one call tries}
            calls: {type: integer, minimum: 1, description: at the same time}
            patience: {type: string, format: duration, description: so long a further call waits for its place}
        health:
          type: object
          readOnly: true
          description: How it fares on the node that answers; absent where that node has not called it yet
          properties:
            circuit: {enum: [closed, half-open, open]}
            failures: {type: integer, description: in a row}
            underWay: {type: integer}
    ToolPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Tool"}}, nextCursor: {type: string}}
    TaintRuleDefinition:
      type: object
      properties:
        description: {type: string}
        namespaces: {type: array, maxItems: 100, description: Patterns; none stands for all, items: {type: string}}
        agents: {type: array, maxItems: 100, items: {type: string}}
        tools: {type: array, maxItems: 100, items: {type: string}}
        onSteered: {type: string, enum: [ask, block, allow, ignore]}
        ruleOfTwo: {type: string, enum: [ask, block, allow]}
        approvers: {type: array, items: {type: string}}
    TaintRule:
      allOf: [{$ref: "#/components/schemas/Stamp"}]
      required: [description, namespaces, agents, tools, approvers]
      properties:
        description: {type: string}
        namespaces: {type: array, items: {type: string}}
        agents: {type: array, items: {type: string}}
        tools: {type: array, items: {type: string}}
        onSteered: {type: string}
        ruleOfTwo: {type: string}
        approvers: {type: array, items: {type: string}}
    TaintRulePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/TaintRule"}}, nextCursor: {type: string}}
    GuardrailDefinition:
      type: object
      required: [checks]
      properties:
        namespaces: {type: array, items: {type: string}, description: "Patterns with * of namespaces of workflows; none fits all. So with agents and tools"}
        agents: {type: array, items: {type: string}}
        tools: {type: array, items: {type: string}}
        checks: {type: array, minItems: 1, maxItems: 50, items: {$ref: "#/components/schemas/GuardrailCheck"}}
        reveal:
          type: object
          description: Which tools receive the true values of pseudonyms, and of which kinds; no kinds means all
          properties: {tools: {type: array, items: {type: string}}, kinds: {type: array, items: {type: string}}}
        approvers: {type: array, items: {type: string}, description: "role:NAME or user:ID; who is asked where an action is ask"}
        onError: {enum: [block, ask, flag, allow], default: block, description: What is done when a detector cannot be asked}
    GuardrailCheck:
      type: object
      required: [detector]
      properties:
        detector: {enum: [injection, secret, card, iban, national-id, email, phone, ip, name, personal, words, pattern, topic, length, loop, judge]}
        "on": {type: array, items: {enum: [input, arguments, result, output]}}
        action: {enum: [allow, flag, redact, ask, block]}
        threshold: {type: number, minimum: 0, maximum: 1, description: "injection, topic, judge: from which score on"}
        model: {type: boolean, default: true, description: "injection: whether the embedding model is asked too"}
        region: {type: string, description: "phone, personal: where numbers without a country code are from, such as US"}
        any: {type: array, items: {type: string}, description: "words: any of them as a whole word"}
        pattern: {type: string, description: "pattern: a regular expression"}
        examples: {type: array, items: {type: string}, description: "topic: texts that are of the topic"}
        max: {type: integer, minimum: 1, description: "length: characters; loop: the same call for one message"}
        url: {type: string, description: "judge: answers POST {text, stage} with {score}"}
        timeout: {type: string, format: duration, default: PT5S}
        credential: {type: string, description: "judge: name of a configured credential"}
    Guardrail:
      allOf: [{$ref: "#/components/schemas/Stamp"}]
      required: [namespaces, agents, tools, checks, approvers, onError]
      properties:
        namespaces: {type: array, items: {type: string}}
        agents: {type: array, items: {type: string}}
        tools: {type: array, items: {type: string}}
        checks: {type: array, items: {type: object, required: [detector, "on", action, options], properties: {detector: {type: string}, "on": {type: array, items: {type: string}}, action: {type: string}, options: {type: object}}}}
        reveal: {type: object, required: [tools, kinds], properties: {tools: {type: array, items: {type: string}}, kinds: {type: array, items: {type: string}}}}
        approvers: {type: array, items: {type: string}}
        onError: {type: string}
    GuardrailPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Guardrail"}}, nextCursor: {type: string}}
    Pending:
      type: object
      required: [run, status, waitingFor]
      properties:
        run: {type: string}
        status: {$ref: "#/components/schemas/RunStatus"}
        approvalId: {type: string}
        waitingFor: {type: array, items: {$ref: "#/components/schemas/WaitingFor"}}
    AgentDefinition:
      type: object
      required: [model]
      properties:
        role: {type: string}
        goal: {type: string}
        instructions: {type: string}
        model: {type: string, pattern: "^[a-z0-9-]+/.+$", examples: [openai/gpt-5-mini, anthropic/claude-sonnet-4-5, ollama/llama3.2, scripted/demo]}
        tools: {type: array, items: {type: string}}
        owner: {type: string, description: "Who answers for it, such as user:ada; a tool may keep them from approving its calls"}
        outputSchema: {type: object}
        limits:
          type: object
          additionalProperties: false
          properties:
            modelCalls: {type: integer, minimum: 1, maximum: 100, default: 12}
            maxOutputTokens: {type: integer, minimum: 1, maximum: 1000000, default: 4096}
            hops: {type: integer}
            tokens: {type: integer}
            money: {type: number, description: "Dollars"}
            repairs: {type: integer}
        script: {description: The replies of the scripted provider}
        fallbacks: {type: array, items: {type: string}}
        handoffs: {type: array, items: {type: string}}
        messages: {type: array, items: {type: string}}
        topics: {type: array, items: {type: string}}
        memory: {type: array, items: {type: string}}
        record: {type: string}
        knowledge: {type: array, items: {type: string}}
        guardrails: {type: array, items: {type: string}}
        window: {type: object, properties: {exchanges: {type: integer}, summarise: {type: boolean}, pin: {type: boolean}}}
        whenBusy: {enum: [queue, interrupt, reject]}
        planning: {type: boolean}
        stream: {type: boolean}
        stopLoops: {type: boolean}
    Agent: {allOf: [{$ref: "#/components/schemas/AgentDefinition"}, {$ref: "#/components/schemas/Stamp"}]}
    AgentPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Agent"}}, nextCursor: {type: string}}
    Session:
      type: object
      required: [agent, session, status, transcript, usage]
      properties:
        agent: {type: string}
        session: {type: string}
        status: {enum: [idle, busy]}
        heldBy: {type: string, description: "The budget (budget:NAME) or the freeze (freeze:ID) that keeps the agent's model from being asked now"}
        transcript:
          type: array
          items:
            type: object
            required: [at, role, content, metadata]
            properties:
              at: {type: string, format: date-time}
              role: {enum: [user, agent, tool]}
              content: {type: string}
              tool: {type: string}
              metadata: {}
        usage: {$ref: "#/components/schemas/Usage"}
    Mailbox:
      type: object
      required: [paused, messages]
      properties:
        paused: {type: boolean}
        messages: {type: array, items: {$ref: "#/components/schemas/Letter"}}
    Letter:
      type: object
      required: [key, run, kind, state, message, cut]
      properties:
        key: {type: string}
        run: {type: string}
        kind: {enum: [message, ask, tell, handoff]}
        from: {type: string}
        state: {enum: [waiting, working, undelivered]}
        message: {type: string}
        cut: {type: boolean}
        why: {type: string}
    HaltedMailbox:
      type: object
      required: [agent, session, why, since]
      properties:
        agent: {type: string}
        session: {type: string}
        why: {enum: [paused, undelivered]}
        since: {type: string, format: date-time}
    CrewDefinition:
      type: object
      required: [members]
      properties:
        description: {type: string}
        process: {enum: [sequential, parallel, graph, hierarchical, orchestrator, round-robin, selector, swarm, debate]}
        members: {type: array, items: {oneOf: [{type: string}, {$ref: "#/components/schemas/CrewMember"}]}}
        tasks: {type: array, items: {$ref: "#/components/schemas/CrewTask"}}
        manager: {type: string}
        selector: {type: object, properties: {agent: {type: string}, expression: {type: string}}}
        rounds: {type: integer}
        vote: {type: object, properties: {by: {enum: [majority, weighted, judge]}, options: {type: array, items: {type: string}}, judge: {type: string}}}
        messages: {type: boolean, description: "Whether its agents may ask and tell each other"}
        until: {$ref: "#/components/schemas/CrewEnd"}
        maxTurns: {type: integer}
        stopLoops: {type: boolean}
    Crew: {allOf: [{$ref: "#/components/schemas/CrewDefinition"}, {$ref: "#/components/schemas/Stamp"}]}
    CrewMember:
      type: object
      properties:
        agent: {type: string}
        person: {type: string, description: "user:ID or role:NAME"}
        crew: {type: string}
        description: {type: string}
        weight: {type: integer}
        handoffs: {type: array, items: {type: string}}
        notify: {type: array, items: {type: string}}
    CrewTask:
      type: object
      required: [name, description]
      properties:
        name: {type: string}
        member: {type: string}
        description: {type: string}
        expected: {type: string}
        output: {type: object}
        context: {type: array, items: {type: string}}
        after: {type: array, items: {type: string}}
        if: {type: string}
        back: {type: object, required: [to, when], properties: {to: {type: string}, when: {type: string}}}
        accept: {$ref: "#/components/schemas/CrewCheck"}
    CrewCheck:
      type: object
      properties:
        expression: {type: string}
        tool: {type: string}
        agent: {type: string}
        person: {type: string}
        attempts: {type: integer, description: "Of a task"}
        schema: {type: object, description: "Of a finish"}
    CrewEnd:
      type: object
      properties:
        messages: {type: integer}
        text: {type: string}
        tokens: {type: integer}
        time: {type: string}
        handoff: {type: string}
        budget: {type: number, description: "Dollars"}
        expression: {type: string}
        finish: {$ref: "#/components/schemas/CrewCheck"}
        any: {type: array, items: {$ref: "#/components/schemas/CrewEnd"}}
        all: {type: array, items: {$ref: "#/components/schemas/CrewEnd"}}
        not: {$ref: "#/components/schemas/CrewEnd"}
    Remark:
      type: object
      required: [position, at, key, kind, by, text]
      properties:
        position: {type: integer}
        at: {type: string, format: date-time}
        key: {type: string}
        kind: {enum: [say, reply, handoff, ask, tell, answer]}
        by: {type: string}
        to: {type: string}
        text: {type: string}
        data: {}
        session: {type: string}
    Note:
      type: object
      required: [text]
      properties:
        text: {type: string, maxLength: 16000}
        by: {type: string}
        at: {type: string, format: date-time}
        trust: {enum: [trusted, untrusted]}
        episode: {type: string}
        about: {type: string}
        importance: {type: number, minimum: 0, maximum: 1}
        supersedes: {type: integer}
        keep: {type: string, description: "ISO 8601 duration"}
    Memory:
      type: object
      required: [scope, id, text, by, at, trust, importance, source, contradicts]
      properties:
        scope: {type: string}
        id: {type: integer}
        text: {type: string}
        by: {type: string}
        at: {type: string, format: date-time}
        trust: {enum: [trusted, untrusted]}
        episode: {type: string}
        about: {type: string}
        importance: {type: number}
        source: {type: object, properties: {run: {type: string}, number: {type: integer}, addedBy: {type: string}, document: {type: string}, page: {type: integer}, heading: {type: string}}}
        supersededBy: {type: integer}
        expires: {type: string, format: date-time}
        contradicts: {type: array, items: {type: object, required: [id, text, trust], properties: {id: {type: integer}, text: {type: string}, trust: {enum: [trusted, untrusted]}}}}
        score: {type: number}
    KnowledgeSources:
      type: object
      properties:
        folders: {type: array, items: {type: string}}
        urls: {type: array, items: {type: string}}
        every: {type: string, description: "ISO 8601 duration; PT10M if absent"}
    Knowledge:
      type: object
      required: [name, sources, documents]
      properties:
        name: {type: string}
        sources: {$ref: "#/components/schemas/KnowledgeSources"}
        lookedAt: {type: string, format: date-time}
        documents: {type: array, items: {$ref: "#/components/schemas/KnowledgeDocument"}}
    KnowledgeDocument:
      type: object
      required: [name, passages, readAt]
      properties:
        name: {type: string}
        passages: {type: integer}
        readAt: {type: string, format: date-time}
        trouble: {type: string}
    Budget:
      type: object
      properties:
        name: {$ref: "#/components/schemas/Name"}
        scope:
          description: Which calls count; absent or "tenant" for all. agent:NAME, or an object of which every entry must fit; * counts each value separately.
          oneOf: [{type: string}, {type: object, additionalProperties: false, properties: {namespace: {type: string}, key: {type: string}, agent: {type: string}, tool: {type: string}, model: {type: string}, run: {type: string}}}]
        limits:
          type: object
          additionalProperties: false
          properties:
            calls: {type: integer, minimum: 0}
            tokens: {type: integer, minimum: 0}
            money: {type: number, minimum: 0, description: US dollars}
            time: {type: string, format: duration, description: that calls take}
        period: {type: string, format: duration, description: after which counting begins anew; never without it}
        rate: {type: object, required: [calls], additionalProperties: false, properties: {calls: {type: integer, minimum: 1}, per: {type: string, format: duration, default: PT1S}, burst: {type: integer, minimum: 1}}}
        concurrency: {type: integer, minimum: 1}
        onLimit: {enum: [fail, wait], default: fail, description: what a run does; direct tool calls always fail with 429}
        version: {type: string, readOnly: true}
        digest: {type: string, readOnly: true}
        createdAt: {type: string, format: date-time, readOnly: true}
        usage: {type: array, readOnly: true, items: {$ref: "#/components/schemas/BudgetUsage"}}
    BudgetUsage:
      type: object
      required: [used, reserved, open]
      properties:
        value: {type: string, description: Which of the values that are counted separately}
        since: {type: string, format: date-time, description: When the period began}
        used: {$ref: "#/components/schemas/Amounts"}
        reserved: {$ref: "#/components/schemas/Amounts"}
        open: {type: integer, description: "Calls under way, or whose end nobody has told"}
    Amounts:
      type: object
      required: [calls, tokens, money, time]
      properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}
    Freeze:
      type: object
      required: [id, scope, reason, by, at]
      properties: {id: {type: string}, scope: {type: string}, reason: {type: string}, by: {type: string}, at: {type: string, format: date-time}}
    Revocation:
      type: object
      required: [id, revokedAt, by, reason]
      properties:
        id: {type: string, description: "The principal, or `token:` and a digest"}
        revokedAt: {type: string, format: date-time}
        by: {type: string}
        reason: {type: string}
    Key:
      type: object
      required: [id, principal, roles, createdAt]
      properties:
        id: {type: string}
        principal: {type: string}
        roles: {type: array, items: {type: string}}
        createdAt: {type: string, format: date-time}
        expires: {type: string, format: date-time}
