package io.signalbox.protocol;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The catalogue of stable error codes. Clients and the gateway branch on these codes, never on the
 * wording of an error. A released code keeps its name and its meaning.
 *
 * <p>Messages and journal rows carry a code as its {@link #id()}, so that a node can read a code
 * that a newer node has added. The page docs/reference/errors.md is generated from this type.
 *
 * <p>This file is longer than 600 lines because it is the one list of all codes.
 */
public enum ErrorCode {
  MALFORMED_REQUEST(
      Category.REQUESTS,
      "The request cannot be parsed.",
      "Correct the syntax that the detail names."),
  INVALID_REQUEST(
      Category.REQUESTS,
      "The request is well-formed, but a value in it is not valid.",
      "Correct the values that the detail and `errors` name."),
  INVALID_CURSOR(
      Category.REQUESTS,
      "The cursor or event id does not belong to this list or stream.",
      "Use a value from an earlier response, or start from the beginning."),
  REQUEST_TOO_LARGE(
      Category.REQUESTS, "The request body exceeds the size limit.", "Send a smaller body."),
  UNSUPPORTED_MEDIA_TYPE(
      Category.REQUESTS,
      "The endpoint does not accept this content type or encoding.",
      "Send a content type that the detail names."),
  METHOD_NOT_ALLOWED(
      Category.REQUESTS,
      "The endpoint does not support this HTTP or JSON-RPC method.",
      "Use a supported method."),
  UNSUPPORTED_PROTOCOL(
      Category.REQUESTS,
      "The request needs a protocol version, capability or operation that one side does not support.",
      "Use a version or declare a capability that the error names."),
  IDEMPOTENCY_KEY_INVALID(
      Category.REQUESTS,
      "The `Idempotency-Key` is malformed or was used for a different request.",
      "Use a new key of 1 to 256 printable ASCII characters for each distinct request."),
  REQUEST_IN_PROGRESS(
      Category.REQUESTS,
      "A request with the same `Idempotency-Key` is still being processed.",
      "Send the same request again later."),
  CONFLICT(
      Category.REQUESTS,
      "The request conflicts with the current state of the resource.",
      "Read the resource again and adapt the request."),
  PRECONDITION_FAILED(
      Category.REQUESTS,
      "The stored resource is not the version that `If-Match` or `If-None-Match` asks for.",
      "Read the resource again, and repeat the change with its new `ETag`."),
  LIMIT_EXCEEDED(
      Category.REQUESTS,
      "A configured limit on a size, a count or a nesting depth is exceeded.",
      "Stay below the limit that the detail names, or raise it."),
  UNAUTHENTICATED(
      Category.ACCESS,
      "The request has no valid credential.",
      "Send a valid API key or token as a bearer credential."),
  SIGNATURE_INVALID(
      Category.ACCESS,
      "The webhook signature does not match the body.",
      "Sign the exact body with the webhook's secret."),
  SIGNATURE_EXPIRED(
      Category.ACCESS,
      "The timestamp of the webhook signature is too old.",
      "Check the sender's clock and send the event again."),
  CROSS_SITE_REQUEST(
      Category.ACCESS,
      "A request with a session cookie came from another site.",
      "Use the console itself, or send an API key."),
  ORIGIN_NOT_ALLOWED(
      Category.ACCESS,
      "The origin of the page may not use this agent or crew.",
      "Add the origin to `browser.origins` of the agent or crew."),
  BROWSER_TOKEN_REFUSED(
      Category.ACCESS,
      "A browser token does not permit this request.",
      "Use the token only for the chat of its end user, and send other requests from your backend."),
  NOT_ALLOWED(
      Category.ACCESS,
      "The caller may not perform this action.",
      "Read `rule` to see which check refused it."),
  PERMISSION_DENIED(
      Category.ACCESS,
      "The caller lacks a required permission or role.",
      "Ask an administrator for the permission or role that `rule` names. If it names a tool, `signalbox teams set TEAM --tools A,B` sets all tools of a team."),
  POLICY_DENIED(
      Category.ACCESS,
      "A policy or a built-in rule refused the call.",
      "Change the call, or change the rule that `rule` names."),
  GUARDRAIL_BLOCKED(
      Category.ACCESS,
      "A guardrail blocked the content.",
      "Change the content, or change the guardrail that `rule` names."),
  BUDGET_EXCEEDED(
      Category.ACCESS,
      "The call would exceed a budget's total of money, tokens, calls or time.",
      "Wait for the budget's next period, or raise the budget."),
  MODEL_NOT_PRICED(
      Category.ACCESS,
      "The model has no price, and a money budget that covers the call refuses such models.",
      "Run `signalbox models prices import FILE`, add the model's price to its provider or to `signalbox.agents.models.prices`, or call another model."),
  RATE_LIMIT_EXCEEDED(
      Category.ACCESS,
      "The call would exceed a budget's rate of calls or tokens, or its concurrency limit.",
      "Retry after the indicated delay, or raise the limit."),
  FROZEN(Category.ACCESS, "A freeze stops this work.", "Wait until an operator lifts the freeze."),
  NOT_FOUND(
      Category.MISSING,
      "The resource does not exist, or the caller may not see it.",
      "Check the name, the tenant and the caller's permissions."),
  ENDPOINT_NOT_SUPPORTED(
      Category.MISSING,
      "The gateway does not serve the providers' APIs for files, batches and realtime sessions.",
      "Use the endpoint that the detail names, or call the provider directly."),
  ENDPOINT_NOT_FOUND(
      Category.MISSING,
      "No endpoint exists at this path.",
      "Check the path against the API reference."),
  RUN_NOT_FOUND(
      Category.MISSING,
      "The run does not exist, or the caller may not see it.",
      "Check the run id and the tenant."),
  WORKFLOW_NOT_FOUND(
      Category.MISSING,
      "The workflow or this version of it does not exist.",
      "Deploy the workflow, or correct its namespace, name and version."),
  TOOL_NOT_FOUND(
      Category.MISSING, "The tool does not exist.", "Register the tool, or correct its name."),
  AGENT_NOT_FOUND(
      Category.MISSING, "The agent does not exist.", "Deploy the agent, or correct its name."),
  SESSION_NOT_FOUND(
      Category.MISSING,
      "The agent session does not exist.",
      "Check the session name. The first message creates a session."),
  APPROVAL_NOT_FOUND(
      Category.MISSING,
      "The approval does not exist or is no longer open.",
      "List the open approvals."),
  JOB_NOT_FOUND(
      Category.MISSING,
      "The job does not exist.",
      "Check the job name. The first call creates a job."),
  MODEL_NOT_FOUND(
      Category.MISSING,
      "The model, its provider or the model route does not exist, or the provider has retired the model.",
      "Choose a configured route, or a model that its provider still offers. If this model worked before, the provider has probably retired it, and a retry with it fails again."),
  PREVIOUS_RESPONSE_NOT_FOUND(
      Category.MISSING,
      "The earlier response that the request refers to does not exist for this caller.",
      "Use the id of a response that the same caller received."),
  THREAD_UNSUPPORTED_REQUEST(
      Category.MISSING,
      "The gateway does not pass this request's `thread` on to the provider.",
      "Send all messages, without `thread`. Anthropic's tool runners do so by themselves."),
  RUN_ALREADY_EXISTS(
      Category.RUNS,
      "A run with this id already exists.",
      "Use another id, or read the existing run."),
  RUN_STATE_CONFLICT(
      Category.RUNS,
      "The run's current status does not allow this action.",
      "Read the run's status and choose an action that it allows."),
  RESEND_UNCONFIRMED(
      Category.RUNS,
      "The retry would repeat a write whose outcome is unknown.",
      "Check the other system. If the write had no effect, retry with resendUnknown."),
  RUN_CANCELLED(
      Category.RUNS,
      "The run was cancelled before it completed.",
      "Start a new run if the work is still needed."),
  MIGRATION_INCOMPATIBLE(
      Category.RUNS,
      "The run's history does not match the target workflow version.",
      "Correct the target version, or fork the run before the difference."),
  CONTENT_ERASED(
      Category.RUNS,
      "The content of the run or session was erased.",
      "Start a new run or session."),
  ENTITY_UNREADABLE(
      Category.RUNS,
      "The stored journal of the run, session, conversation or quota cannot be read.",
      "Restore its rows or its master key, or delete it."),
  LEGAL_HOLD(Category.RUNS, "A legal hold protects the run.", "Release the hold first."),
  VERSION_CONFLICT(
      Category.RUNS,
      "This workflow version already exists with different content.",
      "Deploy the definition under a new version."),
  SUITE_NOT_PASSED(
      Category.RUNS,
      "The agent or crew requires a suite that this definition has not passed.",
      "Save the definition as a draft, evaluate it with the suite, and publish it."),
  SUITE_CASE_UNUSABLE(
      Category.RUNS,
      "The case was erased with its source or has not been imported, or the suite has no cases.",
      "Delete the case, or save or import it again."),
  SUITE_FILE_DAMAGED(
      Category.REQUESTS,
      "A file of an exported suite is truncated, malformed or missing, or its recording was changed.",
      "Restore the file that the detail names, or export the suite again."),
  SUITE_FILE_FOREIGN(
      Category.REQUESTS,
      "A file is not part of an exported suite, or belongs to another suite.",
      "Remove the file that the detail names."),
  SUITE_FILE_NEWER(
      Category.REQUESTS,
      "A newer version of Signalbox exported the suite.",
      "Upgrade this gateway."),
  RESOURCE_IN_USE(
      Category.RUNS,
      "The resource is built in, or an unfinished run uses it.",
      "Wait for the run or cancel it. Built-in resources cannot be deleted."),
  NOT_RECORDED(
      Category.RUNS,
      "A replay made a call that its recording cannot answer. Nothing was executed.",
      "Supply a stand-in, allow live reads, or use a live model."),
  RECORDING_UNAVAILABLE(
      Category.RUNS,
      "The work cannot be recorded, because its content was not stored or is too large.",
      "Record the work again with its content kept, or in smaller jobs."),
  REPLAY_UNAVAILABLE(
      Category.RUNS,
      "Only releases up to 0.4 return this code, while an older node would execute a replay for real or ignore its options.",
      "Finish the upgrade of all nodes."),
  REPLAY_NOT_OPEN(
      Category.RUNS,
      "The address of a replay was used, but the caller has no open replay with that name.",
      "Open the replay, and check the response before you start the agent."),
  JOB_ENDED(Category.RUNS, "The job has ended.", "Use a new job name."),
  JOB_IN_USE(
      Category.RUNS,
      "Another caller or process owns the job.",
      "Use a different job name, or stop the other process."),
  LEASE_LOST(
      Category.RUNS,
      "The request belongs to an attempt at a task that no longer holds its lease.",
      "Stop the attempt. A worker continues the task when it is ready."),
  QUEUE_FULL(
      Category.RUNS,
      "The queue of the run's concurrency key was full, so the run has done nothing.",
      "Retry the run, or find out why the run that has the key does not end."),
  KEY_IN_USE(
      Category.RUNS,
      "The run was skipped or replaced, or its own parent has its concurrency key.",
      "Read the run that the error names."),
  TASK_FAILED(
      Category.RUNS,
      "The function of a task has failed repeatedly, or its workers have stopped repeatedly.",
      "Correct the cause and retry the run, which keeps the task's calls."),
  JOB_SUSPENDED(
      Category.RUNS,
      "The job is suspended or frozen.",
      "Resume the job or lift the freeze, then retry."),
  SESSION_BUSY(
      Category.RUNS,
      "The agent session is processing other messages.",
      "Send the message again later, or use another session."),
  INTERRUPTED(
      Category.RUNS,
      "The agent's turn was stopped by the caller or by a newer message.",
      "Send another message if an answer is still needed."),
  CALL_DECLINED(
      Category.RUNS,
      "The end user declined to confirm the tool call, and it was not made.",
      "Ask for it again only if the user wants it."),
  CALL_WITHDRAWN(
      Category.RUNS,
      "The tool call was withdrawn while it waited, and was not made.",
      "Ask for it again if it is still needed."),
  WAIT_ENDED(
      Category.RUNS,
      "The tool call no longer waits, or may already have taken effect.",
      "Read the session to see how the call ended."),
  CREW_FAILED(
      Category.RUNS,
      "The crew of a chat failed, or ended without a result.",
      "Read the crew's run to see the cause and what its members have done. If the error names a retry, use that, because sending the message again may repeat the crew's writes."),
  APPROVAL_PENDING(
      Category.RUNS,
      "The call is waiting for an approval or another hold.",
      "Send the same request again later."),
  APPROVAL_REQUIRED(
      Category.RUNS,
      "The call needs an approval, but this kind of request cannot wait for one.",
      "Make the call inside a job."),
  APPROVAL_DENIED(
      Category.RUNS,
      "The approval was rejected or has expired.",
      "Read the decision, and request a new approval if appropriate."),
  APPROVAL_CONFLICT(
      Category.RUNS,
      "The approval was decided, claimed or changed in the meantime.",
      "Read the approval again."),
  APPROVER_NOT_ALLOWED(
      Category.RUNS,
      "The caller may not decide or delegate this approval.",
      "Ask one of the approvers."),
  ERROR_RAISED(
      Category.TASKS,
      "A `raise` task of the workflow raised the error.",
      "Read the error's `type` and `title`, which the workflow defines."),
  EXPRESSION_FAILED(
      Category.TASKS,
      "A runtime expression could not be evaluated.",
      "Correct the expression or the data that it reads."),
  VALIDATION_FAILED(
      Category.TASKS,
      "A task's input, output or arguments are not valid.",
      "Correct the data or the schema that the detail names."),
  CONFIGURATION_INVALID(
      Category.TASKS,
      "The configuration of a tool, a credential or the gateway does not allow the call.",
      "Correct the configuration that the detail names."),
  TIMEOUT(
      Category.TASKS,
      "An operation did not finish within its time limit.",
      "Retry, or raise the timeout."),
  COMPENSATION_FAILED(
      Category.TASKS,
      "At least one compensation failed while the run was being cancelled.",
      "Remove the cause and retry the run, which continues only the failed compensations."),
  RUNTIME_ERROR(
      Category.TASKS,
      "A task failed for a reason that has no more specific code.",
      "Read the detail and the run's diagnosis."),
  ARGUMENTS_INVALID(
      Category.CALLS,
      "The arguments do not match the tool's input schema.",
      "Correct the arguments."),
  RESULT_INVALID(
      Category.CALLS,
      "The result does not match the declared output schema, although the call may have taken effect.",
      "Correct the schema, the tool or the agent's instructions."),
  TOOL_ERROR(
      Category.CALLS,
      "The tool answered, but its result matches the tool's `failsWhen`.",
      "Read the tool's answer in the detail."),
  TOOL_CHANGED(
      Category.CALLS,
      "An MCP server changed a tool after it was accepted, or a tool was changed while its call waited.",
      "Review the change, accept it if an MCP server made it, and request the call again."),
  UPSTREAM_SESSION_LOST(
      Category.CALLS,
      "An MCP server lost the caller's session, so a write was not executed.",
      "Repeat the calls that had set up the session, and then make this call again."),
  REMOTE_TASK_CLOSED(
      Category.CALLS,
      "A remote A2A agent refused a message, because the task that it names has ended or no longer exists.",
      "Send the message without `taskId` to start a new task."),
  EGRESS_DENIED(
      Category.CALLS,
      "The egress rules do not allow the destination address.",
      "Use another address, or allow this one in the egress settings."),
  SECRET_MISSING(
      Category.CALLS,
      "A secret or a provider's API key is not configured.",
      "Configure the secret that the detail names."),
  CONNECTION_REQUIRED(
      Category.CALLS,
      "The tool acts under its caller's own account, which is not connected or needs a new consent.",
      "Open the link in the detail, or store a token with PUT /v1/me/connections/SERVER."),
  SECRET_INVALID(
      Category.CALLS,
      "A secret exists, but its value cannot be used.",
      "Correct the secret or the reference to it."),
  AUTHENTICATION_FAILED(
      Category.CALLS,
      "The called service did not accept the gateway's credential.",
      "Correct the credential."),
  AUTHORIZATION_FAILED(
      Category.CALLS,
      "The called service or the node's configuration forbids the call.",
      "Grant the access that the detail names."),
  COMMUNICATION_FAILED(
      Category.CALLS,
      "The called service returned an error, or the connection failed.",
      "Read `status` and the detail. Retry if the failure is temporary."),
  SERVICE_UNREACHABLE(
      Category.CALLS,
      "The gateway could not connect to the called service.",
      "Check the address and the network, then retry."),
  RATE_LIMITED(
      Category.CALLS,
      "The called service or the gateway is limiting the request rate.",
      "Retry after the indicated delay."),
  CIRCUIT_OPEN(
      Category.CALLS,
      "The circuit breaker is open after repeated failures.",
      "Retry after the indicated delay, and check the called service."),
  DATASOURCE_UNAVAILABLE(
      Category.CALLS,
      "The database of an SQL tool is not available.",
      "Check the database, then retry."),
  CONNECTOR_UNAVAILABLE(
      Category.CALLS,
      "No connector is available to execute the call.",
      "Start the connector and check its connection."),
  PROCESS_FAILED(
      Category.CALLS,
      "A script, a shell command or a container could not start or did not succeed.",
      "Read the exit code and the error output in the detail."),
  MODEL_FAILED(
      Category.CALLS,
      "The model provider returned no usable response.",
      "Read the detail. Retry, or add a fallback model."),
  CONTEXT_LENGTH_EXCEEDED(
      Category.CALLS,
      "An agent's prompt does not fit the model's context, even after its history was compacted.",
      "Send a shorter message, give the agent fewer tools, or use a model with a larger context."),
  MODEL_REFUSED(
      Category.CALLS, "The model declined to answer.", "Change the prompt, or use another model."),
  CALLER_KEY_REFUSED(
      Category.CALLS,
      "The provider uses each caller's own key, which is missing, was rejected or has reached a limit.",
      "Send a valid key of the provider, and the gateway's key in the header `Signalbox-Key`."),
  PROVIDER_QUOTA_EXHAUSTED(
      Category.CALLS,
      "The account at the model provider has no credit or quota left.",
      "Add credit at the provider, or use another model."),
  CLIENT_DISCONNECTED(
      Category.CALLS,
      "The model call was cancelled, because its client disconnected.",
      "Send an `Idempotency-Key` or use a job if the call is to continue without its client."),
  STREAM_INTERRUPTED(
      Category.CALLS,
      "The model's response stream broke off after part of it was sent.",
      "Discard the partial response and send the request again."),
  LEASE_EXPIRED(
      Category.CALLS,
      "The call was not sent because its lease expired first.",
      "Check the node's load and its clock, then retry."),
  OUTCOME_UNKNOWN(
      Category.CALLS,
      "The call was sent, but the gateway cannot tell whether it took effect.",
      "Check the called service, then resolve the call as succeeded, failed or to be retried."),
  ACTION_UNREPORTED(
      Category.CALLS,
      "The call was not sent, because the caller had not learned the outcome of an earlier call of this tool.",
      "Read the earlier call's outcome in the message. Call again only if you want another effect."),
  CALL_ABANDONED(
      Category.CALLS,
      "The call's task ended early, and the call may have taken effect.",
      "Read the run's history, which records the outcome once it is known."),
  NODE_LOST(
      Category.CALLS,
      "The node stopped while the call was in flight, so the call may have taken effect.",
      "Check the called service, then resolve the call if its policy asks a person."),
  RESTORED(
      Category.CALLS,
      "The database was restored from a backup, and the call may have been made after that backup.",
      "Check the called service, then resolve the call if it waits for a person."),
  UNAVAILABLE(
      Category.AVAILABILITY,
      "The gateway cannot process the request at the moment.",
      "Retry after the delay in `Retry-After`."),
  OVERLOADED(
      Category.AVAILABILITY,
      "The node, the run or the tool has too much work in progress.",
      "Retry after the indicated delay, or add capacity."),
  PART_NOT_INSTALLED(
      Category.AVAILABILITY,
      "The request needs an optional part of Signalbox that this node does not have.",
      "Add the part that the detail names, and restart the node."),
  UPGRADE_NOT_FINALIZED(
      Category.AVAILABILITY,
      "The feature needs a format level that the cluster has not reached.",
      "Ask the gateway's operator to run `signalbox server upgrade finalize`."),
  OLDER_NODES_RUNNING(
      Category.AVAILABILITY,
      "An upgrade cannot be finalized, because a node cannot read the new format level or is still starting.",
      "Upgrade or stop the nodes that the detail names, and try again."),
  MESSAGE_UNDELIVERABLE(
      Category.AVAILABILITY,
      "A request or its result is too large to travel between nodes, or cannot be encoded. The request may have taken effect.",
      "Use smaller values, or raise `signalbox.cluster.max-message-size`."),
  DATABASE_UNAVAILABLE(
      Category.AVAILABILITY,
      "The gateway cannot reach its database.",
      "Retry later, and check PostgreSQL."),
  REQUEST_TIMEOUT(
      Category.AVAILABILITY,
      "The gateway did not finish the request in time, and the request may have taken effect.",
      "Retry with the same `Idempotency-Key`."),
  IDENTITY_PROVIDER_UNAVAILABLE(
      Category.AVAILABILITY,
      "The gateway cannot reach the identity provider.",
      "Retry later, and check the issuer's settings."),
  WRONG_CLUSTER(
      Category.AVAILABILITY,
      "The tenant belongs to another cluster, or the clusters disagree about its home cluster.",
      "Send the request to the tenant's home cluster, and give all clusters the same home settings."),
  INTERNAL_ERROR(
      Category.AVAILABILITY,
      "The gateway failed unexpectedly.",
      "Read the gateway's log and report the bug.");

  /** The section of the reference page that lists a code. */
  public enum Category {
    REQUESTS("Requests"),
    ACCESS("Authentication and authorization"),
    MISSING("Missing resources"),
    RUNS("Runs, jobs and approvals"),
    TASKS("Workflow tasks"),
    CALLS("Tool and model calls"),
    AVAILABILITY("Availability");

    private final String heading;

    Category(String heading) {
      this.heading = heading;
    }

    public String heading() {
      return heading;
    }
  }

  private static final Map<String, ErrorCode> BY_ID =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(ErrorCode::id, it -> it));

  private final String id;
  private final Category category;
  private final String meaning;
  private final String remedy;

  ErrorCode(Category category, String meaning, String remedy) {
    this.id = name().toLowerCase(Locale.ROOT);
    this.category = category;
    this.meaning = meaning;
    this.remedy = remedy;
  }

  /** Returns the code as clients see it, such as {@code run_not_found}. */
  public String id() {
    return id;
  }

  /** Returns the code as the {@code code} component of a message or an event holds it. */
  public Optional<String> asField() {
    return Optional.of(id);
  }

  public Category category() {
    return category;
  }

  public String meaning() {
    return meaning;
  }

  public String remedy() {
    return remedy;
  }

  /** Returns the code with this id, or empty if this version does not know it. */
  public static Optional<ErrorCode> parse(String id) {
    return Optional.ofNullable(BY_ID.get(id));
  }

  /** Returns the general code for one of the workflow DSL's standard error kinds. */
  public static ErrorCode forKind(String kind, int status) {
    return switch (kind) {
      case "communication" -> status == 429 ? RATE_LIMITED : COMMUNICATION_FAILED;
      case "timeout" -> TIMEOUT;
      case "authentication" -> AUTHENTICATION_FAILED;
      case "authorization" -> AUTHORIZATION_FAILED;
      case "validation" -> VALIDATION_FAILED;
      case "configuration" -> CONFIGURATION_INVALID;
      case "expression" -> EXPRESSION_FAILED;
      default -> RUNTIME_ERROR;
    };
  }

  /** Returns the general code for an HTTP status that the gateway responds with. */
  public static ErrorCode forStatus(int status) {
    return switch (status) {
      case 401 -> UNAUTHENTICATED;
      case 403 -> NOT_ALLOWED;
      case 404 -> NOT_FOUND;
      case 405 -> METHOD_NOT_ALLOWED;
      case 409 -> CONFLICT;
      case 412 -> PRECONDITION_FAILED;
      case 413 -> REQUEST_TOO_LARGE;
      case 415 -> UNSUPPORTED_MEDIA_TYPE;
      case 422 -> INVALID_REQUEST;
      case 429 -> RATE_LIMITED;
      case 501, 505 -> UNSUPPORTED_PROTOCOL;
      case 502 -> COMMUNICATION_FAILED;
      case 503 -> UNAVAILABLE;
      case 408, 504 -> TIMEOUT;
      default -> status < 500 ? MALFORMED_REQUEST : INTERNAL_ERROR;
    };
  }

  /** Returns the code for a refusal by the rule with this id, such as {@code budget:monthly}. */
  public static ErrorCode forRule(String rule) {
    int colon = rule.indexOf(':');
    return switch (colon < 0 ? rule : rule.substring(0, colon)) {
      case "guardrail" -> GUARDRAIL_BLOCKED;
      case "budget" -> BUDGET_EXCEEDED;
      case "freeze" -> FROZEN;
      case "permission", "role" -> PERMISSION_DENIED;
      case "mcp-pin", "tool-changed" -> TOOL_CHANGED;
      case "tool-known" -> TOOL_NOT_FOUND;
      case "agent-known" -> AGENT_NOT_FOUND;
      case "tool-approvers", "account-changed" -> APPROVAL_DENIED;
      case "nesting", "tool-calls-per-message" -> LIMIT_EXCEEDED;
      default -> rule.startsWith("approval-") ? APPROVER_NOT_ALLOWED : POLICY_DENIED;
    };
  }

  /** Returns the code for a missing resource of this kind, such as {@code tool}. */
  public static ErrorCode forMissing(String resourceKind) {
    return switch (resourceKind) {
      case "run" -> RUN_NOT_FOUND;
      case "workflow" -> WORKFLOW_NOT_FOUND;
      case "tool" -> TOOL_NOT_FOUND;
      case "agent" -> AGENT_NOT_FOUND;
      case "session" -> SESSION_NOT_FOUND;
      default -> NOT_FOUND;
    };
  }
}
