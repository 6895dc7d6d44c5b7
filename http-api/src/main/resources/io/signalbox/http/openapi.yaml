openapi: 3.1.0
info:
  title: Signalbox
  version: "1"
  summary: An agent gateway with durable workflows, approvals, tools and agents.
  description: >-
    Errors are RFC 9457 problem documents with a stable `code`. The credential determines the tenant.


    Every authenticated POST accepts an `Idempotency-Key` header. Repeating a request with the same key executes it once and
    returns the same response for 24 hours, with `Idempotency-Replayed: true`. Reusing the key for a different request returns
    422.


    A stored resource has an `ETag`. A change with `If-Match` is refused with 412 if somebody else has changed the resource since.


    Lists are sorted newest first unless an operation says otherwise. Timestamps are RFC 3339 in UTC, and durations are ISO 8601.
    Unknown fields in a request body are rejected.


    If a tenant's home cluster is a different one, the request is either forwarded there or answered with 421 and that cluster's
    address in `home`.
  license: {name: Apache-2.0, identifier: Apache-2.0}
jsonSchemaDialect: https://json-schema.org/draft/2020-12/schema
security: [{bearer: []}]
tags:
  - {name: health}
  - {name: operations}
  - {name: session, description: Console sign-in and sign-out.}
  - {name: workflows, description: Workflow definitions in the CNCF Serverless Workflow DSL 1.0.}
  - {name: runs}
  - {name: events}
  - {name: approvals}
  - {name: tools}
  - {name: mcp, description: The Model Context Protocol (MCP) endpoint and upstream MCP servers.}
  - {name: guardrails}
  - {name: agents}
  - {name: crews}
  - {name: models, description: OpenAI-compatible model endpoints and model routes.}
  - {name: usage, description: "Usage totals, the call log and the threads of model calls."}
  - {name: jobs, description: Durable jobs for agents that run outside the gateway.}
  - {name: suites, description: "Suites of recorded work, their evaluations, and comparisons of models."}
  - {name: a2a, description: "The Agent2Agent (A2A) protocol, versions 1.0 and 0.3."}
  - {name: memory}
  - {name: secrets, description: These operations require the `admin` role.}
  - {name: keys, description: "API keys. Administrators manage all of them, leads those of their teams, and people their own."}
  - {name: people, description: Teams and the people in them.}
  - {name: scim, description: "SCIM 2.0 provisioning. These operations require `admin:scim:read` or `admin:scim:write`."}
  - {name: audit, description: These operations require the `admin` role.}

paths:
  /:
    get:
      operationId: frontPage
      summary: Get the front page
      description: Returns an HTML page. No credential is required.
      tags: [operations]
      security: []
      responses:
        "200": {description: An HTML page., content: {text/html: {schema: {type: string}}}}
  /openapi.json:
    get:
      operationId: openApi
      summary: Get the OpenAPI document
      description: Returns this document as JSON. No credential is required.
      tags: [operations]
      security: []
      responses:
        "200": {description: The OpenAPI 3.1 document., content: {application/json: {schema: {type: object}}}}
  /metrics:
    get:
      operationId: metrics
      summary: Get Prometheus metrics
      description: >-
        The metrics cover all tenants, so the credential needs the `gateway-operator` role. No credential is required in local
        authentication mode.
      tags: [operations]
      security: [{}, {bearer: []}]
      responses:
        "200": {description: The metrics in the Prometheus text format., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /health/live:
    get:
      operationId: live
      summary: Check liveness
      description: Reports whether the process is alive. Use it as a liveness probe.
      tags: [health]
      security: []
      responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}
  /health/ready:
    get: {operationId: ready, summary: Check readiness, description: Reports whether this node can serve requests now., tags: [health], security: [], responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}}
  /health/started:
    get: {operationId: started, summary: Check startup, description: Reports whether this node has been ready at least once., tags: [health], security: [], responses: {"200": {$ref: "#/components/responses/Up"}, "503": {$ref: "#/components/responses/Down"}}}
  /v1/me:
    get:
      operationId: me
      summary: Get the caller's identity and permissions
      description: >-
        Requires no permission. An action is allowed if an entry in `permissions` matches both the action's name (`permission`)
        and its namespace (`namespace`). `*` matches any text. An action that starts with `admin:` is matched only by a pattern
        that also starts with `admin:`.
      tags: [keys]
      responses:
        "200": {description: The caller's identity and permissions., content: {application/json: {schema: {$ref: "#/components/schemas/Me"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/me/choices:
    get:
      operationId: listMyChoices
      summary: List the names of roles and channels
      description: The roles include those on people's keys, and those of the services and definitions that the caller can see. The lists are empty unless the caller leads a team or may write workflows.
      tags: [keys]
      responses:
        "200": {description: The names., content: {application/json: {schema: {type: object, required: [roles, channels], properties: {roles: {type: array, items: {type: string}}, channels: {type: array, items: {type: string}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/me/readings:
    get:
      operationId: listMyReadings
      summary: List who has read the caller's content
      description: >-
        Requires no permission. While teams are separated, the audit log records each reading of a person's content by somebody
        else. A node records repeated readings of one thing once a minute. The newest comes first.
      tags: [keys]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200":
          description: A page of readings.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  nextCursor: {type: string}
                  items:
                    type: array
                    items:
                      type: object
                      required: [at, reader, kind, id]
                      properties:
                        at: {type: string, format: date-time}
                        reader: {type: string, examples: ["user:admin"]}
                        kind: {type: string, examples: [thread, run, session]}
                        id: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /v1/session:
    post:
      operationId: signIn
      summary: Sign in to the console with an API key
      description: >-
        Sets a session cookie that this API accepts in place of the key. The session ends after a period of inactivity, on
        sign-out, or when the key is revoked or rotated. Requests that change state may use the cookie only from the console's own
        pages.
      tags: [session]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [key], properties: {key: {type: string}}}}}}
      responses: {"204": {description: The browser is signed in.}, default: {$ref: "#/components/responses/Problem"}}
    delete:
      operationId: signOut
      summary: Sign out
      description: Ends the console session on every node.
      tags: [session]
      security: []
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/start:
    get:
      operationId: signInAtIssuer
      summary: Start single sign-on (SSO)
      description: Redirects the browser to an OpenID Connect issuer.
      tags: [session]
      security: []
      parameters: [{name: issuer, in: query, required: true, description: The name of an issuer listed by `GET /v1/session/ways`., schema: {type: string}}, {name: to, in: query, description: The path of the console page to open afterwards., schema: {type: string}}]
      responses: {"303": {description: A redirect to the issuer.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/return:
    get:
      operationId: returnFromIssuer
      summary: Complete single sign-on (SSO)
      description: The OpenID Connect redirect URI. It signs the browser in and redirects it to the console.
      tags: [session]
      security: []
      parameters: [{name: state, in: query, schema: {type: string}}, {name: code, in: query, schema: {type: string}}, {name: error, in: query, schema: {type: string}}, {name: error_description, in: query, schema: {type: string}}]
      responses: {"303": {description: A redirect to the console.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/logout:
    post:
      operationId: signOutAtIssuer
      summary: End the sessions of a user who has signed out at the issuer
      description: The URI for OpenID Connect Back-Channel Logout. It ends console sessions and the sign-ins of MCP clients, but no keys and none of the issuer's tokens.
      tags: [session]
      security: []
      requestBody: {required: true, content: {application/x-www-form-urlencoded: {schema: {type: object, required: [logout_token], properties: {logout_token: {type: string}}}}}}
      responses: {"200": {description: The sessions have ended.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/session/ways:
    get:
      operationId: waysToSignIn
      summary: List sign-in methods
      description: Reports whether the console accepts API keys and which OpenID Connect issuers it offers.
      tags: [session]
      security: []
      responses: {"200": {description: The sign-in methods., content: {application/json: {schema: {$ref: "#/components/schemas/WaysToSignIn"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/logins:
    post:
      operationId: beginLogin
      summary: Begin the login of a terminal
      description: Returns a code that a person confirms in the console within five minutes. At most 100 logins can wait for one network address.
      tags: [session]
      security: []
      requestBody: {content: {application/json: {schema: {type: object, properties: {name: {type: string, description: The name of the key.}, team: {type: string, description: The team that pays.}}}}}}
      responses: {"201": {description: The code and the terminal's secret., content: {application/json: {schema: {type: object, required: [code, url, secret, expires], properties: {code: {type: string}, url: {type: string, description: The console page at which the code is confirmed.}, secret: {type: string}, expires: {type: string, format: date-time}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/logins/redeem:
    post:
      operationId: redeemLogin
      summary: Collect the key of a confirmed login
      description: Returns the key once. After that, and after the login has expired, the status is 404.
      tags: [session]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [secret], properties: {secret: {type: string}}}}}}
      responses: {"200": {description: The personal key with its secret., content: {application/json: {schema: {$ref: "#/components/schemas/Key"}}}}, "204": {description: The code is not confirmed yet.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/logins/{code}:
    parameters: [{name: code, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getLogin
      summary: Get the login that waits with a code
      description: After ten wrong codes, a node refuses the caller's codes for five minutes.
      tags: [session]
      responses: {"200": {description: The login., content: {application/json: {schema: {type: object, required: [code, name, address, expires], properties: {code: {type: string}, name: {type: string}, team: {type: string}, address: {type: string}, expires: {type: string, format: date-time}}}}}}, default: {$ref: "#/components/responses/Problem"}}
    post:
      operationId: confirmLogin
      summary: Confirm the login of a terminal
      description: Creates a key as `POST /v1/me/keys` does. Only the terminal receives its secret.
      tags: [session]
      requestBody: {content: {application/json: {schema: {type: object, properties: {team: {type: string, description: The team that pays.}}}}}}
      responses: {"200": {description: The key without its secret., content: {application/json: {schema: {$ref: "#/components/schemas/Key"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /scim/v2/ServiceProviderConfig:
    get: {operationId: getScimConfig, summary: Get the supported SCIM features, description: "Bulk requests, sorting and ETags are not supported.", tags: [scim], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/ResourceTypes:
    get: {operationId: listScimResourceTypes, summary: List the SCIM resource types, description: "The types are `User` and `Group`.", tags: [scim], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/ResourceTypes/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    get: {operationId: getScimResourceType, summary: Get a SCIM resource type, description: "The types are `User` and `Group`.", tags: [scim], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Schemas:
    get: {operationId: listScimSchemas, summary: List the SCIM schemas, description: "The schemas are those of users, enterprise users and groups.", tags: [scim], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Schemas/{urn}:
    parameters: [{name: urn, in: path, required: true, schema: {type: string}}]
    get: {operationId: getScimSchema, summary: Get a SCIM schema, description: "The schemas are those of users, enterprise users and groups.", tags: [scim], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/.search:
    post: {operationId: searchScim, summary: List provisioned users and groups, description: "A filter needs the endpoint of one type.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Users:
    get: {operationId: listScimUsers, summary: List provisioned users, description: "A page has at most 200 results.", tags: [scim], parameters: [{name: filter, in: query, schema: {type: string}}, {name: startIndex, in: query, schema: {type: integer}}, {name: count, in: query, schema: {type: integer}}, {name: attributes, in: query, schema: {type: string}}, {name: excludedAttributes, in: query, schema: {type: string}}], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    post: {operationId: createScimUser, summary: Provision a user, description: "A user who is deactivated or deleted is offboarded.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"201": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Users/.search:
    post: {operationId: searchScimUsers, summary: Search provisioned users, description: "The body has the parameters of the list.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Users/{user}:
    parameters: [{name: user, in: path, required: true, schema: {type: string}}]
    get: {operationId: getScimUser, summary: Get a provisioned user, description: "The ID is the one that the gateway assigned.", tags: [scim], parameters: [{name: attributes, in: query, schema: {type: string}}, {name: excludedAttributes, in: query, schema: {type: string}}], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    put: {operationId: replaceScimUser, summary: Replace a provisioned user, description: "A user who is deactivated or deleted is offboarded.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    patch: {operationId: patchScimUser, summary: Change a provisioned user, description: "A user who is deactivated or deleted is offboarded.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    delete: {operationId: deleteScimUser, summary: Delete a provisioned user, description: "A user who is deactivated or deleted is offboarded.", tags: [scim], responses: {"204": {description: It is deleted.}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Groups:
    get: {operationId: listScimGroups, summary: List provisioned groups, description: "A page has at most 200 results.", tags: [scim], parameters: [{name: filter, in: query, schema: {type: string}}, {name: startIndex, in: query, schema: {type: integer}}, {name: count, in: query, schema: {type: integer}}, {name: attributes, in: query, schema: {type: string}}, {name: excludedAttributes, in: query, schema: {type: string}}], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    post: {operationId: createScimGroup, summary: Provision a group, description: "A team's `groups` match its `displayName` or `externalId`.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"201": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Groups/.search:
    post: {operationId: searchScimGroups, summary: Search provisioned groups, description: "The body has the parameters of the list.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
  /scim/v2/Groups/{group}:
    parameters: [{name: group, in: path, required: true, schema: {type: string}}]
    get: {operationId: getScimGroup, summary: Get a provisioned group, description: "The ID is the one that the gateway assigned.", tags: [scim], parameters: [{name: attributes, in: query, schema: {type: string}}, {name: excludedAttributes, in: query, schema: {type: string}}], responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    put: {operationId: replaceScimGroup, summary: Replace a provisioned group, description: "A team's `groups` match its `displayName` or `externalId`.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    patch: {operationId: patchScimGroup, summary: Change a provisioned group, description: "A team's `groups` match its `displayName` or `externalId`.", tags: [scim], requestBody: {required: true, content: {application/scim+json: {schema: {type: object}}}}, responses: {"200": {$ref: "#/components/responses/Scim"}, default: {$ref: "#/components/responses/Scim"}}}
    delete: {operationId: deleteScimGroup, summary: Delete a provisioned group, description: "Its members leave the teams that list it.", tags: [scim], responses: {"204": {description: It is deleted.}, default: {$ref: "#/components/responses/Scim"}}}

  /v1/changes:
    get:
      operationId: changes
      summary: Follow changes to runs, approvals and agents
      description: >-
        With `Accept: text/event-stream`, streams `run`, `approval` and `agent` events, each containing a `Change`. The stream
        starts now, or after `Last-Event-ID`. Otherwise, returns the changes since `after`. Requires no permission and omits
        resources that the caller may not see. A change may be reported twice. Of several changes to a resource within one second,
        only the last is reported.
      tags: [operations]
      parameters: [{name: after, in: query, description: "A position from an earlier response. If omitted, only the current position is returned.", schema: {type: string}}]
      responses:
        "200":
          description: The IDs and current statuses of the changed resources.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Changes"}}
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/summary:
    get:
      operationId: summary
      summary: Get a summary of runs, approvals and spending
      description: Requires no permission and counts only resources that the caller may see. The counts are eventually consistent.
      tags: [operations]
      responses:
        "200": {description: The counts and totals., content: {application/json: {schema: {$ref: "#/components/schemas/Summary"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/expressions:
    post:
      operationId: tryExpression
      summary: Evaluate an expression
      description: >-
        Evaluates an expression with the same limits as in a run. `$input` defaults to `input`. Pass any other runtime variables
        in `variables`.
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
                input: {description: The value of `.`. The default is null.}
                variables: {type: object, description: "Variables by name, without the leading `$`."}
      responses:
        "200": {description: "The value of the expression, or an error.", content: {application/json: {schema: {$ref: "#/components/schemas/Tried"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster:
    get:
      operationId: cluster
      summary: Get the cluster status
      description: Returns the members, the leader and the shards. Entity counts require the `gateway-operator` role.
      tags: [operations]
      responses:
        "200": {description: The cluster as this node sees it., content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/members/{address}/drain:
    parameters: [{name: address, in: path, required: true, description: "The address from the member list, or `HOST:PORT`.", schema: {type: string}}]
    post:
      operationId: drain
      summary: Drain a node
      description: >-
        The node leaves the cluster gracefully and shuts down. Its runs continue on other nodes immediately. Only gateway
        operators can drain a node. Returns 409 if it is the only node.
      tags: [operations]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "202": {description: The node is leaving the cluster., content: {application/json: {schema: {type: object, properties: {address: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/database:
    get:
      operationId: getDatabase
      summary: Get the database's size and growth
      description: Also returns the retention times that apply to all tenants. Only gateway operators can read it.
      tags: [operations]
      responses:
        "200": {description: The size and the growth., content: {application/json: {schema: {$ref: "#/components/schemas/DatabaseGrowth"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/retention:
    post:
      operationId: setGatewayRetention
      summary: Set the retention time of all tenants
      description: >-
        The time applies to the finished runs, model calls, idle sessions and idle conversations that the settings keep
        forever. Older ones are then deleted permanently, unless a legal hold covers them. Only gateway operators can set it.
      tags: [operations]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [keep]
              properties:
                keep: {type: string, example: P90D, description: "An ISO 8601 duration from `PT1S` to `P36500D` in days or smaller units, or `forever`."}
                dryRun: {type: boolean, description: "Returns what the time would delete, and changes nothing."}
      responses:
        "200": {description: What the time deletes., content: {application/json: {schema: {$ref: "#/components/schemas/RetentionEffect"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/upgrade:
    get:
      operationId: getUpgrade
      summary: Get the format level
      description: Says whether an upgrade is finalized. Only gateway operators can read it.
      tags: [operations]
      parameters: [{name: check, in: query, description: "Adds the definitions, keys and settings that need attention.", schema: {type: boolean}}]
      responses:
        "200": {description: The progress of the upgrade., content: {application/json: {schema: {$ref: "#/components/schemas/Upgrade"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster/upgrade/finalize:
    post:
      operationId: finalizeUpgrade
      summary: Finalize an upgrade
      description: >-
        Raises the format level to the newest, after which the previous release no longer starts. Only gateway operators can
        finalize, and repeating the request changes nothing. Returns 409 `older_nodes_running` while a node cannot read the level.
      tags: [operations]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The upgrade is finalized., content: {application/json: {schema: {$ref: "#/components/schemas/Upgrade"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/connectors:
    get:
      operationId: listConnectors
      summary: List connectors
      description: Lists the connections of the tenant's connectors on all nodes.
      tags: [operations]
      responses:
        "200": {description: One item per connection., content: {application/json: {schema: {$ref: "#/components/schemas/ConnectorPage"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/workflows:
    post:
      operationId: deployWorkflow
      summary: Deploy a workflow
      description: >-
        Deploying an identical definition again returns 200. Deploying different content under an existing version returns 409. An
        invalid definition returns 422, with a JSON pointer for each error. A definition that uses more than the caller may use returns
        403, with the task and the missing permission.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: string}}
          application/json: {schema: {type: object}}
      responses:
        "201": {description: The version was deployed., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/DeployedWorkflow"}}}}
        "200": {description: An identical version already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/DeployedWorkflow"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listWorkflows
      summary: List workflows
      description: Lists the deployed workflow versions, optionally within one namespace.
      tags: [workflows]
      parameters:
        - {name: namespace, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses: {"200": {$ref: "#/components/responses/Workflows"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/workflows/try:
    post:
      operationId: tryWorkflow
      summary: Test a workflow with mock results
      description: >-
        Runs a definition with the real interpreter and policies, but deploys, calls and stores nothing. Waits are skipped. The
        test stops at the first missing mock (`standIns`), or after 5,000 events, 8 MiB or 5 s. Budgets and guardrails are not
        applied.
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
                definition: {type: string, description: The workflow definition as YAML or JSON.}
                input: {description: The workflow input. The default is an empty object.}
                standIns: {type: array, items: {$ref: "#/components/schemas/StandIn"}}
      responses:
        "200": {description: The result of the test., content: {application/json: {schema: {$ref: "#/components/schemas/Rehearsed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/workflows/check:
    post:
      operationId: checkWorkflow
      summary: Validate a workflow
      description: Runs the checks of a deployment without deploying the definition.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/yaml: {schema: {type: string}}
          application/json: {schema: {type: object}}
      responses:
        "200": {description: The validation errors. `faults` is empty if the definition is valid., content: {application/json: {schema: {$ref: "#/components/schemas/Checked"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/workflows/{namespace}/{name}:
    parameters: [{$ref: "#/components/parameters/Namespace"}, {$ref: "#/components/parameters/Name"}]
    get:
      operationId: listVersions
      summary: List the versions of a workflow
      description: Lists every deployed version of one workflow. The first page has the `ETag` of the latest version.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses: {"200": {$ref: "#/components/responses/Workflows"}, default: {$ref: "#/components/responses/Problem"}}
    delete:
      operationId: deleteAllWorkflowVersions
      summary: Delete a workflow
      description: Deletes all versions, oldest first. It stops with 409 at a version that has an active run.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/workflows/{namespace}/{name}/{version}:
    parameters:
      - {$ref: "#/components/parameters/Namespace"}
      - {$ref: "#/components/parameters/Name"}
      - {name: version, in: path, required: true, schema: {type: string}}
    get:
      operationId: getWorkflow
      summary: Get a workflow version
      description: Returns one version with its definition.
      tags: [workflows]
      parameters: [{name: format, in: query, schema: {enum: [json, yaml]}}]
      responses:
        "200":
          description: The version. With `format=yaml`, only the definition is returned.
          headers: {ETag: {$ref: "#/components/headers/ETag"}}
          content:
            application/json: {schema: {$ref: "#/components/schemas/Workflow"}}
            application/yaml: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteWorkflow
      summary: Delete a workflow version
      description: Returns 409 while a run of this version is still active.
      tags: [workflows]
      parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}

  /v1/runs:
    post:
      operationId: startRun
      summary: Start a run
      description: Starts a run of a deployed workflow. Use `wait` to receive the result in the same request.
      tags: [runs]
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: wait, in: query, description: "Delays the response until the run ends, starts waiting for something external, or this duration passes. The maximum is PT60S.", schema: {type: string, format: duration}}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/StartRun"}}}}
      responses:
        "201": {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listRuns
      summary: List runs
      description: Lists the runs that match all given filters.
      tags: [runs]
      parameters:
        - {name: status, in: query, schema: {$ref: "#/components/schemas/RunStatus"}}
        - {name: namespace, in: query, schema: {type: string}}
        - {name: workflow, in: query, schema: {type: string}}
        - {name: problem, in: query, description: "Lists the runs that this problem affected, including hidden ones.", schema: {type: string}}
        - {name: label, in: query, description: A label filter in the form `key=value`., schema: {type: string, pattern: "^[^=]+=.*$"}}
        - {name: q, in: query, description: "The text to search for. A hidden run is found only by the last eight or more characters of its ID, or by the ID of its model call.", schema: {type: string}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {name: waitingFor, in: query, description: Returns only runs that are waiting for an approval or a connection or for an unknown outcome to be resolved., schema: {enum: [approval, outcome, connection]}}
        - {name: hidden, in: query, description: Includes the hidden runs of standalone tool calls and messages., schema: {type: boolean}}
        - {name: trials, in: query, description: "With `false`, the runs of evaluations and model comparisons are left out.", schema: {type: boolean}}
        - {name: orderBy, in: query, description: "The field that sorts the whole list, with a minus for the largest first. The default is `-startedAt`. Other fields are refused with `limit_exceeded` if more than 10,000 items match, or if finding them takes three seconds.", schema: {enum: [startedAt, -startedAt, duration, -duration, costMicros, -costMicros]}}
        - {$ref: "#/components/parameters/Count"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of runs., content: {application/json: {schema: {$ref: "#/components/schemas/RunPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: getRun
      summary: Get a run
      description: Returns the current state of a run.
      tags: [runs]
      responses:
        "200": {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteRun
      summary: Delete a run
      description: >-
        Administrators only. Deletes the history, snapshots and list entries of a run that has ended, and large values that are
        not referenced elsewhere. One journal row remains. It records who deleted the run, when and why, and continues the hash
        chain. The run ID cannot be reused. Returns 409 if the run has not ended.
      tags: [runs]
      parameters: [{name: reason, in: query, schema: {type: string}}]
      responses:
        "204": {description: The run was deleted.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/history:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: history
      summary: Get the history of a run
      description: >-
        Returns the events oldest first. With `Accept: text/event-stream`, streams them from the start, or after `Last-Event-ID`,
        until the run ends. Each server-sent event uses the sequence number as its ID and the event type as its name.
      tags: [runs]
      parameters:
        - {name: after, in: query, description: Returns only events with a higher sequence number., schema: {type: integer, minimum: 0}}
        - {name: modelContent, in: query, description: "With `false`, model calls keep their references to the thread instead of their requests and responses.", schema: {type: boolean, default: true}}
        - {$ref: "#/components/parameters/Limit"}
        - {name: Last-Event-ID, in: header, schema: {type: integer}}
      responses:
        "200":
          description: The events.
          content:
            application/json: {schema: {$ref: "#/components/schemas/HistoryPage"}}
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches:
    get:
      operationId: listSearches
      summary: List saved searches
      description: Lists the run searches that the caller has saved.
      tags: [runs]
      responses:
        "200": {description: "All saved searches, sorted by title.", content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Search"}}, etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    put:
      operationId: saveSearch
      summary: Save a search
      description: Saves a run search for the caller. Each user can save up to 50.
      tags: [runs]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, additionalProperties: false, required: [query], properties: {title: {type: string, minLength: 1, maxLength: 100}, query: {$ref: "#/components/schemas/SearchQuery"}}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The saved search., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Search"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: forgetSearch
      summary: Delete a saved search
      description: Deletes one of the caller's saved searches.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses:
        "204": {description: The search was deleted.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/problems:
    get:
      operationId: listProblems
      summary: List problems
      description: Lists the groups of failures, denials, limits, fallbacks and slowdowns among the runs that the caller may list. Open problems come first.
      tags: [runs]
      parameters:
        - {name: state, in: query, schema: {enum: [open, watching, muted, resolved]}}
        - {name: unfinished, in: query, description: Whether the problem has runs to repair., schema: {type: boolean}}
        - {name: overview, in: query, description: "Adds `error`, `trend`, `customerCount`, `latestCustomers` and `told` to as many rows as three seconds allow.", schema: {type: boolean}}
        - {name: orderBy, in: query, description: "The field that sorts the whole list, with a minus for the largest first.", schema: {enum: [lastAt, -lastAt, runs, -runs, unfinishedRuns, -unfinishedRuns]}}
        - {$ref: "#/components/parameters/Count"}
        - {name: team, in: query, schema: {type: string}}
        - {name: agent, in: query, schema: {type: string}}
        - {name: workflow, in: query, description: A workflow in the form `NAMESPACE/NAME`., schema: {type: string}}
        - {name: tool, in: query, schema: {type: string}}
        - {name: provider, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of problems., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ProblemGroup"}}, nextCursor: {type: string}, etags: {$ref: "#/components/schemas/ETags"}, total: {$ref: "#/components/schemas/ListTotal"}, totalIsExact: {$ref: "#/components/schemas/ListTotalIsExact"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/problems/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getProblem
      summary: Get a problem
      description: Returns a problem with its chart, the suspect change, a failed and a good run, and the affected customers.
      tags: [runs]
      responses:
        "200": {description: The problem., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/ProblemDetail"}}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: updateProblem
      summary: Mute, resolve or reopen a problem, or dismiss its runs
      description: A muted problem never notifies. A resolved one notifies again when it returns. Its runs no longer count as unfinished, and a repair covers them only until it returns. The caller must lead the team, or control all affected runs.
      tags: [runs]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                state: {enum: [open, muted, resolved], description: It is required unless runs are dismissed.}
                dismissAll: {type: boolean, description: Dismisses all unfinished runs.}
                dismiss: {type: array, maxItems: 1000, items: {type: string}, description: The unfinished runs that need no repair. Other IDs are ignored.}
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {description: The problem., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/ProblemGroup"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/problems/{id}/customers:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: listProblemCustomers
      summary: List the customers that a problem affected
      description: Lists up to 50,000 end users of the affected runs. A longer CSV file is refused.
      tags: [runs]
      parameters:
        - {name: format, in: query, description: "`Accept: text/csv` also selects CSV.", schema: {enum: [json, csv]}}
      responses:
        "200": {description: The customers., content: {application/json: {schema: {$ref: "#/components/schemas/ProblemCustomers"}}, text/csv: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/activity:
    get:
      operationId: getActivity
      summary: Get failures and latency by the hour
      description: Counts the turns of agents, the calls of tools or the attempts with providers, for the 500 busiest names.
      tags: [runs]
      parameters:
        - {name: by, in: query, schema: {enum: [agent, tool, provider], default: agent}}
        - {name: name, in: query, schema: {type: string}}
        - {name: hours, in: query, schema: {type: integer, minimum: 1, maximum: 168, default: 24}}
      responses:
        "200": {description: The activity., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Activity"}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/diagnosis:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: diagnoseRun
      summary: Diagnose a run
      description: Explains why a run failed or is waiting, and suggests the next action.
      tags: [runs]
      responses:
        "200": {description: The diagnosis., content: {application/json: {schema: {$ref: "#/components/schemas/Diagnosis"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/recording:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: runRecording
      summary: Get the recording of a run
      description: Returns the model and tool calls of a run, its child runs and its agents.
      tags: [runs]
      responses:
        "200": {description: The recording., content: {application/json: {schema: {$ref: "#/components/schemas/Recording"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/comparison:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: runComparison
      summary: Compare a replay with its recording
      description: The run must be the first run of a replay.
      tags: [runs]
      parameters: [{name: exclude, in: query, schema: {$ref: "#/components/schemas/ReplayExclusions"}}]
      responses:
        "200": {description: The comparison., content: {application/json: {schema: {$ref: "#/components/schemas/Comparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/replay:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: replayRun
      summary: Replay a run
      description: Starts the newest version of the run's workflow, crew or agent with the same input, as a replay that executes no tool.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              description: The options have the same meaning as in `PUT /jobs/{job}`.
              properties:
                model: {type: string}
                standIns: {type: array, maxItems: 200, items: {type: object}}
                liveReads: {type: boolean}
                text: {type: string, enum: [review]}
                exclude: {$ref: "#/components/schemas/ReplayExclusions"}
      responses:
        "201": {description: The replay's run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/trace:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: trace
      summary: Get the trace of a run
      description: Returns the spans of a run as one tree. A task or tool span that makes a call has its present state in `attributes.callState`.
      tags: [runs]
      responses:
        "200": {description: The root span., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/blobs/{digest}:
    parameters: [{name: digest, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{64}$"}}]
    get:
      operationId: largeValue
      summary: Get a large value
      description: >-
        Responses include values in full up to a limit, which is 16 MiB per response by default. Beyond the limit, a value is
        replaced by `{"$large": "/v1/blobs/DIGEST", "bytes": N}` and can be fetched here.
      tags: [runs]
      responses:
        "200": {description: The value., content: {application/json: {schema: {}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/suspend:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: suspendRun, summary: Suspend a run, description: Pauses a run until it is resumed., tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/resume:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: resumeRun, summary: Resume a run, description: Continues a suspended run., tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/cancel:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post: {operationId: cancelRun, summary: Cancel a run, description: Ends a run. Completed steps are undone only if the workflow defines compensation., tags: [runs], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {$ref: "#/components/requestBodies/Reason"}, responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/runs/{id}/retry:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: retryRun
      summary: Retry a failed run
      description: >-
        Continues a faulted run from the task that failed, or from an enclosing or earlier `task`. A completed write is not sent
        again. Its result is reused, or an approval is requested if its arguments have changed. Returns 409 for a job, and for a
        completed `task` that has written or that a write has followed. With the safe defaults, a write whose outcome is unknown
        needs `resendUnknown`. If a compensation of the run has failed, a retry without `task` continues only the compensations.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {task: {type: string, format: json-pointer}, resendUnknown: {type: boolean, description: Confirms that the writes whose outcome is unknown had no effect.}}}}}}
      responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/runs/{id}/resolve:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: resolveCall
      summary: Resolve an unknown outcome
      description: Marks a call with an unknown outcome as succeeded or failed, or sends it again. If the run no longer waits for the call, only its action is settled.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Resolution"}}}}
      responses: {"202": {$ref: "#/components/responses/Steered"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/runs/{id}/migrate:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: migrateRun
      summary: Migrate a run to another workflow version
      description: >-
        Replays the journal of an active run against the target version and then continues on that version. If the replay
        diverges, returns 409 with the pointer of the first diverging task in `errors`. With `dryRun`, only the replay is
        performed. A granted approval is requested again before each task whose write the new version can change.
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
              properties: {workflowVersion: {type: string, minLength: 1, description: "A version, or `latest`."}, dryRun: {type: boolean, default: false}}
      responses:
        "200": {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/fork:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: forkRun
      summary: Fork a run
      description: >-
        Starts a new run that shares this run's history up to the end of the event batch that contains `atSeq`. Pending waits get
        IDs in the new run, and open approvals are requested again. Calls that were in flight have an unknown outcome in the new
        run and follow their unknown-outcome policy. `input` and `context` replace the run's values from that point. Returns 409
        if the run had ended or was compensating at that point, or if its history does not match `workflowVersion`. It also
        returns 409 if the workflow has an approval and the fork replaces `context`, or replaces `input` after the first task. The
        input must fit the input schema, and the caller also needs `run:start`.
        A fork copies at most 5,000 journal rows. If the first task is still in progress, it restarts with the new `input`.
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
        "201": {description: The new run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/events:
    post:
      operationId: publishEvents
      summary: Publish events
      description: >-
        Accepts CloudEvents 1.0 in structured mode, batch mode (up to 1,000 events) or binary mode with `ce-` headers. Events with
        the same source and ID are deduplicated for 24 hours by default. Returns 503 with `Retry-After` if too many events are
        being published.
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
          description: Stored and queued for delivery.
          content:
            application/json:
              schema:
                type: object
                required: [accepted, fresh]
                properties:
                  accepted: {type: integer}
                  fresh: {type: integer, description: The number of events that were not duplicates.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/hooks:
    get:
      operationId: listHooks
      summary: List inbound webhooks
      description: The last page includes the tenant's hooks in the settings. A lead gets only the hooks of its teams.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of hooks., content: {application/json: {schema: {$ref: "#/components/schemas/HookPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/hooks/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getHook
      summary: Get an inbound webhook
      description: Returns the hook with its address, and the reason if it cannot verify deliveries.
      tags: [events]
      responses:
        "200": {description: The hook., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Hook"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putHook
      summary: Create or update an inbound webhook
      description: It applies to the next delivery on every node. A lead may store the hooks named `team-TEAM--NAME` without the permission. Only an administrator may store a Slack hook without teams, because it can decide approvals.
      tags: [events]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/HookDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Hook"}}}}
        "200": {description: An identical hook already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Hook"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteHook, summary: Delete an inbound webhook, description: Events that it has accepted are still delivered., tags: [events], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
    post:
      operationId: deliverHook
      summary: Receive a webhook
      description: >-
        Verifies the signature with the scheme of the
        hook in the settings, or else the stored hook of the tenant `default`, and publishes the delivery as a CloudEvent. For example, a GitHub delivery becomes
        `com.github.pull_request.opened` with the source `https://github.com/OWNER/REPO` and the delivery ID. Repeated deliveries
        are deduplicated. A button click in a Slack approval message decides the approval instead. Slack's clicks and commands
        always get 200 in time, and the person is told the outcome or the refusal through Slack's `response_url`.
      tags: [events]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {}}, application/x-www-form-urlencoded: {schema: {}}}}
      responses:
        "200": {description: "A delivery from Linear was stored, or a click, a command or a `url_verification` from Slack was received. The body is empty for a command or a dialog, and while the outcome is unknown.", content: {application/json: {schema: {type: object}}}}
        "202":
          description: Stored and queued for delivery.
          content:
            application/json:
              schema:
                type: object
                required: [source, id, type, fresh]
                properties: {source: {type: string}, id: {type: string}, type: {type: string}, fresh: {type: boolean}, deadLetter: {type: string, description: The dead letter that keeps a delivery with a new ID and an earlier signature.}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/hooks/{tenant}/{name}:
    parameters: [{name: tenant, in: path, required: true, description: The tenant that has the hook., schema: {type: string}}, {$ref: "#/components/parameters/Name"}]
    post:
      operationId: deliverTenantHook
      summary: Receive a webhook of a tenant
      description: Works like `POST /v1/hooks/{name}` for a hook of any tenant.
      tags: [events]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {}}, application/x-www-form-urlencoded: {schema: {}}}}
      responses:
        "200": {description: "A delivery from Linear was stored, or a click, a command or a `url_verification` from Slack was received. The body is empty for a command or a dialog, and while the outcome is unknown.", content: {application/json: {schema: {type: object}}}}
        "202":
          description: Stored and queued for delivery.
          content:
            application/json:
              schema:
                type: object
                required: [source, id, type, fresh]
                properties: {source: {type: string}, id: {type: string}, type: {type: string}, fresh: {type: boolean}, deadLetter: {type: string, description: The dead letter that keeps a delivery with a new ID and an earlier signature.}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/unknown-outcomes:
    get:
      operationId: listUnknownOutcomes
      summary: List the calls that wait to be resolved
      description: >-
        Lists the calls whose unknown outcomes wait for a person, such as the writes of runs from before a restore, newest run first.
        The limit counts runs, and a page has all waiting calls of its runs. Requires `run:read`.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200":
          description: A page of calls.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/UnknownOutcome"}}
                  nextCursor: {type: string}
                  unreadable: {$ref: "#/components/schemas/UnreadableItems"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/affected-runs:
    get:
      operationId: listAffectedRuns
      summary: List the runs that a database failover affected
      description: >-
        Lists the tenant's runs that lost journal rows in a database failover, newest first, each with the calls that may be
        repeated. An entry is open until its run is resumed or cancelled, or until it is dismissed. Only administrators may call it.
      tags: [runs]
      parameters:
        - {name: status, in: query, description: "`all` includes closed entries, which are kept for 90 days.", schema: {enum: [open, all], default: open}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: A page of affected runs.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/AffectedRun"}}
                  nextCursor: {type: [string, "null"]}
                  unreadable: {$ref: "#/components/schemas/UnreadableItems"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/affected-runs/dismiss:
    post:
      operationId: dismissAffectedRuns
      summary: Dismiss affected runs
      description: >-
        Closes the entries of runs that cannot be resumed or cancelled, because they were lost entirely, have ended or have a gap.
        A lost run that is started again within 90 days still begins suspended, which opens its entry again.
        Send either `runs` or `all`. Only administrators may call it.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                runs: {type: array, maxItems: 1000, items: {type: string}}
                all: {type: boolean}
      responses:
        "200":
          description: The number of entries that were closed.
          content: {application/json: {schema: {type: object, required: [dismissed], properties: {dismissed: {type: integer}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/dead-letters:
    get:
      operationId: listDeadLetters
      summary: List dead letters
      description: Lists deliveries that exhausted their retries or failed permanently, newest first.
      tags: [events]
      parameters:
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of dead letters., content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/dead-letters/{id}/resend:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: resendDeadLetter
      summary: Resend a dead letter
      description: Removes the dead letter from the list and retries the delivery. If all attempts fail again, it reappears with a new ID.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "202":
          description: The delivery was queued again.
          content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/usage:
    get:
      operationId: usage
      summary: Get usage and cost totals
      description: >-
        Returns the totals of all model calls in the caller's namespaces, with one item for each group, in the order of the
        groups. Totals are kept by UTC day, and they survive retention and erasure. A CSV report of more than 10,000 rows is
        refused unless `limit` is set.
        A caller sees its own spending, a lead that of its teams, and a holder of `admin:usage:read` all of it. A report about others
        of which the caller may see nothing is refused with 403. `tag:NAME=VALUE` filters by a tag. An unknown or repeated parameter is refused.
      tags: [usage]
      parameters:
        - {name: by, in: query, description: "A comma-separated list of `team`, `person`, `key`, `endUser`, `model`, `hour`, `day`, `month`, `provider`, `thread`, `agent`, `namespace` and `tag:NAME`. A report by hour covers at most 7 days, and only the calls that are still in the call log.", schema: {type: string, default: "key,model,day"}}
        - {$ref: "#/components/parameters/CallTeam"}
        - {$ref: "#/components/parameters/CallPerson"}
        - {$ref: "#/components/parameters/CallCaller"}
        - {$ref: "#/components/parameters/CallKey"}
        - {$ref: "#/components/parameters/CallEndUser"}
        - {$ref: "#/components/parameters/CallModel"}
        - {$ref: "#/components/parameters/CallProvider"}
        - {$ref: "#/components/parameters/CallAgent"}
        - {$ref: "#/components/parameters/CallNamespace"}
        - {$ref: "#/components/parameters/CallThread"}
        - {$ref: "#/components/parameters/CallMonth"}
        - {name: from, in: query, description: "The first day, as a date or a time within it. The default period has 30 days. It has 13 calendar months if it is grouped by month, and 2 days if by hour.", schema: {type: string, examples: ["2026-01-01"]}}
        - {name: to, in: query, description: "The last day as a date, or the time at which the period ends. The default is today.", schema: {type: string, examples: ["2026-01-31"]}}
        - {name: format, in: query, description: "`Accept: text/csv` also selects CSV.", schema: {enum: [json, csv]}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 10000, default: 10000}}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: The totals.
          headers:
            Signalbox-Next-Cursor: {description: The cursor of the next page of a CSV report., schema: {type: string}}
          content:
            application/json:
              schema:
                type: object
                required: [items, from, to, covers]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/UsageTotals"}}
                  from: {type: string, format: date, description: The first day of the report.}
                  to: {type: string, format: date, description: The last day of the report.}
                  covers: {type: string, description: "The calls that the caller may see, such as `all calls`."}
                  notice: {type: string, description: Explains what the report leaves out.}
                  nextCursor: {type: string}
                  unreadable: {$ref: "#/components/schemas/UnreadableItems"}
            text/csv: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-calls:
    get:
      operationId: listModelCalls
      summary: List model calls
      description: >-
        Lists the calls in the caller's namespaces, newest first. Each attempt with a model is one item.
        A caller without the permission sees its own, and a lead those of its team. `tag:NAME=VALUE` filters by a tag. An unknown or repeated parameter is refused.
      tags: [usage]
      parameters:
        - {$ref: "#/components/parameters/CallTeam"}
        - {$ref: "#/components/parameters/CallPerson"}
        - {$ref: "#/components/parameters/CallCaller"}
        - {$ref: "#/components/parameters/CallKey"}
        - {$ref: "#/components/parameters/CallEndUser"}
        - {$ref: "#/components/parameters/CallModel"}
        - {$ref: "#/components/parameters/CallProvider"}
        - {$ref: "#/components/parameters/CallAgent"}
        - {$ref: "#/components/parameters/CallNamespace"}
        - {name: cache, in: query, description: "Returns only calls with at least 1,024 input tokens, of which less than half came from the provider's prompt cache.", schema: {enum: [missed]}}
        - {$ref: "#/components/parameters/CallThread"}
        - {$ref: "#/components/parameters/CallMonth"}
        - {name: run, in: query, schema: {type: string}}
        - {name: id, in: query, description: "The ID of a call, or of its run or thread.", schema: {type: string}}
        - {name: status, in: query, schema: {type: integer, minimum: 100, maximum: 599}}
        - {name: failed, in: query, description: Returns only calls whose status is not 200., schema: {type: boolean, default: false}}
        - {name: from, in: query, description: A time or the first day in UTC., schema: {type: string}}
        - {name: to, in: query, description: The time at which the period ends or the last day in UTC., schema: {type: string}}
        - {name: orderBy, in: query, description: "The field that sorts the whole list, with a minus for the largest first. The default is `-startedAt`. Other fields are refused with `limit_exceeded` if more than 10,000 items match, or if finding them takes three seconds.", schema: {enum: [startedAt, -startedAt, costMicros, -costMicros, latencyMs, -latencyMs, inputTokens, -inputTokens, outputTokens, -outputTokens]}}
        - {$ref: "#/components/parameters/Count"}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: A page of calls.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/ModelCall"}}, nextCursor: {type: string}, total: {$ref: "#/components/schemas/ListTotal"}, totalIsExact: {$ref: "#/components/schemas/ListTotalIsExact"}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/threads:
    get:
      operationId: listThreads
      summary: List threads
      description: >-
        Lists threads with their totals, newest first. Threads belong to the namespace `signalbox`. A thread matches a filter on calls if one of its calls does.
        A caller without the permission sees its own, and a lead those of its team. `tag:NAME=VALUE` filters by a tag. An unknown or repeated parameter is refused.
      tags: [usage]
      parameters:
        - {$ref: "#/components/parameters/CallTeam"}
        - {$ref: "#/components/parameters/CallPerson"}
        - {$ref: "#/components/parameters/CallCaller"}
        - {$ref: "#/components/parameters/CallKey"}
        - {$ref: "#/components/parameters/CallEndUser"}
        - {$ref: "#/components/parameters/CallModel"}
        - {$ref: "#/components/parameters/CallProvider"}
        - {$ref: "#/components/parameters/CallAgent"}
        - {$ref: "#/components/parameters/CallNamespace"}
        - {$ref: "#/components/parameters/CallThread"}
        - {$ref: "#/components/parameters/CallMonth"}
        - {name: run, in: query, schema: {type: string}}
        - {name: id, in: query, description: "The ID of a call, or of its run or thread.", schema: {type: string}}
        - {name: status, in: query, schema: {type: integer, minimum: 100, maximum: 599}}
        - {name: failed, in: query, description: Returns only calls whose status is not 200., schema: {type: boolean, default: false}}
        - {name: from, in: query, description: A time or the first day in UTC., schema: {type: string}}
        - {name: to, in: query, description: The time at which the period ends or the last day in UTC., schema: {type: string}}
        - {name: name, in: query, description: The name that the client sent., schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: A page of threads.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties: {items: {type: array, items: {$ref: "#/components/schemas/Thread"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/threads/{id}:
    parameters: [{name: id, in: path, required: true, description: "The thread's ID, or the name that the client sent.", schema: {type: string}}]
    get:
      operationId: getThread
      summary: Get a thread's transcript
      description: >-
        Returns the thread's calls from oldest to newest, each with the messages that it added, its response and any miss of the
        prompt cache. A page ends early after 8 MiB of content. If several callers use a name, it selects the caller's own
        thread, and the request fails with 409 if there is none.
      tags: [usage]
      parameters:
        - {name: offset, in: query, description: The number of calls to skip. It is ignored if there is a cursor., schema: {type: integer, minimum: 0, maximum: 2147483647}}
        - {name: around, in: query, description: "The ID of a call. The page begins three calls before it, or at the first call if the thread has no such call. It is ignored if there is a cursor or an offset.", schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: The thread and a page of its calls.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/Thread"}
                  - type: object
                    required: [items]
                    properties: {offset: {type: integer, description: The number of calls before this page. Present if `offset` or `around` chose the page.}, items: {type: array, items: {$ref: "#/components/schemas/TranscriptCall"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/problems/{id}/repair:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: repairProblem
      summary: Repair the unfinished runs of a problem
      description: >-
        Retries, in the background, up to 10,000 unfinished runs that the caller may read and retry. It leaves out those that
        were dismissed or rejected, have another fault, or would repeat another run's write. It tries one run first, and
        stops if the failure returns. The same request during a repair returns that repair. Returns 409 if there is no such
        run, or if another repair is in progress.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                dryRun: {type: boolean, description: Only shows what would be sent again.}
                workflowVersion: {type: string, description: Migrates each run to this version first. It needs `run:migrate`.}
                resendUnknown: {type: boolean, description: "Also retries runs with a write that may have taken effect. With `run:resolve`, it also sends the calls of runs that wait with an unknown outcome."}
                resendEqual: {type: boolean, description: Also repairs runs whose write equals that of another run.}
                include: {type: array, maxItems: 10000, items: {type: string}, description: Runs to repair although they are left out by default.}
                exclude: {type: array, maxItems: 10000, items: {type: string}, description: Runs to leave out.}
      responses:
        "200": {description: The result of a dry run., content: {application/json: {schema: {$ref: "#/components/schemas/RepairPreview"}}}}
        "202": {description: The repair., content: {application/json: {schema: {$ref: "#/components/schemas/Repair"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getRepair
      summary: Get the latest repair of a problem
      description: Returns the progress of the repair, which is kept for 30 days after its end.
      tags: [runs]
      responses:
        "200": {description: The repair., content: {application/json: {schema: {$ref: "#/components/schemas/Repair"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: stopRepair
      summary: Stop the repair of a problem
      description: Retries no further run. The runs that were already retried continue.
      tags: [runs]
      responses:
        "200": {description: The repair., content: {application/json: {schema: {$ref: "#/components/schemas/Repair"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/search:
    post:
      operationId: searchContent
      summary: Find the threads and runs that hold a text
      description: >-
        Searches the content that the caller may read, newest first, for about two seconds. A page may be empty, so repeat the
        request with `cursor` to look further back. Runs need `run:read`, and a caller without `thread:read` searches only its
        own threads. It fails with 503 while too many searches are in progress.
      tags: [usage]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [text]
              properties:
                text: {type: string, maxLength: 2000, description: "At least 3 characters, or 2 ideographs. A text under 8 characters matches only whole words."}
                from: {type: string, format: date-time, description: The earliest start of a call or run. The default is no limit.}
                to: {type: string, format: date-time}
                cursor: {type: string}
      responses:
        "200": {description: One page., content: {application/json: {schema: {$ref: "#/components/schemas/ContentSearchPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/incidents/search:
    post:
      operationId: searchIncident
      summary: Find the threads and runs that read some content
      description: >-
        Searches the threads and runs that were active in a period for a poisoned passage, page, document or call result, and
        lists what each did afterwards. One request searches for about two seconds, so a page may be empty. Repeat the request
        with `cursor` until there is no `nextCursor`. Besides `incident:search`, it needs `thread:read` for threads and
        `run:read` for runs. It fails with 503 while too many searches are in progress. Every request is audited.
      tags: [audit]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Give exactly one of `text`, `url`, `document` and `call`.
              properties:
                text: {type: string, maxLength: 2000, description: "A passage of at least 3 characters. Under 8, it matches only whole words. Case, white space, invisible characters and JSON escapes are ignored."}
                url: {type: string, maxLength: 2000, description: "An address, or the beginning of several. Its scheme and fragment are ignored."}
                document: {type: string, maxLength: 2000, description: The name of a document in a knowledge base.}
                knowledge: {type: string, description: The knowledge base of `document`. The default is any.}
                call:
                  type: object
                  required: [run, id]
                  description: A call whose result is searched for by its longest line.
                  properties: {run: {type: string}, id: {type: integer, description: The `id` in the data of the call's history events.}}
                from: {type: string, format: date-time, description: The default is one week before `to`.}
                to: {type: string, format: date-time, description: The default is now.}
                cursor: {type: string, description: The `nextCursor` of the previous page. It also fixes the period.}
      responses:
        "200":
          description: The readers that this page found.
          content: {application/json: {schema: {$ref: "#/components/schemas/IncidentPage"}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/audit:
    get:
      operationId: searchAudit
      summary: Search the audit log
      description: >-
        Returns entries newest first. They are derived from the run journals and the audit journals, and the entries of a run are
        deleted with that run. `action` is a full action name (`tool.call`) or a prefix up to a dot (`approval`). The gateway's
        own admin key also sees requests with unknown credentials.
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
        "200": {description: A page of audit entries., content: {application/json: {schema: {$ref: "#/components/schemas/AuditPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/verify:
    get:
      operationId: verifyAudit
      summary: Verify the audit log
      description: >-
        Reads every journal row of the tenant and checks three things. Each row must contain the hash of the previous row. The
        last row of each entity must match the latest signed checkpoint. The search view must match the rows.
      tags: [audit]
      responses:
        "200": {description: The verification result., content: {application/json: {schema: {$ref: "#/components/schemas/AuditVerdict"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/export:
    get:
      operationId: exportAudit
      summary: Export the audit log
      description: Exports matching entries as JSON Lines or CEF, oldest first.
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
        "200": {description: One entry per line., content: {application/x-ndjson: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/feed:
    get:
      operationId: followAudit
      summary: Follow the audit log and the model calls
      description: >-
        Returns the audit entries and model calls after the cursor. Items can be repeated with the same `id`, and are not sorted by
        time. Without a cursor, the feed starts at the beginning, or at its end with `start=now`. The cursor advances even if no
        item matches the filters.
      tags: [audit]
      parameters:
        - {name: start, in: query, schema: {enum: [now]}}
        - {name: actor, in: query, schema: {type: string}}
        - {name: action, in: query, schema: {type: string}}
        - {name: target, in: query, schema: {type: string}}
        - {name: run, in: query, schema: {type: string}}
        - {name: result, in: query, schema: {enum: [done, refused, failed]}}
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
        - {$ref: "#/components/parameters/Limit"}
        - {name: cursor, in: query, description: The `cursor` of the previous page., schema: {type: string}}
      responses:
        "200": {description: The next items., content: {application/json: {schema: {$ref: "#/components/schemas/AuditFeedPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/report:
    get:
      operationId: reportAudit
      summary: Get an audit report
      description: Returns activity counts for a period. The default period is the last 30 days.
      tags: [audit]
      parameters:
        - {name: from, in: query, schema: {type: string, format: date-time}}
        - {name: to, in: query, schema: {type: string, format: date-time}}
      responses:
        "200": {description: The report., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/checkpoint:
    get:
      operationId: getCheckpoint
      summary: Get the latest signed checkpoint
      description: >-
        `with=heads` adds the last row of every entity that the checkpoint covers. `with=rows` also adds the whole journal, which
        is the input for `./signalbox audit verify`. A checkpoint covers all tenants, so only the gateway's own admin key can read it.
      tags: [audit]
      parameters:
        - {name: with, in: query, schema: {enum: [heads, rows]}}
      responses:
        "200": {description: The checkpoint., content: {application/json: {schema: {type: object}}, application/x-ndjson: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/keys:
    get:
      operationId: listAuditKeys
      summary: List checkpoint signing keys
      description: Lists the public keys that verify checkpoints, newest first.
      tags: [audit]
      responses:
        "200": {description: The keys., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: rotateAuditKey
      summary: Rotate the checkpoint signing key
      description: Creates a new signing key and signs it with the previous key. Requires the gateway's own admin key.
      tags: [audit]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "201": {description: The new key., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/retention:
    get:
      operationId: getRetention
      summary: Get the retention time of model calls
      description: Returns how long the tenant keeps model calls, and how many expired calls have yet to be deleted.
      tags: [audit]
      responses:
        "200": {description: The retention time and the backlog., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Retention"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putRetention
      summary: Choose the retention time of model calls
      description: >-
        Older calls are then deleted permanently, unless a legal hold covers them. Usage totals remain.
        The calls of jobs, agents and workflows stay for as long as their runs do.
      tags: [audit]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [modelCalls]
              properties:
                modelCalls: {type: string, example: P90D, description: "An ISO 8601 duration from `PT1S` to `P36500D` in days or smaller units, or `forever`."}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The retention time and the backlog., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Retention"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/holds:
    get:
      operationId: listHolds
      summary: List legal holds
      description: Lists the holds that protect runs from deletion.
      tags: [audit]
      responses:
        "200": {description: The legal holds., content: {application/json: {schema: {type: object, properties: {etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/unreadable:
    get:
      operationId: listUnreadableEntities
      summary: List unreadable entities
      description: >-
        Lists up to 1,000 runs, sessions, conversations, quotas and audit logs that are set aside because their journal cannot be read. An
        operator sees those of all tenants.
      tags: [audit]
      responses:
        "200":
          description: The entities, oldest first.
          content:
            application/json:
              schema:
                type: object
                required: [items, more]
                properties:
                  more: {type: boolean}
                  items: {type: array, items: {type: object, required: [kind, tenant, id, detail, since], properties: {kind: {type: string}, tenant: {type: string}, id: {type: string}, detail: {type: string}, since: {type: string, format: date-time}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/erasures:
    post:
      operationId: eraseContent
      summary: Erase content permanently
      description: >-
        Erases the content of ended runs and idle sessions, selected by ID, by labels, by person, by end user or by a value that they
        hold. The response lists as erased only what is gone. An item whose removal is late is in `refused` with `pending: true`. A value also selects threads, memories, cases of suites and model comparisons. The response lists what was not searched
        in `notSearched`, and has a `nextCursor` if the search is unfinished. The record of each action, with its time, actor and rule, remains, and the audit log still passes verification. One
        request erases up to 100 runs. Repeat it while `more` is true. A run's child runs, its own sessions and conversations, its
        events and its stored responses are erased with it. Its forks, and named sessions that other runs used, are listed instead.
        A thread is erased together with up to 10,000 of its runs.
        Returns 409 if nothing could be erased.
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
                endUser: {type: string, description: "Selects the runs, model calls, sessions and memories of this end user."}
                team: {type: string, description: "The end user's team. It is required if several teams use the name, and empty for callers without a team."}
                person: {type: string, example: "user:carol", description: "Selects the person's own runs, threads, sessions and memories, and the runs that their events started. It never selects a run that they only approved."}
                dryRun: {type: boolean, description: "Erases nothing, and lists in `selected` what the request would erase."}
                cursor: {type: string, description: The `nextCursor` of an earlier erasure of the same value.}
                session: {type: object, required: [agent, name], properties: {agent: {type: string}, name: {type: string}}}
                thread: {type: string, description: "The ID of a thread, or a name that only one caller uses."}
                reason: {type: string}
      responses:
        "200": {description: "The erased items, and the skipped items with the reason for each.", content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/audit/holds/{name}:
    parameters: [{name: name, in: path, required: true, schema: {type: string}}]
    put:
      operationId: putHold
      summary: Place a legal hold
      description: Prevents both manual deletion and deletion by retention. A hold covers all runs, the runs of one namespace, or one run.
      tags: [audit]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [reason]
              properties: {namespace: {type: string}, run: {type: string}, reason: {type: string}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The legal hold., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteHold, summary: Release a legal hold, description: The runs can be deleted again unless another hold covers them., tags: [audit], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/schedules:
    get:
      operationId: listSchedules
      summary: List schedules
      description: >-
        Lists the latest version of each scheduled workflow and its next start time. If start times pass while no node is running,
        one catch-up run is started, however many were missed.
      tags: [events]
      parameters:
        - {name: recentRuns, in: query, description: "Adds `recentRuns` in the namespaces in which the caller has `run:read`.", schema: {type: boolean, default: false}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of schedules., content: {application/json: {schema: {$ref: "#/components/schemas/SchedulePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/actions/{id}/corrections:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: correctAction
      summary: Correct an action
      description: Records what has become of an action that was sent and has ended. A failed or reversed action counts for no identity and no limit. No tool is called.
      tags: [runs]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [outcome, reason]
              properties: {outcome: {enum: [succeeded, failed, reversed]}, reason: {type: string, minLength: 1, maxLength: 2000}}
      responses:
        "200": {description: The corrected action., content: {application/json: {schema: {$ref: "#/components/schemas/Action"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/actions:
    get:
      operationId: listActions
      summary: List actions
      description: Lists the calls of tools that are not read-only, newest first. A caller sees the actions of the runs that it may list.
      tags: [runs]
      parameters:
        - {name: tool, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {$ref: "#/components/schemas/ActionState"}}
        - {name: endUser, in: query, schema: {type: string}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of actions., content: {application/json: {schema: {$ref: "#/components/schemas/ActionPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals:
    get:
      operationId: listApprovals
      summary: List approvals
      description: Lists approval requests, optionally filtered by status.
      tags: [approvals]
      parameters:
        - {name: status, in: query, schema: {$ref: "#/components/schemas/ApprovalStatus"}}
        - {name: run, in: query, description: "Returns only the approvals of this run, newest first.", schema: {type: string}}
        - {name: mine, in: query, description: "Returns only approvals that the caller can decide now, sorted by earliest expiry and then by age, oldest first.", schema: {type: boolean, default: false}}
        - {name: decidedByMe, in: query, description: "Returns only approvals on which the caller has voted, latest vote first.", schema: {type: boolean, default: false}}
        - {name: q, in: query, description: "With `mine` or `decidedByMe`, words that must all occur in the ID, title, tool, requester, details or arguments, in any case.", schema: {type: string, maxLength: 200}}
        - {name: count, in: query, description: "With `mine` or `decidedByMe`, adds `total` to the page.", schema: {type: boolean, default: false}}
        - {name: orderBy, in: query, description: "Sorts by `requestedAt` with `mine`, or by `votedAt` with `decidedByMe`. A minus puts the latest first.", schema: {enum: [requestedAt, -requestedAt, votedAt, -votedAt]}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of approvals., content: {application/json: {schema: {$ref: "#/components/schemas/ApprovalPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getApproval
      summary: Get an approval
      description: Returns an approval request with its arguments and the decisions so far.
      tags: [approvals]
      responses:
        "200": {description: The approval., content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}/decisions:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: decideApproval
      summary: Approve or reject a request
      description: >-
        Returns 403 if the caller is not an approver, is the requester, or has already voted. Returns 409 if the request is
        already decided, has expired or is claimed by another user, or if `argumentsHash` does not match the current arguments.
        Returns 422 if a required reason is missing or the arguments do not match the tool's schema. With `approve`, `arguments`
        replaces the arguments of the call. They are validated and checked against the policies again, and earlier approvals no
        longer count.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Decision"}}}}
      responses:
        "200": {description: The approval., content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/approvals/{id}/claim:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: claimApproval
      summary: Claim an approval
      description: >-
        Prevents other users from deciding the request for the time set in `signalbox.runtime.approvals.claim`. Returns 409 if
        another user has claimed it.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The approval., content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: releaseApproval
      summary: Release a claimed approval
      description: Allows other approvers to decide the request again.
      tags: [approvals]
      responses:
        "200": {description: The approval., content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/approvals/{id}/delegations:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post:
      operationId: delegateApproval
      summary: Delegate an approval
      description: >-
        The caller and the delegate share one vote. The delegate cannot be the requester or a user who is excluded from deciding.
        A delegate cannot delegate again.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, required: [to], properties: {to: {type: string, description: "A principal in the form `user:ID`."}, reason: {type: string}}}
      responses:
        "200": {description: The approval., content: {application/json: {schema: {$ref: "#/components/schemas/Approval"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/grants:
    get:
      operationId: listGrants
      summary: List standing grants
      description: A standing grant answers a gateway tool's own approvers in advance, or the policies that ask about a local tool.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of standing grants., content: {application/json: {schema: {$ref: "#/components/schemas/GrantPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/grants/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getGrant
      summary: Get a standing grant
      description: Returns the grant with its tool, argument schemas and expiry.
      tags: [approvals]
      responses:
        "200": {description: The standing grant., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putGrant
      summary: Create or update a standing grant
      description: >-
        Requires the `admin` role. Until the grant expires, calls of the tool need no approval if they have exactly the listed
        arguments and each matches its schema. Every use is recorded with the grant. A grant never covers calls requested by the
        user who created it.
      tags: [approvals]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GrantDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: The grant was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteGrant, summary: Delete a standing grant, description: Matching calls require approval again., tags: [approvals], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/me/grants:
    get:
      operationId: listMyGrants
      summary: List the standing grants that you have given
      description: Requires `approval:decide`. The list includes the grants with which the caller's approvals cover repeats.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of standing grants., content: {application/json: {schema: {$ref: "#/components/schemas/GrantPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/me/grants/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    delete: {operationId: revokeMyGrant, summary: Revoke a standing grant that you have given, description: Requires `approval:decide`. Matching calls require approval again., tags: [approvals], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/links/{token}:
    parameters: [{name: token, in: path, required: true, schema: {type: string}}]
    get:
      operationId: lookAtLink
      summary: Open an approval link
      description: >-
        Returns the page for a link in an approval notification. Opening the page decides nothing. Returns 410 if the link is used
        or expired or the request is decided, and 404 if the link is unknown.
      tags: [approvals]
      security: []
      responses:
        "200": {description: An HTML page., content: {text/html: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/PageOrProblem"}
    post:
      operationId: decideByLink
      summary: Decide through an approval link
      description: The token in the link is the credential. A decision in JSON is answered in JSON, unless the link is no longer valid.
      tags: [approvals]
      security: []
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema: {type: object, properties: {decision: {enum: [approve, reject]}, reason: {type: string}}}
          application/json:
            schema: {type: object, required: [decision], properties: {decision: {enum: [approve, reject]}, reason: {type: string}, requestedAt: {type: string, format: date-time}, items: {type: array, items: {$ref: "#/components/schemas/ItemAnswer"}}, arguments: {type: object, additionalProperties: true, description: Only for an approval with `schema` or `editable`.}}}
      responses:
        "200": {description: "An HTML page, or the `status`, `quorum`, `decisions` and `argumentsHash` of the approval.", content: {text/html: {schema: {type: string}}, application/json: {schema: {type: object, additionalProperties: true}}}}
        default: {$ref: "#/components/responses/PageOrProblem"}
  /v1/channels:
    get:
      operationId: listChannels
      summary: List notification channels
      description: Channels notify approvers through Slack, Teams, email or a webhook.
      tags: [approvals]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of channels., content: {application/json: {schema: {$ref: "#/components/schemas/ChannelPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/channels/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getChannel
      summary: Get a notification channel
      description: Returns the current version of the channel.
      tags: [approvals]
      responses:
        "200": {description: The channel., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putChannel
      summary: Create or update a notification channel
      description: >-
        Requires the `admin` role, or a team's lead for a name `team-TEAM--NAME`. Refer to secrets by name instead of including their values. `people` lists the users who can
        decide through the channel.
      tags: [approvals]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ChannelDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: A new version was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Channel"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteChannel, summary: Delete a notification channel, description: Removes the channel's definition., tags: [approvals], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/tools:
    get:
      operationId: listTools
      summary: List tools
      description: Lists all tools, including the built-in ones.
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of tools., content: {application/json: {schema: {$ref: "#/components/schemas/ToolPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/tools/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getTool
      summary: Get a tool
      description: Returns the current version of the tool and its health on this node.
      tags: [tools]
      responses:
        "200": {description: The tool., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putTool
      summary: Create or update a tool
      description: Each change creates a new version.
      tags: [tools]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ToolDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: A new version was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Tool"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteTool, summary: Delete a tool, description: Removes the tool's definition., tags: [tools], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/tools/{name}/call:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: callTool
      summary: Call a tool
      description: >-
        Executes the call as a hidden run. Returns 202 with `approvalId` if approval is required, and 202 without it if the call
        is still running. Returns 403 with the deciding rule if the call is denied, 422 if the arguments are invalid, 429 if a
        limit is reached, and 502 if the external call failed.
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {arguments: {type: object}, onBehalfOf: {type: string, description: "A principal such as `user:carol`. The call must be allowed for both the caller and this principal. Requires the `act-for:PRINCIPAL` permission."}}}
      responses:
        "200":
          description: The result of the call.
          content:
            application/json:
              schema: {type: object, required: [result, run], properties: {result: {}, run: {type: string}}}
        "202": {$ref: "#/components/responses/Pending"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/openapi-services:
    get:
      operationId: listOpenApiServices
      summary: List OpenAPI services
      description: Lists the imported services without their documents.
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: The services., content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiServicePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/openapi-services/preview:
    post:
      operationId: previewOpenApiService
      summary: Preview an OpenAPI document
      description: >-
        Requires the `admin` role. Lists the document's operations and stores nothing. A `url` is always downloaded again. If `name`
        is that of a stored service, the response also lists the differences from its pinned document.
      tags: [tools]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiServiceSettings"}}}}
      responses:
        "200": {description: The operations., content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiPreview"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/openapi-services/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getOpenApiService
      summary: Get an OpenAPI service
      description: Returns the service with its uploaded `document`, or with its `url` and `documentDigest`. PUT accepts the response.
      tags: [tools]
      responses:
        "200": {description: The service., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiService"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putOpenApiService
      summary: Import or update an OpenAPI service
      description: >-
        Requires the `admin` role. Pins the document and replaces the service's tools with those of the listed operations. A stored
        service keeps its document unless the request has a `document`, another `url` or another `documentDigest`.
      tags: [tools]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiServiceDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: Unchanged., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiService"}}}}
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/OpenApiService"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteOpenApiService, summary: Delete an OpenAPI service, description: Deletes the service and its tools., tags: [tools], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/mcp-servers:
    get:
      operationId: listMcpServers
      summary: List MCP servers
      description: Lists the upstream MCP servers and their health.
      tags: [mcp]
      responses:
        "200": {description: The MCP servers., content: {application/json: {schema: {$ref: "#/components/schemas/McpServerPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/mcp-servers/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getMcpServer
      summary: Get an MCP server
      description: Returns the server, the items that it offers, and changes that have not been accepted.
      tags: [mcp]
      responses:
        "200": {description: The MCP server., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putMcpServer
      summary: Register or update an MCP server
      description: >-
        Requires the `admin` role. The server's tools become gateway tools under its prefix. The items that it offers at first are
        accepted automatically. Later changes are blocked until they are accepted.
      tags: [mcp]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/McpServerDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteMcpServer, summary: Remove an MCP server, description: Removes the server and its tools., tags: [mcp], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/mcp-servers/{name}/accept:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: acceptMcpServer
      summary: Accept changes from an MCP server
      description: Requires the `admin` role. If `items` is omitted, all entries in the server's `changes` are accepted.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        content:
          application/json:
            schema: {type: object, additionalProperties: false, properties: {items: {type: array, items: {type: string}}}}
      responses:
        "200": {description: The changes were accepted., content: {application/json: {schema: {$ref: "#/components/schemas/McpServer"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/toolsets:
    get:
      operationId: listToolsets
      summary: List toolsets
      description: A toolset is a named selection of tools with an MCP address of its own.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of toolsets., content: {application/json: {schema: {$ref: "#/components/schemas/ToolsetPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/toolsets/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getToolset
      summary: Get a toolset
      description: Returns the current version of the toolset.
      tags: [mcp]
      responses:
        "200": {description: The toolset., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Toolset"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putToolset
      summary: Create or update a toolset
      description: Defines the tools that `/mcp/toolsets/NAME` offers. A toolset grants no permission.
      tags: [mcp]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ToolsetDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Toolset"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Toolset"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteToolset, summary: Delete a toolset, description: Removes the address. The tools remain., tags: [mcp], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /mcp/{server}:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}]
    post:
      operationId: mcpServer
      summary: Send an MCP message for one server
      description: Works like `/mcp`, but offers only the tools, prompts and resources of one server, under that server's own names.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/ToolSearch"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: The notification or response was accepted.}
        default: {$ref: "#/components/responses/McpProblem"}
    get:
      operationId: mcpServerStream
      summary: Open the MCP event stream for one server
      description: Streams server messages and the changes of this address's lists.
      tags: [mcp]
      responses:
        "200": {description: The events., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/McpProblem"}
    delete: {operationId: endMcpServerSession, summary: End an MCP session for one server, description: Ends the session that the request's session header names., tags: [mcp], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/McpProblem"}}}
  /mcp/toolsets/{toolset}:
    parameters: [{name: toolset, in: path, required: true, schema: {type: string}}]
    post:
      operationId: mcpToolset
      summary: Send an MCP message for one toolset
      description: Works like `/mcp`, but offers only the tools of one toolset.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/ToolSearch"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: The notification or response was accepted.}
        default: {$ref: "#/components/responses/McpProblem"}
    get:
      operationId: mcpToolsetStream
      summary: Open the MCP event stream for one toolset
      description: Streams server messages and the changes of this address's lists.
      tags: [mcp]
      responses:
        "200": {description: The events., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/McpProblem"}
    delete: {operationId: endMcpToolsetSession, summary: End an MCP session for one toolset, description: Ends the session that the request's session header names., tags: [mcp], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/McpProblem"}}}
  /mcp:
    post:
      operationId: mcp
      summary: Send an MCP message
      description: >-
        The Streamable HTTP endpoint. It supports revisions 2026-07-28 (stateless, using the `_meta` and headers of each request),
        2025-11-25, 2025-06-18 and 2025-03-26. It exposes the tools, prompts and resources of upstream servers and the gateway's
        own tools, agents and workflows, limited to those that the caller may use. Every call is a run, and with 2025-11-25 it can
        be a task. If a call needs approval, the response describes the approval, or the client is asked to prompt a user who may
        decide it. Responses are JSON or, for calls, an event stream.
      tags: [mcp]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/ToolSearch"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: The notification or response was accepted.}
        default: {$ref: "#/components/responses/McpProblem"}
    get:
      operationId: mcpStream
      summary: Open the MCP event stream
      description: Streams server messages. With `Last-Event-ID`, resumes an interrupted stream.
      tags: [mcp]
      responses:
        "200": {description: The events., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/McpProblem"}
    delete: {operationId: endMcpSession, summary: End an MCP session, description: Ends the session that the request's session header names., tags: [mcp], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/McpProblem"}}}
  /.well-known/oauth-protected-resource:
    get:
      operationId: protectedResource
      summary: Get OAuth protected resource metadata
      description: Lists the authorization servers that issue credentials for `/mcp` (RFC 9728).
      tags: [mcp]
      security: []
      responses:
        "200": {description: The protected resource metadata., content: {application/json: {schema: {type: object}}}}
  /.well-known/oauth-protected-resource/mcp:
    get:
      operationId: protectedResourceMcp
      summary: Get OAuth protected resource metadata for MCP
      description: Returns the same metadata at the path that MCP clients try first.
      tags: [mcp]
      security: []
      responses:
        "200": {description: The protected resource metadata., content: {application/json: {schema: {type: object}}}}
  /.well-known/oauth-protected-resource/mcp/{server}:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}]
    get:
      operationId: protectedResourceServer
      summary: Get OAuth protected resource metadata for one server
      description: The response does not say whether the server exists.
      tags: [mcp]
      security: []
      responses: {"200": {description: The protected resource metadata., content: {application/json: {schema: {type: object}}}}}
  /.well-known/oauth-protected-resource/mcp/toolsets/{toolset}:
    parameters: [{name: toolset, in: path, required: true, schema: {type: string}}]
    get:
      operationId: protectedResourceToolset
      summary: Get OAuth protected resource metadata for a toolset
      description: The response does not say whether the toolset exists.
      tags: [mcp]
      security: []
      responses: {"200": {description: The protected resource metadata., content: {application/json: {schema: {type: object}}}}}
  /.well-known/oauth-authorization-server:
    get:
      operationId: authorizationServer
      summary: Get OAuth authorization server metadata
      description: Describes how MCP clients sign in (RFC 8414). Without SSO, this route and those under `/oauth` answer 404.
      tags: [mcp]
      security: []
      responses: {"200": {description: The metadata., content: {application/json: {schema: {type: object}}}}, default: {$ref: "#/components/responses/Problem"}}
  /oauth/register:
    post:
      operationId: registerClient
      summary: Register an MCP client
      description: Follows RFC 7591. A registration grants nothing and does not expire.
      tags: [mcp]
      security: []
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses: {"201": {description: The client with the accepted metadata., content: {application/json: {schema: {type: object}}}}, default: {description: "An OAuth error, with `error` and `error_description`.", content: {application/json: {schema: {type: object}}}}}
  /oauth/authorize:
    get:
      operationId: authorizeClient
      summary: Begin the sign-in of an MCP client
      description: Requires PKCE with S256. An invalid request is answered here and is never redirected.
      tags: [mcp]
      security: []
      parameters: [{name: response_type, in: query, required: true, schema: {type: string}}, {name: client_id, in: query, required: true, schema: {type: string}}, {name: code_challenge, in: query, required: true, schema: {type: string}}, {name: code_challenge_method, in: query, required: true, schema: {type: string}}, {name: redirect_uri, in: query, schema: {type: string}}, {name: resource, in: query, schema: {type: string}}, {name: state, in: query, schema: {type: string}}]
      responses: {"303": {description: The browser goes to the consent page.}, default: {$ref: "#/components/responses/Problem"}}
  /oauth/token:
    post:
      operationId: issueClientToken
      summary: Get the tokens of an MCP client
      description: Accepts an authorization code, a refresh token or an ID-JAG, each of them once.
      tags: [mcp]
      security: []
      requestBody: {required: true, content: {application/x-www-form-urlencoded: {schema: {type: object, required: [grant_type], properties: {grant_type: {type: string}, client_id: {type: string}, client_secret: {type: string}, code: {type: string}, code_verifier: {type: string}, redirect_uri: {type: string}, refresh_token: {type: string}, assertion: {type: string}, resource: {type: string}}}}}}
      responses: {"200": {description: The tokens., content: {application/json: {schema: {type: object}}}}, default: {description: "An OAuth error, with `error` and `error_description`.", content: {application/json: {schema: {type: object}}}}}
  /oauth/revoke:
    post:
      operationId: revokeClientToken
      summary: Sign an MCP client out
      description: Ends all tokens of the sign-in to which the token belongs (RFC 7009).
      tags: [mcp]
      security: []
      requestBody: {required: true, content: {application/x-www-form-urlencoded: {schema: {type: object, required: [token], properties: {token: {type: string}, client_id: {type: string}}}}}}
      responses: {"200": {description: The token is no longer valid.}, default: {description: "An OAuth error, with `error` and `error_description`.", content: {application/json: {schema: {type: object}}}}}
  /v1/me/authorization:
    get:
      operationId: getClientRequest
      summary: Get what an MCP client asks for
      description: The consent page shows this. It needs a console session that began with SSO.
      tags: [mcp]
      parameters: [{name: request, in: query, required: true, description: The query of `/oauth/authorize` in Base64URL., schema: {type: string}}]
      responses: {"200": {description: The request., content: {application/json: {schema: {type: object, required: [name, resource, redirectHost, local, denyUrl], properties: {name: {type: string}, publisher: {type: string, description: The host of the client's metadata document.}, resource: {type: string}, redirectHost: {type: string}, local: {type: boolean}, denyUrl: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}
    post:
      operationId: allowClient
      summary: Allow an MCP client
      description: The client gets its code when the same person returns from the identity provider.
      tags: [mcp]
      parameters: [{name: request, in: query, required: true, description: The query of `/oauth/authorize` in Base64URL., schema: {type: string}}]
      responses: {"200": {description: The address to which the browser must go., content: {application/json: {schema: {type: object, required: [location], properties: {location: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/clients:
    get:
      operationId: listMyClients
      summary: List your MCP clients
      description: Lists the clients that are signed in as the caller, of which there are at most 100.
      tags: [mcp]
      responses: {"200": {description: The clients., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [id, name, resource, createdAt, renewedAt], properties: {id: {type: string}, name: {type: string}, resource: {type: string}, createdAt: {type: string, format: date-time}, renewedAt: {type: string, format: date-time}}}}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/clients/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    delete:
      operationId: revokeMyClient
      summary: Sign one of your MCP clients out
      description: Its tokens and open requests end on all nodes.
      tags: [mcp]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/taint-rules:
    get:
      operationId: listTaintRules
      summary: List taint rules
      description: Taint rules decide how calls that are influenced by untrusted content are handled.
      tags: [guardrails]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of taint rules., content: {application/json: {schema: {$ref: "#/components/schemas/TaintRulePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/taint-rules/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getTaintRule
      summary: Get a taint rule
      description: Returns the current version of the rule.
      tags: [guardrails]
      responses:
        "200": {description: The taint rule., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putTaintRule
      parameters: [{$ref: "#/components/parameters/AllowMissing"}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      summary: Create or update a taint rule
      description: >-
        Sets the action for calls that are influenced by untrusted content and for calls that violate the rule of two. Among all
        matching rules and the tool's own setting, the strictest action applies, in the order `block`, `ask`, `allow`, `ignore`.
      tags: [guardrails]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRuleDefinition"}}}}
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/TaintRule"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteTaintRule, summary: Delete a taint rule, description: Other matching rules and the tools' own settings still apply., tags: [guardrails], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/guardrails:
    get:
      operationId: listGuardrails
      summary: List guardrails
      description: Guardrails inspect messages, tool arguments, tool results and replies.
      tags: [guardrails]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of guardrails., content: {application/json: {schema: {$ref: "#/components/schemas/GuardrailPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/guardrails/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getGuardrail
      summary: Get a guardrail
      description: Returns the current version of the guardrail.
      tags: [guardrails]
      responses:
        "200": {description: The guardrail., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putGuardrail
      parameters: [{$ref: "#/components/parameters/AllowMissing"}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      summary: Create or update a guardrail
      description: Defines the detectors that inspect messages, arguments, results and replies, and the action for each finding.
      tags: [guardrails]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GuardrailDefinition"}}}}
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Guardrail"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteGuardrail, summary: Delete a guardrail, description: Its checks are no longer applied., tags: [guardrails], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}

  /v1/agents:
    get:
      operationId: listAgents
      summary: List agents
      description: Lists the agent definitions of the tenant.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of agents., content: {application/json: {schema: {$ref: "#/components/schemas/AgentPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getAgent
      summary: Get an agent
      description: Returns the current version of the agent's definition.
      tags: [agents]
      responses:
        "200": {description: The agent., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putAgent
      summary: Create or update an agent
      description: Each change creates a new version.
      tags: [agents]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AgentDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: A new version was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteAgent, summary: Delete an agent, description: Removes the agent's definition., tags: [agents], parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/agents/{name}/versions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listAgentVersions
      summary: List the versions of an agent
      description: Lists all versions with their authors, newest first. The versions of a deleted agent are kept.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of versions., content: {application/json: {schema: {$ref: "#/components/schemas/AgentVersionPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/versions/{version}:
    parameters: [{$ref: "#/components/parameters/Name"}, {name: version, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getAgentVersion
      summary: Get a version of an agent
      description: Returns the definition as it was saved, with its author.
      tags: [agents]
      responses:
        "200": {description: The version., content: {application/json: {schema: {$ref: "#/components/schemas/AgentVersion"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/versions/{version}/diff:
    parameters: [{$ref: "#/components/parameters/Name"}, {name: version, in: path, required: true, schema: {type: string}}]
    get:
      operationId: compareAgentVersions
      summary: Compare two versions of an agent
      description: Lists the fields that differ between this version and another one.
      tags: [agents]
      parameters: [{name: to, in: query, description: The other version. The default is the newest one., schema: {type: string}}]
      responses:
        "200": {description: The differences., content: {application/json: {schema: {$ref: "#/components/schemas/AgentDiff"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/ag-ui:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: runAgentAgUi
      summary: Chat with an agent over AG-UI
      description: Takes the newest user message, tool results and answers to interrupts, and streams the run. Without any of them, it resumes the answer in progress.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AgUiRunInput"}}}}
      responses:
        "200": {description: The events of the run., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/ag-ui/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getAgentAgUiHistory
      summary: Get a chat with an agent as AG-UI messages
      description: Returns the most recent messages of the caller's own session.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}, {$ref: "#/components/parameters/ChangeAfter"}]
      responses:
        "200": {description: The conversation., content: {application/json: {schema: {$ref: "#/components/schemas/WebChatHistory"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/chat:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: sendAgentChat
      summary: Chat with an agent from the AI SDK
      description: Takes the newest user message, tool outputs and confirmations, and streams the answer as a UI message stream.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/UiChatRequest"}}}}
      responses:
        "200": {description: The chunks of one assistant message., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/chat/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getAgentChatHistory
      summary: Get a chat with an agent as UI messages
      description: Returns the most recent messages of the caller's own session.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}, {$ref: "#/components/parameters/ChangeAfter"}]
      responses:
        "200": {description: The conversation., content: {application/json: {schema: {$ref: "#/components/schemas/WebChatHistory"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/chat/{session}/stream:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: resumeAgentChat
      summary: Resume the answer of an agent
      description: Streams the assistant message in progress from its beginning.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The chunks of one assistant message., content: {text/event-stream: {schema: {type: string}}}}
        "204": {description: No answer is in progress.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/tokens:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: createAgentToken
      summary: Create a browser token for an agent
      description: Exchanges an API key for a token with which one end user's page chats with this agent.
      tags: [agents]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BrowserTokenRequest"}}}}
      responses:
        "201": {description: The token., content: {application/json: {schema: {$ref: "#/components/schemas/BrowserToken"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/rollback:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: rollBackAgent
      summary: Roll back an agent
      description: Saves the definition of an earlier version as a new version, with the permissions and checks of a PUT. It also restores a deleted agent.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/IfMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [version], properties: {version: {type: [string, integer]}}}}}}
      responses:
        "201": {description: A new version was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RestoredAgent"}}}}
        "200": {description: The current version already has this definition., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RestoredAgent"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listSessions
      summary: List the sessions of an agent
      description: Lists the sessions that the caller may read, most recently active first.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: replays, in: query, description: Also lists the sessions of replays and trials., schema: {type: boolean}}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200":
          description: A page of sessions.
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [session, lastAt], properties: {session: {type: string}, owner: {$ref: "#/components/schemas/ContentOwner"}, replay: {type: string}, lastAt: {type: string, format: date-time}}}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getSession
      summary: Get a session
      description: Returns the status, transcript and usage of a session.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The session., content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSession
      summary: Delete a session
      description: Deletes the history of an idle session. A caller needs no permission for the sessions of its end users. A later message starts a new session with the same name.
      tags: [agents]
      parameters:
        - {$ref: "#/components/parameters/NamedOwner"}
        - {$ref: "#/components/parameters/OnBehalfOf"}
        - {name: reason, in: query, description: The reason that the audit log records., schema: {type: string}}
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/agents/{name}/sessions/{session}/messages:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: sendMessage
      summary: Send a message to an agent
      description: Returns the reply, or 202 if the reply is not ready yet. The responses to a browser token have no `run`, `waitingFor` or `metadata`.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {name: async, in: query, description: "Responds with 202 as soon as the session has the message, and fails if the message is refused or held before that.", schema: {type: boolean}}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: {content: {type: string, description: The text. It may be empty or absent only if there are attachments or data.}, data: {}, messageId: {type: string, pattern: "^[!-~]{1,128}$", description: "The client's own ID. Sending it again returns the first message's turn, or 409 if the content differs."}, clientTools: {$ref: "#/components/schemas/ClientTools"}, onBehalfOf: {$ref: "#/components/schemas/EndUser"}, attachments: {$ref: "#/components/schemas/Attachments"}}
      responses:
        "200":
          description: The agent's reply.
          content:
            application/json:
              schema:
                type: object
                required: [reply, session, run]
                properties:
                  reply:
                    type: object
                    description: The reply's `message`, its `data` if the agent has an output schema, and `metadata` with the provider and model.
                    properties: {message: {type: string}, data: {}, earlierText: {type: array, items: {type: string}, description: "The texts that came with tool calls, unless `message` begins with them."}, attachments: {$ref: "#/components/schemas/Attachments"}, metadata: {type: object}, toolCalls: {type: integer}, recallError: {type: object, description: "Present if the agent answered without its memories, because the recall was refused or failed.", properties: {code: {type: string}, detail: {type: string}}}, answeredBy: {type: string, description: The agent that wrote the reply after a handoff.}}
                  session: {type: string}
                  run: {type: string}
        "202": {$ref: "#/components/responses/Pending"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/events:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: followSession
      summary: Follow the events of a session
      description: "Returns text, reasoning, tool calls and replies after a cursor, which may be `now`. With `Accept: text/event-stream`, streams them live."
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Cursor"}, {name: view, in: query, description: "With `chat`, the words are exactly what the agent says. A browser token always gets this view.", schema: {type: string, enum: [all, chat]}}, {name: Last-Event-ID, in: header, schema: {type: string}}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The events., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/SessionFeedEvent"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/export:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: exportSession
      summary: Export a session
      description: Returns all events of the session without truncation.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Cursor"}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: A page of session events., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [fact, at], properties: {fact: {type: string}, at: {type: string, format: date-time}}}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/fork:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: forkSession
      summary: Fork a session
      description: >-
        Creates a session that shares this session's history up to and including the message with the key `through`. If `through`
        is omitted, the whole history is shared.
        The fork is erased separately.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [session], properties: {session: {$ref: "#/components/schemas/Name"}, through: {type: string}}}}}}
      responses:
        "200": {description: The name of the session., content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/rewind:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: rewindSession
      summary: Rewind a session
      description: Continues the session from the message with the key `through`. The journal keeps all later messages.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [through], properties: {through: {type: string}}}}}}
      responses:
        "200": {description: The name of the session., content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/mailbox:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getMailbox
      summary: Get the mailbox of a session
      description: Lists the messages that have not been answered yet.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The mailbox., content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: steerMailbox
      summary: Control the mailbox of a session
      description: Pauses or resumes the mailbox, or delivers (`step`), edits or drops the message with the given key.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [action], properties: {action: {enum: [pause, resume, step, edit, drop]}, key: {type: string}, message: {type: string}}}}}}
      responses:
        "200": {description: The mailbox., content: {application/json: {schema: {$ref: "#/components/schemas/Mailbox"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/waits/{waitId}/withdraw:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}, {name: waitId, in: path, required: true, schema: {type: string}}]
    post:
      operationId: withdrawWait
      summary: Withdraw a waiting call
      description: The call is never made, and its approval is closed. If the call was decided or sent first, the request fails with 409 and the code `wait_ended`. Sending the request again is harmless.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {onBehalfOf: {$ref: "#/components/schemas/EndUser"}}}}}}
      responses:
        "200": {description: The call is withdrawn., content: {application/json: {schema: {type: object, required: [waitId, withdrawn], properties: {waitId: {type: string}, withdrawn: {type: boolean}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/interrupt:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: interruptSession
      summary: Stop the working turn
      description: The turn ends with the code `interrupted`, and the text so far stays in the history. Turns that only wait are not affected.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {onBehalfOf: {$ref: "#/components/schemas/EndUser"}}}}}}
      responses:
        "200": {description: "The turn is being stopped, or none was working.", content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/sessions/{session}/waits/{waitId}/answer:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}, {name: waitId, in: path, required: true, schema: {type: string}}]
    post:
      operationId: answerWait
      summary: Answer a wait
      description: Confirms or declines a call, or reports the result of a client tool. Only the sender of the message can answer, and an approval cannot be answered. Sending the same answer again is harmless.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/WaitAnswer"}}}}
      responses:
        "200": {description: The answer is recorded., content: {application/json: {schema: {type: object, required: [waitId], properties: {waitId: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/mailboxes:
    get:
      operationId: listMailboxes
      summary: List blocked mailboxes
      description: Lists the 500 oldest sessions that are paused or contain undelivered messages.
      tags: [agents]
      responses:
        "200": {description: The blocked mailboxes., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/HaltedMailbox"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suites:
    get:
      operationId: listSuites
      summary: List suites
      description: Lists the suites in the order of their names.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of suites., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Suite"}}, nextCursor: {type: string}, etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suites/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getSuite
      summary: Get a suite
      description: Returns the suite's checks and the number of its cases.
      tags: [suites]
      responses:
        "200": {description: The suite., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Suite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSuite
      summary: Create or update a suite
      description: Sets the description and the checks that apply to every case. The cases stay, and so do `text`, `judge` and `exclude` if the request lacks them.
      tags: [suites]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                description: {type: string, maxLength: 2000}
                checks: {type: array, maxItems: 50, description: The default is one `sameEffects` check., items: {$ref: "#/components/schemas/SuiteCheck"}}
                text: {enum: [review, unchecked], description: "With `review`, a trial passes only if its comparison has the verdict `same`. A new suite has `unchecked`."}
                judge: {type: string, description: The model or route that decides the texts that differ. An empty text names none.}
                exclude: {type: array, maxItems: 100, description: "The values that are not compared, such as `send_mail:/body` or `final:answer`.", items: {type: string}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The suite., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Suite"}}}}
        "201": {description: The suite., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Suite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSuite
      summary: Delete a suite
      description: Deletes the suite with its cases, its evaluations and the runs of their trials. A suite that an agent or crew requires cannot be deleted.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/suites/{name}/cases:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listSuiteCases
      summary: List the cases of a suite
      description: Lists the cases in the order of their names, without their content.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of cases., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/SuiteCase"}}, nextCursor: {type: string}, etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: addSuiteCases
      summary: Save past work as cases
      description: Copies the recordings of the sources into the suite, and creates the suite if it does not exist. A source that is already a case is recorded again and keeps its checks. The request fails if it adds no case.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                jobs: {type: array, items: {type: string}}
                threads: {type: array, description: IDs or names of threads., items: {type: string}}
                sessions: {type: array, description: "Agent sessions as `AGENT/SESSION`.", items: {type: string}}
                runs: {type: array, description: IDs of runs of jobs or crews., items: {type: string}}
                newSuite: {type: object, description: The fields of the suite if this request creates it., properties: {text: {enum: [review, unchecked]}, judge: {type: string}, exclude: {type: array, items: {type: string}}}}
                search:
                  type: object
                  additionalProperties: false
                  description: "Selects the newest jobs that match, as `GET /v1/runs` does. With `crew` it selects that crew's runs, with `agent` the caller's and the customers' sessions of that agent, and with `caller` that caller's threads. Replays are left out."
                  properties: {label: {type: string}, q: {type: string}, status: {type: string}, from: {type: string, format: date-time}, to: {type: string, format: date-time}, crew: {type: string}, agent: {type: string}, caller: {type: string}, limit: {type: integer, minimum: 1, maximum: 500, default: 50}}
      responses:
        "200":
          description: The cases that were saved, and the sources that could not be.
          content:
            application/json:
              schema:
                type: object
                required: [added, skipped]
                properties:
                  added: {type: array, items: {$ref: "#/components/schemas/SuiteCase"}}
                  warnings: {type: array, description: "The saved cases whose work ended with a failure, or that check nothing.", items: {type: object, required: [case, detail], properties: {case: {type: string}, detail: {type: string}}}}
                  skipped: {type: array, items: {type: object, required: [source, code, detail], properties: {source: {$ref: "#/components/schemas/SuiteCaseSource"}, code: {type: string}, detail: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suites/{name}/cases/{case}:
    parameters: [{$ref: "#/components/parameters/Name"}, {name: case, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getSuiteCase
      summary: Get a case
      description: Returns the case with its input, checks and recording. The caller needs the permissions to read its source.
      tags: [suites]
      responses:
        "200": {description: The case., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/SuiteCaseContent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSuiteCase
      summary: Change a case
      description: Replaces the fields that the request has. The recording cannot be changed.
      tags: [suites]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                input: {description: The value that an external agent is given.}
                checks: {type: array, maxItems: 50, items: {$ref: "#/components/schemas/SuiteCheck"}}
                standIns: {type: array, items: {type: object}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The case., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/SuiteCaseContent"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSuiteCase
      summary: Delete a case
      description: Deletes the case and the runs of its trials.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/suites/{name}/export:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: exportSuite
      summary: Export a suite as files
      description: "Returns `suite.json` and one file `cases/NAME.json` for each case, with secrets and personal data replaced by pseudonyms. An unchanged suite gives the same files. A large suite has several pages. Its first pages only search the cases and have no files, so follow `nextCursor` with the same request."
      tags: [suites]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                keep: {type: array, description: "Detected values that stay, such as an address in the agent's own code. The gateway's secrets never stay.", items: {type: string}}
                replace: {type: array, description: "Further texts to replace, such as names that the detectors miss.", items: {type: string}}
                replaceFields: {type: array, description: "The names of further fields whose values are replaced wherever they occur, such as `customer_no`.", items: {type: string}}
                cursor: {type: string}
      responses:
        "200":
          description: A page of files.
          content:
            application/json:
              schema:
                type: object
                required: [files, pseudonyms, warnings]
                properties:
                  files: {type: array, items: {type: object, required: [path, content], properties: {path: {type: string}, content: {type: string}}}}
                  pseudonyms: {type: object, description: "The number of distinct replaced values by kind, on the page that has `suite.json`.", additionalProperties: {type: integer}}
                  replaced:
                    type: array
                    description: "The replaced values, on the page that has `suite.json`. It shows personal data, and at most the first characters of a secret."
                    items: {type: object, required: [kind, value, pseudonym], properties: {kind: {type: string}, value: {type: string}, pseudonym: {type: string}}}
                  warnings: {type: array, items: {type: string}}
                  nextCursor: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suites/{name}/import:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: importSuite
      summary: Import a suite from files
      description: "Creates the suite from exported files, or replaces it. Nothing is stored if a file is refused. The codes are `suite_file_damaged`, `suite_file_foreign` and `suite_file_newer`."
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [files]
              properties:
                files:
                  type: array
                  items: {type: object, required: [path], properties: {path: {type: string}, content: {type: string}, base64: {type: string, description: "The file's bytes, in place of `content`."}}}
                more: {type: boolean, description: "Further requests bring the remaining case files. Until then, those cases have the status `missing`."}
                unchanged: {type: boolean, description: "With `more`, states that the files equal those of any earlier import under this name. The remaining cases then keep their content, so running evaluations are not disturbed."}
                append: {type: boolean, description: "The files are remaining case files of an import that said `more`."}
                replace: {type: boolean, description: Allows replacing a suite that has cases which were saved on this gateway.}
      responses:
        "200": {description: The suite., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Suite"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/suites/{name}/evaluations:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listEvaluations
      summary: List the evaluations of a suite
      description: "Lists evaluations, newest first and without `cases`."
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of evaluations., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Evaluation"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: startEvaluation
      summary: Start an evaluation
      description: Creates one trial for each case and repeat. The gateway runs the trials, except those of an external subject, which the client starts and finishes.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [subject]
              properties:
                subject: {$ref: "#/components/schemas/EvaluationSubject"}
                model: {type: string, description: "`live`, `recorded` or another model. The default is `live`. The subject `recording` always uses `recorded`."}
                cases: {type: array, description: The names of the cases to run. The default is all of them., items: {type: string}}
                repeats: {type: integer, minimum: 1, maximum: 100, default: 1}
                parallelism: {type: integer, minimum: 1, maximum: 32, default: 4, description: The trials that the gateway runs at once.}
                budget: {type: number, minimum: 0, description: "The most that all trials and judges may cost, in dollars."}
                budgetPerTrial: {type: boolean, default: false, description: "Gives each trial the whole `budget` for itself and its judges."}
                minPassRate: {type: number, exclusiveMinimum: 0, maximum: 1, default: 1, description: The share of trials that must pass.}
                liveReads: {type: boolean, default: false}
                timeout: {type: string, default: PT10M, description: The longest time for a trial that the gateway runs.}
      responses:
        "201": {description: The evaluation., content: {application/json: {schema: {$ref: "#/components/schemas/Evaluation"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: getEvaluation
      summary: Get an evaluation
      description: Returns the progress and the pass rates so far.
      tags: [suites]
      parameters: [{name: wait, in: query, description: "Waits this long for the end, such as `PT2S`, up to 25 seconds.", schema: {type: string}}]
      responses:
        "200": {description: The evaluation., content: {application/json: {schema: {$ref: "#/components/schemas/Evaluation"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteEvaluation
      summary: Delete an evaluation
      description: "Deletes the results, and leaves the runs of the trials. It fails with 409 if the evaluation has not ended, a legal hold covers a trial (`legal_hold`), or it decides a required suite (`resource_in_use`)."
      tags: [suites]
      responses:
        "204": {description: The evaluation was deleted.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/junit:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: getEvaluationJunit
      summary: Get an evaluation as JUnit XML
      description: Returns one test case for each trial. A trial that did not run is an error.
      tags: [suites]
      responses:
        "200": {description: The report., content: {application/xml: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/cancel:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: cancelEvaluation
      summary: Cancel an evaluation
      description: Cancels the running trials and skips the remaining ones. An evaluation that has ended stays as it is.
      tags: [suites]
      responses:
        "200": {description: The evaluation., content: {application/json: {schema: {$ref: "#/components/schemas/Evaluation"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/resume:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: resumeEvaluation
      summary: Resume an interrupted evaluation
      description: Runs the trials that have no result. Only the principal that started the evaluation can resume it.
      tags: [suites]
      responses:
        "200": {description: The evaluation., content: {application/json: {schema: {$ref: "#/components/schemas/Evaluation"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/trials:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: listTrials
      summary: List the trials of an evaluation
      description: Lists the trials by number. The results of checks are left out if the caller may not read the case.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of trials., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Trial"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/trials/{trial}/comparison:
    parameters: [{$ref: "#/components/parameters/RunId"}, {$ref: "#/components/parameters/TrialNumber"}]
    get:
      operationId: getTrialComparison
      summary: Compare a trial with its case
      description: Returns the comparison of the trial's run with the recording, for as long as that run is retained.
      tags: [suites]
      responses:
        "200": {description: The comparison., content: {application/json: {schema: {$ref: "#/components/schemas/Comparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/trials/{trial}/decisions:
    parameters: [{$ref: "#/components/parameters/RunId"}, {$ref: "#/components/parameters/TrialNumber"}]
    post:
      operationId: decideTrialText
      summary: Decide a text of a trial
      description: "Keeps the decision with the trial's case, and grades that case's trials again in all evaluations. The caller must be allowed to change the suite."
      tags: [suites]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TextDecisionRequest"}}}}
      responses:
        "200": {description: "The new comparison. It has the warning `judge-failed` for each text that a judge did not decide.", content: {application/json: {schema: {$ref: "#/components/schemas/Comparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/decisions:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: decideReplayText
      summary: Decide a text of a replay
      description: "Keeps the decision with the replay. If it replays a case, the decision is kept with that case, and the caller must be allowed to change its suite."
      tags: [suites]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TextDecisionRequest"}}}}
      responses:
        "200": {description: "The new comparison. It has the warning `judge-failed` for each text that a judge did not decide.", content: {application/json: {schema: {$ref: "#/components/schemas/Comparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/trials/{trial}/start:
    parameters: [{$ref: "#/components/parameters/RunId"}, {$ref: "#/components/parameters/TrialNumber"}]
    post:
      operationId: startTrial
      summary: Start a trial of an external agent
      description: "Opens the trial's replay job. Run the agent in `job` with `input` if the status is `running`. Any other status is final, for example because the case was erased. The request can be repeated."
      tags: [suites]
      responses:
        "200":
          description: The trial.
          content:
            application/json:
              schema:
                allOf: [{$ref: "#/components/schemas/Trial"}]
                properties:
                  input: {description: "The job's task or the first message of its user, unless the case has another input. For a session, it lists the messages."}
                  replay: {type: object, description: "The confirmation of replay mode, as `PUT /jobs/{job}` returns it."}
        default: {$ref: "#/components/responses/Problem"}
  /v1/evaluations/{id}/trials/{trial}/finish:
    parameters: [{$ref: "#/components/parameters/RunId"}, {$ref: "#/components/parameters/TrialNumber"}]
    post:
      operationId: finishTrial
      summary: Finish a trial of an external agent
      description: Ends the trial's job and evaluates the checks. The last trial completes the evaluation. The request can be repeated.
      tags: [suites]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                result: {description: The agent's result for the checks. The default is the model's last reply.}
                error: {type: string, description: "Why the agent failed, such as its exit status. The trial then has the status `error`."}
                skip: {type: boolean, default: false, description: "Leaves the trial out, whether or not it was started. It gets the status `skipped`, and counts neither for nor against the evaluation."}
      responses:
        "200": {description: The trial., content: {application/json: {schema: {$ref: "#/components/schemas/Trial"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/threads/{id}/model-comparisons:
    parameters: [{name: id, in: path, required: true, description: The thread's ID or name., schema: {type: string}}]
    get:
      operationId: listModelComparisons
      summary: List the model comparisons of a thread
      description: "Lists them newest first, without `turns`. A page has at most 20. The tenant's latest 200 comparisons are kept."
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of comparisons., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ListedModelComparison"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: startModelComparison
      summary: Compare another model on a thread
      description: Sends each recorded request of the thread to the model, and compares the tool calls that it chooses with the recorded ones. No tool is executed.
      tags: [suites]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [model]
              properties:
                model: {type: string}
                budget: {type: number, minimum: 0, description: "The most that the comparison may cost, in dollars."}
                maxTurns: {type: integer, minimum: 1, maximum: 1000, default: 200}
      responses:
        "201": {description: The comparison has started., content: {application/json: {schema: {$ref: "#/components/schemas/ModelComparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-comparisons/{id}:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: getModelComparison
      summary: Get a model comparison
      description: Returns the turns that have been compared so far.
      tags: [suites]
      parameters: [{name: wait, in: query, description: "Waits this long for the end, such as `PT2S`, up to 25 seconds.", schema: {type: string}}]
      responses:
        "200": {description: The comparison., content: {application/json: {schema: {$ref: "#/components/schemas/ModelComparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-comparisons/{id}/cancel:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    post:
      operationId: cancelModelComparison
      summary: Cancel a model comparison
      description: Skips the remaining turns.
      tags: [suites]
      responses:
        "200": {description: The comparison., content: {application/json: {schema: {$ref: "#/components/schemas/ModelComparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/drafts/agents:
    get:
      operationId: listAgentDrafts
      summary: List the drafts of agents
      description: Lists the drafts by name, including those of agents that are not live yet.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of drafts., content: {application/json: {schema: {$ref: "#/components/schemas/DraftPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/draft:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getAgentDraft
      summary: Get the draft of an agent
      description: Returns the draft, how it differs from the live definition, and whether it can be published.
      tags: [agents]
      responses:
        "200": {description: The draft., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Draft"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putAgentDraft
      summary: Save the draft of an agent
      description: Checks the definition as a PUT of the agent does, and saves it without making it live.
      tags: [agents]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AgentDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The draft., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Draft"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteAgentDraft
      summary: Discard the draft of an agent
      description: The live definition stays as it is.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/agents/{name}/publish:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: publishAgent
      summary: Publish the draft of an agent
      description: "Saves the draft as the next version, with the permissions and checks of a PUT, and removes the draft. It fails with 409 and `suite_not_passed` if the draft has not passed the required suite."
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {digest: {type: string, description: The request fails if the draft has another digest.}}}}}}
      responses:
        "200": {description: The agent., content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        "201": {description: The agent., content: {application/json: {schema: {$ref: "#/components/schemas/Agent"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/agents/{name}/required-suite:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getAgentRequiredSuite
      summary: Get the suite that an agent must pass
      description: Fails with 404 if no suite is required.
      tags: [agents]
      responses:
        "200": {description: The requirement., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putAgentRequiredSuite
      summary: Require a suite for an agent
      description: From now on, the agent can only be changed to a definition that has passed the suite. This needs the `admin` role.
      tags: [agents]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The requirement., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteAgentRequiredSuite
      summary: Stop requiring a suite for an agent
      description: This needs the `admin` role.
      tags: [agents]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/drafts/crews:
    get:
      operationId: listCrewDrafts
      summary: List the drafts of crews
      description: Lists the drafts by name, including those of crews that are not live yet.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of drafts., content: {application/json: {schema: {$ref: "#/components/schemas/DraftPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/draft:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getCrewDraft
      summary: Get the draft of a crew
      description: Returns the draft, how it differs from the live definition, and whether it can be published.
      tags: [crews]
      responses:
        "200": {description: The draft., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Draft"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putCrewDraft
      summary: Save the draft of a crew
      description: Checks the definition as a PUT of the crew does, and saves it without making it live.
      tags: [crews]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CrewDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The draft., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Draft"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCrewDraft
      summary: Discard the draft of a crew
      description: The live definition stays as it is.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/crews/{name}/publish:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: publishCrew
      summary: Publish the draft of a crew
      description: "Saves the draft as the next version, with the permissions and checks of a PUT, and removes the draft. It fails with 409 and `suite_not_passed` if the draft has not passed the required suite."
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {digest: {type: string, description: The request fails if the draft has another digest.}}}}}}
      responses:
        "200": {description: The crew., content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        "201": {description: The crew., content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/required-suite:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getCrewRequiredSuite
      summary: Get the suite that a crew must pass
      description: Fails with 404 if no suite is required.
      tags: [crews]
      responses:
        "200": {description: The requirement., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putCrewRequiredSuite
      summary: Require a suite for a crew
      description: From now on, the crew can only be changed to a definition that has passed the suite. This needs the `admin` role.
      tags: [crews]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The requirement., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/RequiredSuite"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCrewRequiredSuite
      summary: Stop requiring a suite for a crew
      description: This needs the `admin` role.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/crews:
    get:
      operationId: listCrews
      summary: List crews
      description: Lists the crew definitions of the tenant.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of crews., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Crew"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listCrewSessions
      summary: List the chat sessions of a crew
      description: Lists the sessions that the caller may read, most recently active first.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: replays, in: query, description: Also lists the sessions of replays and trials., schema: {type: boolean}}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200":
          description: A page of sessions.
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [session, lastAt], properties: {session: {type: string}, owner: {$ref: "#/components/schemas/ContentOwner"}, replay: {type: string}, lastAt: {type: string, format: date-time}}}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getCrewSession
      summary: Get a chat session of a crew
      description: Returns the status, transcript and usage of a session.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The session., content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCrewSession
      summary: Delete a chat session of a crew
      description: Deletes the history of an idle session. A caller needs no permission for the sessions of its end users. A later message starts a new session with the same name.
      tags: [crews]
      parameters:
        - {$ref: "#/components/parameters/NamedOwner"}
        - {$ref: "#/components/parameters/OnBehalfOf"}
        - {name: reason, in: query, description: The reason that the audit log records., schema: {type: string}}
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/crews/{name}/sessions/{session}/waits/{waitId}/withdraw:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}, {name: waitId, in: path, required: true, schema: {type: string}}]
    post:
      operationId: withdrawCrewWait
      summary: Withdraw a waiting call in a chat with a crew
      description: The call is never made, and its approval is closed. If the call was decided or sent first, the request fails with 409 and the code `wait_ended`. Sending the request again is harmless.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {onBehalfOf: {$ref: "#/components/schemas/EndUser"}}}}}}
      responses:
        "200": {description: The call is withdrawn., content: {application/json: {schema: {type: object, required: [waitId, withdrawn], properties: {waitId: {type: string}, withdrawn: {type: boolean}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions/{session}/interrupt:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: interruptCrewSession
      summary: Stop the working turn in a chat with a crew
      description: The turn ends with the code `interrupted`, and the text so far stays in the history. Turns that only wait are not affected.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {onBehalfOf: {$ref: "#/components/schemas/EndUser"}}}}}}
      responses:
        "200": {description: "The turn is being stopped, or none was working.", content: {application/json: {schema: {type: object, required: [session], properties: {session: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions/{session}/messages:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    post:
      operationId: sendCrewMessage
      summary: Send a message to a crew
      description: Returns the reply, or 202 if the reply is not ready yet. The responses to a browser token have no `run`, `waitingFor` or `metadata`.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {name: async, in: query, description: "Responds with 202 as soon as the session has the message, and fails if the message is refused or held before that.", schema: {type: boolean}}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties: {content: {type: string, description: The text. It may be empty or absent only if there are attachments or data.}, data: {}, messageId: {type: string, pattern: "^[!-~]{1,128}$", description: "The client's own ID. Sending it again returns the first message's turn, or 409 if the content differs."}, clientTools: {$ref: "#/components/schemas/ClientTools"}, onBehalfOf: {$ref: "#/components/schemas/EndUser"}, attachments: {$ref: "#/components/schemas/Attachments"}}
      responses:
        "200":
          description: The crew's reply.
          content:
            application/json:
              schema:
                type: object
                required: [reply, session, run]
                properties:
                  reply: {type: object, properties: {message: {type: string}, data: {}, attachments: {$ref: "#/components/schemas/Attachments"}, metadata: {type: object}}}
                  session: {type: string}
                  run: {type: string}
        "202": {$ref: "#/components/responses/Pending"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions/{session}/events:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: followCrewSession
      summary: Follow the events of a chat with a crew
      description: "Returns text, reasoning, tool calls and replies after a cursor, which may be `now`. With `Accept: text/event-stream`, streams them live."
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Cursor"}, {name: view, in: query, description: "With `chat`, the words are exactly what the agent says. A browser token always gets this view.", schema: {type: string, enum: [all, chat]}}, {name: Last-Event-ID, in: header, schema: {type: string}}, {$ref: "#/components/parameters/NamedOwner"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The events., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/SessionFeedEvent"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/sessions/{session}/waits/{waitId}/answer:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}, {name: waitId, in: path, required: true, schema: {type: string}}]
    post:
      operationId: answerCrewWait
      summary: Answer a wait in a chat with a crew
      description: Confirms or declines a call, or reports the result of a client tool. Only the sender of the message can answer, and an approval cannot be answered. Sending the same answer again is harmless.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/WaitAnswer"}}}}
      responses:
        "200": {description: The answer is recorded., content: {application/json: {schema: {type: object, required: [waitId], properties: {waitId: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/ag-ui:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: runCrewAgUi
      summary: Chat with a crew over AG-UI
      description: Takes the newest user message, tool results and answers to interrupts, and streams the run. Without any of them, it resumes the answer in progress.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AgUiRunInput"}}}}
      responses:
        "200": {description: The events of the run., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/ag-ui/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getCrewAgUiHistory
      summary: Get a chat with a crew as AG-UI messages
      description: Returns the most recent messages of the caller's own session.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}, {$ref: "#/components/parameters/ChangeAfter"}]
      responses:
        "200": {description: The conversation., content: {application/json: {schema: {$ref: "#/components/schemas/WebChatHistory"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/chat:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: sendCrewChat
      summary: Chat with a crew from the AI SDK
      description: Takes the newest user message, tool outputs and confirmations, and streams the answer as a UI message stream.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/UiChatRequest"}}}}
      responses:
        "200": {description: The chunks of one assistant message., content: {text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/chat/{session}:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: getCrewChatHistory
      summary: Get a chat with a crew as UI messages
      description: Returns the most recent messages of the caller's own session.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}, {$ref: "#/components/parameters/ChangeAfter"}]
      responses:
        "200": {description: The conversation., content: {application/json: {schema: {$ref: "#/components/schemas/WebChatHistory"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/chat/{session}/stream:
    parameters: [{$ref: "#/components/parameters/Name"}, {$ref: "#/components/parameters/Session"}]
    get:
      operationId: resumeCrewChat
      summary: Resume the answer of a crew
      description: Streams the assistant message in progress from its beginning.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The chunks of one assistant message., content: {text/event-stream: {schema: {type: string}}}}
        "204": {description: No answer is in progress.}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}/tokens:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: createCrewToken
      summary: Create a browser token for a crew
      description: Exchanges an API key for a token with which one end user's page chats with this crew.
      tags: [crews]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/BrowserTokenRequest"}}}}
      responses:
        "201": {description: The token., content: {application/json: {schema: {$ref: "#/components/schemas/BrowserToken"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/crews/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getCrew
      summary: Get a crew
      description: Returns the current version of the crew's definition.
      tags: [crews]
      responses:
        "200": {description: The crew., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putCrew
      summary: Create or update a crew
      description: Compiles the crew into the next version of the workflow `crews/NAME`.
      tags: [crews]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CrewDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The crew., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        "201": {description: The crew., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Crew"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteCrew
      summary: Delete a crew
      description: Deletes all versions of the crew's workflow.
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/DeletedInUse"}
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/words:
    parameters: [{$ref: "#/components/parameters/RunId"}]
    get:
      operationId: followCrewWords
      summary: Follow all members of a crew
      description: "Returns the messages of the run and its nested crews in order, and the replies that members are still writing. With `Accept: text/event-stream`, streams them until the run ends. Partial replies need the permission `agent:read`."
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: Last-Event-ID, in: header, schema: {type: string}}]
      responses:
        "200": {description: The events., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/CrewWords"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/runs/{id}/conversations/{conversation}:
    parameters: [{$ref: "#/components/parameters/RunId"}, {name: conversation, in: path, required: true, schema: {type: string}}]
    get:
      operationId: followConversation
      summary: Follow a crew conversation
      description: "Returns the messages after a position. With `Accept: text/event-stream`, streams them until the run ends."
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: Last-Event-ID, in: header, schema: {type: string}}]
      responses:
        "200": {description: The messages., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Remark"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: say
      summary: Post a message to a crew conversation
      description: "Members receive the message before their next model call. If the run ends without another one, the conversation marks the message as `unread`."
      tags: [crews]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody: {required: true, content: {application/json: {schema: {type: object, required: [text], properties: {text: {type: string}, to: {type: string}}}}}}
      responses:
        "201": {description: The position of the message., content: {application/json: {schema: {type: object, required: [position], properties: {position: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteConversation
      summary: Delete a crew conversation
      description: Deletes a conversation of an ended run, also for the run's forks.
      tags: [crews]
      parameters: [{name: reason, in: query, description: The reason that the audit log records., schema: {type: string}}]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/memory:
    get:
      operationId: listScopes
      summary: List memory scopes
      description: Lists the scopes that the caller may read.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: A page of scopes., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {type: object, required: [scope], properties: {scope: {type: string}}}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/memory/{scope}:
    parameters: [{name: scope, in: path, required: true, schema: {type: string, examples: ["agent:scout", "person", "person:ada", "knowledge:handbook"]}}]
    get:
      operationId: searchMemory
      summary: Search memories
      description: Returns the best matches for `query`, or the newest memories if it is omitted.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}, {name: query, in: query, schema: {type: string}}, {name: recency, in: query, schema: {type: number, minimum: 0, maximum: 1}}, {$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: A page of memories., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Memory"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: remember
      summary: Add memories
      description: Adds or corrects one memory, or a batch of up to 500.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}, {$ref: "#/components/parameters/OnBehalfOf"}]
      requestBody: {required: true, content: {application/json: {schema: {oneOf: [{$ref: "#/components/schemas/Note"}, {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Note"}}}}]}}}}
      responses:
        "201": {description: Saved., content: {application/json: {schema: {type: object, properties: {id: {type: integer}, ids: {type: array, items: {type: integer}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: forgetScope
      summary: Delete a memory scope
      description: Deletes all memories in the scope.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The number of deleted memories., content: {application/json: {schema: {type: object, required: [forgotten], properties: {forgotten: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/memory/{scope}/{id}:
    parameters: [{name: scope, in: path, required: true, schema: {type: string, examples: ["agent:scout", "person", "person:ada", "knowledge:handbook"]}}, {name: id, in: path, required: true, schema: {type: integer}}]
    delete:
      operationId: forget
      summary: Delete a memory
      description: Deletes the memory and the memories that it superseded.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/OnBehalfOf"}]
      responses:
        "200": {description: The number of deleted memories., content: {application/json: {schema: {type: object, required: [forgotten], properties: {forgotten: {type: integer}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/knowledge:
    get:
      operationId: listKnowledge
      summary: List knowledge bases
      description: Lists the knowledge bases that the caller may read, by name.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of knowledge bases., content: {application/json: {schema: {$ref: "#/components/schemas/KnowledgePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/knowledge/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getKnowledge
      summary: Get a knowledge base
      description: Returns the sources and the indexing status of each document.
      tags: [memory]
      responses:
        "200": {description: The knowledge base., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Knowledge"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putKnowledge
      summary: Create or update a knowledge base
      description: Sets the sources, which are indexed in the background.
      tags: [memory]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/KnowledgeSources"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The knowledge base., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Knowledge"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteKnowledge
      summary: Delete a knowledge base
      description: Deletes the knowledge base and all its indexed documents.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/DeletedInUse"}
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/knowledge/{name}/documents/{document}:
    parameters: [{$ref: "#/components/parameters/Name"}, {name: document, in: path, required: true, schema: {type: string}}]
    put:
      operationId: uploadDocument
      summary: Upload a document
      description: Accepts text, Markdown, CSV, HTML, PDF, RTF, Office, OpenDocument, EPUB and mail files. The content decides the format, and a `charset` in the Content-Type names the encoding of a text. A document with the same name is replaced.
      tags: [memory]
      requestBody: {required: true, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "200": {description: The document., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/KnowledgeDocument"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: removeDocument
      summary: Delete an uploaded document
      description: Removes the document from the knowledge base.
      tags: [memory]
      parameters: [{$ref: "#/components/parameters/IfMatch"}]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}

  /v1/budgets:
    get:
      operationId: listBudgets
      summary: List budgets
      description: >-
        Lists all budgets and rate limits without their usage, followed by those that teams define. With a filter, and for a caller
        without the permission, it lists the budgets that apply by name, with their usage. A lead also sees those of the team's members.
      tags: [budgets]
      parameters: [{$ref: "#/components/parameters/BudgetsMine"}, {$ref: "#/components/parameters/BudgetsTeam"}, {$ref: "#/components/parameters/BudgetsPerson"}, {name: low, in: query, description: "Lists only the budgets of teams that are low or exhausted now, with those counters. A page may be empty although more follow.", schema: {type: boolean}}, {$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of budgets., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Budget"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/budgets/{name}:
    parameters: [{name: name, in: path, required: true, description: "The name of a stored budget. `team:TEAM` and `team:TEAM:member:PERIOD` can only be read.", schema: {type: string}}]
    get:
      operationId: getBudget
      summary: Get a budget
      description: Returns the budget and its current usage. A caller without the permission can read the budgets that apply to it.
      tags: [budgets]
      parameters: [{$ref: "#/components/parameters/BudgetsMine"}, {$ref: "#/components/parameters/BudgetsTeam"}, {$ref: "#/components/parameters/BudgetsPerson"}]
      responses:
        "200": {description: The budget., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putBudget
      summary: Create or update a budget or rate limit
      description: >-
        Takes effect on every node within 2 s and keeps the existing usage. Each call in the scope reserves its cost before it
        starts and settles it afterwards. The reservation of a call that definitely failed is released. A call with an unknown
        outcome stays counted, a model call with an estimate. When the limit is reached, a call fails with 429 or waits.
      tags: [budgets]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: A new version was saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Budget"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteBudget, summary: Delete a budget, description: Deletes the budget and its recorded usage., tags: [budgets], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/budgets/{name}/corrections:
    parameters: [{name: name, in: path, required: true, description: "The name of a stored budget or of a team's budget.", schema: {type: string}}]
    post:
      operationId: correctBudget
      summary: Correct what a budget has counted
      description: >-
        Sets the given totals of one counter in the current period. Calls in flight are added when they end. The usage report does
        not change. The audit log records the action `budgets.correct` with the reason and the earlier totals.
      tags: [budgets]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [used, reason]
              properties:
                value: {type: string, description: "The counter's `value` in the budget's usage, if values are counted separately."}
                used: {type: object, description: At least one new total., properties: {calls: {type: integer, minimum: 0}, tokens: {type: integer, minimum: 0}, money: {type: number, minimum: 0}, time: {type: string, format: duration}}}
                reason: {type: string, maxLength: 500}
      responses:
        "200": {description: The totals before and after the correction., content: {application/json: {schema: {type: object, required: [before, used], properties: {before: {$ref: "#/components/schemas/Amounts"}, used: {$ref: "#/components/schemas/Amounts"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/freezes:
    post:
      operationId: freeze
      summary: Freeze calls
      description: >-
        Stops new calls by an agent, to a tool, in a namespace or everywhere, including work started from that scope. The freeze
        takes effect on every node within 2 s. The results of calls in flight are recorded but trigger no further calls. Blocked
        calls wait instead of failing, and continue when the freeze is lifted. A lead may freeze its own team without the permission.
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
                  description: '`agent:NAME`, `tool:NAME`, `namespace:NAME`, `team:NAME`, `user:NAME` or `everything`, or an object such as `{"agent": "NAME"}`.'
                  oneOf: [{type: string}, {type: object, minProperties: 1, maxProperties: 1}]
                reason: {type: string, minLength: 1, maxLength: 1000}
      responses:
        "201": {description: The freeze is active., content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listFreezes
      summary: List freezes
      description: Lists the active freezes.
      tags: [freezes]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of freezes., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Freeze"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/database-copy/resume:
    post:
      operationId: resumeCopy
      summary: Resume a frozen copy of the database
      description: >-
        Declares that the copy replaces its original. New work then runs normally, and the writes of earlier runs get unknown
        outcomes instead of being sent. Only gateway operators can resume, with `admin:freeze:write`, and repeating the request
        changes nothing. Returns 409 if the database is no copy, or if its upgrade is not finalized.
      tags: [operations]
      parameters:
        - {$ref: "#/components/parameters/IdempotencyKey"}
        - {name: trustKeys, in: query, schema: {type: boolean, default: false}, description: "Lets idempotent tools and probes also settle the writes whose keys are only probable, which can repeat a write. It can be added later."}
      responses:
        "200": {description: The copy is resumed., content: {application/json: {schema: {type: object, required: [foundAt], properties: {foundAt: {type: string, format: date-time, description: Work from before this time is in doubt.}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/freezes/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getFreeze
      summary: Get a freeze
      description: Returns the scope, reason, author and time of the freeze.
      tags: [freezes]
      responses:
        "200": {description: The freeze., content: {application/json: {schema: {$ref: "#/components/schemas/Freeze"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: thaw, summary: Lift a freeze, description: "The blocked calls continue where they stopped. Lifting `database-copy` releases a copy of the database for all tenants, and needs an operator.", tags: [freezes], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/keys:
    post:
      operationId: createKey
      summary: Create an API key
      description: The secret is returned only once. Repeating the request with the same `Idempotency-Key` returns the key without its secret. A lead may create keys without roles for `service:TEAM` and `service:TEAM/NAME`.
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
                principal: {type: string, pattern: "^(user|service|agent):[A-Za-z0-9._@/-]{1,128}$"}
                name: {type: string, maxLength: 100}
                team: {type: string, description: The team that pays for a person's key. The key works only while the person belongs to it.}
                roles: {type: array, items: {type: string}}
                scopes: {type: array, description: Restricts the key to a subset of its principal's permissions., items: {$ref: "#/components/schemas/Permission"}}
                expires: {type: string, format: date-time}
                secretHash: {type: string, pattern: "^[0-9a-f]{64}$", description: "The SHA-256 hash of an existing secret, which then works as this key. A lead cannot set it. The response has no secret, and is 409 if a key has or had this secret."}
      responses:
        "201":
          description: The key and its secret.
          content:
            application/json:
              schema:
                allOf: [{$ref: "#/components/schemas/Key"}]
                properties: {secret: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listKeys
      summary: List API keys
      description: Lists keys without their secrets, newest first. A lead sees the keys that its teams pay for. An unknown parameter is refused.
      tags: [keys]
      parameters:
        - {name: principal, in: query, schema: {type: string}}
        - {name: team, in: query, description: The team that pays for the key., schema: {type: string}}
        - {name: q, in: query, description: "A part of the key's ID, name or principal.", schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 500}}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of keys., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Key"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/me/keys:
    get:
      operationId: listOwnKeys
      summary: List your own keys
      description: Lists the keys of the caller's principal, newest first. It needs no permission.
      tags: [keys]
      parameters:
        - {name: team, in: query, description: The team that pays for the key., schema: {type: string}}
        - {name: q, in: query, description: "A part of the key's ID, name or principal.", schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 500}}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200": {description: A page of keys., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Key"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createOwnKey
      summary: Create a personal key
      description: >-
        Creates a key in the caller's name, who must be a person. The key follows the person's teams and mapped roles, and has no
        administrative permission. A key that is created with another key has that key's roles and scopes, expires no later, and is
        revoked with it. A person can have 20 personal keys.
      tags: [keys]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [name]
              properties:
                name: {type: string, maxLength: 100}
                team: {type: string, description: The team that pays. It is required if the person belongs to several.}
                expires: {type: string, format: date-time}
      responses:
        "201": {description: The key and its secret., content: {application/json: {schema: {allOf: [{$ref: "#/components/schemas/Key"}], properties: {secret: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/me/keys/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    delete: {operationId: revokeOwnKey, summary: Revoke one of your own keys, description: Also revokes the personal keys that were created with it., tags: [keys], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/me/connections:
    get:
      operationId: listOwnConnections
      summary: List your own connections
      description: Includes the servers, services and tools to which the caller has not connected yet.
      tags: [people]
      responses: {"200": {description: The connections., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Connection"}}, nextCursor: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/connections/{server}:
    parameters: [{name: server, in: path, required: true, description: "The name of an MCP server, an OpenAPI service or an HTTP tool.", schema: {type: string}}]
    put:
      operationId: putOwnConnection
      summary: Store a personal token
      description: Replaces the connection. No response ever contains the token.
      tags: [people]
      requestBody: {required: true, content: {application/json: {schema: {type: object, additionalProperties: false, required: [token], properties: {token: {type: string, minLength: 4, maxLength: 16384}}}}}}
      responses: {"200": {description: The connection., content: {application/json: {schema: {$ref: "#/components/schemas/Connection"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete:
      operationId: deleteOwnConnection
      summary: End one of your own connections
      description: Destroys the tokens, and asks their OAuth issuer to revoke them.
      tags: [people]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/connections/{server}/grants:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}]
    get:
      operationId: listOwnLoans
      summary: List the loans of your connection
      description: Lists the loans that have not ended, oldest first.
      tags: [people]
      parameters: [{name: agent, in: query, schema: {type: string}, description: "Also lists the waiting calls that a new loan to this agent or `service:` principal would send."}]
      responses:
        "200":
          description: The loans.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/ConnectionLoan"}}
                  waiting:
                    type: array
                    description: "The oldest 500 calls. `run` and `owner` are absent if you may not see the run, and `tool` is absent if release 0.4 held the call."
                    items: {type: object, required: [startedAt], properties: {tool: {type: string}, run: {type: string}, owner: {type: string}, startedAt: {type: string, format: date-time}}}
                  moreWaiting: {type: boolean, description: Whether further calls may be waiting.}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: lendOwnConnection
      summary: Lend your connection to an agent
      description: The agent calls the named tools under your account whenever its run's owner has no connection. A connection can have 50 loans.
      tags: [people]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [agent, tools, until]
              properties:
                agent: {type: string, description: "The name of a hosted agent, or the `service:` principal of an external one."}
                tools: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: The full names of tools that you may call.}
                until: {type: string, format: date-time}
      responses: {"201": {description: The loan., content: {application/json: {schema: {$ref: "#/components/schemas/ConnectionLoan"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/me/connections/{server}/grants/{id}:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}, {name: id, in: path, required: true, schema: {type: string}}]
    delete:
      operationId: endOwnLoan
      summary: End a loan of your connection
      description: The agent's later calls wait for a connection of their run's owner.
      tags: [people]
      responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}
  /connect/{server}:
    parameters: [{name: server, in: path, required: true, description: "The name of an MCP server, an OpenAPI service or an HTTP tool.", schema: {type: string}}]
    get:
      operationId: beginConsent
      summary: Connect an account in a browser
      description: A link with the parameter `for` is refused to everybody except the person for whom it was made.
      tags: [people]
      parameters: [{name: for, in: query, schema: {type: string}}]
      responses: {"303": {description: A redirect to the issuer or to the console.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/connections:
    get:
      operationId: listConnections
      summary: List the connections of all principals
      description: The list contains no tokens.
      tags: [people]
      parameters: [{name: principal, in: query, schema: {type: string}}, {$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses: {"200": {description: A page of connections., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Connection"}}, nextCursor: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/connections/return/{server}:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}]
    get:
      operationId: completeConsent
      summary: Complete a consent
      description: The OAuth redirect URI of one server's connections. Only the principal that began the consent can complete it.
      tags: [people]
      parameters: [{name: state, in: query, schema: {type: string}}, {name: code, in: query, schema: {type: string}}, {name: iss, in: query, schema: {type: string}}, {name: error, in: query, schema: {type: string}}, {name: error_description, in: query, schema: {type: string}}]
      responses: {"303": {description: A redirect to the console.}, default: {$ref: "#/components/responses/Problem"}}
  /v1/connections/client/{server}:
    parameters: [{name: server, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getConnectionClient
      summary: Get the gateway's client ID metadata document
      description: An issuer reads it instead of registering the gateway.
      tags: [people]
      security: []
      responses: {"200": {description: The document., content: {application/json: {schema: {type: object}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/connections/keys:
    get:
      operationId: getAssertionKeys
      summary: Get the keys that verify assertions
      description: Each tenant has its own keys. The default tenant is `default`.
      tags: [people]
      security: []
      parameters: [{name: tenant, in: query, schema: {type: string}}]
      responses: {"200": {description: A JWK set., content: {application/json: {schema: {type: object}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/teams:
    get: {operationId: listTeams, summary: List teams, description: "A caller without `admin:team:read` gets its own teams.", tags: [people], parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}], responses: {"200": {description: A page of teams., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Team"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/teams/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get: {operationId: getTeam, summary: Get a team, description: "A caller without `admin:team:read` finds only its own teams.", tags: [people], responses: {"200": {description: The team., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      operationId: putTeam
      summary: Create or update a team
      description: A lead of the team may change `members`, `memberBudget` and `allowances`, and must send the other fields unchanged.
      tags: [people]
      parameters: [{name: keepLeadChanges, in: query, description: "Keeps the members and amounts that a lead was the last to change, with a warning for each.", schema: {type: boolean}}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}}
      responses: {"200": {description: The team., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}}, "201": {description: The team., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Team"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete: {operationId: deleteTeam, summary: Delete a team, description: "Members lose the team's models and tools, and people's keys that the team pays for stop working. The deletion is refused with 409 while the team owns definitions, or a policy, a guardrail or a freeze names it, unless it is confirmed.", tags: [people], parameters: [{name: confirm, in: query, description: Deletes the team despite its definitions and rules., schema: {type: boolean}}, {$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/people:
    get:
      operationId: listPeople
      summary: List people
      description: Lists, by ID, the people who have signed in, were provisioned, hold a key or are listed by a team. A lead sees the people of its teams.
      tags: [people]
      parameters:
        - {name: q, in: query, description: "A part of the ID, the name or the e-mail address.", schema: {type: string}}
        - {name: team, in: query, schema: {type: string}}
        - {name: status, in: query, schema: {enum: [active, disabled]}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/Cursor"}
      responses: {"200": {description: A page of people., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Person"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/people/{id}:
    parameters: [{name: id, in: path, required: true, description: "A principal such as `user:carol`.", schema: {type: string}}]
    get: {operationId: getPerson, summary: Get a person, description: An administrator also gets what the person owns., tags: [people], responses: {"200": {description: The person., content: {application/json: {schema: {$ref: "#/components/schemas/Person"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    delete:
      operationId: offboardPerson
      summary: Offboard a person
      description: >-
        Disables the person and ends their keys, tokens, console sessions, streams and approval links on every node within 2 s. The
        person needs no record. Definitions, schedules and active runs stay, and are listed. You cannot offboard yourself or `user:admin`.
      tags: [people]
      parameters:
        - {name: reason, in: query, description: The reason for the audit log., schema: {type: string}}
        - {name: schedules, in: query, description: "Whether the person's schedules pause until a lead adopts them. The default is `keep`, unless `signalbox.runtime.schedules.pause-on-offboarding` is set.", schema: {enum: [pause, keep]}}
        - {name: issuedKeys, in: query, description: "Whether the service keys that the person issued are revoked too, which needs `admin:key:write`. The default is `keep`.", schema: {enum: [revoke, keep]}}
      responses: {"200": {description: The person and what they owned., content: {application/json: {schema: {$ref: "#/components/schemas/Person"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/schedules/{namespace}/{name}/pause:
    parameters: [{name: namespace, in: path, required: true, schema: {type: string}}, {name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: pauseSchedule
      summary: Pause a schedule
      description: >-
        Keeps the schedule from starting runs until it is resumed, even if a new version changes its times. Runs that have
        started continue, and the events of `schedule.on` still start runs. The caller must be able to change the workflow.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The schedule is paused., content: {application/json: {schema: {type: object, required: [id, pause], properties: {id: {type: string}, pause: {$ref: "#/components/schemas/SchedulePause"}}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/schedules/{namespace}/{name}/resume:
    parameters: [{name: namespace, in: path, required: true, schema: {type: string}}, {name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: resumeSchedule
      summary: Resume a schedule
      description: >-
        Ends a user's pause. Start times that have passed are skipped, and an `after` schedule whose time has passed waits its whole
        interval again. A schedule that an offboarding has paused must still be adopted.
      tags: [events]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The schedule is resumed., content: {application/json: {schema: {type: object, required: [id], properties: {id: {type: string}, skippedSince: {type: string, format: date-time, description: The first start time that was skipped.}}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/schedules/{namespace}/{name}/adopt:
    parameters: [{name: namespace, in: path, required: true, schema: {type: string}}, {name: name, in: path, required: true, schema: {type: string}}]
    post:
      operationId: adoptSchedule
      summary: Adopt a schedule
      description: >-
        Makes the caller the person behind the schedule's further runs, and ends its pause. If a start time has passed, one run
        starts at once. With the safe defaults, the caller also takes the place of the workflow's authors, so that its paused runs
        continue, and the workflow needs no schedule. The caller must lead the workflow's team or be an administrator.
      tags: [people]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      responses:
        "200": {description: The schedule is adopted., content: {application/json: {schema: {type: object, required: [id, runsFor], properties: {id: {type: string}, runsFor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/people/{id}/adopt:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post: {operationId: adoptPersonsWork, summary: Adopt an offboarded person's work, description: "With the safe defaults, the jobs, chats and single calls that the person caused wait. They continue after this request, for as long as the caller is not offboarded. The caller must be an administrator. Workflows are adopted separately.", tags: [people], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], responses: {"200": {description: The person., content: {application/json: {schema: {$ref: "#/components/schemas/Person"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/people/{id}/enable:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post: {operationId: enablePerson, summary: Enable a person again, description: "The person can sign in again. Earlier keys, tokens and links stay invalid.", tags: [people], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], responses: {"200": {description: The person., content: {application/json: {schema: {$ref: "#/components/schemas/Person"}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/keys/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    delete: {operationId: revokeKey, summary: Revoke an API key, description: The key can no longer be used to authenticate., tags: [keys], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/keys/{id}/rotate:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    post: {operationId: rotateKey, summary: Rotate an API key, description: "Creates a new secret for the same principal. The old secret expires after `overlap`, which defaults to PT1H.", tags: [keys], parameters: [{$ref: "#/components/parameters/IdempotencyKey"}], requestBody: {content: {application/json: {schema: {type: object, additionalProperties: false, properties: {overlap: {type: string, format: duration}}}}}}, responses: {"201": {description: The new key and its secret., content: {application/json: {schema: {allOf: [{$ref: "#/components/schemas/Key"}], properties: {secret: {type: string}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/revocations:
    get:
      operationId: listRevocations
      summary: List token revocations
      description: Lists the revocations newest first, 500 at a time.
      tags: [keys]
      parameters: [{$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: The revocations., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Revocation"}}, nextCursor: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: revokeTokens
      summary: Revoke tokens
      description: >-
        Revokes one token from an issuer, or all tokens issued to a principal so far. Takes effect on every node within 2 s. API
        keys are not affected; revoke them by ID.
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
                principal: {type: string, description: "A principal such as `user:carol`."}
                token: {type: string}
                reason: {type: string}
      responses:
        "201": {description: The revocation., content: {application/json: {schema: {$ref: "#/components/schemas/Revocation"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/roles:
    get: {operationId: listRoles, summary: List roles, description: Lists the roles that are used for role-based access control (RBAC)., tags: [governance], parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}], responses: {"200": {description: A page of roles., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/Role"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/resources/schema:
    get:
      operationId: getResourceSchema
      summary: Get the JSON Schema of resource files
      description: Returns the schema of the files that `signalbox resources export` writes and `signalbox resources apply` reads. It is derived from the request bodies in this document.
      tags: [operations]
      security: []
      responses:
        "200": {description: A JSON Schema of draft 2020-12., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/resources/kinds:
    get:
      operationId: listResourceKinds
      summary: List the kinds of resource
      description: Lists the kinds in the order in which they are written, and says which of them files can hold. Any authenticated caller may read it.
      tags: [operations]
      responses:
        "200":
          description: The kinds.
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/ResourceKindDescription"}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/resources/kinds/{kind}:
    parameters: [{name: kind, in: path, required: true, schema: {type: string}}]
    get:
      operationId: exportResources
      summary: Export the resources of a kind
      description: Lists resources in the form that files have, without versions, times or usage. It needs the permission that the kind's own GET routes need.
      tags: [operations]
      parameters:
        - {name: name, in: query, description: "Returns only this resource, with the requests that delete it.", schema: {type: string}}
        - {$ref: "#/components/parameters/Cursor"}
      responses:
        "200":
          description: One page. It may be empty although more pages follow.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items:
                    type: array
                    items:
                      allOf: [{$ref: "#/components/schemas/ResourceDocument"}]
                      properties:
                        leftOut: {type: string, description: "The reason why files do not hold this resource, such as `built in`."}
                        deleteRequests: {type: array, items: {$ref: "#/components/schemas/ResourceRequest"}}
                  nextCursor: {type: string}
        default: {$ref: "#/components/responses/Problem"}
  /v1/resources/check:
    post:
      operationId: checkResources
      summary: Validate a set of resources
      description: Runs the checks and permission checks of the real writes and stores nothing. Resources of the set may refer to each other. The response lists the changes in the order in which to make them.
      tags: [operations]
      parameters: [{$ref: "#/components/parameters/IdempotencyKey"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                resources: {type: array, maxItems: 5000, description: A secret's spec may also have the `value` to check. It is never returned., items: {$ref: "#/components/schemas/ResourceDocument"}}
                prune: {type: array, description: The kinds whose stored resources are to be deleted if the set lacks them., items: {type: string}}
                force: {type: boolean, description: "Also undoes the changes of leads, and prunes what other teams own."}
      responses:
        "200":
          description: The changes. A refused change has a `problem`, and `valid` is then false.
          content: {application/json: {schema: {type: object, required: [valid, changes], properties: {valid: {type: boolean}, changes: {type: array, items: {$ref: "#/components/schemas/ResourceChange"}}, kept: {type: array, description: The resources that are not pruned because a team owns them., items: {type: object, required: [kind, name, team], properties: {kind: {type: string}, name: {type: string}, team: {type: string}}}}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/owners/{kind}/{name}:
    parameters:
      - {name: kind, in: path, required: true, schema: {enum: [agent, crew, knowledge, openapi-service, suite, tool]}}
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: getDefinitionOwner
      summary: Get the owner of a definition
      description: It requires the permission to read the definition. The name of a deleted definition keeps its owner.
      tags: [governance]
      responses: {"200": {description: The ownership., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}, default: {$ref: "#/components/responses/Problem"}}
    put:
      operationId: putDefinitionOwner
      summary: Share or transfer a definition
      description: It requires the permission to change the definition. While teams are separated, only an administrator can give it to a team of which the caller is no member.
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses: {"200": {description: The new ownership., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/owners/workflow/{namespace}/{name}:
    parameters:
      - {name: namespace, in: path, required: true, schema: {type: string}}
      - {name: name, in: path, required: true, schema: {type: string}}
    get:
      operationId: getWorkflowOwner
      summary: Get the owner of a workflow
      description: It requires the permission to read the definition. The name of a deleted definition keeps its owner.
      tags: [governance]
      responses: {"200": {description: The ownership., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}, default: {$ref: "#/components/responses/Problem"}}
    put:
      operationId: putWorkflowOwner
      summary: Share or transfer a workflow
      description: It requires the permission to change the definition. While teams are separated, only an administrator can give it to a team of which the caller is no member.
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses: {"200": {description: The new ownership., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Ownership"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/references:
    get:
      operationId: listReferences
      summary: List the users of a resource
      description: Lists the resources that name this one, which need not exist. It requires the permission to read the resource. Users that the caller may not read are only counted.
      tags: [governance]
      parameters:
        - {name: kind, in: query, required: true, schema: {enum: [agent, budget, channel, crew, grant, guardrail, hook, key, knowledge, mcp-server, model-route, openapi-service, policy, provider, role, secret, taint-rule, team, tool, workflow]}}
        - {name: name, in: query, required: true, description: "The name, which is `NAMESPACE/NAME` for a workflow.", schema: {type: string}}
        - {name: version, in: query, description: Lists only the users that need this version of a workflow., schema: {type: string}}
      responses:
        "200": {description: The users., content: {application/json: {schema: {$ref: "#/components/schemas/ResourceUsers"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/unsafe-states:
    get:
      operationId: listUnsafeStates
      summary: List where the gateway is open
      description: Lists each unsafe state of the tenant with its remedy. An operator also gets those of the node that answers. Requires `admin:role:read`.
      tags: [governance]
      responses:
        "200": {description: The states., content: {application/json: {schema: {$ref: "#/components/schemas/UnsafeStateList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/access-settings:
    get:
      operationId: getAccessSettings
      summary: Get the access settings
      description: Returns the tenant's access settings. Requires `admin:role:read`.
      tags: [governance]
      responses: {"200": {description: The settings., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/AccessSettings"}}}}, default: {$ref: "#/components/responses/Problem"}}
    put:
      operationId: putAccessSettings
      summary: Change the access settings
      description: Switches the safe defaults, the default role `member` or the separation of teams on or off. An absent field keeps its value. Requires `admin:role:write`, and takes effect on every node within 2 s.
      tags: [governance]
      parameters: [{name: dryRun, in: query, description: "Changes nothing, and lists the keys whose calls and changes of the last 30 days would have been refused.", schema: {type: boolean}}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AccessSettings"}}}}
      responses: {"200": {description: The settings., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/AccessSettings"}}}}, default: {$ref: "#/components/responses/Problem"}}
  /v1/roles/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get: {operationId: getRole, summary: Get a role, description: Returns the current version of the role., tags: [governance], responses: {"200": {description: The role., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      operationId: putRole
      summary: Create or update a role
      description: Each change creates a new version and takes effect on every node within 2 s.
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses: {"200": {description: The role., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, "201": {description: The role., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Role"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete: {operationId: deleteRole, summary: Delete a role, description: Principals with the role lose the permissions that it granted. An exclusive role still keeps them from being members by default. A deletion that can give somebody more rights is refused with 409 unless it is confirmed., tags: [governance], parameters: [{$ref: "#/components/parameters/IfUnused"}, {name: confirm, in: query, description: Deletes the role even if that restores the wide member default or keeps policies from matching its members., schema: {type: boolean}}, {$ref: "#/components/parameters/IfMatch"}], responses: {"200": {$ref: "#/components/responses/DeletedInUse"}, "204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies:
    get: {operationId: listPolicies, summary: List policies, description: "Policies allow tool calls, deny them or require approval.", tags: [governance], parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}], responses: {"200": {description: A page of policies., content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/StoredPolicy"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}}}}}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get: {operationId: getPolicy, summary: Get a policy, description: Returns the current version of the policy., tags: [governance], responses: {"200": {description: The policy., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/StoredPolicy"}}}}, default: {$ref: "#/components/responses/Problem"}}}
    put:
      operationId: putPolicy
      parameters: [{$ref: "#/components/parameters/AllowMissing"}, {$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      summary: Create or update a policy
      description: Each change creates a new version and takes effect on every node within 2 s. A lead may store the policies named `team-TEAM--NAME` without the permission.
      tags: [governance]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Policy"}}}}
      responses: {"200": {description: The policy., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/StoredPolicy"}}}}, "201": {description: The policy., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/StoredPolicy"}}}}, default: {$ref: "#/components/responses/Problem"}}
    delete: {operationId: deletePolicy, summary: Delete a policy, description: Its rules no longer apply. Its version history is kept., tags: [governance], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/policies/{name}/versions:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: listPolicyVersions
      summary: List the versions of a policy
      description: Lists all versions, newest first. The versions of a deleted policy are kept, because they explain past decisions.
      tags: [governance]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200":
          description: Each version as it was saved, with `version` and `createdAt`.
          content: {application/json: {schema: {type: object, required: [items], properties: {items: {type: array, items: {$ref: "#/components/schemas/StoredPolicy"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/policy-templates:
    get:
      operationId: listPolicyTemplates
      summary: List the starter policies
      description: To install a template, send its `description` and `rules` to `PUT /v1/policies/{name}`.
      tags: [governance]
      responses:
        "200":
          description: The templates.
          content:
            application/json:
              schema:
                type: object
                required: [items]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/StoredPolicy"}}
                  taintTemplates:
                    type: array
                    description: To install one, add `agents` and `plan.model` to its `taintRule`, and send that to `PUT /v1/taint-rules/{name}`.
                    items: {type: object, properties: {name: {type: string}, description: {type: string}, taintRule: {type: object}}}
                  agentTemplates:
                    type: array
                    description: To install one, limit its `guardrail` and its `taintRule` to an agent, list the agent's tools in the guardrail's `reveal.tools`, and store both. The rule of an external agent also needs `external`.
                    items: {type: object, properties: {name: {type: string}, description: {type: string}, guardrail: {type: object}, taintRule: {type: object}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/policies/replay:
    post:
      operationId: replayPolicies
      summary: Replay past calls against changed policies
      description: >-
        Reports which past tool calls would be decided differently. Nothing is executed. The replay uses the current roles and
        tools, and the given policies replace stored policies with the same name. The content that an agent had read is no longer
        available, so calls that were held or denied because of it keep that decision.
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
                policies: {type: array, items: {type: object}, description: "Policy definitions, each with its `name`."}
                taintRules: {type: array, items: {type: object}, description: "Taint rules with standing plans, each with its `name`. The calls of the gateway's own agents to which they apply are judged with what the agent had read in that run, and `would.plans` shows the differences."}
                from: {type: string, format: date-time, description: Includes runs that started at or after this time. The default is one week before `to`.}
                to: {type: string, format: date-time}
                workflow: {type: object, properties: {namespace: {type: string}, name: {type: string}}}
                runs: {type: integer, minimum: 1, maximum: 1000, default: 100, description: The number of most recent runs to examine.}
      responses:
        "200":
          description: The calls whose decision would change.
          content:
            application/json:
              schema:
                type: object
                required: [runs, calls, different, complete, changed]
                properties:
                  skipped: {type: integer, description: "The number of calls that cannot be judged, because their arguments were not kept whole or their rules need values that were not recorded. Absent if there are none."}
                  warnings: {type: array, description: "The slips of the given policies, such as a tool that does not exist. With any, `complete` is false.", items: {type: object, required: [pointer, message], properties: {pointer: {type: string}, message: {type: string}}}}
                  skippedCalls:
                    type: array
                    maxItems: 1000
                    description: The first of the skipped calls.
                    items:
                      type: object
                      required: [run, at, tool, omitted]
                      properties:
                        run: {type: string}
                        at: {type: string, format: date-time}
                        tool: {type: string}
                        omitted: {type: string, enum: [shortened, not-kept, unreadable, facts, history, job, taint], description: "What happened to the arguments, or the variable that is not known."}
                  runs: {type: integer}
                  calls: {type: integer}
                  different: {type: integer}
                  complete: {type: boolean, description: "False if calls were skipped, or if there were more runs, rows or differences than the replay examines or reports."}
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
      summary: Simulate a policy decision
      description: Returns the decision for a tool call and the rules that produce it. Nothing is executed.
      tags: [governance]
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
                principal:
                  oneOf:
                    - {type: string}
                    - {type: object, required: [id], properties: {id: {type: string}, roles: {type: array, items: {type: string}}, onBehalfOf: {type: string}, team: {type: string}, endUser: {type: string}}}
                team: {type: string, description: The team that pays.}
                endUser: {type: string}
                roles: {type: array, items: {type: string}}
                onBehalfOf: {type: string}
                agent: {type: string, description: "The agent that requests the call. If omitted, a workflow task requests it."}
                tool: {type: string, description: "The gateway tool. Either `tool` or `localTool` is required."}
                localTool: {type: string, description: The name of a tool that a client executes itself.}
                workingDirectory: {type: string, description: "The working directory of that client. It can also be given in `context`."}
                arguments: {type: object}
                context: {type: object, properties: {agent: {type: string}, workingDirectory: {type: string}, namespace: {type: string}, workflow: {type: string}, labels: {type: object}, time: {type: string, format: date-time}}}
                history: {type: array, description: "The earlier successful actions of the same end user or principal. `tool` defaults to the simulated tool, and `age` is the time since the action.", items: {type: object, additionalProperties: false, properties: {tool: {type: string}, arguments: {type: object}, age: {type: string, format: duration}}}}
                facts: {type: object, additionalProperties: true, description: "The result of each fact by its name. No tool is called, and a missing fact counts as a failed lookup."}
                policies: {type: array, description: Policies that replace stored policies with the same name in this simulation., items: {$ref: "#/components/schemas/Policy"}}
      responses:
        "200":
          description: The decision.
          content: {application/json: {schema: {type: object, required: [decision, rule, rules], properties: {decision: {enum: [allow, ask, deny]}, rule: {type: string}, grant: {type: string, description: The standing grant that stands in for an approval.}, reason: {type: string}, approvers: {type: array, items: {type: string}}, rules: {type: array, items: {type: object}}, shadow: {type: array, items: {type: string}}}}}}
        default: {$ref: "#/components/responses/Problem"}

  /v1/secrets:
    get:
      operationId: listSecrets
      summary: List secrets
      description: Lists the names of the stored secrets. The last page adds those in the gateway's settings.
      tags: [secrets]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of secrets., content: {application/json: {schema: {$ref: "#/components/schemas/SecretPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/secrets/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getSecret
      summary: Get a secret without its value
      description: No operation returns the value or a digest of it.
      tags: [secrets]
      responses:
        "200": {description: The secret., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Secret"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSecret
      summary: Store a secret
      description: Encrypts the value and destroys the previous one. It is refused with 409 if the gateway's settings define this name, or if the gateway has no master key. A lead may list, store and delete the secrets named `team-TEAM--NAME` without the permission.
      tags: [secrets]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SecretInput"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Secret"}}}}
        "200": {description: The secret already has this value., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Secret"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSecret
      summary: Delete a secret
      description: Destroys the encrypted value and its key.
      tags: [secrets]
      parameters: [{$ref: "#/components/parameters/ConfirmInUse"}, {$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/DeletedInUse"}
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/reservations:
    get:
      operationId: listReservations
      summary: List reserved credentials
      description: A lead gets only the reservations of its teams' secrets.
      tags: [secrets]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of reservations., content: {application/json: {schema: {$ref: "#/components/schemas/ReservationPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/reservations/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getReservation
      summary: Get the reservation of a credential
      description: Returns the tools that may use the credential.
      tags: [secrets]
      responses:
        "200": {description: The reservation., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Reservation"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putReservation
      summary: Reserve a credential for named tools
      description: The name is that of a secret, a credential in the settings or a data source. All other tools and all workflows lose it at once, and the warnings name them. A lead may reserve the secrets named `team-TEAM--NAME` without the permission.
      tags: [secrets]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReservationDefinition"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Reservation"}}}}
        "200": {description: An identical reservation already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Reservation"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deleteReservation, summary: Delete a reservation, description: Other definitions can use the credential again., tags: [secrets], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/price-lists:
    get:
      operationId: listPriceLists
      summary: List price lists
      description: A price list holds the imported list prices of one provider, or of all providers of one kind.
      tags: [models]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of price lists., content: {application/json: {schema: {$ref: "#/components/schemas/PriceListPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/price-lists/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getPriceList
      summary: Get a price list
      description: Returns the current version of the list.
      tags: [models]
      responses:
        "200": {description: The price list., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/PriceList"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putPriceList
      summary: Create or replace a price list
      description: The name is that of a provider or of a kind. The prices take precedence over the shipped ones, and yield to a provider's own.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PriceList"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/PriceList"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/PriceList"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete: {operationId: deletePriceList, summary: Delete a price list, description: The shipped prices apply again., tags: [models], parameters: [{$ref: "#/components/parameters/IfMatch"}], responses: {"204": {$ref: "#/components/responses/Gone"}, default: {$ref: "#/components/responses/Problem"}}}
  /v1/provider-kinds:
    get:
      operationId: listProviderKinds
      summary: List the kinds of provider
      description: Lists the kinds that a stored provider can have.
      tags: [models]
      responses:
        "200": {description: The kinds., content: {application/json: {schema: {$ref: "#/components/schemas/ProviderKindList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/providers:
    get:
      operationId: listProviders
      summary: List model providers
      description: Lists the stored providers. The last page adds those that the gateway's settings configure.
      tags: [models]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of providers., content: {application/json: {schema: {$ref: "#/components/schemas/ProviderPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/providers/{name}:
    parameters: [{$ref: "#/components/parameters/Name"}]
    get:
      operationId: getProvider
      summary: Get a model provider
      description: Returns the current version of the provider.
      tags: [models]
      responses:
        "200": {description: The provider., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Provider"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putProvider
      summary: Create or update a model provider
      description: Its models can be called at once as `NAME/MODEL`. The egress rules must allow its address. It is refused with 409 if the gateway's settings configure this name. Requires the `admin` role.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Provider"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Provider"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/Provider"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteProvider
      summary: Delete a model provider
      description: Removes the provider and keeps its secret.
      tags: [models]
      parameters: [{$ref: "#/components/parameters/ConfirmInUse"}, {$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/DeletedInUse"}
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/providers/{name}/test:
    parameters: [{$ref: "#/components/parameters/Name"}]
    post:
      operationId: testProvider
      summary: Test the connection to a provider
      description: Lists the provider's models, or asks the given model for one token. A failed test is also answered with 200. Requires the `admin` role.
      tags: [models]
      requestBody: {required: false, content: {application/json: {schema: {$ref: "#/components/schemas/ProviderTestRequest"}}}}
      responses:
        "200": {description: The result., content: {application/json: {schema: {$ref: "#/components/schemas/ProviderTestResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-routes:
    get:
      operationId: listModelRoutes
      summary: List model routes
      description: A model route names a list of models for fallback and load balancing.
      tags: [models]
      parameters: [{$ref: "#/components/parameters/Limit"}, {$ref: "#/components/parameters/Cursor"}]
      responses:
        "200": {description: A page of model routes., content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoutePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/model-routes/{name}:
    parameters:
      - {name: name, in: path, required: true, description: "The name by which clients call the route. One `*` makes it a pattern, as in `openai/*`. A slash may be sent as it is or as `%2F`.", schema: {type: string, pattern: "^[A-Za-z0-9._:@+*/-]{1,128}$"}}
    get:
      operationId: getModelRoute
      summary: Get a model route
      description: Returns the current version of the route.
      tags: [models]
      responses:
        "200": {description: The model route., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putModelRoute
      summary: Create or update a model route
      description: Defines a named list of models. Requires the `admin` role.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
      parameters: [{$ref: "#/components/parameters/IfMatch"}, {$ref: "#/components/parameters/IfNoneMatch"}]
      responses:
        "201": {description: Saved., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        "200": {description: An identical definition already exists., headers: {ETag: {$ref: "#/components/headers/ETag"}}, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRoute"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteModelRoute
      summary: Delete a model route
      description: Removes the route's definition.
      tags: [models]
      parameters: [{$ref: "#/components/parameters/IfUnused"}, {$ref: "#/components/parameters/IfMatch"}]
      responses:
        "200": {$ref: "#/components/responses/DeletedInUse"}
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/chat/completions:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createChatCompletion
      summary: Create a chat completion
      description: Compatible with OpenAI's Chat Completions API, including streaming.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/responses:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createResponse
      summary: Create a model response
      description: Compatible with OpenAI's Responses API, including streaming.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
    get:
      operationId: refuseResponsesWebSocket
      summary: Refuse a WebSocket for responses
      description: Always answers 426, on which clients such as Codex switch to HTTP.
      tags: [models]
      responses:
        "426": {$ref: "#/components/responses/ModelError"}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/embeddings:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createEmbeddings
      summary: Create embeddings
      description: Compatible with OpenAI's Embeddings API.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/completions:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createCompletion
      summary: Complete a text
      description: Compatible with OpenAI's Completions API, including streaming and `suffix`.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/moderations:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createModeration
      summary: Classify content
      description: Compatible with OpenAI's Moderations API. The default model is `omni-moderation-latest`.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/rerank:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createRanking
      summary: Rank documents
      description: Compatible with Cohere's Rerank API. `/v2/rerank` is the same endpoint.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/images/generations:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createImage
      summary: Generate images
      description: Compatible with OpenAI's Images API, including streaming.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/images/edits:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createImageEdit
      summary: Edit images
      description: Compatible with OpenAI's Images API, including streaming.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}, multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/audio/speech:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createSpeech
      summary: Turn text into speech
      description: Compatible with OpenAI's Audio API.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {"audio/*": {schema: {type: string, format: binary}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/audio/transcriptions:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createTranscription
      summary: Transcribe a recording
      description: Compatible with OpenAI's Audio API, including streaming.
      tags: [models]
      requestBody: {required: true, content: {multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/audio/translations:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createTranslation
      summary: Translate a recording into English text
      description: Compatible with OpenAI's Audio API.
      tags: [models]
      requestBody: {required: true, content: {multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/messages:
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createAnthropicMessage
      summary: Create an Anthropic message
      description: Compatible with Anthropic's Messages API, including streaming. The key may be sent in `x-api-key`.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in Anthropic's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/AnthropicError"}
  /v1/messages/count_tokens:
    post:
      operationId: countAnthropicTokens
      summary: Count the tokens of an Anthropic message
      description: The count is estimated if the provider does not speak this API.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in Anthropic's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/AnthropicError"}
  /v1/models/{model}:
    parameters: [{$ref: "#/components/parameters/ModelName"}]
    get:
      operationId: getModel
      summary: Get a model
      description: Returns one of the listed models.
      tags: [models]
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}, {name: alt, in: query, description: With `sse` the response is an event stream., schema: {type: string}}]
      operationId: generateGeminiContentV1
      summary: Generate Gemini content at v1
      description: Compatible with version `v1` of Google's Gemini API. The path ends with `MODEL:generateContent`, `MODEL:streamGenerateContent`, `MODEL:countTokens`, `MODEL:embedContent` or `MODEL:batchEmbedContents`. The key may be sent in `x-goog-api-key`.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /v1beta/models:
    get:
      operationId: listGeminiModels
      summary: List models for Gemini clients
      description: Lists the routes, agents and priced models that the caller may use.
      tags: [models]
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /v1beta/models/{model}:
    parameters: [{$ref: "#/components/parameters/ModelName"}]
    get:
      operationId: getGeminiModel
      summary: Get a model for Gemini clients
      description: Returns one of the listed models.
      tags: [models]
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/GeminiError"}
    post:
      parameters: [{$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}, {name: alt, in: query, description: With `sse` the response is an event stream., schema: {type: string}}]
      operationId: generateGeminiContent
      summary: Generate Gemini content
      description: Compatible with Google's Gemini API. The path ends with `MODEL:generateContent`, `MODEL:streamGenerateContent`, `MODEL:countTokens`, `MODEL:embedContent` or `MODEL:batchEmbedContents`. The key may be sent in `x-goog-api-key`.
      tags: [models]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /v1/models:
    get:
      operationId: listModels
      summary: List available models
      description: >-
        Lists the routes, agents and priced models that the caller may use. An entry also has `pricing` (`input`, `output`, `cachedInput` and
        `cacheWrite`, in dollars per million tokens), `max_input_tokens` and `max_tokens` if they are known, and the `team` that would pay.
        A route has its `models`, and the prices and sizes of the first.
      tags: [models]
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/model/info:
    get:
      operationId: listLiteLlmModels
      summary: List available models for LiteLLM's clients
      description: Lists the models of `GET /v1/models`, with their sizes, their prices for one token, their `mode` and their `supports_*` flags.
      tags: [models]
      responses:
        "200": {description: The response in LiteLLM's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/key/info:
    get:
      operationId: getLiteLlmKey
      summary: Describe the caller's key for LiteLLM's clients
      description: Returns `spend`, `max_budget` and `budget_reset_at` of the caller's money limit of which the least is left. They are null without a limit.
      tags: [models]
      parameters: [{name: key, in: query, description: The caller's own key or its SHA-256 hash., schema: {type: string}}]
      responses:
        "200": {description: The response in LiteLLM's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/chat/completions:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/JobWait"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobChatCompletion
      summary: Create a chat completion in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/responses:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/JobWait"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobResponse
      summary: Create a model response in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
    get:
      operationId: refuseJobResponsesWebSocket
      summary: Refuse a WebSocket for responses in a job
      description: Always answers 426, on which clients such as Codex switch to HTTP.
      tags: [jobs]
      responses:
        "426": {$ref: "#/components/responses/ModelError"}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/embeddings:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobEmbeddings
      summary: Create embeddings in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/completions:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobCompletion
      summary: Complete a text in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/moderations:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobModeration
      summary: Classify content in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/rerank:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobRanking
      summary: Rank documents in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/images/generations:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobImage
      summary: Generate images in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/images/edits:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobImageEdit
      summary: Edit images in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}, multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/audio/speech:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobSpeech
      summary: Turn text into speech in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The provider's response., content: {"audio/*": {schema: {type: string, format: binary}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/audio/transcriptions:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobTranscription
      summary: Transcribe a recording in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/audio/translations:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobTranslation
      summary: Translate a recording into English text in a job
      description: If the job has already made this request, the response is replayed from the journal.
      tags: [jobs]
      requestBody: {required: true, content: {multipart/form-data: {schema: {type: object}}}}
      responses:
        "200": {description: The provider's response., content: {application/json: {schema: {type: object}}, text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /jobs/{job}/v1/messages:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/JobWait"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}]
      operationId: createJobAnthropicMessage
      summary: Create an Anthropic message in a job
      description: Compatible with Anthropic's Messages API, including streaming. The key may be sent in `x-api-key`.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in Anthropic's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/AnthropicError"}
  /jobs/{job}/v1/messages/count_tokens:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      operationId: countJobAnthropicTokens
      summary: Count the tokens of an Anthropic message in a job
      description: The count is estimated if the provider does not speak this API.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ModelRequest"}}}}
      responses:
        "200": {description: The response in Anthropic's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/AnthropicError"}
  /jobs/{job}/v1/models/{model}:
    parameters: [{$ref: "#/components/parameters/Job"}, {$ref: "#/components/parameters/ModelName"}]
    get:
      operationId: getJobModel
      summary: Get a model in a job
      description: Returns one of the listed models.
      tags: [jobs]
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/JobWait"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}, {name: alt, in: query, description: With `sse` the response is an event stream., schema: {type: string}}]
      operationId: generateJobGeminiContentV1
      summary: Generate Gemini content at v1 in a job
      description: Compatible with version `v1` of Google's Gemini API. The path ends with `MODEL:generateContent`, `MODEL:streamGenerateContent`, `MODEL:countTokens`, `MODEL:embedContent` or `MODEL:batchEmbedContents`. The key may be sent in `x-goog-api-key`.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /jobs/{job}/v1beta/models:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: listJobGeminiModels
      summary: List models for Gemini clients in a job
      description: Lists the routes, agents and priced models that the caller may use.
      tags: [jobs]
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /jobs/{job}/v1beta/models/{model}:
    parameters: [{$ref: "#/components/parameters/Job"}, {$ref: "#/components/parameters/ModelName"}]
    get:
      operationId: getJobGeminiModel
      summary: Get a model for Gemini clients in a job
      description: Returns one of the listed models.
      tags: [jobs]
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/GeminiError"}
    post:
      parameters: [{$ref: "#/components/parameters/Idle"}, {$ref: "#/components/parameters/Process"}, {$ref: "#/components/parameters/JobWait"}, {$ref: "#/components/parameters/ModelThread"}, {$ref: "#/components/parameters/ModelTags"}, {name: alt, in: query, description: With `sse` the response is an event stream., schema: {type: string}}]
      operationId: generateJobGeminiContent
      summary: Generate Gemini content in a job
      description: Compatible with Google's Gemini API. The path ends with `MODEL:generateContent`, `MODEL:streamGenerateContent`, `MODEL:countTokens`, `MODEL:embedContent` or `MODEL:batchEmbedContents`. The key may be sent in `x-goog-api-key`.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The response in Gemini's format., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/GeminiError"}
  /jobs/{job}/v1/models:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: listJobModels
      summary: List available models
      description: Lists the routes, agents and priced models that the caller may use.
      tags: [jobs]
      responses:
        "200": {description: The response in OpenAI's format., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/ModelError"}
  /v1/tasks/{name}:
    parameters: [{name: name, in: path, required: true, description: "A name for this piece of work. The services of a team share their names, and any other principal has its own.", schema: {type: string, minLength: 1, maxLength: 200}}]
    get:
      operationId: getTask
      summary: Get a task
      description: Returns the task, with its output once it has completed.
      tags: [jobs]
      parameters: [{name: wait, in: query, description: "The number of seconds to wait for the task's end, from 1 to 30.", schema: {type: string}}]
      responses:
        "200": {description: The task., content: {application/json: {schema: {$ref: "#/components/schemas/JobTask"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: startTask
      summary: Start a task
      description: Starts a job that workers run until its function has returned. If the task exists, it is returned instead. The same name with another entry point, input or end user gets 409.
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/Process"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/JobTaskStart"}}}}
      responses:
        "200": {description: The task., content: {application/json: {schema: {$ref: "#/components/schemas/JobTask"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/task-claims:
    post:
      operationId: claimTask
      summary: Claim a ready task
      description: Takes the lease of the caller's task that has been ready for the longest time. Send a new `Signalbox-Process` with each claim, and the same one when you retry it.
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/Process"}]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/JobTaskClaim"}}}}
      responses:
        "200": {description: "The claimed task, if one was ready.", content: {application/json: {schema: {$ref: "#/components/schemas/JobTaskClaimed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/task-leases/{lease}:
    parameters: [{name: lease, in: path, required: true, description: The ID of the lease., schema: {type: string}}]
    post:
      operationId: reportTask
      summary: Report on a leased task
      description: Renews or ends a lease. The response has the field `lease` only while the caller still holds it. A report under a lost lease has no effect, so any report may be sent again.
      tags: [jobs]
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/JobTaskReport"}}}}
      responses:
        "200": {description: The task., content: {application/json: {schema: {$ref: "#/components/schemas/JobTask"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /jobs/{job}:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: getJob
      summary: Get a job
      description: Returns the run that records the job.
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}]
      responses:
        "200": {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: openJob
      summary: Open a job
      description: Opens the job explicitly. The first request to a job also opens it. With `replay`, the job executes no tool, and the response has the field `replay`. Every address under `/jobs/{job}` also exists under `/replays/{job}`, where it never starts or reaches a real job.
      tags: [jobs]
      parameters:
        - {$ref: "#/components/parameters/Idle"}
        - {name: ending, in: query, description: "With `explicit`, the job is unfinished if its idle time passes before it is ended. With `idle`, it can complete by idling. The latest value holds. The `Signalbox-Ending` header has the same effect.", schema: {type: string, enum: [explicit, idle]}}
      requestBody: {required: false, content: {application/json: {schema: {$ref: "#/components/schemas/JobOpening"}}}}
      responses:
        "200": {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endJob
      summary: End a job
      description: The job's name cannot be reused while its run is retained.
      tags: [jobs]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /jobs/{job}/recording:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: jobRecording
      summary: Get the recording of a job
      description: Returns the job's model and tool calls in the portable form that a replay needs.
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}]
      responses:
        "200": {description: The recording., content: {application/json: {schema: {$ref: "#/components/schemas/Recording"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /jobs/{job}/comparison:
    parameters: [{$ref: "#/components/parameters/Job"}]
    get:
      operationId: jobComparison
      summary: Compare a replay job with its recording
      description: Compares the calls so far. The job need not have ended.
      tags: [jobs]
      parameters: [{$ref: "#/components/parameters/NamedOwner"}, {name: exclude, in: query, schema: {$ref: "#/components/schemas/ReplayExclusions"}}]
      responses:
        "200": {description: The comparison., content: {application/json: {schema: {$ref: "#/components/schemas/Comparison"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /jobs/{job}/mcp:
    parameters: [{$ref: "#/components/parameters/Job"}]
    post:
      operationId: jobMcp
      summary: Send an MCP message in a job
      description: Exposes the job's tools over the Model Context Protocol.
      tags: [jobs]
      parameters:
        - {$ref: "#/components/parameters/Idle"}
        - {$ref: "#/components/parameters/Process"}
        - {name: hold, in: query, description: The number of seconds to wait before a call is reported as pending. The `Signalbox-Hold` header has the same effect., schema: {type: string}}
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        "202": {description: The notification was accepted.}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: endJobMcpSession
      summary: End the MCP session of a job
      description: The job itself stays open.
      tags: [jobs]
      responses:
        "204": {$ref: "#/components/responses/Gone"}
        default: {$ref: "#/components/responses/Problem"}
  /.well-known/agent-card.json:
    get:
      operationId: agentCard
      summary: Get the gateway's agent card
      description: Returns the public A2A card, which lists no skills.
      tags: [a2a]
      security: []
      responses:
        "200": {description: The agent card., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a:
    post:
      operationId: a2a
      summary: Send an A2A request
      description: Serves all skills that the caller may use. The message's `metadata.skill` selects one.
      tags: [a2a]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    post:
      operationId: a2aSkill
      summary: Send an A2A request to one skill
      description: Serves the skill named in the path.
      tags: [a2a]
      requestBody: {required: true, content: {application/json: {schema: {type: object}}}}
      responses:
        "200": {description: The JSON-RPC response., content: {application/json: {schema: {type: object}}, text/event-stream: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}/.well-known/agent-card.json:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    get:
      operationId: skillCard
      summary: Get the agent card of a skill
      description: Returns the card for A2A 1.0 clients.
      tags: [a2a]
      responses:
        "200": {description: The agent card., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}
  /a2a/{skill}/0.3/.well-known/agent-card.json:
    parameters: [{$ref: "#/components/parameters/Skill"}]
    get:
      operationId: olderSkillCard
      summary: Get the A2A 0.3 agent card of a skill
      description: Returns the card for A2A 0.3 clients.
      tags: [a2a]
      responses:
        "200": {description: The agent card., content: {application/json: {schema: {type: object}}}}
        default: {$ref: "#/components/responses/Problem"}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key.}
  parameters:
    ToolSearch: {name: search, in: query, description: Whether to list only `find_tools` and `call_tool` instead of all tools., schema: {type: boolean}}
    Count: {name: count, in: query, description: "Adds `total` to the page.", schema: {type: boolean, default: false}}
    ModelName: {name: model, in: path, required: true, description: The name of a model or route. It may contain slashes., schema: {type: string}}
    CallTeam: {name: team, in: query, description: "The team that pays.", schema: {type: string}}
    CallPerson: {name: person, in: query, description: "A person, with or without `user:`.", schema: {type: string}}
    CallCaller: {name: caller, in: query, description: "A principal.", schema: {type: string}}
    CallKey: {name: key, in: query, description: "The same as `caller`, under the name that usage reports use.", schema: {type: string}}
    CallEndUser: {name: endUser, in: query, description: "The end user that `onBehalfOf` named.", schema: {type: string}}
    CallModel: {name: model, in: query, description: "`PROVIDER/MODEL`. Calls and threads are also found by the name that the caller sent.", schema: {type: string}}
    CallProvider: {name: provider, in: query, description: "The name of a provider.", schema: {type: string}}
    CallAgent: {name: agent, in: query, description: "The name of a hosted agent.", schema: {type: string}}
    CallNamespace: {name: namespace, in: query, description: "A namespace.", schema: {type: string}}
    CallThread: {name: thread, in: query, description: "The ID or name of a thread.", schema: {type: string}}
    CallMonth: {name: month, in: query, description: "A month in UTC, such as `2026-01`, instead of `from` and `to`.", schema: {type: string}}
    BudgetsMine: {name: mine, in: query, description: "Only what applies to the caller's own calls.", schema: {type: boolean}}
    BudgetsTeam: {name: team, in: query, description: "Only what applies to this team and its members.", schema: {type: string}}
    BudgetsPerson: {name: person, in: query, description: "Only what applies to this person. Add `team` if the person is in it through a group.", schema: {type: string}}
    ModelThread: {name: Signalbox-Thread, in: header, description: The name of the conversation that the call belongs to., schema: {type: string, maxLength: 200}}
    ModelTags: {name: Signalbox-Tags, in: header, description: "Up to ten tags for usage reports and budgets, such as `team=support,env=prod`.", schema: {type: string}}
    Job: {name: job, in: path, required: true, description: A job name chosen by the caller., schema: {type: string, minLength: 1, maxLength: 200}}
    Idle: {name: idle, in: query, description: "The idle timeout of a job that this request opens, in seconds or as a duration. The job ends after this time without requests. The `Signalbox-Idle` header has the same effect.", schema: {type: string, default: PT24H}}
    JobWait: {name: Signalbox-Wait, in: header, description: "How long to hold the request while a tool call in it is pending, in seconds or as a duration, up to 24 hours. With `0`, the model sees the pending result. The query parameter `wait` has the same effect.", schema: {type: string, default: PT90M}}
    Process: {name: Signalbox-Process, in: header, description: An identifier that the client process generates each time it starts., schema: {type: string}}
    Skill: {name: skill, in: path, required: true, description: "An agent's name, `crew.NAME` or `workflow.NAMESPACE.NAME`.", schema: {type: string}}
    IfMatch: {name: If-Match, in: header, description: "Makes the change only if the stored resource has one of these entity tags, or with `*` if it exists. Otherwise the response is 412.", schema: {type: string}}
    IfNoneMatch: {name: If-None-Match, in: header, description: "With `*`, only creates the resource. If it exists, the response is 412.", schema: {type: string}}
    IdempotencyKey: {name: Idempotency-Key, in: header, schema: {type: string, minLength: 1, maxLength: 256}}
    Limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
    Cursor: {name: cursor, in: query, description: The `nextCursor` value from the previous page., schema: {type: string}}
    ConfirmInUse: {name: confirm, in: query, description: "Deletes the resource even if it is in use. Otherwise such a deletion is refused with 409 and `usedBy`.", schema: {type: boolean}}
    AllowMissing: {name: allowMissing, in: query, description: "With the safe defaults, accepts a rule for tools or agents that do not exist yet.", schema: {type: boolean}}
    IfUnused: {name: ifUnused, in: query, description: "Applies if another resource uses this one. `true` refuses the deletion with 409 and `usedBy`. `false` deletes it and returns 200 with `usedBy`. Without this parameter, it is deleted and the header `Signalbox-Used-By` of the 204 response names the users.", schema: {type: boolean}}
    Namespace: {name: namespace, in: path, required: true, schema: {type: string}}
    Name: {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    Session: {name: session, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    NamedOwner: {name: owner, in: query, description: "Selects the session or job of this principal instead of the caller's.", schema: {type: string}}
    OnBehalfOf: {name: onBehalfOf, in: query, description: Selects the sessions or memories of this end user., schema: {$ref: "#/components/schemas/EndUser"}}
    ChangeAfter: {name: after, in: query, description: "The cursor of an earlier response. The request then waits up to 20 seconds for a change.", schema: {type: string}}
    RunId: {name: id, in: path, required: true, schema: {$ref: "#/components/schemas/Name"}}
    TrialNumber: {name: trial, in: path, required: true, schema: {type: integer, minimum: 1}}
  headers:
    ETag: {description: "Names this version of the resource, for `If-Match`.", schema: {type: string}}
  requestBodies:
    Reason: {content: {application/json: {schema: {$ref: "#/components/schemas/Reason"}}}}
  responses:
    Scim: {description: "A resource, a list or an error as RFC 7643 and RFC 7644 define them.", content: {application/scim+json: {schema: {type: object}}}}
    AnthropicError: {description: An error in Anthropic's format., content: {application/json: {schema: {type: object, required: [error], properties: {type: {type: string}, error: {type: object}}}}}}
    GeminiError: {description: An error in Google's format., content: {application/json: {schema: {type: object, required: [error], properties: {error: {type: object}}}}}}
    ModelError:
      description: An error in OpenAI's format.
      content:
        application/json:
          schema:
            type: object
            required: [error]
            properties:
              error:
                type: object
                properties: {message: {type: string}, type: {type: string}, param: {type: [string, "null"]}, code: {type: string}, signalbox_code: {$ref: "#/components/schemas/ErrorCode"}, rule: {type: string}, run: {type: string}}
    Up: {description: The check passed., content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    Down: {description: The check failed., content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}}
    Steered: {description: The run., content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}}
    Workflows: {description: A page of workflow versions., content: {application/json: {schema: {$ref: "#/components/schemas/WorkflowPage"}}}}
    DeletedInUse: {description: "The resource is deleted, but other resources still name it.", content: {application/json: {schema: {$ref: "#/components/schemas/DeletedInUse"}}}}
    Gone: {description: The request succeeded. The response has no body.}
    Pending: {description: The operation is still in progress., content: {application/json: {schema: {$ref: "#/components/schemas/Pending"}}}}
    Problem:
      description: >-
        An error: 400 malformed request, 401 missing or invalid credential, 403 not permitted, 404 not found or not visible, 405
        wrong method, 409 conflict with the current state, 412 failed precondition, 413 too large, 415 wrong media type, 422
        well-formed but invalid, 429 limit reached, 500 internal error, 503 not ready.
      headers:
        Retry-After: {description: The number of seconds to wait before retrying. Sent with 429 and 503., schema: {type: integer}}
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
    McpProblem:
      description: >-
        Protocol errors, including a missing session, are JSON-RPC errors. Errors that occur earlier, such as an invalid
        credential, are problem documents.
      content:
        application/json: {schema: {type: object, properties: {jsonrpc: {type: string}, id: {type: [string, number, "null"]}, error: {type: object}}}}
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
    PageOrProblem:
      description: An HTML error page. A problem document is returned if the request is not a form or the gateway is unavailable.
      content:
        text/html: {schema: {type: string}}
        application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}
  schemas:
    ETags: {type: object, description: "The entity tag of each stored item, by its name, ID or version.", additionalProperties: {type: string}}
    # Add schemas at the end. The Python SDK names nested types in order, so an earlier one would rename released types.
    ModelRequest:
      type: object
      description: A request in the format of the endpoint's API.
      required: [model]
      additionalProperties: true
      properties:
        model: {type: string, description: "`PROVIDER/MODEL`, the name of a route, or `agent:NAME`. A name without a provider is resolved by its prefix and by the endpoint."}
        onBehalfOf: {type: string, maxLength: 128, description: "The end user for whom the call is made, like the header `Signalbox-On-Behalf-Of`. It is not sent to the provider."}
    SecretInput:
      type: object
      required: [value]
      properties:
        value:
          description: A string of 4 characters to 64 KiB, or an object of such strings. Line breaks at the end of a string are removed.
          oneOf: [{type: string}, {type: object}]
        origins:
          description: The only origins to which the secret may be sent. Without this field, the stored origins stay. An empty list removes them.
          type: array
          maxItems: 32
          items: {type: string, example: "https://api.example.com"}
    Secret:
      type: object
      required: [name, source]
      properties:
        name: {type: string}
        source: {type: string, enum: [api, file], description: "`file` stands for the gateway's settings and environment."}
        shadowed: {type: boolean, description: "True if it is stored but unused, because the gateway's settings define the same name."}
        origins: {type: array, items: {type: string}, description: The only origins to which the secret may be sent.}
        version: {type: string}
        createdAt: {type: string, format: date-time}
    SecretPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Secret"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    Provider:
      type: object
      required: [kind]
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        kind: {type: string, description: "One of `GET /v1/provider-kinds`. Use `openai` for any server with OpenAI's API, and `azure` also for Claude in Microsoft Foundry."}
        baseUrl: {type: string, description: "The address of the API, without a login or a query. The default is that of the kind, or follows from the region or location. `azure` has none."}
        apiKeySecret: {type: string, description: "The secret that holds the key, as `NAME` or `NAME.FIELD`. No key is inherited from the gateway's settings or environment."}
        authentication: {$ref: "#/components/schemas/SharedAuthentication"}
        tls: {$ref: "#/components/schemas/SecretReference"}
        region: {type: string, description: "The AWS region of the kind `bedrock`. The default is `us-east-1`."}
        accessKey:
          type: object
          description: "The secrets that hold an AWS access key, for the kind `bedrock`."
          required: [idSecret, keySecret]
          properties: {idSecret: {type: string}, keySecret: {type: string}, sessionTokenSecret: {type: string}}
        project: {type: string, description: "The Google Cloud project, which the kind `vertex` requires."}
        location: {type: string, description: "The location of the kind `vertex`. The default is `global`."}
        serviceAccountSecret: {type: string, description: "The secret that holds the JSON key file of a service account, for the kind `vertex`."}
        apiVersion: {type: string, description: "The API version of the kind `azure`, which is `v1` or a date."}
        entra:
          type: object
          description: "An application in Microsoft Entra ID, for the kind `azure`. `clientSecret` is the name of a secret. A sovereign cloud also needs `authority` and `scope`. The secret's origins, if it has any, must include the authority and `baseUrl`."
          properties: {tenant: {type: string}, clientId: {type: string}, clientSecret: {type: string}, authority: {type: string}, scope: {type: string}}
        identity: {type: string, enum: [cloud, caller], description: "With `cloud`, the provider uses the gateway's cloud identity if the operator allows it, and `entra` may choose a `tenant` and a `clientId`. With `caller`, it uses each caller's own key or subscription. See docs/guides/cloud-identities.md."}
        models: {type: object, description: "The model behind each of up to 1,000 ARNs or deployments, for its price and its abilities.", additionalProperties: {type: string}}
        modelInfo: {type: object, description: "The fields that `GET /v1/model/info` shows for each model, such as `mode` and `supports_vision`. They do not affect calls.", additionalProperties: {type: object, additionalProperties: true}}
        apis: {type: array, description: The APIs that the server speaks. The default is those of the kind., items: {type: string, enum: [chat, responses, anthropic, gemini, bedrock, ollama]}}
        prices: {type: object, description: "Dollars per million tokens, by model or by `*` for all. Other models have the kind's list prices. A model with its own price, which may be 0, is offered even if the provider does not list it. The keys are those of docs/reference/prices.md#your-own-prices in camel case.", additionalProperties: {$ref: "#/components/schemas/ProviderPrice"}}
        digest: {type: string}
        source: {type: string, enum: [api, file], description: "`file` stands for the gateway's settings and environment."}
        shadowed: {type: boolean, description: "True if it is stored but unused, because the gateway's settings define the same name."}
        version: {type: string}
        createdAt: {type: string, format: date-time}
    ProviderPrice:
      type: object
      description: Dollars per million tokens. A rate that is absent equals the next more general one.
      required: [input, output]
      properties:
        input: {type: number, minimum: 0}
        output: {type: number, minimum: 0}
        cachedInput: {type: number, minimum: 0}
        cacheWrite: {type: number, minimum: 0}
        cacheWrite1h: {type: number, minimum: 0}
        reasoning: {type: number, minimum: 0}
        maxInputTokens: {type: integer, minimum: 1}
        maxOutputTokens: {type: integer, minimum: 1}
        tiers:
          type: array
          description: The rates for all tokens of a call that has more than `above` input tokens.
          items:
            type: object
            required: [above, input, output]
            properties: {above: {type: integer, minimum: 1}, input: {type: number}, output: {type: number}, cachedInput: {type: number}, cacheWrite: {type: number}, cacheWrite1h: {type: number}, reasoning: {type: number}}
        multipliers: {type: object, description: "The factors for the options `fast`, `priority`, `ultrafast`, `flex` and `regional`.", additionalProperties: {type: number, minimum: 0, maximum: 100}}
        units: {type: object, description: "The dollars for one `image`, `second`, `character` or `search`, or for a variant such as `image/hd/1024x1792`.", additionalProperties: {type: number, minimum: 0, maximum: 100}}
        rates: {type: object, description: "The rates of other quantities, by name: dollars per million for tokens such as `input/audio`, and dollars for one of anything else, such as `web-search`.", additionalProperties: {type: number, minimum: 0}}
    PriceList:
      type: object
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        prices: {type: object, description: The prices by the provider's name for a model., maxProperties: 5000, additionalProperties: {$ref: "#/components/schemas/ProviderPrice"}}
        digest: {type: string}
        version: {type: string}
        createdAt: {type: string, format: date-time}
    PriceListPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/PriceList"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    ProviderPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Provider"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    ProviderKindList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [kind, requiresKey]
            properties:
              kind: {type: string}
              defaultBaseUrl: {type: string, description: Absent if a provider of this kind needs `baseUrl`.}
              requiresKey: {type: boolean, description: Whether the default address needs a key.}
    ProviderTestRequest:
      type: object
      properties:
        model: {type: string, description: The provider's name for the model to call.}
    ProviderTestResult:
      type: object
      required: [ok, message, models, latencyMs]
      properties:
        ok: {type: boolean}
        message: {type: string, description: "What happened, and the remedy for a failure."}
        models: {type: array, items: {type: string}}
        latencyMs: {type: integer}
    ModelRoute:
      type: object
      required: [models]
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        description: {type: string}
        models:
          type: array
          description: "The models. A model whose budget is exhausted is skipped."
          minItems: 1
          maxItems: 64
          items:
            type: object
            required: [model]
            properties:
              model: {type: string, description: "`PROVIDER/MODEL`. If the route's name is a pattern, the matched text replaces a `*` in `MODEL`."}
              order: {type: integer, minimum: 0, description: "Models with a lower order are tried first. The default is the position in the list, or 0 if `weight` is set."}
              weight: {type: integer, minimum: 1, description: The share of threads among models with the same order.}
              when:
                type: object
                description: "Conditions that must all hold. Tokens are estimated at four bytes each, and `callers` has principal patterns."
                properties: {minInputTokens: {type: integer}, maxInputTokens: {type: integer}, tools: {type: boolean}, images: {type: boolean}, callers: {type: array, items: {type: string}}}
              maxOutputTokens: {type: integer, minimum: 1, description: "The output limit for this model."}
              maxInFlight: {type: integer, minimum: 1, description: The maximum number of concurrent calls per node.}
              parameters: {type: object, additionalProperties: true, description: "Up to 32 options for requests that do not set them, under their names in the Chat Completions API. Other fields reach the provider as they are."}
              headers: {type: object, additionalProperties: {type: string}, description: "Up to 32 further headers for the provider."}
              secretHeaders: {type: object, additionalProperties: {type: string}, description: "Up to 32 further headers, each with the name of a secret as its value."}
        retries: {type: integer, minimum: 0, maximum: 5, description: "Extra rounds over the models that failed with 408, 429 or 5xx. The default is 1."}
        content: {enum: [keep, metadata], description: "With `metadata`, calls are stored without their prompts and responses. The default is `keep`."}
        onOutage: {enum: [wait, continue], description: "Whether calls go on while the database is unavailable. The default is the tenant's choice."}
        timeout: {type: string, format: duration, description: "The deadline of each attempt without a stream, by default the provider's. A late attempt fails with 504, and the next model is asked."}
        firstToken: {type: string, format: duration, description: "The longest wait for the first token. The default is `timeout`. See docs/reference/routes.md#failures."}
        betweenTokens: {type: string, format: duration, description: "The longest wait between two tokens, with the same default. A whole call is limited to 90 minutes."}
        circuit: {type: object, properties: {failures: {type: integer, minimum: 0}, resetAfter: {type: string, format: duration}}, description: "After `failures` (default 5), each node skips a model for `resetAfter` (default PT30S) and for its `Retry-After`, and then sends one trial call."}
        cache: {type: string, format: duration, description: "How long, up to one day, a node repeats its reply to an identical request of the same caller and end user, at no cost. `Cache-Control: no-cache` asks for a new reply, and `no-store` also keeps it out of the cache."}
        live: {type: boolean, description: Whether to stream tokens while a fallback to another model is still possible. The default is true.}
        alias: {type: string, description: "The name that clients see and may use, for a text that cannot be a route's name, such as one with spaces. Permissions and budgets use the route's name."}
        cacheMarkers: {type: boolean, description: Whether a conversation without cache markers gets them when it is translated for Claude. The default is true.}
        version: {type: string}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
    ModelRoutePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/ModelRoute"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    Me:
      type: object
      required: [principal, name, tenant, roles, permissions, localAdmin, operator, administrator, auditor, separation, teams]
      properties:
        principal: {type: string, examples: ["user:carol"]}
        name: {type: string, description: The principal without its type prefix., examples: [carol]}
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
        localAdmin: {type: boolean, description: "Whether the caller is the single user of local mode, who may approve their own requests."}
        operator: {type: boolean, description: Whether the caller operates the gateway for all tenants.}
        administrator: {type: boolean, description: "Whether the caller has `admin:role:write`, and therefore controls the work of all teams."}
        auditor: {type: boolean, description: "Whether the caller has `admin:audit:read`, and therefore reads the content of all teams."}
        separation: {enum: ["off", teams], description: Whether the tenant separates teams.}
        team: {type: string, description: "The team that pays for the caller's requests. The header `Signalbox-Team` chooses another of its teams."}
        teams: {type: array, items: {type: object, required: [name, lead], properties: {name: {type: string}, lead: {type: boolean}}}}
        memberDefault: {type: boolean, description: "Whether the default role `member` applies, which allows everything except administration."}
        notice: {type: string, description: "Explains the default role, undefined roles or the absence of any permission."}
        frozenCopy: {type: boolean, description: Present while the gateway is frozen because its database is a copy.}
        restoredWrites: {type: integer, description: "For an administrator, the number of the tenant's writes that wait for a person since a restore. It is absent if there are none."}
        groupsNotice: {type: string, description: "Explains that the identity provider left the caller's groups out of the token."}
    WaysToSignIn:
      type: object
      required: [key, oidc]
      properties:
        key: {type: boolean, description: Whether users can sign in with an API key through `POST /v1/session`.}
        oidc:
          type: array
          description: The OpenID Connect issuers that users can sign in with.
          items: {type: object, required: [name, label, start], properties: {name: {type: string}, label: {type: string}, start: {type: string, description: The URL that starts the sign-in.}}}
    UsageTotals:
      type: object
      description: The totals of one group. It has one field for each dimension in `by`, which is null for calls without a value.
      required: [calls, inputTokens, cachedInputTokens, outputTokens, costMicros, cacheWriteTokens, reasoningTokens, unpricedCalls, failedCalls]
      additionalProperties: true
      properties:
        team: {type: [string, "null"], description: "The team that pays, which is `TEAM` for the principals `service:TEAM` and `service:TEAM/NAME`."}
        key: {type: string, description: The principal that made the calls.}
        person: {type: [string, "null"], description: "The principal, if it is a person."}
        endUser: {type: [string, "null"]}
        month: {type: string, examples: ["2026-01"]}
        model: {type: string}
        day: {type: string, format: date}
        hour: {type: string, format: date-time, description: The start of the hour.}
        provider: {type: [string, "null"]}
        thread: {type: [string, "null"]}
        agent: {type: [string, "null"]}
        namespace: {type: string}
        calls: {type: integer, description: The calls that were answered or that consumed tokens.}
        inputTokens: {type: integer, description: "All input tokens, including those read from or written to the prompt cache."}
        cachedInputTokens: {type: integer}
        outputTokens: {type: integer, description: "All output tokens, including reasoning."}
        costMicros: {type: integer, description: The cost in millionths of a US dollar.}
        cacheWriteTokens: {type: integer}
        reasoningTokens: {type: integer}
        unpricedCalls: {type: integer, description: "The part of `calls` that is missing from the cost, because the model had no price or a lost call has no estimate."}
        failedCalls: {type: integer, description: The calls that failed without consuming a token. They are not part of `calls`.}
        estimatedCalls: {type: integer, description: The part of `calls` whose cost rests on an assumed price or on assumed tokens.}
    ModelCall:
      type: object
      required: [id, startedAt, caller, namespace, requestedModel, model, status, latencyMs, inputTokens, cachedInputTokens, cacheWriteTokens, outputTokens, reasoningTokens, priced, tags]
      properties:
        id: {type: string}
        startedAt: {type: string, format: date-time}
        caller: {type: string}
        team: {type: string, description: The team that pays.}
        endUser: {type: string}
        preview: {type: string, description: "One line of the prompt, with credentials masked. Only lists have it, and only for content that the caller reads without an audit."}
        namespace: {type: string}
        run: {type: string}
        thread: {type: string}
        agent: {type: string}
        api: {enum: [chat, responses, anthropic, gemini, embeddings, completions, moderations, rerank, images, image_edits, speech, transcriptions, translations], description: The API that the client spoke.}
        passthrough: {type: boolean, description: Whether the provider spoke the same API.}
        requestedModel: {type: string, description: The model or route as the caller named it.}
        model: {type: string}
        status: {type: integer, description: An HTTP status. 499 means that the client disconnected or the call was cancelled. 598 means that the call was lost with its node.}
        errorCode: {type: string}
        latencyMs: {type: integer}
        firstTokenMs: {type: integer}
        inputTokens: {type: integer}
        cachedInputTokens: {type: integer}
        cacheWriteTokens: {type: integer}
        outputTokens: {type: integer}
        reasoningTokens: {type: integer}
        costMicros: {type: integer, description: The cost in millionths of a US dollar. Absent if the model has no price or the call was lost.}
        priced: {type: boolean}
        estimated: {type: boolean, description: True if the cost rests on an assumed price or on assumed tokens.}
        budgetedMicros: {type: integer, description: "The estimate that budgets counted for a lost call, with its earlier attempts. Only lists have it, and only for a call without a run."}
        quantities:
          type: array
          description: Everything that the call consumed. Absent if it has only text tokens that the provider reported and that have the requested model's rates.
          items:
            type: object
            required: [name, count]
            properties:
              name: {type: string, description: "The name of its rate in a price, such as `input/audio` or `web-search`. `reported-cost` is the provider's own figure in dollars."}
              count: {type: number}
              model: {type: string, description: "The model that consumed it, if that is not the called one."}
              assumed: {type: boolean, description: True if the count is an estimate.}
              unpriced: {type: boolean, description: True if no price has a rate for it.}
        options: {type: array, items: {type: string}, description: "The options that changed the price, such as `fast` or `priority`."}
        tags: {type: object, description: A list leaves out the tags of calls whose content it hides., additionalProperties: {type: string}}
    Thread:
      type: object
      description: A thread, with the totals of its entries in the call log.
      required: [id, caller, createdAt, calls, inputTokens, cachedInputTokens, outputTokens, costMicros]
      properties:
        id: {type: string}
        name: {type: string}
        caller: {type: string}
        team: {type: string, description: The team that pays.}
        endUser: {type: string}
        preview: {type: string, description: "One line of the prompt, with credentials masked. Only lists have it, and only for content that the caller reads without an audit."}
        createdAt: {type: string, format: date-time}
        lastCallAt: {type: string, format: date-time}
        calls: {type: integer}
        inputTokens: {type: integer}
        cachedInputTokens: {type: integer}
        outputTokens: {type: integer}
        costMicros: {type: integer}
    AgentAction:
      type: object
      required: [at, kind, name, decision, outcome]
      properties:
        at: {type: string, format: date-time}
        kind: {enum: [tool, localTool, message, memoryWrite, childRun, event]}
        name: {type: string, description: "The tool, agent, workflow or event type."}
        id: {type: string, description: The ID by which the client knows a local call.}
        agent: {type: string, description: The agent that asked for the call.}
        arguments: {description: Absent if content is not kept. A search has the beginning of their JSON text.}
        decision: {enum: [allowed, denied, waitingForApproval, approved, rejected, expired, withdrawn, unrecorded], description: "A confirmation by the end user is shown like an approval until it is given. `unrecorded` means that an earlier version made the call, or that its journal cannot be read."}
        outcome: {enum: [pending, inProgress, succeeded, failed, unknown, notExecuted, noResult, reported, reportedError], description: "The last three are for calls that the client executes, of which the gateway knows only what the client reports."}
        rule: {type: string}
        reason: {type: string, description: Why the call was denied or failed.}
        approval: {type: string, description: "The ID of its approval, if one was requested."}
        decidedBy: {type: array, items: {type: string}}
        editedArguments: {description: The arguments that an approver put in place of the requested ones.}
        facts: {type: object, additionalProperties: true, description: "The values of facts that its rules read last, by policy and path."}
        child: {type: string, description: The ID of the child run.}
        call: {type: string, description: "In a search, the model call of the thread that asked for it."}
        run: {type: string, description: "In a search, the run of that model call."}
    LocalCall:
      allOf:
        - {$ref: "#/components/schemas/AgentAction"}
        - type: object
          required: [local, reportedBy]
          properties:
            local: {const: true}
            reportedBy: {const: client}
            index: {type: integer, description: Its position among the tool calls of the response.}
            notes: {type: array, items: {type: string}, description: "What shadow rules would have decided, and taint findings that were only recorded."}
            steered:
              type: array
              description: The taint findings for which it was held.
              items: {type: object, required: [argument, sources, why], properties: {argument: {type: string}, sources: {type: array, items: {type: string}}, why: {type: string}, passage: {type: string}}}
            result:
              type: object
              description: What the client reported in a later request. The gateway has not verified it.
              required: [call, at, isError]
              properties:
                call: {type: string, description: The model call whose request has the result.}
                at: {type: string, format: date-time}
                isError: {type: boolean}
                content: {description: Absent if content is not kept.}
                shortened: {type: boolean, description: "Whether `content` is only the first 16,000 characters."}
    IncidentPage:
      type: object
      required: [passage, from, to, progress, searched, items, notSearched]
      properties:
        passage: {type: string, description: The text that was searched for.}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        progress: {type: object, required: [done, total], description: The model calls and runs of the period that all pages so far have covered., properties: {done: {type: integer}, total: {type: integer}}}
        searched: {type: object, required: [threads, runs], description: What this page has searched., properties: {threads: {type: integer}, runs: {type: integer}}}
        items: {type: array, items: {$ref: "#/components/schemas/IncidentReader"}}
        notSearched:
          type: array
          description: "What this page could not search in full, so that a reader may be missing."
          items:
            type: object
            required: [kind, reason]
            properties:
              kind: {enum: [thread, run, session]}
              id: {type: string, description: Absent for `notPermitted`. A session is `AGENT|SESSION`.}
              reason: {enum: [contentNotKept, erased, archived, unreadable, tooLarge, tooManySources, notPermitted]}
        nextCursor: {type: string, description: Absent when the search is complete.}
    IncidentReader:
      type: object
      required: [kind, id, firstRead, actions, moreActions]
      properties:
        kind: {enum: [thread, run]}
        id: {type: string}
        name: {type: string, description: The thread's name.}
        caller: {type: string, description: The thread's caller.}
        owner: {$ref: "#/components/schemas/ContentOwner"}
        modelCalls: {type: integer, description: The thread's model calls from the first read on.}
        namespace: {type: string}
        workflow: {type: string}
        status: {$ref: "#/components/schemas/RunStatus"}
        firstRead:
          type: object
          required: [at, where]
          properties:
            at: {type: string, format: date-time}
            where: {enum: [toolResult, toolCall, message, system, tools, input, event, response, childOutput, step, parent, child, memory, session], description: The last four are reads at second hand.}
            excerpt: {type: string, description: The passage with some text around it.}
            seq: {type: integer, description: The number of the event in the run's history.}
            call: {type: string, description: The ID of the model call.}
            via: {type: string, description: "At second hand, the run that had read it before."}
        actions: {type: array, items: {$ref: "#/components/schemas/AgentAction"}, description: "What it did from then on, oldest first."}
        moreActions: {type: boolean, description: "Whether it may have done more than is listed. At most 200 actions are listed."}
    TranscriptCall:
      allOf:
        - {$ref: "#/components/schemas/ModelCall"}
        - type: object
          required: [content]
          properties:
            content: {enum: [kept, metadata, erased], description: What is stored of this call.}
            continues: {type: string, description: The ID of the call whose messages this one continues.}
            sharedMessages: {type: integer, description: The number of leading messages that it shares with that call.}
            addedMessages: {type: integer}
            tools: {type: array, items: {}, description: "The tools, in the first call and whenever they change."}
            system: {type: array, items: {}, description: "The parts of the system prompt, in the first call and whenever they change."}
            messages: {type: array, items: {}, description: "The added messages, in the client's API."}
            input: {description: "The input of a call for embeddings, or the whole request of another call without messages."}
            response: {type: object, description: "The response body, in the client's API."}
            localCalls: {type: array, items: {$ref: "#/components/schemas/LocalCall"}, description: The tool calls of the response that the client executes itself.}
            cacheMiss:
              type: object
              required: [cause, tokens, comparedWith]
              properties:
                cause: {enum: [model, tools, system, message, expired, uncached]}
                message: {type: integer, description: "The number of the first changed message, counted from 1 after the system prompt."}
                tokens: {type: integer, description: The tokens that an earlier call had sent and that were not read from the cache.}
                costMicros: {type: integer, description: What the call cost beyond a cache hit. Absent if the model has no price.}
                comparedWith: {type: string, description: The ID of that earlier call.}
    Summary:
      type: object
      required: [at, approvals, unknownOutcomes, faulted, running, waiting, suspended, spentToday, modelsToday]
      properties:
        at: {type: string, format: date-time}
        approvals: {type: integer, description: "The number of approvals that the caller can decide now, capped at 500."}
        unknownOutcomes: {type: integer, description: The number of runs with an unknown outcome that must be resolved.}
        faulted: {type: integer, description: The number of runs that failed in the last 24 hours.}
        failedChats: {type: integer, description: The number of messages to agents that failed in the last 24 hours.}
        running: {type: integer}
        waiting: {type: integer, description: "The number of waiting runs, capped at 200,000."}
        suspended: {type: integer}
        modelsToday:
          type: array
          description: >-
            Spending per model since midnight UTC, highest first. It counts every model call, including those of agents, in the
            namespaces in which the caller has the `usage:read` permission.
          items:
            type: object
            required: [model, calls, tokens, money]
            properties:
              model: {type: string}
              calls: {type: integer}
              tokens: {type: integer}
              money: {type: number, description: An amount in US dollars.}
        spentToday:
          type: array
          description: Spending per agent since midnight UTC, highest first. Empty without the `agent:read` permission.
          items:
            type: object
            required: [agent, calls, tokens, money]
            properties:
              agent: {type: string}
              calls: {type: integer, description: "The number of model calls that the agent attempted. Unlike `calls` in the usage report, it includes those that were refused."}
              tokens: {type: integer}
              money: {type: number, description: An amount in US dollars.}
              budget:
                type: object
                description: The most specific budget that covers the agent. Requires the `admin:budget:read` permission.
                required: [name, limits, used]
                properties:
                  name: {type: string}
                  period: {type: string}
                  limits: {type: object, description: The limits that the budget sets., properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}}
                  used: {$ref: "#/components/schemas/Amounts"}
    Change:
      type: object
      required: [kind, id, status]
      properties: {kind: {enum: [run, approval, agent]}, id: {type: string}, status: {type: string, description: "The status of the run or approval. For an agent, it is `busy` or `idle`."}}
    Changes:
      type: object
      required: [items, position]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Change"}}, position: {type: string}}
    Diagnosis:
      type: object
      required: [state, causes, chain, differs, alike, next]
      properties:
        problems: {type: array, items: {type: string}, description: The IDs of the problems that affected the run.}
        retryFrom: {type: string, format: json-pointer, description: "The `task` with which to retry the run, if a retry from the failed task would not reach the cause."}
        state: {enum: [failed, waiting, stuck, degraded, well], description: "`stuck` means that the run needs intervention. `degraded` means that the run did not fail, but a call failed, fell back or was part of a slowdown, or an agent gave up, or a crew was stopped before it had finished."}
        causes:
          type: array
          description: The possible causes, most likely first.
          items:
            type: object
            required: [task, seq, kind, why]
            properties:
              task: {type: string, format: json-pointer, description: The task's JSON pointer. Empty if the cause concerns the whole run.}
              seq: {type: integer, description: The sequence number of the event in the history.}
              kind: {enum: [toolError, timeout, result, policy, budget, limit, modelRefusal, expression, lostNode, lostDatabase, approvalExpired, approvalRejected, toolChanged, missingSecret, connection, input, childRun, unknownOutcome, rateLimit, frozen, egress, guardrail, raised, cancelled, suspended, approval, event, timer, fallback, latency, cost, other]}
              why: {type: string}
        chain:
          type: array
          description: The events from the root cause to the current state.
          items: {type: object, required: [seq, task, why], properties: {seq: {type: integer}, task: {type: string}, why: {type: string}}}
        differs:
          type: array
          description: The differences from the last successful run of the same workflow.
          items: {type: object, required: [what, then, now], properties: {what: {type: string}, then: {type: string}, now: {type: string}}}
        alike:
          type: object
          description: Other runs of the workflow that failed in the same way. The count is capped at 1,000.
          required: [count, runs]
          properties: {count: {type: integer}, runs: {type: array, items: {type: string}}}
        next: {type: string}
    Checked:
      type: object
      required: [faults]
      properties:
        warnings:
          type: array
          description: The tool calls whose arguments break the tool's schema. They do not prevent a deployment.
          items: {type: object, required: [pointer, message], properties: {pointer: {type: string, format: json-pointer}, message: {type: string}}}
        faults:
          type: array
          items: {type: object, required: [pointer, message], properties: {pointer: {type: string, format: json-pointer}, message: {type: string}}}
    SearchQuery:
      type: object
      description: The query parameters of `GET /v1/runs`.
      propertyNames: {enum: [status, namespace, workflow, label, q, from, to, waitingFor, hidden, trials]}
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
        task: {type: string, description: The JSON pointer or name of the task to mock. Its stand-ins answer in order and the last one repeats.}
        result: {description: The result that the task's call returns.}
        status: {type: integer, minimum: 400, maximum: 599, description: Makes the call fail with this status instead.}
        decision: {enum: [approve, reject, nobody], description: The decision of the task's approvers. `nobody` lets the request expire.}
        reason: {type: string, description: The approvers' comment.}
        data: {type: object, additionalProperties: true, description: The fields that the approvers change.}
        events: {type: array, maxItems: 100, items: {type: object, additionalProperties: true}, description: The CloudEvents that arrive while the task listens. Only `type` is required.}
    Rehearsed:
      type: object
      required: [status, asked, history, cut]
      properties:
        status: {$ref: "#/components/schemas/RunStatus"}
        output: {}
        error: {$ref: "#/components/schemas/WorkflowError"}
        asked:
          type: array
          description: The first of each task's requests for a result, a decision or events.
          items: {$ref: "#/components/schemas/RehearsedRequest"}
        requests: {type: array, description: All requests in order., items: {$ref: "#/components/schemas/RehearsedRequest"}}
        warnings: {type: array, description: The stand-ins that matched nothing or were refused., items: {type: string}}
        history: {type: array, items: {$ref: "#/components/schemas/HistoryEvent"}}
        cut: {type: boolean, description: Whether the test was stopped because it exceeded a limit.}
    Tried:
      type: object
      description: Contains either `value` or `error`.
      properties:
        value: {}
        error: {type: string}
    Permission:
      description: A permission such as `run:start` or `tool:jira.*:call`, for all namespaces or for those that match a pattern.
      oneOf:
        - {type: string}
        - {type: object, required: [permission], properties: {namespace: {type: string, default: "*"}, permission: {type: string}}}
    ResourceKindDescription:
      type: object
      required: [kind, path, plural, management]
      properties:
        kind: {type: string}
        path: {type: string, description: The path of the collection.}
        plural: {type: string, description: The name of the kind's folder in an export.}
        management:
          enum: [full, protected, single, none]
          description: "A `protected` kind holds data that no file restores, a `single` kind exists once with the name `default`, and `none` is not configuration."
        note: {type: string, description: "The part that files do not hold, and the reason."}
        hidden: {type: boolean, description: "Teams are separated and the caller may not read this kind, so `export`, `diff` and `--prune` leave it out."}
    ResourceDocument:
      type: object
      required: [kind, name, spec]
      properties:
        kind: {type: string}
        name: {type: string, description: "For a workflow, `NAMESPACE/NAME`, or `NAMESPACE/NAME@VERSION` for an earlier version."}
        spec: {type: object, description: The body of the kind's own PUT or POST request.}
    ResourceRequest:
      type: object
      required: [method, path]
      properties: {method: {type: string}, path: {type: string}}
    ResourceChange:
      type: object
      required: [kind, name, action]
      properties:
        kind: {type: string}
        name: {type: string}
        action: {enum: [create, update, unchanged, delete]}
        before: {type: object, description: The stored spec.}
        after: {type: object, description: The spec with its defaults.}
        requests: {type: array, description: The requests that make the change. The body of a write is the spec as it was sent., items: {$ref: "#/components/schemas/ResourceRequest"}}
        warnings: {type: array, items: {type: object, properties: {pointer: {type: string}, message: {type: string}}}}
        problem: {$ref: "#/components/schemas/Problem"}
    SecretSource:
      type: object
      description: The spec of a secret in a resource file. `signalbox resources apply` reads the value only if the gateway lacks the secret.
      additionalProperties: false
      minProperties: 1
      maxProperties: 1
      properties:
        fromEnv: {type: string, description: The environment variable that holds the value.}
        fromFile: {type: string, description: "The file that holds the value, relative to the resource file."}
    Retention:
      type: object
      required: [configured, backlog]
      properties:
        modelCalls: {type: string, description: "The tenant's choice, which is a duration or `forever`. It is absent until an administrator has chosen."}
        configured: {type: object, additionalProperties: {type: string}, description: "The times in the gateway's settings, by the status of a call. The shorter time applies."}
        backlog:
          type: object
          required: [count, more, overdueSeconds]
          properties:
            count: {type: integer, description: The expired calls that no legal hold covers.}
            more: {type: boolean, description: "Whether counting stopped early, which it does from 100,000 calls."}
            overdueSeconds: {type: integer, description: The time since the oldest of them expired.}
    AccessSettings:
      type: object
      additionalProperties: false
      properties:
        keys:
          type: array
          readOnly: true
          description: After a dry run, the keys that would lose access.
          items: {type: object, required: [id, principal, reason], properties: {id: {type: string}, principal: {type: string}, name: {type: string}, reason: {type: string}}}
        definitions:
          type: array
          readOnly: true
          description: After a dry run of the safe defaults, the definitions that would be refused or paused.
          items: {type: object, required: [kind, name, reason], properties: {kind: {type: string}, name: {type: string}, reason: {type: string}}}
        defaults: {enum: ["0.7", "0.6"], description: "`0.7` turns on the safe defaults, which also separate teams and end the member default. `0.6` undoes that. A response has the field only while they are on."}
        notice: {type: string, readOnly: true, description: "After a dry run, what the list can miss."}
        separation: {enum: ["off", teams], description: "With `teams`, the owner of a thing limits who sees and changes it. It is `off` until it is changed."}
        memberDefault: {type: boolean, description: Whether keys without an exclusive role have the built-in role `member`. It is true until it is changed.}
        leadsDecideRepeats: {type: boolean, description: "Whether the paying team's leads may also decide a repeated identity or a changed call of a tool without approvers. A response has the field only while it is true."}
    Role:
      type: object
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        description: {type: string}
        permissions: {type: array, items: {$ref: "#/components/schemas/Permission"}}
        bindings: {type: array, description: Permissions grouped by namespace., items: {type: object, properties: {namespace: {type: string}, permissions: {type: array, items: {type: string}}}}}
        grants: {type: array, description: The stored form of `permissions` and `bindings` combined., items: {$ref: "#/components/schemas/Permission"}}
        members: {type: array, description: Principals that have this role regardless of the roles in their credential., items: {type: string}}
        implied: {type: array, readOnly: true, description: Additional permissions that holders of this role have as members., items: {$ref: "#/components/schemas/Permission"}}
        memberDefault: {type: boolean, readOnly: true, description: Whether a key with only this role has the default role `member`.}
        notice: {type: string, readOnly: true, description: Explains the effect of the implied permissions on a role that is limited to a namespace or to specific tools.}
        version: {type: string}
    Policy:
      type: object
      required: [rules]
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        description: {type: string}
        mode: {enum: [enforce, shadow], description: "The default is `enforce`."}
        team: {type: string, description: "The team that owns the policy, which must be named `team-TEAM--NAME`. It then only denies or asks, and only for that team's calls. A lead need not send it."}
        version: {type: string}
        facts:
          type: object
          maxProperties: 4
          description: Calls of read-only tools, by name. A condition reads a result as `facts.NAME`.
          additionalProperties:
            type: object
            required: [tool]
            properties:
              tool: {type: string}
              arguments: {type: object, additionalProperties: {type: string}, description: "A CEL expression over `arguments`, `principal` and `tool` for each argument."}
        rules:
          type: array
          items: {$ref: "#/components/schemas/PolicyRule"}
    PolicyRule:
      type: object
      required: [effect]
      properties:
        id: {type: string, description: "The name in `policy:POLICY/RULE`. The defaults are `rule-1`, `rule-2` and so on."}
        effect: {enum: [deny, allow, ask]}
        tools: {type: array, items: {type: string}, description: "Patterns of gateway tools, or of a workflow's HTTP calls and processes. A rule needs `tools`, `localTools` or both."}
        localTools: {type: array, items: {type: string}, description: "Patterns of the names of tools that clients execute themselves, such as `Bash`. Case is ignored."}
        approval: {$ref: "#/components/schemas/ApprovalPolicy", description: "The terms of the requests of an `ask` rule. That of a local tool expires after 24 hours by default."}
        binds: {type: array, maxItems: 20, items: {type: string}, description: "The values, such as `facts.order.dollars`, whose change voids the approval of an `ask` rule. By default, all that the condition reads do."}
        when: {type: string, description: "A CEL condition. Without it, the rule always applies. See docs/reference/conditions.md."}
        approvers: {type: array, items: {type: string}, description: "For `ask`, a list of `role:NAME` or `user:ID`."}
        reason: {type: string, description: "The explanation for the caller or approver."}
        tell: {type: string, description: "A reason that end users may hear with a denial, a rejection or an expiry. It reaches the model even under a browser token, and is left out if the condition could not be evaluated."}
    StoredPolicy:
      description: A policy as the gateway returns it. Every rule has `tools`, which may be empty.
      allOf:
        - {$ref: "#/components/schemas/Policy"}
        - {properties: {rules: {type: array, items: {allOf: [{$ref: "#/components/schemas/PolicyRule"}], required: [tools]}}}}
    SteeredValue:
      type: object
      required: [id, argument, value, sources, why]
      properties:
        id: {type: string, description: A digest under which the session remembers the answer.}
        argument: {type: string, description: "A JSON pointer into the arguments, or empty for the call itself."}
        value: {type: string, description: An excerpt of the value.}
        sources: {type: array, items: {type: string}, description: The content that may have supplied the value.}
        why: {type: string}
        passage: {type: string, description: An excerpt of that content. Browser tokens do not get it.}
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
              callState: {$ref: "#/components/schemas/CallState", description: "For an entry about a call, the present state of that call. `result` describes only the entry's own step."}
              run: {type: string}
              rule: {type: string}
              detail: {type: object}
        nextCursor: {type: string}
        unreadable: {$ref: "#/components/schemas/UnreadableItems"}
    AuditFeedPage:
      type: object
      required: [items, cursor, more]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, kind, at]
            properties:
              id: {type: string}
              kind: {enum: [entry, call, gap]}
              at: {type: string, format: date-time}
              actor: {type: string}
              action: {type: string, description: A call has the action `model.attempt`.}
              target: {type: string}
              result: {enum: [done, refused, failed]}
              run: {type: string}
              rule: {type: string}
              detail: {type: object}
              unreadable: {type: boolean, description: The details of this entry cannot be read.}
              message: {type: string, description: The cause of a gap.}
              call:
                type: object
                required: [id, status]
                properties:
                  id: {type: string}
                  requestedModel: {type: string}
                  team: {type: string}
                  status: {type: integer}
                  errorCode: {type: string}
                  inputTokens: {type: integer}
                  cachedTokens: {type: integer}
                  outputTokens: {type: integer}
                  latencyMs: {type: integer}
                  costMicros: {type: integer}
                  estimated: {type: boolean}
        cursor: {type: string}
        more: {type: boolean, description: Whether more items may be available at once.}
        rewound: {type: boolean, description: "The database has restarted or changed, so earlier items are repeated."}
    AuditVerdict:
      type: object
      required: [valid, entries]
      properties:
        valid: {type: boolean}
        entries: {type: integer, description: The number of rows that were read.}
        entities: {type: integer}
        firstBroken: {type: object, properties: {id: {type: string}, row: {type: integer}, why: {type: string}}}
    ToolTaint:
      type: object
      description: "What a tool's arguments control, and how far its results are trusted, by default not at all. See docs/administration/prompt-injection.md."
      properties:
        results: {enum: [untrusted, trusted], description: Whether the results may determine the target of a side effect. The default is `untrusted`.}
        trusted: {type: boolean, description: Responses have this flag in place of `results`. A request may have either.}
        trustedFields: {type: array, items: {type: string}, description: Result fields that are trusted even though the rest of the result is not.}
        knownRecipients: {type: array, maxItems: 1000, items: {type: string}, description: "The confirmed recipients of this tool, such as addresses and account numbers. `*@firm.example` confirms a domain, and `tool:NAME` the entries of a directory tool."}
        sensitive: {type: boolean, description: Whether the results are confidential.}
        outside: {type: boolean, description: Whether a call discloses data externally even though its risk is `read`.}
        arguments: {type: object, additionalProperties: {enum: [destination, object, power, address, detail, payload]}, description: "The role of each argument, by name. The role of an unlisted argument is inferred from its name and value."}
        onTainted: {enum: [ask, block, allow, ignore], description: "The action for a call that is influenced by untrusted content. If omitted, the tenant's taint rules decide."}
    Name: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$"}
    Problem:
      type: object
      required: [type, title, status, detail, instance]
      properties:
        usedBy: {type: array, description: The users of a resource whose deletion is refused., items: {$ref: "#/components/schemas/ResourceUse"}}
        type: {type: string, format: uri}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        instance: {type: string}
        code: {$ref: "#/components/schemas/ErrorCode"}
        rule: {type: string, description: The rule that denied the request. Sent with 403.}
        run: {type: string, description: The run that made the failed call.}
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
              name: {type: string, description: The connector's name. Processes with the same name share its calls.}
              status: {enum: [greeting, connected, leaving], description: A `leaving` connector finishes its calls and accepts no new ones.}
              node: {type: string, description: The gateway node that the connector is connected to.}
              address: {type: string, description: The remote address of the connector.}
              version: {type: string}
              since: {type: string, format: date-time}
              tools: {type: array, items: {type: string}, description: The tools that the connector allows.}
              places: {type: integer, description: The maximum number of concurrent calls.}
              underWay: {type: integer}
              calls: {type: integer, description: The number of calls so far.}
              certificateUntil: {type: string, format: date-time}
    Cluster:
      type: object
      required: [self, members, shards]
      properties:
        self: {type: string}
        version: {type: string, description: The version of the node that answers.}
        commit: {type: string, description: "The commit from which that node was built, if it is known."}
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
          description: The shards per node. Nodes that do not respond are omitted.
          type: array
          items:
            type: object
            required: [node, type, shards, entities]
            properties: {node: {type: string}, type: {type: string}, shards: {type: integer}, entities: {type: integer}}
    DatabaseGrowth:
      type: object
      required: [sizeBytes, unbounded, retention]
      properties:
        sizeBytes: {type: integer, format: int64, description: "The size of the tables and indexes, without the write-ahead log."}
        growthBytesPerDay: {type: integer, format: int64, description: "The average since `growthSince`. Absent in the first hour."}
        growthSince: {type: string, format: date-time, description: "About a day ago, or when the gateway began to measure."}
        unbounded: {type: boolean, description: Whether the unsafe state `database_unbounded` applies.}
        retention: {$ref: "#/components/schemas/RetentionTimes"}
    RetentionTimes:
      type: object
      description: Each time is an ISO 8601 duration or `forever`.
      required: [chosen, keep, namespaces]
      properties:
        chosen: {type: string, description: The time that an operator has set.}
        keep: {type: object, additionalProperties: {type: string}, description: "The times that apply to `completed`, `faulted` and `cancelled` runs, `idleSessions` and `idleConversations`."}
        namespaces: {type: object, additionalProperties: {type: object, additionalProperties: {type: string}}, description: "The namespaces with rules of their own, and their times by status."}
    RetentionEffect:
      type: object
      required: [retention, expiredRuns, expiredCalls, more, dryRun]
      properties:
        retention: {$ref: "#/components/schemas/RetentionTimes"}
        expiredRuns: {type: integer, description: The runs that are already past their time.}
        expiredCalls: {type: integer, description: The model calls that are already past their time.}
        more: {type: boolean, description: Whether counting stopped at its limit.}
        dryRun: {type: boolean}
    Upgrade:
      type: object
      required: [level, newestLevel, finalized, olderNodes]
      properties:
        level: {type: integer, description: The format level that the cluster writes.}
        newestLevel: {type: integer, description: The newest level of this node's release.}
        finalized: {type: boolean}
        olderNodes: {type: array, items: {type: string}, description: The nodes that cannot read the newest level or are still starting.}
        check:
          type: object
          description: The result of the upgrade check, if the request asked for it.
          required: [items, unseen]
          properties:
            items: {type: array, items: {$ref: "#/components/schemas/UpgradeFinding"}}
            inEffect: {type: array, items: {$ref: "#/components/schemas/UpgradeFinding"}, description: The changes of earlier releases that may still do harm.}
            unseen: {type: array, items: {type: string}, description: The changes that the check cannot detect.}
    UpgradeFinding:
      type: object
      required: [code, detail, remedy, subjects]
      properties:
        code: {type: string, description: A stable name of the change.}
        detail: {type: string}
        remedy: {type: string}
        subjects: {type: array, items: {type: string}, description: "The affected definitions, keys or settings."}
    WorkflowRef:
      type: object
      required: [namespace, name, version]
      properties: {namespace: {type: string}, name: {type: string}, version: {type: string}}
    WorkflowVersion:
      allOf: [{$ref: "#/components/schemas/WorkflowRef"}]
      required: [digest]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
        warnings: {$ref: "#/components/schemas/WorkflowWarnings"}
    UnreadableItems:
      type: array
      description: The stored items that cannot be read and are left out of the page. The field is absent if there are none.
      items:
        type: object
        required: [detail]
        properties:
          id: {type: string, description: It is shown only to callers who may read every namespace.}
          detail: {type: string}
    Ownership:
      type: object
      description: The owner of a definition. A request changes only the fields that it has. Inside a definition, an ownership that has `access` comes from a response and is ignored.
      properties:
        team: {type: [string, "null"], description: "The team that may change the definition. In a request, `null` stands for the administrators."}
        shared: {type: boolean, description: Whether other teams may use the definition.}
        principal: {type: string, readOnly: true, description: "The creator, or `administrators`. It is not shown to other teams."}
        access: {enum: [change, use], readOnly: true, description: "With `use`, the response leaves out every field except the name, version, description and schemas, including required ones."}
    ResourceUse:
      type: object
      required: [kind, name, field]
      properties:
        kind: {type: string}
        name: {type: string, description: "The user's name, which is `NAMESPACE/NAME` for a workflow and the ID for a key."}
        field: {type: string, description: The JSON pointer of the reference in the user's definition.}
    ResourceUsers:
      type: object
      required: [items]
      properties:
        items: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/ResourceUse"}}
        omitted: {type: integer, description: The number of uses beyond the first 1000.}
        hidden: {type: integer, description: The number of users that the caller may not read.}
    DeletedInUse:
      type: object
      required: [usedBy, warnings]
      properties:
        usedBy: {type: array, items: {$ref: "#/components/schemas/ResourceUse"}}
        omitted: {type: integer, description: The number of uses beyond the first 1000.}
        hidden: {type: integer, description: The number of users that the caller may not read.}
        warnings: {$ref: "#/components/schemas/WorkflowWarnings"}
    WorkflowWarnings:
      type: array
      description: The parts of a definition that name an unknown resource, which only the response to a save reports. For a workflow, also the parts that need a permission that its author lacks now, or that hold a credential in plain text. The field is absent if there are none.
      items: {type: object, required: [pointer, message], properties: {pointer: {type: string}, message: {type: string}}}
    DeployedWorkflow:
      allOf: [{$ref: "#/components/schemas/WorkflowVersion"}]
      properties:
        latest: {type: string, description: "The most recently deployed version, which runs use by default."}
    Workflow:
      allOf: [{$ref: "#/components/schemas/WorkflowVersion"}]
      required: [definition]
      properties: {definition: {type: object}}
    WorkflowPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/WorkflowVersion"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    EndUser: {type: string, minLength: 1, maxLength: 128, description: "The name of somebody for whom the caller acts. It separates sessions, memory and spending, and grants nothing."}
    ContentOwner:
      type: object
      required: [principal]
      properties:
        principal: {type: string}
        team: {type: string, description: The team that pays.}
        endUser: {$ref: "#/components/schemas/EndUser"}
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
            version: {type: string, description: The default is the latest version.}
        input: {description: Any JSON value. The default is an empty object.}
        onBehalfOf: {$ref: "#/components/schemas/EndUser"}
        id: {$ref: "#/components/schemas/Name"}
        labels: {type: object, maxProperties: 64, additionalProperties: {type: string, maxLength: 256}}
    RunStatus: {enum: [pending, running, waiting, suspended, cancelled, faulted, completed]}
    WaitingFor:
      type: object
      required: [kind, task, what]
      properties:
        kind: {enum: [approval, event, timer, outcome, run, quota, freeze, connection, confirmation, client, caller, queue]}
        task: {type: string, format: json-pointer}
        id: {type: string, description: "The ID of the approval, subscription, child run or rule. In a queue, it is the run directly ahead. For an unknown outcome, it is the idempotency key of the call, unless `idempotencyKey` or `keyUnknown` is set. For a connection, it is `connection:SERVER/PRINCIPAL`."}
        until: {type: string, format: date-time}
        what: {type: string}
        local: {type: boolean, description: True for the approval of a tool call that the client executes itself.}
        idempotencyKey: {type: string, description: "The key under which a call was sent, if a restore of the database makes it differ from `id`."}
        keyUnknown: {type: boolean, description: True if the original of a restored database may have made the call under another key. Look for it by its arguments.}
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
        subject: {$ref: "#/components/schemas/RunSubject"}
        causedBy: {$ref: "#/components/schemas/CausingPeople"}
        owner: {$ref: "#/components/schemas/ContentOwner"}
        replay:
          type: object
          description: Confirms that the run is a replay. Only the routes of a job and `POST /v1/runs/{id}/replay` return it.
          required: [of, model, liveReads, warnings]
          properties:
            path: {type: string, description: "The address for the agent of a replay job, such as `/replays/NAME`."}
            of: {type: string}
            model: {type: string}
            liveReads: {type: boolean}
            input: {type: string, description: "The recorded task, or else the first user message."}
            warnings: {type: array, items: {$ref: "#/components/schemas/ReplayWarning"}}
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
        edits:
          type: array
          description: The IDs of the last 20 approvals in which a person changed arguments or data, in this run or in a child run that it awaited. Absent without edits.
          items: {type: string}
        lease:
          type: object
          description: Where an open task stands with its workers.
          required: [stage, failures]
          properties:
            stage: {enum: [ready, leased, waiting, delayed]}
            holder: {type: string}
            until: {type: string, format: date-time, description: "The end of the lease, or of the delay after a failure."}
            activeAt: {type: string, format: date-time, description: "While the task is leased, the time of the claim, or since then of the latest request or result of a call."}
            failures: {type: integer, description: The attempts that have failed in a row.}
            error: {type: string}
        forkedFrom:
          type: object
          description: The run whose history this run shares, up to `atSeq`.
          required: [run, atSeq]
          properties: {run: {type: string}, atSeq: {type: integer}}
        compensation:
          type: object
          description: The progress of compensation. `cause` is absent while only part of the run is being compensated.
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
        expression: {type: string, description: "A Unix cron expression in UTC, or an ISO 8601 duration."}
        nextAt: {type: string, format: date-time, description: "The next start time. For an `after` schedule, it is absent until the previous run ends."}
        lastAt: {type: string, format: date-time}
        lastRun: {type: string}
        runsFor: {type: string, description: "The person who deployed this version, or the principal that has adopted the schedule."}
        pausedAt: {type: string, format: date-time, description: "Present while an offboarding has paused the schedule, which then has no `nextAt`."}
        pause: {$ref: "#/components/schemas/SchedulePause"}
        recentRuns:
          type: array
          maxItems: 5
          description: The last runs that the schedule has started, newest first. They are its last run and those among the workflow's newest 100.
          items: {type: object, required: [id, status, startedAt, waitingFor], properties: {id: {type: string}, status: {$ref: "#/components/schemas/RunStatus"}, startedAt: {type: string, format: date-time}, waitingFor: {type: array, items: {type: string}}}}

    SchedulePause:
      type: object
      description: A user's pause of a schedule, which then has no `nextAt`.
      required: [at, by]
      properties: {at: {type: string, format: date-time}, by: {type: string}}
    CausingPeople:
      type: array
      description: The people who caused a run, and who therefore cannot approve it. It is absent if no person did.
      items:
        type: object
        required: [person, via]
        properties:
          person: {type: string}
          via: {enum: [request, event, schedule, key], description: "With `key`, the person issued the service's key or stored the webhook's secret as a lead."}
          team: {type: string, description: The team whose allowance for the person applies.}
    SchedulePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    Parent:
      type: object
      description: The run whose `run.workflow` task started this run. Child runs have the parent's ID in their `parent` label.
      required: [run, task, key, awaited, depth]
      properties:
        run: {type: string}
        task: {type: string, format: json-pointer}
        key: {type: string}
        awaited: {type: boolean}
        depth: {type: integer, minimum: 1}
        safeguards: {type: object, description: "With the safe defaults, what the run takes over from its ancestors."}
        sessionCall: {type: object, description: "The tool call of an agent that waits for this run. Its `session` shows the calls that this run holds."}
    RunLine:
      type: object
      required: [id, workflow, status, labels, startedAt, waitingFor]
      properties:
        subject: {$ref: "#/components/schemas/RunSubject"}
        causedBy: {$ref: "#/components/schemas/CausingPeople"}
        owner: {$ref: "#/components/schemas/ContentOwner"}
        id: {type: string}
        workflow: {$ref: "#/components/schemas/WorkflowRef"}
        status: {$ref: "#/components/schemas/RunStatus"}
        labels: {type: object, additionalProperties: {type: string}}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        waitingFor: {type: array, items: {type: string}}
        startedBy: {type: string, description: "The principal, event or run that started the run."}
        costMicros: {type: integer, description: "The cost of the run's model calls in millionths of a US dollar, without those of child runs. Absent if it has no call with a price."}
    ListTotal: {type: integer, description: "With `count`, the number of matches on this page and all later ones."}

    ListTotalIsExact: {type: boolean, description: "False if the count stopped at 10,000 or after a second, so that there are more."}

    RunPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/RunLine"}}, nextCursor: {type: string}, total: {$ref: "#/components/schemas/ListTotal"}, totalIsExact: {$ref: "#/components/schemas/ListTotalIsExact"}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    HistoryEvent:
      type: object
      required: [seq, time, type, task, data]
      properties:
        seq: {type: integer}
        time: {type: string, format: date-time}
        type: {type: string, examples: [workflow.started, task.completed, approval.requested]}
        task: {type: string, format: json-pointer}
        data: {}
        callState: {$ref: "#/components/schemas/CallState", description: "For an event of a call, the state of that call after the event. `data.id` identifies the call."}
    HistoryPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/HistoryEvent"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    Reason: {type: object, additionalProperties: false, properties: {reason: {type: string}}}
    Resolution:
      type: object
      additionalProperties: false
      required: [task, outcome, reason]
      properties:
        task: {type: string, format: json-pointer}
        call: {type: string, description: The `id` from `waitingFor`. Required if the task has several calls with an unknown outcome. The request returns 409 if this call's outcome is no longer unknown.}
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
    CallState: {enum: [requested, awaitingDecision, held, sent, resent, withClient, unknown, resultHeld, succeeded, failed, denied, rejected, expired, withdrawn]}
    ActionState: {enum: [requested, awaitingDecision, held, sent, resent, withClient, unknown, resultHeld, succeeded, failed, denied, rejected, expired, withdrawn, reversed]}
    Action:
      type: object
      required: [id, run, tool, state, unreported, at, owner]
      properties:
        id: {type: string, description: The ID of the call and of its approval.}
        run: {type: string}
        tool: {type: string}
        state: {$ref: "#/components/schemas/ActionState"}
        unreported: {type: boolean, description: "Whether its requester has gone, and its conversation has not been told of it."}
        at: {type: string, format: date-time, description: "The time at which it was sent, or until then requested."}
        owner: {type: string}
        team: {type: string}
        endUser: {type: string}
        agent: {type: string, description: The hosted agent that requested it.}
        amount: {type: number, description: "The declared amount. It is left out of other people's actions while teams are separated."}
        unit: {type: string, description: The unit of the amount.}
        arguments: {description: "Only among the related actions of an approval: the arguments after any edit, unless they are large or the reader may not see them."}
        correction:
          type: object
          description: What a person or a compensation has recorded. The state reflects it.
          required: [outcome, by, at]
          properties: {outcome: {enum: [succeeded, failed, reversed, compensated]}, by: {type: string}, reason: {type: string}, at: {type: string, format: date-time}}
    ActionPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Action"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    ActionDeclaration:
      type: object
      description: "The effect that a call has. See docs/guides/actions.md."
      additionalProperties: false
      properties:
        identity: {type: array, maxItems: 8, description: "JSON pointers to the arguments that identify the effect. A second call with the same values needs approval.", items: {type: string, format: json-pointer}}
        amount: {type: string, format: json-pointer, description: "A JSON pointer to the argument that `history.sum` adds up."}
        unit: {type: string, description: "The amount's unit, such as `USD`, or a JSON pointer to it. Each unit has its own sum."}
        name: {type: string, description: Tools with the same name here share their identities. The default is the tool's name.}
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
        relatedActions: {type: array, description: "In the response to a GET of one held call, up to 20 visible earlier actions of its tool that took effect or still may, with the same identity, or within 30 days the same conversation or end user.", items: {$ref: "#/components/schemas/Action"}}
        hiddenRelatedActions: {type: object, description: "For an approver, the number of related actions that it may not see, by state. The 200 closest related actions are counted.", additionalProperties: {type: integer}}
        relatedActionsUnavailable: {type: boolean, description: True if the related actions could not be read.}
        predatesRestore: {type: boolean, description: "Present on an open request that is older than the frozen or resumed copy of the database. It may have been decided in the original."}
        requesterKeyRevokedAt: {type: string, format: date-time, description: "In an approver's GET of one open request, when an API key was revoked that the requester had at the start of the run."}
        myVote:
          type: object
          description: In a list with `decidedByMe`, the caller's latest vote. It may have answered an earlier request of the approval.
          required: [decision, at]
          properties: {decision: {enum: [approve, reject]}, at: {type: string, format: date-time}}
        details:
          description: >-
            For a call, `userRequest` is the message that led the agent to it, and `userRequestUntrusted` is true if other sources
            wrote a part of it. A list leaves it out for an outside agent. `argumentErrors` says how the requested arguments break
            the schema of a tool with `repairArguments`. `endUser` names the end user. `confirmed` is true if the sender has confirmed
            the call, `fixedArguments` if an edit is refused, and `reasonWithheld` if the agent does not get the reason of a rejection.
            `retried` is true if the workflow's own retry asks for a write that an earlier attempt may have sent.
            `earlierDecisions` lists the earlier votes on the call or the approval task. `facts` has the values that policies have read,
            by policy and path, and `previousFacts` has those which the call's previous request showed differently.
        tool: {type: string}
        local: {type: boolean, description: True if the client executes the call itself. The model's reply is withheld until the approval is decided.}
        arguments: {description: "The arguments of the call, or the data that an approval task offers to edit."}
        editable: {type: array, items: {type: string}, description: "The arguments of the call that an approver may change. If it is absent, the request sets no such limit."}
        schema: {type: object, additionalProperties: true, description: The JSON Schema of the data that an approval task offers to edit.}
        argumentsHash: {type: string}
        risk: {type: string}
        requestedBy: {type: string}
        approvers: {type: array, items: {type: string}}
        quorum: {type: integer}
        request: {type: integer, minimum: 1, description: "The number of this request among those of the same ID. A further stage, a changed fact and an edit that needs more votes each begin the next one. A request from before format level 13 has none, and counts as 1."}
        notify: {type: array, items: {type: string}, description: The channels that are told of the request before any escalation.}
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
              argumentsHash: {type: string, description: The hash of the arguments that this vote applies to.}
              via: {type: string, description: "The channel through which the vote arrived, such as `slack:ops`."}
              returnedEdits: {type: array, items: {type: string}, description: The changed fields of a task's data that a child run leaves to its parent to read.}
              roles: {type: array, items: {type: string}, description: "The entries of `approvers` that named a role of the voter, or `role:admin` if the local administrator voted in place of a team."}
              items: {type: array, items: {$ref: "#/components/schemas/ItemAnswer"}, description: The answer to each item of the request.}
              earlierCall: {type: integer, description: The call whose result the caller got in place of this rejection.}
              onBehalfOf: {type: string}
        terms:
          type: object
          properties:
            rules: {type: array, items: {type: string}, description: The rules that require this approval.}
            granted: {type: array, items: {type: string}, description: The rules whose approval was granted earlier.}
            reasonRequired: {type: boolean}
            neverBy: {type: array, items: {type: string}}
            delegable: {type: boolean}
            team: {type: string, description: The team whose own rules alone ask. Only that team's channels and the company's can answer.}
            why: {}
            items: {type: integer, description: "The number of items that get their own answer. `details.items` then lists them, each with a `title` and an optional `severity`, `text`, `code` and `link`."}
        preview:
          type: object
          description: What each decision causes. A question and a guardrail's review have none.
          required: [ifApproved, ifRejected]
          properties:
            ifApproved: {type: string}
            ifRejected: {type: string}
            hiddenDetails: {type: array, items: {type: string}, description: The fields of `details` that the workflow means only for programs.}
            data: {type: object, additionalProperties: true, description: 'The planned tool call, and with `onReject` the inputs, if an approval task has no `details`. Only the approvers and the readers of the run get it.'}
        claim: {type: object, properties: {by: {type: string}, until: {type: string, format: date-time}}}
        delegations: {type: array, items: {type: object, properties: {by: {type: string}, to: {type: string}, reason: {type: string}}}}
    GrantDefinition:
      type: object
      required: [arguments, until]
      properties:
        tool: {type: string, description: "Either `tool` or `localTool` is required. A grant for a local tool is shown with `local:NAME` here."}
        localTool: {type: string, description: The name of a tool that a client executes itself. The grant answers the policy rules that ask about it.}
        principal: {type: string, description: "Limits a grant for a `localTool` to this caller of the model, such as `user:ada`."}
        agent: {type: string, description: Limits the grant to calls by this agent.}
        arguments: {type: object, additionalProperties: {type: object}, description: A JSON Schema for each argument. A call with additional or missing arguments is not covered.}
        until: {type: string, format: date-time}
        reason: {type: string}
        toolDigest: {type: string, description: "The digest of the tool's kind, config and connector, which the gateway sets. The grant covers no calls while the tool has another digest. A request that names another digest than the current one is refused with 409."}
    Grant:
      allOf: [{$ref: "#/components/schemas/GrantDefinition"}, {$ref: "#/components/schemas/Stamp"}]
      required: [tool]
      properties: {grantedBy: {type: string}, warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}, notice: {type: string, description: Says that the tool did not exist when the grant was put.}, ownToo: {type: boolean, description: "Whether the grant was created by the single user of local mode, so that it also covers that user's own calls."}}
    GrantPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Grant"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    ChannelDefinition:
      type: object
      required: [kind, config]
      properties:
        kind: {enum: [slack, teams, email, webhook]}
        team: {type: string, description: "The team that owns the channel, which must be named `team-TEAM--NAME`. Decisions through it answer only that team's own policies and tools. A lead need not send it."}
        people:
          type: array
          description: "The recipients, who decide with their `roles`, and as members or leads of the teams that list them by name. Teams and webhook channels have at most one."
          items:
            type: object
            required: [principal]
            properties:
              address: {type: string, description: "A Slack user ID or an email address. Other Slack users' clicks do not count."}
              principal: {type: string, description: "A principal in the form `user:ID`."}
              roles: {type: array, items: {type: string}}
        config:
          type: object
          description: >-
            The settings for the channel's kind. `slack` takes `channel`, `token`, and optionally `team` and `baseUrl`. `teams`
            takes the `url` of a Workflows webhook. `email` takes `host`, `from`, and optionally `port`, `security` (`starttls`,
            `tls` or `none`), `username` and either `password` or `oauth` (`tokenUrl`, `clientId`, `clientSecret`, and optionally
            `scope` and `refreshToken`). `webhook` takes `url`, `secret`, and optionally `authentication` and `tls`. The values of
            `token`, `password`, `clientSecret`, `refreshToken`, `secret` and the Teams `url` are names of secrets. With
            `showUserRequest: true`, any kind quotes the user's request in its messages and behind their links.
    Channel: {allOf: [{$ref: "#/components/schemas/ChannelDefinition"}, {$ref: "#/components/schemas/Stamp"}]}
    ChannelPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Channel"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    DeadLetter:
      type: object
      required: [id, kind, at, attempts, reason, run, body]
      properties:
        id: {type: string}
        kind: {type: string, enum: [event, start, notification], description: "`event` is an event for a listening run or a hook's delivery that may be a replay, `start` is an event that should have started a run, and `notification` is a message to approvers."}
        at: {type: string, format: date-time, description: The time at which delivery was abandoned.}
        attempts: {type: integer}
        reason: {type: string, description: The error of the last attempt.}
        run: {type: string, description: The run that the delivery was for. It is empty for a hook's delivery.}
        body: {description: The payload that was not delivered.}
    UnknownOutcome:
      type: object
      required: [run, task, call, code, resolvedCalls]
      properties:
        run: {type: string}
        task: {type: string}
        call: {type: string, description: Names the call in a resolution.}
        idempotencyKey: {type: string, description: The key under which the other system may know the call. It is absent if the original of a restored database may have used another.}
        code: {type: string, description: "The error code that says why the outcome is unknown, such as `restored`."}
        resolvedCalls: {type: array, items: {type: string}, description: The keys of the run's calls that a person has resolved before.}
        target: {type: string, description: The tool or the address. It is absent if the caller may not read the run.}
        reason: {type: string, description: Explains the unknown outcome. It is absent if the caller may not read the run.}
        arguments: {description: They are absent if the caller may not read the run.}
    AffectedRun:
      type: object
      required: [run, cause, foundAt, storedRows, lostRows, calls, complete]
      properties:
        run: {type: string}
        cause: {enum: [lost-commits, gap], description: "`gap` means that an earlier version wrote behind the lost rows."}
        foundAt: {type: string, format: date-time}
        storedRows: {type: integer, description: The number of rows before the lost ones. It is 0 if the whole run was lost.}
        lostRows: {type: integer}
        calls:
          type: array
          description: The calls that the lost rows dispatched, which may be repeated.
          items:
            type: object
            required: [key, task, kind, target, at]
            properties:
              key: {type: string, description: The idempotency key with which the call was sent.}
              task: {type: string}
              kind: {type: string}
              target: {type: string}
              at: {type: string, format: date-time}
        complete: {type: boolean, description: False if the run may have made further calls in the lost rows.}
        closedAt: {type: string, format: date-time}
    DeadLetterPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    ApprovalPage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Approval"}}
        nextCursor: {type: string}
        unreadable: {$ref: "#/components/schemas/UnreadableItems"}
        total: {type: integer, description: "With `count`, the number of matches on this page and all later ones."}
        totalIsExact: {type: boolean, description: "False if the count stopped after 10,000 candidates, so that there may be more."}
    Decision:
      type: object
      additionalProperties: false
      required: [decision]
      properties:
        decision: {enum: [approve, reject]}
        reason: {type: string}
        arguments: {type: object, additionalProperties: true, x-nullable: true, description: "With `approve`, the object that replaces the arguments of the call or the data of the task."}
        repeats: {type: boolean, description: "With `approve`, the same local call in the same thread needs no further approval for 24 hours. The approval must have `details.repeatKey`."}
        folder: {type: string, description: "With `approve`, this folder counts as part of the thread's workspace for 24 hours. It must be one of the approval's `details.folders`."}
        items: {type: array, items: {$ref: "#/components/schemas/ItemAnswer"}, description: "One answer for each item, in their order. If one rejects, `decision` must be `reject`. Without this field, the decision applies to all items."}
        earlierCall: {type: integer, minimum: 1, description: "With `reject`, the caller gets the result of this call instead of the rejection. It is the `call` of an entry of `details.earlierCalls` that has succeeded."}
        request: {type: integer, minimum: 1, description: "The `request` that the approver reviewed. The decision gets 409 if another one is open. Without it, the decision answers whichever request is open."}
        argumentsHash: {type: string, description: The hash of the arguments that the approver reviewed. The decision is rejected if they have changed.}
        requestedAt: {type: string, format: date-time, description: "The `requestedAt` of the approval that the approver reviewed. The decision is rejected if the call has since asked for a further approval."}
    ItemAnswer:
      type: object
      additionalProperties: false
      required: [decision]
      properties:
        decision: {enum: [approve, reject]}
        reason: {type: string}
    ApprovalPolicy:
      type: object
      additionalProperties: false
      description: "The terms of the approval requests. See docs/reference/approvals.md#terms."
      properties:
        quorum: {type: integer, minimum: 1, maximum: 100, default: 1}
        reasonRequired: {type: boolean, default: false}
        excludeOwner: {type: boolean, default: false, description: Whether the owner of the calling agent is excluded from deciding.}
        repairArguments: {type: boolean, default: false, description: "Whether a call whose arguments break the schema is put before the approvers, who can correct it. Otherwise it goes back to its caller."}
        delegable: {type: boolean, default: true}
        expires: {type: string, format: duration}
        escalate:
          type: array
          items:
            type: object
            required: [after, to]
            properties: {after: {type: string, format: duration}, to: {type: array, items: {type: string}}, notify: {type: array, items: {type: string}}}
        notify: {type: array, items: {type: string}, description: The channels that notify the approvers.}
    ToolDefinition:
      type: object
      required: [kind, description, risk, config]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        kind: {enum: [http, sql, a2a], description: "The tool's type."}
        description: {type: string, minLength: 1, description: "The text that models and people read."}
        parameters: {type: object, description: The JSON Schema of the arguments.}
        result: {type: object, description: The JSON Schema of the result.}
        risk: {enum: [read, write, destructive]}
        onUnknownOutcome: {enum: [idempotent, probe, ask, fail], description: "The default is `idempotent` for read-only tools and `ask` for others. Only built-in tools and `http` tools with a `probe` can use `probe`."}
        timeout: {type: string, format: duration, default: PT30S, description: The timeout of one call. The maximum is PT1H.}
        approvers: {type: array, items: {type: string}, description: "Approvers as `role:NAME` or `user:ID`. If any are listed, every call requires approval."}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        confirm: {type: boolean, description: "Whether the end user must confirm each call in a chat, before any approval."}
        failsWhen: {type: string, description: "A jq condition on the result, such as `.ok == false`. If it is true, the call has failed without an effect."}
        action: {$ref: "#/components/schemas/ActionDeclaration"}
        config: {type: object, description: "The settings for the tool's kind. `sql` takes `datasource`, `query`, and optionally `rowLimit`. `http` takes `url`, and optionally `method`, the templates `headers`, `query` and `body`, `output` as in an HTTP task, `credential` (a secret or a configured credential), `authentication`, `tls` and `idempotencyHeader`, which is `Idempotency-Key` for a write. `body: arguments` sends all arguments. With `onUnknownOutcome: probe`, `probe.url` contains `{idempotencyKey}`, and must return 2xx if the call took effect and 404 if it did not."}
        taint: {$ref: "#/components/schemas/ToolTaint"}
        connector: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$", description: "The connector that executes the calls inside a private network. If omitted, the gateway executes them."}
    OpenApiServiceSettings:
      type: object
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        name: {type: string}
        description: {type: string}
        document: {type: [string, object], description: "An OpenAPI 2.0, 3.0 or 3.1 document of up to 16 MiB and 5,000 operations, as text or as an object. The default is the pinned document."}
        url: {type: string, description: The address from which the document is downloaded under the egress rules. It excludes `document`.}
        documentDigest: {type: string, description: "The digest that the document at `url` must have, or the response is 409. A preview returns it, and the default is the pinned digest."}
        baseUrl: {type: string, description: "The address to which paths are appended. The default is the stored one, or else the document's first server."}
        operations: {type: array, maxItems: 500, items: {type: string}, description: "The ids of the operations that become tools. A service needs at least one."}
        secret: {type: string, description: "The secret that authenticates the calls. It holds a token or key, which is never refreshed. For `basic`, it holds `USER:PASSWORD`, or a JSON object with `username` and `password`."}
        scheme: {enum: [bearer, basic, header, query], description: "How the secret is sent. The default is each operation's security scheme. OAuth 2 and OpenID Connect count as `bearer`."}
        keyName: {type: string, description: The header or query parameter for the schemes `header` and `query`.}
        authentication:
          type: object
          description: Replaces `secret` with one shared scheme, or with each caller's own account.
          properties:
            user: {$ref: "#/components/schemas/UserAuthentication"}
            basic: {$ref: "#/components/schemas/SecretReference"}
            bearer: {$ref: "#/components/schemas/SecretReference"}
            digest: {$ref: "#/components/schemas/SecretReference"}
            oauth2: {$ref: "#/components/schemas/SecretReference"}
            oidc: {$ref: "#/components/schemas/SecretReference"}
        tls: {$ref: "#/components/schemas/SecretReference"}
        prefix: {type: string, description: "The prefix of the tools' names. The default is `NAME.`."}
        timeout: {type: string, format: duration, description: The timeout of one call. The default is PT30S.}
        tools:
          type: object
          description: Overrides by operation id.
          additionalProperties:
            type: object
            additionalProperties: false
            properties:
              name: {type: string, description: The tool's name after the prefix.}
              description: {type: string}
              risk: {enum: [read, write, destructive]}
              onUnknownOutcome: {enum: [ask, idempotent, fail]}
              timeout: {type: string, format: duration}
              approvers: {type: array, items: {type: string}}
              approval: {$ref: "#/components/schemas/ApprovalPolicy"}
              confirm: {type: boolean, description: "Whether the end user must confirm each call in a chat, before any approval."}
              failsWhen: {type: string, description: "A jq condition on the result, such as `.ok == false`. If it is true, the call has failed without an effect."}
              taint: {$ref: "#/components/schemas/ToolTaint"}
              action: {description: "`null` removes the action of the previous version.", anyOf: [{$ref: "#/components/schemas/ActionDeclaration"}, {type: "null"}]}
    OpenApiServiceDefinition:
      allOf: [{$ref: "#/components/schemas/OpenApiServiceSettings"}]
      required: [operations]
    OpenApiService:
      allOf: [{$ref: "#/components/schemas/Stamp"}, {$ref: "#/components/schemas/OpenApiServiceSettings"}]
    OpenApiServicePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/OpenApiService"}}
        etags: {$ref: "#/components/schemas/ETags"}
        nextCursor: {type: string}
    OpenApiPreview:
      type: object
      required: [title, version, documentDigest, operations]
      properties:
        title: {type: string}
        version: {type: string}
        documentDigest: {type: string}
        baseUrl: {type: string, description: The base URL that saving would use. It is absent if the request must supply one.}
        serverUrl: {type: string, description: The document's first server.}
        operations:
          type: array
          items:
            type: object
            required: [id, tool, method, path, summary, risk, deprecated, chosen]
            properties:
              id: {type: string, description: "The `operationId`, or the method and path if there is no unique one."}
              tool: {type: string, description: The name of its tool.}
              method: {type: string}
              path: {type: string}
              summary: {type: string}
              risk: {enum: [read, write, destructive]}
              deprecated: {type: boolean}
              chosen: {type: boolean, description: Whether the request or else the stored service lists it.}
              security: {type: object, description: The credential that it requires., properties: {scheme: {enum: [bearer, basic, header, query]}, keyName: {type: string}}}
              unsupported: {type: string, description: Why it cannot become a tool.}
        changes:
          type: object
          description: The differences from the stored service's pinned document.
          required: [added, removed, changed]
          properties:
            added: {type: array, items: {type: string}}
            removed: {type: array, items: {type: string}}
            changed: {type: array, items: {type: object, required: [id, details], properties: {id: {type: string}, details: {type: array, items: {type: string}}}}}
    McpServerDefinition:
      type: object
      additionalProperties: false
      required: [transport]
      properties:
        name: {type: string}
        description: {type: string}
        transport: {enum: [http, stdio]}
        url: {type: string, description: The Streamable HTTP endpoint.}
        headers: {type: object, additionalProperties: {type: string}, description: "Further headers for the server."}
        authentication: {type: object, additionalProperties: true, properties: {user: {$ref: "#/components/schemas/UserAuthentication"}}, description: "`{user: {method}}` for each caller's own account, or one shared scheme. `digest` works without `auth-int`. See docs/reference/upstream-authentication.md."}
        tls: {$ref: "#/components/schemas/SecretReference"}
        command: {type: string, description: The command that starts the server. The operator must enable the `stdio` transport.}
        args: {type: array, items: {type: string}, description: "The command's arguments."}
        env: {type: object, additionalProperties: {type: string}, description: "The command's environment."}
        secrets: {type: object, additionalProperties: {type: string}, description: "Maps headers or environment variables to the names of secrets. A literal credential is rejected."}
        prefix: {type: string, description: "The prefix of the names of tools and prompts. The default is `NAME.`."}
        timeout: {type: string, description: "How long a call may go without a result or progress. The default is PT60S. With progress, a call may take ten times as long, but at most one hour."}
        risk: {enum: [read, write, destructive], description: "The risk of the tools. The default is `write`."}
        waitWhileDown: {type: string, description: "How long a call waits while the server is down, at most P1D."}
        trustAnnotations: {type: boolean, description: "Whether the server's own hints determine each tool's risk."}
        session: {type: string, enum: [caller, run, shared], description: "Which calls share a session at the server. The default is `caller`. See docs/reference/protocols.md#sessions-at-a-server."}
        tools:
          type: object
          description: Overrides for individual tools, keyed by the server's tool names.
          additionalProperties:
            type: object
            properties:
              risk: {enum: [read, write, destructive]}
              onUnknownOutcome: {enum: [ask, idempotent, fail]}
              timeout: {type: string}
              approvers: {type: array, items: {type: string}}
              hidden: {type: boolean}
              confirm: {type: boolean, description: "Whether the end user must confirm each call in a chat, before any approval."}
              failsWhen: {type: string, description: "A jq condition on the result, such as `.ok == false`. If it is true, the call has failed without an effect."}
              taint: {$ref: "#/components/schemas/ToolTaint"}
              action: {description: "`null` removes the action of the previous version.", anyOf: [{$ref: "#/components/schemas/ActionDeclaration"}, {type: "null"}]}
    McpServer:
      type: object
      required: [name, transport, digest, health, changes]
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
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
        leftOut: {type: object, description: "Accepted tools that the gateway does not expose, keyed by the server's tool names, with the reason for each. Returned only when a single server is requested.", additionalProperties: {type: string}}
    HookDefinition:
      type: object
      required: [type, secret]
      properties:
        type: {enum: [github, slack, standard, svix, stripe, jira, linear, gitlab, bearer, custom], description: "The sender, which selects a preset of the scheme. Slack's Socket Mode needs a hook in the settings."}
        scheme: {$ref: "#/components/schemas/HookScheme", description: "The fields that differ from the preset. `slack` takes none, and `github` only `uniqueSignature`."}
        secret: {type: string, description: "The name of the signing secret. A team's hook needs a secret of that team. If it is missing or unusable, deliveries get 503, and the hook's `notice` gives the reason. A public key (`whpk_`) is refused."}
        teams: {type: array, maxItems: 50, items: {type: string}, description: "The teams that get its events while teams are separated. The default is all teams, or the team that owns the hook. The administrators' workflows get every event."}
    Hook:
      type: object
      required: [name, type, teams]
      properties:
        name: {type: string}
        type: {enum: [github, slack, standard, svix, stripe, jira, linear, gitlab, bearer, custom]}
        scheme: {$ref: "#/components/schemas/HookScheme"}
        lastRefusal:
          type: object
          description: "The last delivery that the hook refused within 30 days. Other nodes show it after a second. It omits requests that are refused for their size or for overload."
          required: [at, code, detail]
          properties: {at: {type: string, format: date-time}, code: {type: string}, detail: {type: string}}
        secret: {type: string, description: The name of a stored hook's secret.}
        teams: {type: array, items: {type: string}}
        path: {type: string, description: The path to which the sender posts. Only a GET returns it.}
        notice: {type: string, description: The reason why the hook refuses all deliveries.}
        source: {enum: [file], description: The settings define the hook.}
        shadowed: {type: boolean, description: "The settings define this name too, and take precedence."}
        version: {type: string}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
        warnings: {type: array, items: {type: object}}
    HookScheme:
      type: object
      description: "The fields that differ from the type's preset. A template names places of a delivery, such as `{X-Id}`, `{Signature:t}` or `{/data/id}`."
      properties:
        header: {type: string, description: "The header with the signature, which `custom` requires."}
        prefix: {type: string, description: The text before each signature.}
        separator: {type: string, description: The text between several signatures.}
        signed: {type: string, description: "The template of the signed text, by default `{body}`. If it is empty, the header holds the secret itself."}
        algorithm: {enum: [sha256, sha1, sha512], description: "The default is `sha256`."}
        encoding: {enum: [hex, base64], description: "The default is `hex`."}
        key: {enum: [text, whsec], description: "The default is `text`. With `whsec`, the key is the decoded Base64 text after `whsec_`."}
        id: {type: string, description: "The template of the delivery's ID. A `custom` hook refuses a delivery that lacks it."}
        type: {type: string, description: "The template of the event's type, by default `{/type}`."}
        time: {type: string, description: "The template of the time of signing, which must itself be signed."}
        timeFormat: {enum: [seconds, milliseconds, rfc3339], description: "The default is `seconds`."}
        tolerance: {type: string, description: "How far that time may be from now: PT5M by default, and PT8H for Linear. Raise it, up to P7D, if the sender's retries keep their first time."}
        uniqueSignature: {type: boolean, description: "A delivery that repeats an earlier signed text is not published. It is on for `custom`. Turn it off if the sender can send two events with one body."}
        status: {type: integer, minimum: 200, maximum: 202, description: "The status for an accepted delivery: 202 by default, and 200 for Linear."}
    HookPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Hook"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    ReservationDefinition:
      type: object
      required: [tools]
      properties:
        tools: {type: array, minItems: 1, maxItems: 100, items: {type: string}, description: "The names of tools, in which `*` stands for any text."}
    Reservation:
      allOf: [{$ref: "#/components/schemas/Stamp"}, {$ref: "#/components/schemas/ReservationDefinition"}]
    ReservationPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Reservation"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    UnsafeState:
      type: object
      required: [code, detail, remedy, subjects, omitted]
      properties:
        code: {type: string, description: "`safe_defaults_off`, `teams_not_separated`, `schedule_of_offboarded_person`, `credential_unpermitted`, `database_copy`, `restored_work`, `database_unbounded`, `database_unencrypted`, `cluster_unencrypted`, `sample_secret`, `java_vulnerable` or `prices_outdated`. Later releases may add others."}
        detail: {type: string}
        remedy: {type: string, description: The step that ends the state. Commands stand between backticks.}
        subjects: {type: array, maxItems: 200, items: {type: string}, description: The definitions or settings that are in this state.}
        omitted: {type: integer, description: The number of further subjects.}
    UnsafeStateList:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/UnsafeState"}}}
    ToolsetDefinition:
      type: object
      required: [tools]
      properties:
        description: {type: string}
        tools: {type: array, minItems: 1, maxItems: 500, items: {type: string}, description: "Names such as `crm.lookup`, `agent.NAME` or `workflow.NAMESPACE.NAME`. `*` matches any text. `SERVER.read-resource` and `SERVER.get-prompt` add a server's resources and prompts."}
        search: {type: boolean, description: Whether clients get `find_tools` and `call_tool` instead of the list.}
    Toolset:
      allOf: [{$ref: "#/components/schemas/Stamp"}, {$ref: "#/components/schemas/ToolsetDefinition"}]
    ToolsetPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Toolset"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    McpServerPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/McpServer"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    Stamp:
      type: object
      required: [name, version, digest, createdAt]
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {$ref: "#/components/schemas/Name"}
        version: {type: string}
        digest: {type: string}
        createdAt: {type: string, format: date-time}
    Tool:
      allOf: [{$ref: "#/components/schemas/Stamp"}]
      required: [kind, description, parameters, risk, onUnknownOutcome, timeout, approvers, config]
      properties:
        approvalNeed:
          type: object
          readOnly: true
          description: Whether a call waits for approval because of the tool's approvers or the enforced policies. Taint tracking and guardrails may hold further calls.
          required: [when, approvers, rules]
          properties:
            when: {enum: [always, conditional, never, denied], description: "`conditional` depends on a policy's condition, and `denied` means that the policies allow no call."}
            approvers: {type: array, items: {type: string}}
            rules: {type: array, description: The rules that ask or may ask., items: {type: string}}
        ownership: {$ref: "#/components/schemas/Ownership"}
        kind: {enum: [http, sql, a2a, builtin, mcp, openapi]}
        missingCredentials: {type: string, readOnly: true, description: "For a built-in tool without credentials, how to configure them."}
        description: {type: string}
        parameters: {type: object}
        result: {type: object}
        risk: {enum: [read, write, destructive]}
        onUnknownOutcome: {enum: [idempotent, probe, ask, fail]}
        timeout: {type: string, format: duration}
        approvers: {type: array, items: {type: string}}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        config: {type: object}
        confirm: {type: boolean, description: "Whether the end user must confirm each call in a chat, before any approval."}
        taint: {$ref: "#/components/schemas/ToolTaint"}
        failsWhen: {type: string, description: "A jq condition on the result, such as `.ok == false`. If it is true, the call has failed without an effect."}
        action: {description: "`null` removes the action of the previous version.", anyOf: [{$ref: "#/components/schemas/ActionDeclaration"}, {type: "null"}]}
        connector: {type: string, pattern: "^[A-Za-z0-9._-]{1,128}$", description: "The connector that executes the calls inside a private network. If omitted, the gateway executes them."}
        waitWhileDown: {type: string, description: "How long a call waits while the service is down, as an ISO 8601 duration of at most `P1D`."}
        fuse:
          type: object
          description: The tool's circuit breaker and concurrency limit, per node. Omitted values default to the settings in `signalbox.agents.tools.circuit-breaker`.
          additionalProperties: false
          properties:
            failures: {type: integer, minimum: 0, description: The number of consecutive failures that opens the circuit. 0 disables the circuit breaker.}
            resetAfter: {type: string, format: duration, description: How long the circuit stays open before one trial call is allowed.}
            calls: {type: integer, minimum: 1, description: The maximum number of concurrent calls.}
            patience: {type: string, format: duration, description: How long a call waits for a free slot.}
        health:
          type: object
          readOnly: true
          description: The tool's health on the responding node. Absent if that node has not called the tool yet.
          properties:
            circuit: {enum: [closed, half-open, open]}
            failures: {type: integer, description: The number of consecutive failures.}
            underWay: {type: integer}
    ToolPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Tool"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    JobTask:
      type: object
      required: [name, run, entryPoint, status, failures, waitingFor]
      properties:
        name: {type: string}
        run: {type: string}
        entryPoint: {type: string}
        status: {enum: [queued, ready, leased, waiting, delayed, suspended, completed, faulted, cancelled]}
        input: {description: The function's input. Only a successful claim returns it.}
        output: {description: The function's result.}
        failures: {type: integer, description: The attempts that have failed in a row.}
        error: {type: string, description: "The reason for the fault, for a skip or a replacement, or else for the latest failed attempt."}
        errorCode: {type: string, description: "The stable code of a fault, or `key_in_use` if the task was skipped or replaced."}
        waitingFor: {type: array, items: {$ref: "#/components/schemas/WaitingFor"}}
        lease:
          type: object
          description: Present only if the caller holds the lease.
          required: [id, path]
          properties:
            id: {type: string}
            path: {type: string, description: "Takes the place of `/jobs/{job}` in the addresses of this attempt's model and tool calls. They get `lease_lost` once the lease has ended."}
    JobTaskStart:
      type: object
      required: [entryPoint]
      properties:
        entryPoint: {type: string, pattern: "^[A-Za-z_][A-Za-z0-9_.-]{0,127}$", description: The name of the function that workers run.}
        input: {description: "The function's input, of at most 1 MiB."}
        onBehalfOf: {$ref: "#/components/schemas/EndUser"}
        task: {type: string, minLength: 1, maxLength: 8000, description: "The user's request. Taint tracking then trusts this text and nothing in the job's prompts."}
        channel: {type: string, description: A webhook channel that receives `job.ready` whenever the task is ready.}
        claim: {type: boolean, default: false, description: Also claims the task if it is ready.}
        concurrency:
          type: object
          description: Lets one task at a time work for a key. The tasks that share their names also share their keys.
          required: [key]
          properties:
            key: {type: string, minLength: 1, description: "A text such as the ID of a chat. Only its digest is stored."}
            policy: {enum: [queue, skip, replace], default: queue, description: What this task does if another one has the key.}
        leaseSeconds: {$ref: "#/components/schemas/JobTaskLeaseSeconds"}
    JobTaskLeaseSeconds: {type: integer, minimum: 3, maximum: 3600, default: 30, description: The time after which the attempt counts as failed unless its worker reports.}
    JobTaskClaim:
      type: object
      required: [entryPoints]
      properties:
        entryPoints: {type: array, minItems: 1, maxItems: 200, items: {type: string}}
        run: {type: string, description: "Claims only this run, such as the one that a webhook names."}
        waitSeconds: {type: integer, minimum: 0, maximum: 30, default: 0}
        leaseSeconds: {$ref: "#/components/schemas/JobTaskLeaseSeconds"}
    JobTaskClaimed:
      type: object
      properties:
        task: {$ref: "#/components/schemas/JobTask"}
    JobTaskReport:
      type: object
      required: [report]
      properties:
        report: {enum: [running, returned, failed, stopped], description: "`running` renews the lease, or ends it if the task only waits. `stopped` hands the task to another worker. `returned` completes it, unless one of its calls is still open."}
        leaseSeconds: {$ref: "#/components/schemas/JobTaskLeaseSeconds"}
        leaveAfterSeconds: {type: integer, minimum: 1, maximum: 86400, default: 1, description: "With `running`, how long all open calls must have waited before the lease ends."}
        output: {description: "With `returned`, the function's result, of at most 1 MiB."}
        error: {type: string, description: "With `failed`, the reason."}
        permanent: {type: boolean, description: "With `failed`, that no further attempt can succeed, so the task faults at once."}
    JobOpening:
      type: object
      properties:
        onBehalfOf: {$ref: "#/components/schemas/EndUser"}
        task: {type: string, minLength: 1, maxLength: 8000, description: "The user's request. Taint tracking then trusts this text and nothing in the job's prompts. It cannot be changed later."}
        actions: {type: array, maxItems: 200, items: {type: string}, description: "The protected functions that the caller executes. Their calls are decided when they are requested, and not in a model's reply. Each opening replaces the list."}
        replay:
          description: The work to replay. A string is the name of a job.
          oneOf:
            - {type: string}
            - type: object
              properties:
                run: {type: string}
                thread: {type: string}
                suite: {type: string}
                case: {type: string}
                recording: {$ref: "#/components/schemas/Recording"}
        model: {type: string, description: "In a replay: `live` (the default), `recorded`, or the `PROVIDER/MODEL` that answers every request."}
        standIns:
          type: array
          maxItems: 200
          description: Answers to the tool calls that the recording lacks. Each has a result or an error.
          items:
            type: object
            required: [tool]
            properties:
              tool: {type: string}
              arguments: {type: object, description: The values that a call's arguments must contain.}
              result: {}
              error: {type: string}
        liveReads: {type: boolean, description: Whether a reading tool is executed if nothing else answers its call.}
        text: {type: string, enum: [review], description: An effect whose free text differs gets the recorded result.}
        exclude: {$ref: "#/components/schemas/ReplayExclusions"}
    ReplayWarning:
      type: object
      required: [code, message]
      properties:
        code: {type: string, description: "`local-tools`, `empty-sessions`, `inexact-requests`, `instructions-not-tested`, `not-recorded`, `reordered`, `unused-stand-ins`, `model-failed` or `no-calls`."}
        message: {type: string}
    Recording:
      type: object
      required: [version, source, input, tools, steps]
      properties:
        version: {type: integer}
        source:
          type: object
          required: [kind, id, runs, threads]
          properties:
            kind: {type: string, description: "`job`, `thread`, `session` or `run`."}
            id: {type: string}
            runs: {type: array, items: {type: string}}
            threads: {type: array, items: {type: string}}
        input: {type: object}
        tools: {type: array, items: {type: object}}
        steps:
          type: array
          maxItems: 10000
          description: The model and tool calls in order. See docs/guides/replay.md.
          items:
            type: object
            properties:
              branches:
                type: array
                description: The concurrent branches in which a tool call was made. Two calls with the same `fork` and different `id`s have no order.
                items: {type: object, properties: {fork: {type: integer}, id: {type: integer}}}
        result: {}
        durationMs: {type: integer}
    CallChange:
      type: object
      required: [kind, path]
      properties:
        kind: {type: string, enum: [value, wording, approval, policy, order]}
        path: {type: string, description: "The JSON pointer of the argument, or an empty string for the whole call."}
        recorded: {}
        replayed: {}
    Divergence:
      type: object
      required: [step, kind, tool, summary, changes]
      properties:
        step: {type: integer, description: The index of its row in `steps`.}
        kind: {type: string, enum: [added, missing, changed, reworded]}
        tool: {type: string}
        summary: {type: string}
        recorded: {description: The recorded arguments.}
        replayed: {description: The arguments in the replay.}
        changes: {type: array, items: {$ref: "#/components/schemas/CallChange"}}
    CallDifferences:
      type: object
      required: [added, missing, changed]
      properties:
        added: {type: array, items: {$ref: "#/components/schemas/Divergence"}}
        missing: {type: array, items: {$ref: "#/components/schemas/Divergence"}}
        changed: {type: array, items: {$ref: "#/components/schemas/Divergence"}}
    ComparedStep:
      type: object
      description: A tool call has `tool` and `arguments`. A model call has `model`, `messages`, `text` and `toolCalls`.
      required: [index, latencyMs]
      properties:
        index: {type: integer}
        latencyMs: {type: integer}
        agent: {type: string}
        match: {type: string, enum: [exact, similar, stand-in, missing]}
        error: {type: string}
        tool: {type: string}
        arguments: {}
        result: {}
        local: {type: boolean}
        refusedBy: {type: string}
        approval:
          type: object
          required: [decision, rules]
          properties:
            decision: {type: string}
            rules: {type: array, items: {type: string}}
            edited: {}
        model: {type: string}
        costMicros: {type: integer}
        messages: {type: array, items: {type: object, required: [role, text], properties: {role: {type: string}, text: {type: string}}}}
        text: {type: string}
        toolCalls: {type: array, items: {type: object, required: [name], properties: {name: {type: string}, arguments: {}}}}
    ReplayVerdict: {type: string, enum: [same, different, undecided]}
    TextDifference:
      type: object
      required: [id, kind, tool, path, recorded, replayed, verdict]
      properties:
        id: {type: string, description: "A digest of the tool, the path and both texts."}
        kind: {type: string, enum: [text, form, generated, order, result], description: A judge decides only the kind `text`.}
        step: {type: integer, description: The index of the call's row in `steps`.}
        tool: {type: string, description: "The tool, `final:answer` or `effects:order`."}
        path: {type: string, description: The JSON pointer of the value. It is empty for a whole value.}
        recorded: {type: string}
        replayed: {type: string}
        verdict: {$ref: "#/components/schemas/ReplayVerdict"}
        decision:
          type: object
          required: [verdict, by, at]
          properties:
            verdict: {$ref: "#/components/schemas/ReplayVerdict"}
            by: {type: string}
            judge: {type: string, description: The model that decided. It is absent if a person did.}
            at: {type: string, format: date-time}
            reason: {type: string}
    ReplayExclusions: {type: array, maxItems: 100, items: {type: string}, description: "The values that are not compared, such as `send_mail:/body`, `*:/trace_id` or `final:answer`."}
    Comparison:
      type: object
      required: [verdict, reason, texts, excluded, same, effects, reads, reworded, cost, latency, warnings, steps]
      properties:
        verdict: {$ref: "#/components/schemas/ReplayVerdict"}
        reason: {type: string, description: One sentence that explains the verdict.}
        texts: {type: array, description: The differences that a judge or a person must decide., items: {$ref: "#/components/schemas/TextDifference"}}
        answer: {type: object, description: The final answers. It is present only if they differ., required: [recorded, replayed], properties: {recorded: {}, replayed: {}}}
        excluded: {type: array, description: The exclusions that have matched a value., items: {type: string}}
        same: {type: boolean, description: "Whether the replay had the same effects, apart from texts that look reworded. It is false too if only the replay ended on a failed model call. It ignores the final answer and all decisions."}
        source: {type: object, description: "The replayed work. It is absent for a trial, as is `model`.", required: [kind, id], properties: {kind: {type: string}, id: {type: string}, run: {type: string}}}
        model: {type: string, description: The replay's option `model`.}
        firstDivergence: {$ref: "#/components/schemas/Divergence"}
        effects: {$ref: "#/components/schemas/CallDifferences"}
        reads: {$ref: "#/components/schemas/CallDifferences"}
        reworded: {type: array, items: {$ref: "#/components/schemas/Divergence"}}
        cost:
          type: object
          required: [recordedMicros, replayedMicros]
          properties:
            recordedMicros: {type: integer}
            replayedMicros: {type: integer}
        latency:
          type: object
          required: [recordedMs, replayedMs, recordedModelMs, replayedModelMs]
          properties:
            recordedMs: {type: integer}
            replayedMs: {type: integer}
            recordedModelMs: {type: integer}
            replayedModelMs: {type: integer}
        warnings: {type: array, items: {$ref: "#/components/schemas/ReplayWarning"}}
        steps:
          type: array
          description: Both conversations, aligned row by row.
          items:
            type: object
            required: [kind, status, effect]
            properties:
              kind: {type: string, enum: [model, tool]}
              status: {type: string, enum: [same, reworded, changed, added, missing]}
              effect: {type: boolean}
              recorded: {$ref: "#/components/schemas/ComparedStep"}
              replayed: {$ref: "#/components/schemas/ComparedStep"}
              changes: {type: array, items: {$ref: "#/components/schemas/CallChange"}}
    TaintPlan:
      type: object
      description: "The effects that an agent may have after reading untrusted content. It has either `model` or `effects`. See docs/administration/plans.md."
      properties:
        model: {type: string, description: The model or route that states a plan for each message of a user.}
        effects:
          type: array
          maxItems: 50
          description: A standing plan.
          items:
            type: object
            required: [tool]
            properties:
              tool: {type: string}
              times: {type: integer, minimum: 1, maximum: 1000, default: 1, description: The number of such calls for one message.}
              arguments: {type: object, additionalProperties: true, description: "For each argument a literal, a source `{from, field, matching}`, or a list of these."}
    TaintRuleDefinition:
      type: object
      properties:
        description: {type: string}
        namespaces: {type: array, maxItems: 100, description: "Patterns of namespaces, with `*`. An empty list matches everything, also in `agents` and `tools`.", items: {type: string}}
        agents: {type: array, maxItems: 100, items: {type: string}}
        tools: {type: array, maxItems: 100, items: {type: string}}
        onSteered: {type: string, enum: [ask, confirm, block, allow, ignore]}
        ruleOfTwo: {type: string, enum: [ask, confirm, block, allow]}
        external: {type: boolean, description: "Whether findings are enforced for agents that run outside the gateway. Otherwise they are only recorded."}
        localTools: {type: array, maxItems: 100, items: {type: string}, description: "Patterns of tools that clients execute themselves, in any case. If omitted, `tools` is matched against their names. A rule with only `localTools` is stored with `tools: [':none']`."}
        risk: {type: string, enum: [read, write, destructive], description: "The risk of the `localTools`, in place of the inferred one."}
        taint: {$ref: "#/components/schemas/ToolTaint", description: "The declaration of the `localTools`. See docs/reference/taint.md#trusted-content."}
        plan: {$ref: "#/components/schemas/TaintPlan"}
        ownLists: {type: boolean, description: "Whether text after a colon and an empty line counts as the user's own. Leave it off where users paste mail. It applies to all messages of the rule's `agents`, and with `external` to requests that offer only the rule's tools. The rule cannot have `namespaces`."}
        routineCommands: {type: array, maxItems: 500, items: {type: string}, description: "Shell commands that are never steered, such as `./scripts/check *`. They apply to the whole tenant, so the rule cannot have `namespaces` or `agents`."}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        approvers: {type: array, items: {type: string}, description: "The approvers for `ask`, such as `role:treasurer`."}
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
        external: {type: boolean, description: "Whether findings are enforced for agents that run outside the gateway. Otherwise they are only recorded."}
        localTools: {type: array, maxItems: 100, items: {type: string}, description: "Patterns of tools that clients execute themselves. If omitted, `tools` is matched against their names. A rule with only `localTools` is stored with `tools: [':none']`."}
        risk: {type: string, enum: [read, write, destructive], description: "The risk of the `localTools`, in place of the inferred one."}
        taint: {$ref: "#/components/schemas/ToolTaint"}
        plan: {$ref: "#/components/schemas/TaintPlan"}
        ownLists: {type: boolean, description: "Whether text after a colon and an empty line in a user's message counts as that user's own, instead of as pasted."}
        routineCommands: {type: array, maxItems: 500, items: {type: string}, description: "Shell commands that are never steered, such as `./scripts/check *`."}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        approvers: {type: array, items: {type: string}}
    TaintRulePage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/TaintRule"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    GuardrailDefinition:
      type: object
      required: [checks]
      properties:
        teams: {type: array, items: {type: string}, description: "Patterns of teams. The guardrail applies to their members and services, whichever team pays. With `teams` or `principals`, it skips embeddings for memory."}
        principals: {type: array, items: {type: string}, description: "Patterns of principals, such as `user:carol`. They match the caller, the owner of a run and the principal for which a call is made."}
        namespaces: {type: array, items: {type: string}, description: "Patterns of workflow namespaces, in which `*` matches any text. An empty list matches everything, here and in the other patterns."}
        agents: {type: array, items: {type: string}, description: "Patterns of agents."}
        tools: {type: array, items: {type: string}, description: "Patterns of tools, including local tools."}
        models: {type: array, items: {type: string}, description: "Patterns of models and routes. The guardrail applies to a model call or an agent if any model that may answer matches, including fallbacks. It does not apply to the tool calls of a workflow or at an MCP endpoint."}
        checks: {type: array, minItems: 1, maxItems: 50, items: {$ref: "#/components/schemas/GuardrailCheck"}, description: "A list of `{detector, on, action}` with the detector's own options. See docs/reference/guardrails.md."}
        onBlock: {enum: [refuse, notice], default: refuse, description: "With `refuse`, a model request with blocked `input` gets 403. With `notice`, a notice replaces the blocked part, and the request goes on."}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        reveal:
          type: object
          description: >-
            The `tools` that receive real values instead of pseudonyms, and the `kinds` of value that they receive, by default all.
            With `replies`, an external agent's replies get back the values that it has sent.
          properties: {tools: {type: array, items: {type: string}}, kinds: {type: array, items: {type: string}}, replies: {type: boolean}}
        approvers: {type: array, items: {type: string}, description: "The approvers for the `ask` action, as `role:NAME` or `user:ID`."}
        onError: {enum: [block, ask, flag, allow], default: block, description: The action to take when a detector is unavailable.}
    GuardrailCheck:
      type: object
      required: [detector]
      properties:
        detector: {enum: [injection, secret, card, iban, national-id, email, phone, ip, name, personal, words, pattern, topic, length, loop, judge, presidio, openai-moderation, bedrock-guardrail, azure-prompt-shields, generic-guardrail]}
        "on": {type: array, items: {enum: [input, arguments, result, output]}}
        action: {enum: [allow, flag, redact, ask, block]}
        threshold: {type: number, minimum: 0, maximum: 1, description: "For `injection`, `topic`, `judge`, `presidio` and `openai-moderation`: the minimum score that counts as a finding."}
        model: {type: boolean, default: true, description: "For `injection`: whether to also use the embedding model."}
        region: {type: string, description: "For `phone` and `personal`: the region of numbers without a country code, such as `US`. For `bedrock-guardrail`: the AWS region."}
        any: {type: array, items: {type: string}, description: "For `words`: the words to detect. Only whole words match."}
        pattern: {type: string, description: "For `pattern`: a regular expression."}
        examples: {type: array, items: {type: string}, description: "For `topic`: example texts about the topic."}
        max: {type: integer, minimum: 1, description: "For `length`: the maximum number of characters. For `loop`: the maximum number of identical calls for one message."}
        url: {type: string, description: "For `judge`: an endpoint that receives `{text, stage}` by POST and returns `{score}`. For the other services: the base URL."}
        timeout: {type: string, format: duration, default: PT5S}
        credential: {type: string, description: "For a service: the name of the secret that holds its key. A `judge` can also name a configured credential."}
        authentication: {$ref: "#/components/schemas/SharedAuthentication"}
        tls: {$ref: "#/components/schemas/SecretReference"}
        header: {type: string, description: "For `judge`, `presidio` and `generic-guardrail`: the header that carries the credential."}
        commands: {type: boolean, default: false, description: "For `judge`: it gets only the shell commands of local tools that are neither routine nor read-only, and `ask` holds the single call."}
        batchCharacters: {type: integer, minimum: 0, maximum: 999999, default: 2000, description: "For `judge`: the length up to which short texts are joined in one request. With 0, each text has its own."}
        language: {type: string, default: en, description: "For `presidio`: the language of the texts."}
        entities: {type: array, items: {type: string}, description: "For `presidio`: the entity types to find, such as `PERSON`. The default is all of them."}
        allowList: {type: array, items: {type: string}, description: "For `presidio`: values that are never a finding."}
        modelName: {type: string, default: omni-moderation-latest, description: "For `openai-moderation`: the model."}
        categories: {type: array, items: {type: string}, description: "For `openai-moderation`: the categories that count. The default is all of them."}
        guardrail: {type: string, description: "For `bedrock-guardrail`: its id or ARN."}
        version: {type: [string, integer], description: "For `bedrock-guardrail`: the number of its version, or `DRAFT`."}
        params: {type: object, description: "For `generic-guardrail`: the service's own parameters, which are sent as `additional_provider_specific_params`."}
    Guardrail:
      allOf: [{$ref: "#/components/schemas/Stamp"}]
      required: [namespaces, agents, tools, checks, approvers, onError]
      properties:
        teams: {type: array, items: {type: string}}
        principals: {type: array, items: {type: string}}
        namespaces: {type: array, items: {type: string}}
        agents: {type: array, items: {type: string}}
        tools: {type: array, items: {type: string}}
        checks: {type: array, items: {type: object, required: [detector, "on", action, options], properties: {detector: {type: string}, "on": {type: array, items: {type: string}}, action: {type: string}, options: {type: object}}}}
        reveal: {type: object, required: [tools, kinds], properties: {tools: {type: array, items: {type: string}}, kinds: {type: array, items: {type: string}}, replies: {type: boolean}}}
        approvers: {type: array, items: {type: string}}
        onError: {type: string}
        onBlock: {type: string}
        approval: {$ref: "#/components/schemas/ApprovalPolicy"}
        models: {type: array, items: {type: string}}
    GuardrailPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Guardrail"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    Pending:
      type: object
      required: [run, status, waitingFor]
      properties:
        run: {type: string}
        status: {$ref: "#/components/schemas/RunStatus"}
        approvalId: {type: string}
        waitingFor: {type: array, items: {$ref: "#/components/schemas/WaitingFor"}}
        key: {type: string, description: "For a message with `async`, the key of its turn."}
        cursor: {type: string, description: "For a message with `async`, the cursor before its first event."}
    SessionFeedEvent:
      type: object
      description: An event of a session. The events of different turns can interleave. Ignore types that you do not know.
      required: [id, type]
      properties:
        id: {type: string, description: The cursor after this event.}
        type:
          type: string
          description: |
            - `message`: The session has accepted a message, which begins a turn.
            - `asking`: A model call begins.
            - `thoughts`, `words`: The next piece of the model's reasoning or text.
            - `discard`: The turn's words and thoughts since its last `asking` are void.
            - `toolCalls`: The model has requested tools.
            - `waiting`, `waitEnded`: A call is held, or is no longer held.
            - `toolResult`: A call has ended.
            - `action`: A write of another agent for this chat has an outcome, possibly after its turn has ended.
            - `progress`: The members of a crew who are working have changed.
            - `reply`: The turn has ended.
            - `abandoned`: The turn has ended because its run no longer needs the reply.
            - `undelivered`: A one-way message has failed.
            - `continued`: The session was rewound or forked, and continues after the turn `key`.
            - `erased`: The content of all earlier events was erased.
        key: {type: string, description: The key of the turn.}
        text: {type: string, description: "In `message`, `thoughts` and `words`."}
        messageId: {type: string, description: "In `message`, the ID that the client gave it."}
        replaces: {type: array, description: "In an edited `message`, the turns that it drops, by the keys that a browser token sees.", items: {type: string}}
        actionId: {type: string, description: "In `action`. The IDs of its waits begin with it."}
        run: {type: string, description: "In `message`, the run that sent it."}
        purpose: {type: string, description: "In `asking`: `reply`, `plan` or `summary`."}
        again: {type: boolean, description: "In `asking`, whether the call is repeated because its node stopped."}
        calls: {type: array, description: "In `toolCalls`. An ID is unique only within its turn.", items: {type: object, required: [id, tool], properties: {id: {type: string}, tool: {type: string}, arguments: {}}}}
        callId: {type: string, description: "In `waiting`, `waitEnded` and `toolResult`."}
        waitId: {type: string, description: "In `waiting` and `waitEnded`."}
        tool: {type: string, description: "In `waiting` and `action`, the tool of the call."}
        for: {type: string, description: "In `waiting`: `approval`, `confirmation`, `client` or `other`."}
        approvalId: {type: string, description: "In `waiting`, the approval that staff must decide."}
        arguments: {description: "In `waiting` and `action`, the arguments of the call."}
        steered: {type: array, description: "In `waiting`, what taint tracking asks the sender to confirm.", items: {$ref: "#/components/schemas/SteeredValue"}}
        sent: {type: boolean, description: "In `waiting`, whether the call may already have taken effect, so that it cannot be withdrawn."}
        withdrawn: {type: boolean, description: "In `waitEnded`, whether the call was withdrawn."}
        speakers: {type: array, description: "In `progress`.", items: {type: object, required: [member], properties: {member: {type: string}, text: {type: string}}}}
        outcome: {type: string, description: "In `toolResult`, `action` and `reply`: `succeeded`, `failed`, `unknown` or `absent`."}
        result: {description: "The tool's result or the agent's reply, if the outcome is `succeeded`."}
        usage: {$ref: "#/components/schemas/Usage"}
        status: {type: integer, description: The HTTP status of a failed outcome.}
        code: {type: string, description: The error code of a failed or unknown outcome.}
        detail: {type: string, description: The explanation of a failed or unknown outcome.}
        why: {type: string, description: "In `undelivered`."}
    Attachments:
      type: array
      description: Images and files. Each has either `data` or `url`.
      maxItems: 20
      items:
        type: object
        additionalProperties: false
        required: [mediaType]
        properties:
          name: {type: string}
          mediaType: {type: string, examples: [image/png, application/pdf]}
          data: {type: string, description: The bytes in standard Base64.}
          url: {type: string, description: The address of the bytes. The gateway never downloads it.}
    AgentDefinition:
      type: object
      required: [model]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        role: {type: string, description: "The agent's role in the system prompt."}
        goal: {type: string, description: "Its goal in the system prompt."}
        instructions: {type: string, description: "The rest of the system prompt. Here and in `role` and `goal`, `{{data.PATH}}` inserts a value from the message's `data`."}
        model: {type: string, pattern: "^[a-z0-9-]+/.+$", examples: [openai/gpt-5-mini, anthropic/claude-sonnet-4-5, ollama/llama3.2, scripted/demo]}
        tools: {type: array, items: {type: string}, description: "The tools that the agent may request. `*` matches any text."}
        owner: {type: string, description: "The principal responsible for the agent, such as `user:ada`. A tool can exclude the owner from approving the agent's calls."}
        outputSchema: {type: object, description: "The JSON Schema of the reply's `data`."}
        limits:
          type: object
          additionalProperties: false
          properties:
            modelCalls: {type: integer, minimum: 1, maximum: 1000, default: 12, description: "Model calls per message."}
            maxOutputTokens: {type: integer, minimum: 1, maximum: 1000000, default: 4096, description: "Output tokens per model call, including reasoning."}
            hops: {type: integer, description: "The length of a chain of messages between agents. The default is 8."}
            tokens: {type: integer, description: "Tokens per message after which the model is not called again, not even for a last reply."}
            money: {type: number, description: "The same limit in US dollars."}
            repairs: {type: integer, description: "Attempts to correct a reply that does not match `outputSchema`. The default is 1."}
        script: {description: The replies of the `scripted` provider.}
        fallbacks: {type: array, items: {type: string}, description: "Models to try in order after the previous one has failed all its retries."}
        handoffs: {type: array, items: {type: string}, description: "The agents to which it may hand off."}
        messages: {type: array, items: {type: string}, description: "Patterns of the agents that it may message."}
        topics: {type: array, items: {type: string}, description: "The topics that it follows."}
        memory: {type: array, items: {type: string}, description: "The scopes in which it may search and add memories. See docs/guides/memory.md."}
        record: {type: string, description: "The scope in which its messages and replies are stored."}
        recall: {type: integer, minimum: 1, maximum: 20, description: The number of memories that are searched for and shown with each message. It needs `memory` or `knowledge`.}
        knowledge: {type: array, items: {type: string}, description: "The knowledge bases that it may search."}
        guardrails: {type: array, items: {type: string}, description: "Guardrails that apply in addition to those that name this agent."}
        window:
          type: object
          description: The part of a session that the model sees.
          properties:
            tokens: {type: integer, minimum: 2000, maximum: 1000000, description: "The estimated size of the prompt above which the history is compacted, 100,000 by default."}
            exchanges: {type: integer, minimum: 1, maximum: 1000, description: "The number of turns that are shown in full, 1,000 by default."}
            summarise: {type: boolean, description: Whether the model summarises old turns. It does by default unless `exchanges` is set.}
            pin: {type: boolean, description: "Lets the agent pin up to 50 facts that always stay in the prompt."}
        messageSessions: {type: object, additionalProperties: {type: string}, description: "For each agent in `messages`, the name of the session that gets the messages, or `fresh` for a new one each time."}
        backgroundMessages: {type: boolean, description: "Whether each of the agent's one-way messages gets a run of its own, for which the reply does not wait."}
        handoffFilter:
          type: object
          description: The part of the conversation that the agent's handoffs carry.
          additionalProperties: false
          properties:
            tools: {type: boolean, description: "Whether tool calls and results are included, which they are by default. Replies and summaries may still repeat them."}
            turns: {type: integer, minimum: 0, maximum: 1000, description: "The number of newest earlier turns, by default all. If it is set, the summary is left out too."}
        whenBusy: {enum: [queue, interrupt, reject], description: "What happens to a message while another is in progress or waits. The default is `queue`."}
        planning: {type: boolean, description: "Makes one model call for a plan first."}
        stream: {type: boolean, description: "Emits `words` and `thoughts` events, and the text of `agent:NAME`, as they arrive, unless a guardrail checks replies."}
        stopLoops: {type: boolean, description: "Refuses a repeated call with `nothing-new` if no new result has arrived since. A write is made once. A read may be made twice, and goes on while its results differ. It is on in crews and for messages between agents, and overrules the crew's field. Set `false` for a write that is meant to repeat, such as `next_page`."}
        clientTools: {$ref: "#/components/schemas/ClientTools"}
        browser: {$ref: "#/components/schemas/BrowserAccess"}
        modelOptions:
          type: object
          description: The options of the agent's model calls. An absent option leaves the provider's default in force.
          additionalProperties: false
          properties:
            reasoningEffort: {enum: [none, minimal, low, medium, high, xhigh, max]}
            reasoningTokens: {type: integer, minimum: 0, maximum: 1000000, description: "A budget for reasoning. A provider that takes only an effort gets the nearest one."}
            temperature: {type: number, minimum: 0, maximum: 2}
            topP: {type: number, minimum: 0, maximum: 1}
            promptCaching: {type: boolean, default: true, description: "Asks Anthropic and Bedrock to cache the prompt. Writing to the cache costs extra, so turn it off for an agent that makes one call per session."}
            separateReasoning: {type: boolean, default: true, description: Whether a leading `<think>` block is treated as reasoning and left out of the reply.}
    Agent: {allOf: [{$ref: "#/components/schemas/AgentDefinition"}, {$ref: "#/components/schemas/Stamp"}]}
    Suite:
      type: object
      required: [name, description, checks, cases, unusableCases, revision, requiredBy, updatedAt]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        warnings: {type: array, description: "After a `PUT`, the checks that name no registered tool. After an import, the cases that check nothing.", items: {type: string}}
        name: {type: string}
        description: {type: string}
        checks: {type: array, items: {$ref: "#/components/schemas/SuiteCheck"}}
        text: {enum: [review, unchecked], description: "With `review`, a trial passes only if its comparison has the verdict `same`. A new suite has `unchecked`."}
        judge: {type: string, description: The model or route that decides the texts that differ. An empty text names none.}
        exclude: {type: array, maxItems: 100, description: "The values that are not compared, such as `send_mail:/body` or `final:answer`.", items: {type: string}}
        cases: {type: integer}
        unusableCases: {type: integer, description: The cases that are erased or missing. They never pass.}
        revision: {type: string, description: It changes with every change of the checks or cases.}
        requiredBy: {type: array, description: "The agents and crews that must pass the suite, such as `agent/support`.", items: {type: string}}
        updatedAt: {type: string, format: date-time}
    SuiteCheck:
      type: object
      required: [type]
      properties:
        type: {enum: [sameEffects, toolCalled, toolNotCalled, expression, maxCost, maxTurns, judge]}
        name: {type: string, description: The check's name in reports.}
        exactText: {type: boolean, description: "For `sameEffects`, whether reworded free text fails the check."}
        tool: {type: string, description: "For `toolCalled` and `toolNotCalled`. `*` matches any text."}
        arguments: {type: object, description: Only calls that have these arguments count.}
        times: {type: integer, description: "For `toolCalled`, the exact number of calls."}
        expression: {type: string, description: "A jq expression over the result, which must give `true`."}
        dollars: {type: number, description: "For `maxCost`."}
        turns: {type: integer, description: "For `maxTurns`, the number of model calls."}
        model: {type: string, description: "For `judge`."}
        criteria: {type: string, description: "For `judge`, what a good result is."}
    SuiteCaseSource:
      type: object
      required: [kind, id]
      properties: {kind: {enum: [job, thread, session, run, file]}, id: {type: string}}
    SuiteCase:
      type: object
      required: [name, status, source, modelCalls, toolCalls, createdAt]
      properties:
        warnings: {type: array, description: "After a `PUT`, the checks that name no registered tool, and an input that its hosted agent cannot take.", items: {type: string}}
        name: {type: string}
        status: {enum: [ready, erased, missing]}
        source: {$ref: "#/components/schemas/SuiteCaseSource"}
        modelCalls: {type: integer}
        toolCalls: {type: integer}
        createdAt: {type: string, format: date-time}
    SuiteCaseContent:
      allOf: [{$ref: "#/components/schemas/SuiteCase"}]
      required: [checks, standIns, recording]
      properties:
        input: {}
        checks: {type: array, description: They apply in addition to the suite's checks., items: {$ref: "#/components/schemas/SuiteCheck"}}
        standIns: {type: array, items: {type: object}}
        recording: {type: object}
    EvaluationSubject:
      type: object
      required: [kind]
      properties:
        kind: {enum: [external, recording, agent, crew], description: "`external` is an agent that the client runs. `recording` sends the recorded calls again, without an agent."}
        name: {type: string, description: The name of the agent or crew.}
        version: {enum: [draft, live], description: "The default is `draft`, or `live` with `member`."}
        member: {type: string, description: "A member of the agent or crew, as `agent/NAME` or `crew/NAME`. Its draft runs in place of its live version."}
        membersDigest: {type: string, readOnly: true, description: The digest of all agents and crews that the definition can reach. It is absent if there are none.}
        digest: {type: string, readOnly: true, description: The digest of the definition that is evaluated.}
        model: {type: string, readOnly: true, description: The model that the evaluated agent's definition names.}
    EvaluationStatus: {enum: [running, completed, cancelled, interrupted]}
    PassRate:
      type: object
      description: A share with its 95% Wilson interval.
      required: [rate, low, high]
      properties: {rate: {type: number}, low: {type: number}, high: {type: number}}
    Evaluation:
      type: object
      required: [id, suite, subject, model, repeats, parallelism, minPassRate, status, passed, trials, costMicros, startedBy, startedAt]
      properties:
        allCases: {type: boolean, description: False if only some cases of the suite were selected.}
        id: {type: string}
        suite: {type: string}
        subject: {$ref: "#/components/schemas/EvaluationSubject"}
        model: {type: string}
        repeats: {type: integer}
        parallelism: {type: integer}
        minPassRate: {type: number}
        budget: {type: number}
        budgetPerTrial: {type: boolean}
        status: {$ref: "#/components/schemas/EvaluationStatus"}
        detail: {type: string, description: "Why the evaluation was interrupted or cancelled, or why it did not pass."}
        passed: {type: boolean, description: "True if it is completed, no trial was skipped by the gateway or is undecided, and the pass rate is at least `minPassRate`."}
        undecided: {type: boolean, description: True if it is completed and would pass if its undecided trials did.}
        warnings: {type: array, description: "The cases that check nothing, have texts that were not checked, or have another final answer.", items: {type: string}}
        trials:
          type: object
          required: [total, pending, running, passed, failed, error, skipped]
          properties: {total: {type: integer}, pending: {type: integer}, running: {type: integer}, passed: {type: integer}, failed: {type: integer}, error: {type: integer}, undecided: {type: integer}, skipped: {type: integer}}
        passRate: {$ref: "#/components/schemas/PassRate"}
        cases:
          type: array
          items: {type: object, required: [name, trials, passed], properties: {name: {type: string}, trials: {type: integer, description: The trials that have ended.}, passed: {type: integer}, passRate: {$ref: "#/components/schemas/PassRate"}}}
        costMicros: {type: integer}
        startedBy: {type: string}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
    TextDecisionRequest:
      type: object
      additionalProperties: false
      description: It has either `text` and `verdict`, or `judge`.
      properties:
        text: {type: string, description: "The `id` of one of the comparison's `texts`. Without it, the judge is asked about all undecided texts."}
        verdict: {enum: [same, different, undecided], description: "`undecided` removes the decision that counts."}
        reason: {type: string, maxLength: 2000}
        judge: {type: string, description: The model or route to ask. The caller pays for it.}
    Trial:
      type: object
      required: [number, case, repeat, status, costMicros]
      properties:
        number: {type: integer}
        case: {type: string}
        repeat: {type: integer}
        status: {enum: [pending, running, passed, failed, error, undecided, skipped], description: "Only a suite with `text: review` has undecided trials."}
        detail: {type: string, description: Why the trial did not pass.}
        job: {type: string, description: "The replay job, if the subject is external or the recording."}
        run: {type: string}
        checks:
          type: array
          items:
            type: object
            required: [type, name, passed, detail]
            properties: {type: {type: string}, name: {type: string}, passed: {type: boolean}, detail: {type: string}, opinionOf: {type: string, description: The model whose opinion this result is.}, verdict: {enum: [same, different, undecided], description: "The verdict of the comparison, with `text: review`."}}
        undecidedTexts: {type: integer, description: "The number of texts that need a decision, with `text: review`."}
        warnings: {type: array, items: {type: string}}
        reworded: {type: integer, description: The number of effects whose free text has other words.}
        costMicros: {type: integer}
        durationMs: {type: integer}
    ModelComparison:
      type: object
      required: [id, thread, model, status, counts, recorded, candidate, turns, startedAt]
      properties:
        id: {type: string}
        thread: {type: string}
        model: {type: string}
        status: {$ref: "#/components/schemas/EvaluationStatus"}
        detail: {type: string}
        counts:
          type: object
          required: [total, pending, same, reworded, different, error, skipped]
          properties: {total: {type: integer}, pending: {type: integer}, same: {type: integer}, reworded: {type: integer}, different: {type: integer}, error: {type: integer}, skipped: {type: integer}}
        agreement: {$ref: "#/components/schemas/PassRate", description: "The share of turns with the same or reworded tool calls. Two replies without a tool call agree, and an error does not."}
        omittedTurns: {type: integer, description: "The later turns of the thread that `maxTurns` left out."}
        toolAgreement: {$ref: "#/components/schemas/PassRate", description: The same share among the turns in which either model called a tool.}
        recorded: {$ref: "#/components/schemas/ModelComparisonTotals"}
        candidate: {$ref: "#/components/schemas/ModelComparisonTotals"}
        turns:
          type: array
          items:
            type: object
            required: [turn, outcome]
            properties:
              turn: {type: integer}
              outcome: {enum: [pending, same, reworded, different, error, skipped]}
              detail: {type: string}
              recorded: {$ref: "#/components/schemas/ModelComparisonReply"}
              candidate: {$ref: "#/components/schemas/ModelComparisonReply"}
        startedAt: {type: string, format: date-time}
    ListedModelComparison:
      type: object
      description: A model comparison without its turns.
      required: [id, thread, model, status, counts, recorded, candidate, startedAt]
      properties:
        id: {type: string}
        thread: {type: string}
        model: {type: string}
        status: {$ref: "#/components/schemas/EvaluationStatus"}
        detail: {type: string}
        counts: {type: object, additionalProperties: {type: integer}}
        agreement: {$ref: "#/components/schemas/PassRate"}
        toolAgreement: {$ref: "#/components/schemas/PassRate"}
        recorded: {$ref: "#/components/schemas/ModelComparisonTotals"}
        candidate: {$ref: "#/components/schemas/ModelComparisonTotals"}
        startedAt: {type: string, format: date-time}
    ModelComparisonTotals:
      type: object
      description: The totals of the turns that both models answered.
      required: [latencyMs, medianLatencyMs]
      properties: {costMicros: {type: integer, description: It is absent if a call has no price.}, latencyMs: {type: integer}, medianLatencyMs: {type: integer}, cachedTurns: {type: integer, description: "The replies that came from a cache, at no cost and in no time."}}
    ModelComparisonReply:
      type: object
      required: [model, toolCalls, latencyMs]
      properties:
        model: {type: string}
        toolCalls: {type: array, items: {type: object, required: [name], properties: {name: {type: string}, arguments: {}}}}
        text: {type: string, description: "The first 2,000 characters of the reply's text. It is not compared."}
        costMicros: {type: integer}
        latencyMs: {type: integer}
        cached: {type: boolean, description: Whether the recorded reply came from a cache.}
    RequiredSuite:
      type: object
      required: [suite]
      properties:
        suite: {type: string}
        minPassRate: {type: number, exclusiveMinimum: 0, maximum: 1, default: 1}
        minRepeats: {type: integer, minimum: 1, maximum: 100, default: 1}
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
    Draft:
      type: object
      required: [name, definition, digest, author, updatedAt, changes, publishable]
      properties:
        name: {type: string}
        definition: {type: object}
        digest: {type: string}
        author: {type: string}
        updatedAt: {type: string, format: date-time}
        baseVersion: {type: string, description: The live version when the draft was saved.}
        changes: {type: array, description: The differences from the live definition., items: {type: object, required: [pointer], properties: {pointer: {type: string}, from: {}, to: {}}}}
        requiredSuite: {$ref: "#/components/schemas/RequiredSuite"}
        requirements:
          type: array
          description: The required suites that apply to the draft, which are its own and those of the agents and crews that use it. The list ends before the sixth one that is not met.
          items: {$ref: "#/components/schemas/DraftRequirement"}
        publishable: {type: boolean}
        detail: {type: string, description: Why the draft cannot be published.}
        warnings: {$ref: "#/components/schemas/WorkflowWarnings"}
    DraftRequirement:
      type: object
      required: [kind, name, suite, minPassRate, minRepeats, met]
      properties:
        kind: {enum: [agent, crew]}
        name: {type: string, description: "The agent or crew that must pass. If it is not the draft's own, evaluate it with the draft as its `member`."}
        suite: {type: string}
        minPassRate: {type: number}
        minRepeats: {type: integer}
        met: {type: boolean}
        evaluation: {type: string, description: The ID of the evaluation that counts.}
        detail: {type: string, description: Why the requirement is not met.}
    DraftPage:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [name, digest, author, updatedAt]
            properties:
              name: {type: string}
              digest: {type: string}
              author: {type: string}
              updatedAt: {type: string, format: date-time}
              baseVersion: {type: string, description: The live version when the draft was saved. It is absent if there was none.}
        nextCursor: {type: string}
    AgentVersion:
      allOf: [{$ref: "#/components/schemas/Agent"}]
      required: [current]
      properties:
        author: {type: string, description: The principal that saved the version. It is absent for versions from before authors were recorded.}
        current: {type: boolean, description: Whether the agent runs with this version. A deleted agent has no current version.}
    AgentVersionPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/AgentVersion"}}, nextCursor: {type: string}, etags: {$ref: "#/components/schemas/ETags"}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}}
    AgentDiff:
      type: object
      required: [name, from, to, changes]
      properties:
        name: {type: string}
        from: {type: string}
        to: {type: string}
        changes:
          type: array
          description: The changed fields. A list is compared as a whole. An added field has no `from`, and a removed one has no `to`.
          items: {type: object, required: [pointer], properties: {pointer: {type: string}, from: {}, to: {}}}
    RestoredAgent:
      allOf: [{$ref: "#/components/schemas/Agent"}]
      required: [restoredVersion]
      properties: {restoredVersion: {type: string}}
    AgentPage:
      type: object
      required: [items]
      properties: {items: {type: array, items: {$ref: "#/components/schemas/Agent"}}, nextCursor: {type: string}, unreadable: {$ref: "#/components/schemas/UnreadableItems"}, etags: {$ref: "#/components/schemas/ETags"}}
    Session:
      type: object
      required: [agent, session, status, transcript, usage]
      properties:
        replay: {type: string, description: The replay to which the session belongs. Such a session is read-only.}
        agent: {type: string}
        session: {type: string}
        status: {enum: [idle, busy]}
        heldBy: {type: string, description: "The budget (`budget:NAME`) or freeze (`freeze:ID`) that is blocking the agent's model calls."}
        waiting:
          type: array
          description: The tool calls that are held. The status stays `busy` while there are any.
          items:
            type: object
            required: [key, callId, waitId, tool, for]
            properties:
              key: {type: string, description: The key of the message.}
              callId: {type: string, description: "The session's own call, which may be a message to the agent whose call is held."}
              waitId: {type: string}
              tool: {type: string, description: The tool of the held call.}
              for: {enum: [approval, confirmation, client, other]}
              approvalId: {type: string}
              run: {type: string, description: The run that holds the call.}
              arguments: {description: The arguments of a call that waits for `confirmation` or `client`.}
              steered: {type: array, description: "What taint tracking asks the sender to confirm.", items: {$ref: "#/components/schemas/SteeredValue"}}
              sent: {type: boolean, description: "Whether the call may already have taken effect, so that it cannot be withdrawn."}
              digest: {type: string, description: "For a write, a hash of its tool and arguments."}
        transcript:
          type: array
          description: The newest entries, at most 200 and about 100,000 characters with their metadata. The session's export has all of them.
          items:
            type: object
            required: [at, role, content, metadata]
            properties:
              at: {type: string, format: date-time}
              role: {enum: [user, agent, tool]}
              content: {type: string}
              tool: {type: string}
              metadata: {description: "Details of the entry. `answeredBy` names the agent that answered after a handoff, and `attachments` names files."}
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
        kind: {enum: [message, ask, tell, handoff, background]}
        from: {type: string}
        state: {enum: [waiting, working, undelivered]}
        message: {type: string}
        cut: {type: boolean}
        why: {type: string}
    HaltedMailbox:
      type: object
      required: [agent, session, why, since]
      properties:
        owner: {$ref: "#/components/schemas/ContentOwner"}
        agent: {type: string}
        session: {type: string}
        why: {enum: [paused, undelivered]}
        since: {type: string, format: date-time}
    CrewDefinition:
      type: object
      required: [members]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        description: {type: string}
        process: {enum: [sequential, parallel, graph, hierarchical, orchestrator, round-robin, selector, swarm, debate]}
        members: {type: array, items: {oneOf: [{type: string}, {$ref: "#/components/schemas/CrewMember"}]}, description: "Each is an agent's name, `{agent}`, `{crew}` or `{person}`, with an optional `description`."}
        tasks: {type: array, items: {$ref: "#/components/schemas/CrewTask"}}
        manager: {type: string}
        selector: {type: object, properties: {agent: {type: string}, expression: {type: string}}}
        rounds: {type: integer, description: "The rounds of a debate. The default is 2."}
        vote: {type: object, properties: {by: {enum: [majority, weighted, judge]}, options: {type: array, items: {type: string}}, judge: {type: string}}}
        stayWithMember: {type: boolean, description: "Whether the next message of a swarm's chat goes to the member that answered last, and the members keep their tool results."}
        messages: {type: boolean, description: Whether the crew's agents may send messages to each other.}
        until: {$ref: "#/components/schemas/CrewEnd", description: "The condition that ends the crew."}
        maxTurns: {type: integer, description: "The most turns, up to 4,000."}
        onLimit: {enum: [complete, fault], description: "What the run does if the crew is stopped before it has finished. The default is `complete`. See docs/reference/resources.md#stopped-crews."}
        stopLoops: {type: boolean, description: "With `false`, a `round-robin`, `selector` or `swarm` crew does not end as `stalled` if its members repeat themselves, and no process refuses repeated calls."}
        browser: {$ref: "#/components/schemas/BrowserAccess"}
    AgUiRunInput:
      type: object
      description: The RunAgentInput of AG-UI 1.0. The model does not get state and context.
      required: [threadId, runId, messages]
      properties:
        threadId: {$ref: "#/components/schemas/Name"}
        runId: {type: string}
        messages: {type: array, items: {type: object}}
        tools: {type: array, description: The tools that run in the page., items: {type: object}}
        forwardedProps: {description: "Its field `replaces` is the ID of the message that the newest one replaces, or null for none."}
        resume: {type: array, description: The answers to interrupts., items: {type: object}}
    UiChatRequest:
      type: object
      description: The request of the AI SDK's DefaultChatTransport.
      required: [id, messages]
      properties:
        id: {$ref: "#/components/schemas/Name"}
        messages: {type: array, items: {type: object}}
        trigger: {type: string}
        messageId: {type: string}
        replaces: {description: "The ID of the message that the newest one replaces, or null for none."}
        tools: {description: "The tools that run in the page, by name, as assistant-ui sends them."}
        clientTools: {type: array, description: The tools that run in the page., items: {type: object}}
    WebChatHistory:
      type: object
      required: [cursor]
      properties:
        cursor: {type: string}
        messages: {type: array, description: The messages in the protocol's own format. The field is absent if nothing has changed., items: {type: object}}
        resume: {type: boolean, description: Whether an answer is in progress.}
        pending: {type: array, description: The IDs of the tool calls that the page must run., items: {type: string}}
        interrupts: {type: array, description: "For AG-UI, the confirmations that are due.", items: {type: object}}
    BrowserTokenRequest:
      type: object
      additionalProperties: false
      properties:
        onBehalfOf: {$ref: "#/components/schemas/EndUser"}
        expiresIn: {type: integer, minimum: 1, maximum: 86400, description: The lifetime in seconds. It is 900 if absent.}
        data: {type: object, description: "The `data` of every message that is sent with the token. The page can neither read nor change it."}
    BrowserToken:
      type: object
      required: [token, expiresAt]
      properties: {token: {type: string}, expiresAt: {type: string, format: date-time}}
    ClientTools:
      type: array
      description: The tools that the sender of a direct message runs. The list has at most 32 tools and 16 KiB of JSON.
      maxItems: 32
      items:
        type: object
        required: [name]
        additionalProperties: false
        properties:
          name: {type: string, pattern: "^[A-Za-z_][A-Za-z0-9_-]{0,63}$", description: "Up to 64 letters, digits, `_` and `-`. The name of a gateway tool gets 422."}
          description: {type: string}
          parameters: {type: object, description: "The JSON Schema of the arguments, of the type `object`."}
    WaitAnswer:
      type: object
      description: An answer has exactly one of `confirmed`, `result` and `error`, and at most 64 KiB of JSON.
      additionalProperties: false
      properties:
        confirmed: {type: boolean, description: The end user's answer to a wait for `confirmation`.}
        result: {description: The result of a client tool.}
        error: {type: string, description: Why a client tool failed.}
        onBehalfOf: {$ref: "#/components/schemas/EndUser"}
    BrowserAccess:
      type: object
      description: "The `origins` that may use a browser token, and the tools whose `results` its holder sees. See docs/reference/chat.md#browser-tokens."
      additionalProperties: false
      properties:
        origins: {type: array, maxItems: 100, items: {type: string}, description: "The exact origins of the pages that may use a token, such as https://shop.example."}
        results: {type: array, maxItems: 100, items: {type: string}, description: Names or patterns of the tools whose results the token's holder sees.}
    Crew:
      allOf: [{$ref: "#/components/schemas/CrewDefinition"}, {$ref: "#/components/schemas/Stamp"}]
      properties: {warnings: {$ref: "#/components/schemas/WorkflowWarnings"}}
    CrewMember:
      type: object
      properties:
        agent: {type: string}
        person: {type: string, description: "A person, as `user:ID` or `role:NAME`."}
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
        description: {type: string, description: "The instruction. Here and in `expected`, `{{data.PATH}}` inserts a value from the run's `data`, or stays as it is if there is none."}
        expected: {type: string, description: "The expected result in words."}
        output: {type: object, description: "The result's JSON Schema."}
        context: {type: array, items: {type: string}, description: "The earlier tasks whose results the agent sees. In a sequence, the default is all of them."}
        after: {type: array, items: {type: string}, description: "The tasks that must come first. The task is skipped if none of them was done."}
        if: {type: string, description: "A condition for the task."}
        back: {type: object, required: [to, when], properties: {to: {type: string}, when: {type: string}}, description: "A loop back to an earlier task."}
        accept: {$ref: "#/components/schemas/CrewCheck"}
    CrewCheck:
      type: object
      description: "Checks of a result: any of `expression` (over `{message, data}`), `tool` (receives `data`, returns `{accepted, why}`), `agent` and `person`. A rejected result goes back with the reason, and its files are left out of the crew's result. After a task's `attempts` (default 3), the run faults with 422."
      properties:
        expression: {type: string}
        tool: {type: string}
        agent: {type: string}
        person: {type: string}
        attempts: {type: integer, description: The maximum number of attempts. Applies to a task's `accept` check.}
        schema: {type: object, description: The JSON Schema of the result. Applies to a `finish` condition.}
    CrewEnd:
      type: object
      properties:
        messages: {type: integer, description: "Met after this many messages."}
        text: {type: string, description: "Met when a member says this word, but not in a negation, a question or a statement about the future."}
        tokens: {type: integer, description: "Met after this many tokens."}
        time: {type: string, description: "Met after this duration."}
        handoff: {type: string, description: "Met after a handoff to this name, in `round-robin`, `selector` and `swarm`."}
        budget: {type: number, description: "Met after this many US dollars."}
        expression: {type: string, description: "Met while the expression is true."}
        finish: {$ref: "#/components/schemas/CrewCheck", description: "Met after a call of the tool `turn.finish` that matches `schema` and passes the checks, which work as in `accept`."}
        any: {type: array, items: {$ref: "#/components/schemas/CrewEnd"}}
        all: {type: array, items: {$ref: "#/components/schemas/CrewEnd"}}
        not: {$ref: "#/components/schemas/CrewEnd"}
    CrewWords:
      type: object
      required: [type, id, run, crew, by, text]
      properties:
        type: {enum: [remark, words], description: "A `remark` is a complete message. It replaces the partial text that `words` events have brought for the same `run` and `by`."}
        id: {type: string, description: The cursor after this event.}
        run: {type: string, description: The run of the crew in which the member speaks.}
        crew: {type: string}
        by: {type: string}
        text: {type: string}
        first: {type: boolean, description: "In `words`, whether the text replaces the partial text instead of continuing it."}
        position: {type: integer}
        at: {type: string, format: date-time}
        key: {type: string}
        kind: {enum: [say, reply, handoff, ask, tell, answer]}
        to: {type: string}
        data: {}
        session: {type: string}
        unread: {type: boolean, description: As in a `Remark`.}
    Remark:
      type: object
      required: [position, at, key, kind, by, text]
      properties:
        position: {type: integer}
        at: {type: string, format: date-time}
        key: {type: string, description: "A reply's key is that of the `tool.returned` event in the run's history that has its usage."}
        kind: {enum: [say, reply, handoff, ask, tell, answer]}
        by: {type: string}
        to: {type: string}
        text: {type: string}
        data: {}
        session: {type: string}
        files: {type: integer, description: The number of files that the reply has.}
        unread: {type: boolean, description: "Marks a posted message that no member was given before the run ended. It is absent until the run has ended."}
    Note:
      type: object
      required: [text]
      properties:
        text: {type: string, maxLength: 16000}
        by: {type: string, description: "The author."}
        at: {type: string, format: date-time}
        trust: {enum: [trusted, untrusted], description: "The default is `untrusted`, and such a hit cannot steer an action without approval. Only an API client can set `trusted`."}
        episode: {type: string, description: "The group, such as a chat, that the memory belongs to."}
        about: {type: string, description: "A subject. Different texts about the same subject appear in each other's `contradicts`. No other contradictions are detected."}
        importance: {type: number, minimum: 0, maximum: 1, description: "A weight."}
        supersedes: {type: integer, description: "The ID of a memory that this one corrects. An untrusted memory cannot supersede a trusted one, and is recorded as contradicting it."}
        keep: {type: string, description: "The duration after which the memory is deleted. In runs, use `keepDays`."}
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
        duplicates:
          type: object
          description: The number of other memories with an equal text that a search merged into this hit, and up to five of them.
          required: [count, items]
          properties:
            count: {type: integer}
            items: {type: array, items: {type: object, required: [scope, id], properties: {scope: {type: string}, id: {type: integer}, by: {type: string}}}}
        provisional: {type: boolean, description: "Present if the order may be worse than usual, because memories wait for a new embedding model or the reranker gave no scores in time."}
    KnowledgeSources:
      type: object
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        folders: {type: array, items: {type: string}}
        urls: {type: array, items: {type: string}}
        every: {type: string, description: "The refresh interval, as an ISO 8601 duration. The default is PT10M."}
    Knowledge:
      type: object
      required: [name, sources, documents]
      properties:
        ownership: {$ref: "#/components/schemas/Ownership"}
        name: {type: string}
        sources: {$ref: "#/components/schemas/KnowledgeSources"}
        lookedAt: {type: string, format: date-time}
        documents: {type: array, items: {$ref: "#/components/schemas/KnowledgeDocument"}}
        skipped: {type: array, description: The files of the folders that are not read., items: {$ref: "#/components/schemas/SkippedPart"}}
    SkippedPart:
      type: object
      required: [part, reason]
      properties:
        part: {type: string, examples: [page 3]}
        reason: {type: string}
    KnowledgePage:
      type: object
      required: [items]
      properties:
        nextCursor: {type: string}
        etags: {$ref: "#/components/schemas/ETags"}
        items:
          type: array
          items:
            type: object
            required: [name, documentCount, passageCount, failedCount]
            properties:
              name: {type: string}
              ownership: {$ref: "#/components/schemas/Ownership"}
              documentCount: {type: integer}
              passageCount: {type: integer}
              failedCount: {type: integer, description: The number of documents whose last read failed.}
              lookedAt: {type: string, format: date-time}
    KnowledgeDocument:
      type: object
      required: [name, passages, readAt]
      properties:
        name: {type: string}
        passages: {type: integer}
        readAt: {type: string, format: date-time}
        trouble: {type: string}
        format: {type: string, description: The format that was found in the content., examples: [PDF]}
        encoding: {type: string, description: The encoding of a text format.}
        encodingDetected: {type: boolean, description: Whether the encoding was inferred from the statistics of the bytes.}
        skipped: {type: array, description: The parts of the document that are not indexed., items: {$ref: "#/components/schemas/SkippedPart"}}
        etag: {type: string, description: The entity tag of the document.}
        outdated: {type: boolean, description: Whether an earlier version's reader made the passages. An upload must then be sent again.}
    Budget:
      type: object
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        scope:
          description: >-
            The calls that count, by default all of the tenant. It is `KIND:VALUE`, or an object whose entries must all match. The
            kinds are `team`, `person`, `key`, `model`, `tool`, `agent`, `namespace`, `run`, `tag` (`NAME=VALUE`, or a name alone),
            and `endUser` with a `team` or a `key`. `*` counts each value separately, and `key:user:*` each person. Write values in
            full, as in `key:service:support`. A scope that no call can match is refused: one with a route, a partial pattern, or
            `tool` beside `model` or `tag`.
          oneOf: [{type: string}, {type: object, additionalProperties: false, properties: {namespace: {type: string}, team: {type: string}, key: {type: string}, agent: {type: string}, tool: {type: string}, model: {type: string}, run: {type: string}, person: {type: string}, tag: {type: string}, endUser: {type: string}}}]
        limits:
          type: object
          description: "The totals per period."
          additionalProperties: false
          properties:
            calls: {type: integer, minimum: 0}
            tokens: {type: integer, minimum: 0}
            money: {type: number, minimum: 0, description: The maximum cost in US dollars.}
            time: {type: string, format: duration, description: The maximum total duration of calls.}
        period: {type: string, format: duration, description: "The interval, of up to ten years, after which usage is reset. By default, it never is. P1D, P1W, P1M, P3M and P1Y follow the calendar, and a week begins on Monday. Other periods, such as P30D, count from the start of 1970."}
        timeZone: {type: string, description: "The time zone in which a period of whole days, weeks, months or years begins, such as `Europe/Berlin`. The default is UTC."}
        warn:
          type: object
          description: Notifies channels once per period when the usage reaches a share of any total in `limits`, and when a model without a price is called.
          required: [channels]
          additionalProperties: false
          properties:
            percent: {type: integer, minimum: 1, maximum: 100, description: The threshold. The default is 80.}
            channels: {type: array, maxItems: 10, items: {type: string}, description: A stored budget names at least one.}
            leads: {type: array, readOnly: true, items: {type: string}, description: The leads whom the budget of a team warns.}
        unpriced: {enum: [report, estimate, refuse], description: "How a money budget treats calls of models without a price. `report`, the default, allows them. `estimate` allows only those whose price is estimated, and `refuse` allows none."}
        unpricedModels: {type: array, readOnly: true, items: {type: string}, description: The models without a price that were called in the current period. Their cost in `usage` is estimated or missing.}
        rate: {type: object, required: [calls], description: "The `calls` per interval. A request with `tokens` may leave them out, and they are then 1000000.", additionalProperties: false, properties: {calls: {type: integer, minimum: 1}, tokens: {type: integer, minimum: 1, description: "The tokens per interval, without those that are read from a cache. It needs a `per` of at least a second."}, per: {type: string, format: duration, default: PT1S, description: "The interval."}, burst: {type: integer, minimum: 1, description: "The calls allowed at once after an idle period. The default is `calls`."}}}
        concurrency: {type: integer, minimum: 1, description: "The maximum number of calls in flight."}
        onLimit: {enum: [fail, wait], default: fail, description: Whether a run fails or waits at the limit. Direct tool calls always fail with 429.}
        source: {enum: [team], readOnly: true, description: Present if a team defines the budget.}
        allowances: {type: object, readOnly: true, additionalProperties: {type: [number, "null"]}, description: "The dollars that replace `limits.money` for single people. Null means that their allowance has another period."}
        version: {type: string, readOnly: true}
        digest: {type: string, readOnly: true}
        createdAt: {type: string, format: date-time, readOnly: true}
        usage: {type: array, readOnly: true, items: {$ref: "#/components/schemas/BudgetUsage"}}
    BudgetUsage:
      type: object
      required: [used, reserved, open]
      properties:
        value: {type: string, description: "The scope value that this usage belongs to, if values are counted separately."}
        since: {type: string, format: date-time, description: The start of the current period.}
        until: {type: string, format: date-time, description: "The end of that period. If it has passed, no call has been counted since."}
        used: {$ref: "#/components/schemas/Amounts"}
        reserved: {$ref: "#/components/schemas/Amounts"}
        limits: {type: object, description: The totals that apply to this value., properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}}
        remaining: {type: object, description: What is left of each total after usage and reservations., properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}}
        open: {type: integer, description: The number of calls that are in flight or whose outcome has not been reported.}
        state: {enum: [low, exhausted], description: "`low` if the money has reached the warning threshold, and `exhausted` if at most 1% and at most one dollar is left."}
    Amounts:
      type: object
      required: [calls, tokens, money, time]
      properties: {calls: {type: integer}, tokens: {type: integer}, money: {type: number}, time: {type: string, format: duration}}
    Freeze:
      type: object
      required: [id, scope, reason, by, at]
      properties: {id: {type: string}, scope: {type: string}, reason: {type: string}, by: {type: string}, byLead: {type: boolean, description: "Whether a lead made it. A lead can lift only such a freeze."}, at: {type: string, format: date-time}, notice: {type: string, description: "Present in the response to a new freeze whose target does not exist."}}
    Revocation:
      type: object
      required: [id, revokedAt, by, reason]
      properties:
        id: {type: string, description: "The principal, or `token:` followed by a digest."}
        revokedAt: {type: string, format: date-time}
        by: {type: string}
        reason: {type: string}
    Team:
      type: object
      properties:
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        name: {type: string}
        description: {type: string}
        members: {type: array, items: {type: string}, description: "Principals such as `user:carol`. The keys of `service:NAME` and `service:NAME/...` belong to the team without being listed."}
        leads: {type: array, items: {type: string}, description: The people who manage the team. They are members too.}
        groups: {type: array, items: {type: string}, description: The identity provider's groups whose people are members.}
        models: {type: array, items: {type: string}, description: "Patterns of the models and routes that members may call, such as `anthropic/*`."}
        tools: {type: array, items: {type: string}, description: "Patterns of the tools that members may call, such as `tracker.*`."}
        budget: {type: string, description: "The dollars that the team may spend, such as `2000/month`."}
        forbiddenOptions: {type: array, items: {enum: [fast, priority, ultrafast, regional, long-cache]}, description: The dearer options that the team's model calls may not ask for.}
        memberBudget: {type: string, description: The dollars that each person may spend.}
        allowances: {type: object, additionalProperties: {type: string}, description: "The amounts that replace `memberBudget` for single people, and the caps of the team's services."}
        formerLeads: {type: array, readOnly: true, items: {type: string}, description: "The leads who have left the team's groups, and so no longer lead it."}
        notify: {type: array, items: {type: string}, description: "The channels that hear of the team's requests for approval whose terms name none. A lead may change them."}
        fixedCaps: {type: array, readOnly: true, items: {type: string}, description: "The services whose cap an administrator set, which a lead cannot change."}
        warn: {type: object, description: "The share of an amount at which the leads and the person are warned, and the channels that are warned too.", properties: {percent: {type: integer, default: 80}, channels: {type: array, items: {type: string}}}}
        version: {type: string}
    Connection:
      type: object
      required: [server, state]
      properties:
        server: {type: string}
        method: {type: string, enum: [token, oauth, exchange, id-jag], description: Absent if the server no longer takes connections.}
        state: {type: string, enum: [missing, connected, expired]}
        rejected: {type: boolean, description: Whether the state is `expired` because the service rejected the token in the latest call.}
        renewalError: {type: string, description: Why the latest renewal of the token was refused. The state is `expired` until a renewal or a new consent succeeds.}
        waitingRuns: {type: integer, description: "The number of runs that continue when the principal connects, including those that borrow the connection. Only `GET /v1/me/connections` reports it."}
        principal: {type: string}
        id: {type: string, description: Changes whenever the upstream account may have changed.}
        account: {type: string}
        scopes: {type: array, items: {type: string}}
        missingScopes: {type: array, items: {type: string}, description: Further scopes that the server has demanded. The next consent asks for them.}
        connectedAt: {type: string, format: date-time}
        lastUsedAt: {type: string, format: date-time}
    ConnectionLoan:
      type: object
      required: [id, lender, server, agent, tools, until]
      properties:
        id: {type: string}
        lender: {type: string}
        server: {type: string}
        agent: {type: string}
        tools: {type: array, items: {type: string}}
        until: {type: string, format: date-time}
    ConnectionIssuer:
      type: object
      properties:
        issuer: {type: string}
        client: {type: object, required: [use], properties: {use: {type: string, description: A secret with the fields `id` and `secret`.}}}
        scopes: {type: array, items: {type: string}}
        authorizationUrl: {type: string}
        tokenUrl: {type: string}
        revocationUrl: {type: string}
        metadataDocument: {type: string, description: "The address of a copy of the gateway's client ID metadata document, or `none`."}
        resource: {type: string, description: "The value of the parameter `resource` (RFC 8707), or `none` to leave it out."}
    SecretReference:
      type: object
      description: "Names a secret, as `{use: NAME}`. For `tls`, it holds a client certificate and its key in PEM format."
      required: [use]
      properties: {use: {type: string}}
    SharedAuthentication:
      type: object
      description: "One scheme and its secret. See docs/reference/upstream-authentication.md."
      properties:
        basic: {$ref: "#/components/schemas/SecretReference"}
        bearer: {$ref: "#/components/schemas/SecretReference"}
        digest: {$ref: "#/components/schemas/SecretReference"}
        oauth2: {$ref: "#/components/schemas/SecretReference"}
        oidc: {$ref: "#/components/schemas/SecretReference"}
    UserAuthentication:
      description: Makes each call under the account of its owner.
      allOf: [{$ref: "#/components/schemas/ConnectionIssuer"}]
      type: object
      required: [method]
      properties:
        method: {type: string, enum: [token, oauth, exchange, id-jag, assertion]}
        provider: {$ref: "#/components/schemas/ConnectionIssuer"}
        audience: {type: string}
        scheme: {type: string, enum: [bearer, basic, header]}
        keyName: {type: string}
    Person:
      type: object
      required: [id, status, teams, leads, groups, roles]
      properties:
        id: {type: string}
        status: {enum: [active, disabled]}
        displayName: {type: string}
        email: {type: string}
        teams: {type: array, items: {type: string}}
        leads: {type: array, items: {type: string}, description: The teams that the person leads.}
        notice: {type: string, description: "After offboarding, names the other spellings that were offboarded, or says that the person was not known."}
        groups: {type: array, items: {type: string}, description: The groups at the identity provider. A lead gets an empty list.}
        roles: {type: array, items: {type: string}, description: The roles to which the last token was mapped. A lead gets an empty list.}
        lastSignInAt: {type: string, format: date-time}
        disabledAt: {type: string, format: date-time}
        owned:
          type: object
          required: [keys, definitions, schedules, runs, truncated]
          properties:
            keys: {type: array, items: {type: object, required: [id], properties: {id: {type: string}, name: {type: string}}}}
            connections: {type: array, description: Each is named after its server., items: {type: object, required: [id, name], properties: {id: {type: string}, name: {type: string}}}}
            loans: {type: array, description: Each name has the form `SERVER to AGENT`., items: {type: object, required: [id, name], properties: {id: {type: string}, name: {type: string}}}}
            definitions: {type: array, items: {type: object, required: [kind, name], properties: {kind: {type: string}, name: {type: string}}}}
            schedules: {type: array, items: {type: object, required: [id], properties: {id: {type: string}, status: {enum: [active, paused]}}}}
            issuedKeys: {type: array, description: "The valid service keys that the person issued as a lead. Each is named after its service.", items: {type: object, required: [id, name], properties: {id: {type: string}, name: {type: string}}}}
            runs: {type: array, description: The runs that have not ended., items: {type: object, required: [id], properties: {id: {type: string}, status: {type: string}}}}
            truncated: {type: boolean, description: Whether a list has reached its limit of 500.}
    Key:
      type: object
      required: [id, principal, roles, createdAt]
      properties:
        name: {type: string}
        team: {type: string, description: The team that pays.}
        personal: {type: boolean, description: Whether its holder created it.}
        issuedBy: {type: string, description: "The lead who created or last rotated a service's key, and who cannot approve its requests."}
        lastUsedAt: {type: string, format: date-time, description: "The last use, to within a minute."}
        warnings: {$ref: "#/components/schemas/WorkflowWarnings", readOnly: true}
        id: {type: string}
        memberDefault: {type: boolean, description: "Whether the default role `member` applies, which allows everything except administration."}
        notice: {type: string, description: "Explains the default role, undefined roles, scopes that can never match or the absence of any permission."}
        principal: {type: string}
        roles: {type: array, items: {type: string}}
        scopes: {type: array, description: The permissions that limit the key. Absent if it has no such limit., items: {$ref: "#/components/schemas/Permission"}}
        createdAt: {type: string, format: date-time}
        expires: {type: string, format: date-time}
    RunSubject:
      type: object
      description: The definition that a run executes, as its author knows it. Reading, listing and searching runs return it.
      required: [kind]
      properties:
        kind: {enum: [workflow, crew, agent, tool, model, job]}
        name: {type: string}
        session: {type: string, description: The session of a chat. Lists omit it.}
        task: {type: string, description: The task of a crew that failed. Lists omit it.}
    ContentSearchPage:
      type: object
      required: [items, searched, notSearched]
      properties:
        items:
          type: array
          items:
            type: object
            required: [kind, id, at, where, excerpt, subject, owner]
            properties:
              kind: {enum: [thread, run]}
              id: {type: string}
              at: {type: string, format: date-time}
              where: {enum: [toolResult, toolCall, message, system, tools, input, event, response, childOutput, step]}
              excerpt: {type: string}
              seq: {type: integer, description: The number of the event in the run's history.}
              call: {type: string, description: The ID of the model call.}
              subject: {$ref: "#/components/schemas/RunSubject"}
              owner: {$ref: "#/components/schemas/ContentOwner"}
        searched: {type: object, required: [threads, runs], description: What this page has searched., properties: {threads: {type: integer}, runs: {type: integer}}}
        notSearched:
          type: array
          items:
            type: object
            required: [kind, reason]
            properties:
              kind: {enum: [thread, run]}
              id: {type: string}
              reason: {enum: [contentNotKept, erased, archived, unreadable, tooLarge, tooManySources, notPermitted]}
        searchedBackTo: {type: string, format: date-time, description: Absent when the search is complete.}
        nextCursor: {type: string, description: Absent when the search is complete.}
    RepairPreview:
      type: object
      required: [dryRun, total, excluded, runs]
      properties:
        dryRun: {type: boolean}
        total: {type: integer, description: "The faulted and waiting runs, including those that a repair would leave out."}
        compared: {type: boolean, description: Whether all later runs of the workflow were searched for equal writes.}
        excluded: {type: integer, description: "The problem's other runs, such as chats, jobs, finished runs and runs that the caller may not control."}
        runs:
          type: array
          description: The runs that were checked within 10 seconds, at most 1000.
          items:
            type: object
            required: [run, action, sends, keptWrites]
            properties:
              run: {type: string}
              action: {enum: [continue, reread, skip]}
              from: {type: string, description: The earlier task at which the retry starts.}
              reason: {type: string, description: Why the run needs a person.}
              sends: {type: array, description: The calls that are made again., items: {type: object, required: [task, target, writes], properties: {task: {type: string}, target: {type: string}, writes: {type: boolean}}}}
              keptWrites: {type: integer, description: The completed writes. They are not sent again.}
              startedAt: {type: string, format: date-time}
              endUser: {type: string}
              writes:
                type: array
                description: Up to five writes that are still undone, with the arguments of their last attempt. Long arguments are omitted.
                items: {type: object, required: [task, target], properties: {task: {type: string}, target: {type: string}, arguments: {}}}
              input: {description: "The run's input, if no undone write has arguments. A long input is omitted."}
              leftOut: {enum: [excluded, dismissed, rejected, otherFault, duplicate], description: "Why the action is `skip`, if `include` can change that."}
              sameAs: {type: string, description: "The run whose work this one would repeat, or in which that work was rejected."}
    Repair:
      type: object
      required: [id, problem, status, startedBy, startedAt, total, counts, runs]
      properties:
        id: {type: string}
        problem: {type: string}
        status: {enum: [trying, running, completed, stopped], description: A repair is `trying` until its first run has succeeded.}
        detail: {type: string, description: Why it stopped.}
        workflowVersion: {type: string}
        startedBy: {type: string}
        startedAt: {type: string, format: date-time}
        endedAt: {type: string, format: date-time}
        total: {type: integer}
        counts:
          type: object
          required: [pending, running, repaired, waiting, failed, skipped]
          properties: {pending: {type: integer}, running: {type: integer}, repaired: {type: integer}, waiting: {type: integer}, failed: {type: integer}, skipped: {type: integer}}
        runs:
          type: array
          description: Up to 100 runs that are neither pending nor repaired.
          items: {type: object, required: [run, state], properties: {run: {type: string}, state: {enum: [running, waiting, failed, skipped]}, detail: {type: string}}}
    ProblemGroup:
      type: object
      required: [id, title, summary, state, kind, code, subject, runs, since, lastAt, openings]
      properties:
        id: {type: string}
        title: {type: string}
        summary: {type: string}
        state: {enum: [open, watching, muted, resolved], description: A problem is `watching` while it is too rare for a notice.}
        kind: {enum: [failure, denial, limit, fallback, stuck, latency, cost]}
        code: {type: string, description: "The error code, or the kind if there is no error. Taint holds that people approve have `taint_hold`, and the `summary` says how to end them. Quiet failures can have `key_expired`, `key_revoked`, `hook_secret_unusable`, `start_refused`, `no_approver`, `blocked_schedule` and `task_stalled`."}
        rule: {type: string}
        team: {type: string}
        subject: {type: object, required: [kind, name], properties: {kind: {enum: [agent, workflow, crew, key, team]}, name: {type: string}}}
        subjects: {type: array, description: "All subjects, of which an outage has several. The first is `subject`.", items: {type: object, required: [kind, name], properties: {kind: {enum: [agent, workflow, crew, key, team]}, name: {type: string}}}}
        target: {type: object, required: [kind, name], properties: {kind: {enum: [tool, model, step]}, name: {type: string}}}
        runs: {type: integer, description: The number of affected runs that the caller may list.}
        unfinishedRuns: {type: integer, description: "The number of those that are faulted or wait with an unknown outcome, and are not dismissed, up to 10,000."}
        repaired: {type: boolean, description: "True if the problem is not resolved yet, but no run is unfinished and the newest one was continued after its failure."}
        dismissedRuns: {type: integer, description: "In the response to a change, the number of runs that it has dismissed."}
        closedRuns: {type: integer, description: "In the response to `state: resolved`, the number of unfinished runs that it has not dismissed. A repair covers them until the problem returns."}
        since: {type: string, format: date-time}
        lastAt: {type: string, format: date-time}
        openedAt: {type: string, format: date-time}
        openings: {type: integer, description: How often the problem has opened.}
        error: {type: object, description: The error of the newest run whose content the caller may read without an audit entry., required: [run, text], properties: {run: {type: string}, text: {type: string}}}
        trend: {type: object, description: "The affected runs of equal intervals up to now, oldest first.", required: [stepSeconds, runs], properties: {stepSeconds: {type: integer}, runs: {type: array, items: {type: integer}}}}
        customerCount: {type: integer, description: "The end users of the newest 10,000 runs."}
        latestCustomers: {type: array, maxItems: 3, items: {type: string}}
        told:
          type: array
          description: The recipients of the latest notice. It is empty if the team had no channel, and absent if no notice was recorded.
          items: {type: object, required: [channel, delivery], properties: {channel: {type: string}, person: {type: string}, delivery: {enum: [pending, delivered, failed]}}}
        suspect: {$ref: "#/components/schemas/ProblemChange"}
    ProblemChange:
      type: object
      required: [kind, name, at]
      properties:
        kind: {type: string}
        name: {type: string}
        version: {type: string, description: Absent if the resource was deleted.}
        previousVersion: {type: string, description: Absent if the resource was created.}
        at: {type: string, format: date-time}
    ProblemDetail:
      allOf:
        - {$ref: "#/components/schemas/ProblemGroup"}
        - type: object
          required: [chart, customers]
          properties:
            chart:
              type: object
              required: [stepSeconds, points, affected, changes]
              properties:
                stepSeconds: {type: integer}
                points: {type: array, items: {$ref: "#/components/schemas/ActivityPoint"}}
                affected: {type: array, items: {type: object, required: [at, runs], properties: {at: {type: string, format: date-time}, runs: {type: integer}}}}
                changes: {type: array, description: "The suspects, and the later changes of the same resources.", items: {$ref: "#/components/schemas/ProblemChange"}}
            diff:
              type: array
              description: The suspect change. Absent if the caller may not read the resource.
              items: {type: object, required: [pointer], properties: {pointer: {type: string}, from: {}, to: {}}}
            lostCache:
              type: object
              description: Present if calls cost more mainly because they no longer hit the provider's prompt cache. It has the cached share of their input.
              required: [usualPercent, currentPercent]
              properties: {usualPercent: {type: integer}, currentPercent: {type: integer}}
            failedRun: {type: string}
            goodRun: {type: string}
            customers: {$ref: "#/components/schemas/ProblemCustomers"}
    ProblemCustomers:
      type: object
      required: [count, items]
      properties:
        count: {type: integer}
        items:
          type: array
          items:
            type: object
            required: [endUser, runs, firstAt, lastAt, lastRun]
            properties:
              endUser: {type: string}
              runs: {type: integer}
              firstAt: {type: string, format: date-time}
              lastAt: {type: string, format: date-time}
              lastRun: {type: string}
    ActivityPoint:
      type: object
      description: The calls of one interval. Latency and cost are the means of its successful calls.
      required: [at, calls, failures]
      properties:
        at: {type: string, format: date-time}
        calls: {type: integer}
        failures: {type: integer}
        latencyMs: {type: integer}
        costMicros: {type: integer}
    Activity:
      type: object
      required: [name, calls, failures, hours]
      properties:
        name: {type: string}
        calls: {type: integer}
        failures: {type: integer}
        latencyMs: {type: integer}
        hours: {type: array, items: {$ref: "#/components/schemas/ActivityPoint"}}
    RehearsedRequest:
      type: object
      required: [task, wants, what, with, answered]
      properties:
        task: {type: string}
        wants: {enum: [result, decision, events], description: The field of a `StandIn` that answers this request.}
        what: {type: string}
        with: {description: "The arguments of the call, or the attributes of the awaited event."}
        answered: {type: boolean}
