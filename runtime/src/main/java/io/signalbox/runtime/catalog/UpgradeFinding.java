package io.signalbox.runtime.catalog;

import io.signalbox.protocol.cluster.UpgradeReport;
import java.util.List;
import java.util.Locale;

/**
 * The changes of behaviour that the upgrade check reports. The names are stable codes, which the
 * notes in {@code docs/releases} cite.
 */
public enum UpgradeFinding {
  SETTING_INVALID(
      "A node of this release refuses to start with these settings.",
      "Correct them, and run the check again."),
  OLDER_NODES_RUNNING(
      "A node of this release refuses to start beside these nodes, which run a release before 0.7.",
      "Stop all nodes for the upgrade. To avoid downtime, upgrade them to 0.7 first."),
  FORMAT_LEVEL_RISES(
      "The first node of this release finalizes the upgrade when it starts. There is then no way back to a release before 0.7, except with a backup. Requests that were refused with upgrade_not_finalized then succeed. A session stores the original of a redacted message, so its replies show values instead of pseudonyms.",
      "Back up the database first. To keep the way back open for a while, upgrade to 0.7 first."),
  DATABASE_TOO_OLD(
      "The definitions and keys of a release before 0.5 cannot be checked until the database is migrated.",
      "Take the steps of each later release in docs/releases. To have them checked, upgrade to 0.7 first, and run the check again before you finalize."),
  DEFINITION_UNREADABLE(
      "This release cannot read these definitions, so they stop working. An unreadable rule freezes its tenant.",
      "Save a corrected version of each one, or delete it."),

  // The changes of release 0.6
  CREDENTIAL_NEEDS_PERMISSION(
      "These definitions keep running, but their authors can no longer save them with the credential.",
      "Give the author a role with admin:secret:NAME:use, or let an administrator save the next version."),
  SCHEDULE_AUTHOR_APPROVES(
      "The person who deployed a schedule can no longer approve its runs.",
      "Name another approver, or deploy a new version with the admin key or with a service key from an administrator."),
  SCHEDULE_USES_OWN_GRANT(
      "A standing grant no longer covers the schedules of the person who gave it, so their calls wait for approval.",
      "Let another administrator give the grant again, or deploy a new version with a service key from an administrator."),
  SCHEDULE_SPENDS_ALLOWANCE(
      "A schedule now also spends the allowance and the budgets of the person who deployed it.",
      "Raise those amounts, or deploy a new version with the admin key or with a service key from an administrator."),
  KEY_ISSUER_APPROVES(
      "A lead cannot approve the requests of a key that they create or rotate after the upgrade. Keys from release 0.5 work as before.",
      "Let an administrator or another lead create and rotate these keys."),
  KEY_SUMS_END_USERS(
      "A person's key has acted for several end users. Conditions with history now count all of them together.",
      "Give the application a service key."),
  AMOUNT_INVALID(
      "These tools were called with a negative or missing amount. Such a call no longer passes a rule that limits the amount.",
      "Send a positive number, and give credits a tool of their own."),
  DECISION_UNREAD(
      "Nothing reads the decision of these approvals. A rejection or an expiry now fails the run before its next write.",
      "Deploy a version that tests .decision, for example with a switch after the approval."),
  QUORUM_EXPIRES(
      "An approval that expires with too few votes now returns the decision expire instead of approve.",
      "Handle that decision, or lower the quorum."),
  LISTEN_GETS_EARLIER_EVENTS(
      "These tasks now also get the matching events that were published earlier in their run.",
      "If a task must get only later events, correlate on a value that the earlier ones lack, such as the ID of the question."),
  FIRST_TOKEN_LIMITS_ANSWER(
      "These models have needed longer than their route's firstToken for a whole answer, and have not been seen to stream. If a model cannot stream or is slow to begin, such a call now fails over.",
      "Try a streamed call to the model itself, not to the route. If the provider refuses it, or its first token takes longer than firstToken, raise the route's firstToken above the time of a whole answer."),
  MCP_REPEAT_UNRECOGNIZED(
      "A client seems to open a new MCP session for each call of these tools. A reworded retry in another session is now sent as a new write.",
      "Declare action.identity for a tool that writes, or risk: read for one that does not."),
  TRUSTED_FIELDS_NARROWED(
      "The trustedFields of these tools now apply only to JSON results, and a nested field needs its path.",
      "Check each list against the tool's results. Otherwise more calls wait for approval."),
  TOOL_ACCESS_IGNORED(
      "Release 0.5 ignored the tls and the shared authentication of these tools. The fields take effect when a tool is next saved, and in a call that is sent again across the upgrade.",
      "Remove the fields unless you want them. Save the tool before you give it a standing grant, and upgrade its connector first."),
  SCAN_HAS_MORE_POLICIES(
      "The tool policy.scan applies more policies, so these definitions get more findings.",
      "Turn off the unwanted ones, as examples/compliance/policies.md describes."),
  CHANNEL_GETS_PROBLEMS(
      "The channels for a team's budget warnings now also get a message for each of its problems.",
      "Let a webhook's receiver accept the type problem.opened, or remove the channel from warn.channels."),
  PROXY_APPLIES_TO_COMMANDS(
      "Commands, connectors and the tools of connectors now follow the proxy variables of their machines.",
      "Add the gateway's host and the hosts of those tools to NO_PROXY there, unless the proxy passes their requests on."),
  PROXY_APPLIES_TO_STDIO(
      "These MCP servers now inherit the gateway's proxy, including its login.",
      "To withhold it, set HTTP_PROXY and HTTPS_PROXY to empty values in the server's env."),
  GUARDRAIL_CONNECT_TIMEOUT(
      "Guardrail services must now accept a connection within this timeout, which is shorter than signalbox.agents.guardrails.request-timeout.",
      "Raise it to that value if your network is slow."),
  CLUSTER_PORT_OPENS(
      "With this secret and a remote database, a node now listens for peers on its machine's address, with mutual TLS.",
      "Set signalbox.cluster.host to 127.0.0.1 to keep a single node on loopback."),
  NOTIFICATION_LIMIT_SHARED(
      "One node now sends all notifications, so this limit applies to the whole cluster.",
      "Multiply it by the number of nodes to keep the same capacity."),
  TELEMETRY_EXPORTS_MORE(
      "Spans now also hold the prompts of clients, jobs and workflows.",
      "Turn the setting off unless the collector may hold those prompts."),

  // The changes of release 0.7
  WORKFLOW_SENDS_REAL_VALUES(
      "These workflows ask an agent whose messages are redacted, and also call outside the gateway. The reply had pseudonyms up to release 0.6, and has the real values in later releases. A task that passes it on sends those values.",
      "Add the stage output to the guardrail's check, unless every receiver may see the values."),
  REPLY_HAS_REAL_VALUES(
      "The sessions of these agents now keep the original of a redacted message, and their replies show real values instead of pseudonyms.",
      "To hide the values in replies, add the stage output to the guardrail's check. Apply the guardrail to every agent that gets such a reply."),
  INPUT_CHECK_COVERS_RESULTS(
      "A check that redacts or flags at the stage input now also covers the tool results of these agents. Under redact, a notice replaces a tool's PDF.",
      "Let the tools return text, and list a tool that needs the real values in reveal."),
  PSEUDONYM_MUST_RESOLVE(
      "A tool that these guardrails list in reveal is no longer called with a pseudonym that has no stored value. Spans omit the content of its calls.",
      "Let the agent read the value again after the refusal. Read the content in the run's history."),
  TRUSTED_REPLIES_PASS(
      "These taint rules no longer hold a call after replies whose model had read only trusted content.",
      "Give a tool approvers if every call needs a review."),
  CONFIRMATION_FOLLOWS_OBJECT(
      "Under these taint rules, a destructive call after untrusted content asks about every object that the user did not name, and no longer about a named one.",
      "Give a tool confirm: true if every call needs a confirmation."),
  JOB_KEY_NAMES_ONE_WRITE(
      "These jobs have made different writes with one tool. If two such writes have the same key, the second now waits for a person.",
      "Check that the program gives each step a key of its own."),
  WRITES_TAKE_TURNS(
      "Agents use these tools, which count as writes. Several such calls in one reply are now sent one at a time, which takes longer.",
      "Declare risk: read for a tool without effects, such as an MCP server's search."),
  REPAIR_SKIPS_EQUAL_WRITES(
      "These workflows write and have several faulted runs. Of the runs with equal writes, a repair now retries only the oldest, and its command then exits with 1.",
      "Pass --resend-equal if equal writes are all wanted, or put the order's ID in each write."),
  RETRY_ASKS_ABOUT_CHANGE(
      "If a write of these tasks has an unknown outcome and their retry computes other arguments, a person is now asked. The old arguments used to be sent.",
      "Compute changing values other than timestamps before the try."),
  EDIT_UNREAD(
      "Nothing reads these values, so an approver's edit of one now gets 422.",
      "Deploy a version that reads .data after the approval, or that puts approval on the call."),
  EVENTS_KEPT_LONGER(
      "An event that these tasks might take now waits 30 days instead of one before it becomes a dead letter. A triggered run also gets the events between its trigger and its start.",
      "For the former limit, set keep-for-runs to 24 h. Filter out the events that a run must ignore."),
  HOOK_REMEMBERS_LONGER(
      "These hooks now ignore a delivery with an earlier ID for 30 days instead of 24 hours.",
      "To handle an event again, send it with a new ID."),
  HTTP1_IS_DEFAULT(
      "Calls to these hosts now use HTTP/1.1. If a server needs HTTP/2 but accepts the TLS handshake, a write to it gets an unknown outcome. Other servers work as before.",
      "List such a host in signalbox.agents.tools.http.http2-hosts on the new nodes."),
  GET_WRITE_NOT_RESENT(
      "These tools use GET and count as writes. After a lost connection, a call now has an unknown outcome instead of being sent again.",
      "Declare risk: read for a tool without effects."),
  ROUTE_ASKS_FOR_STREAM(
      "These routes now ask their providers for a stream, so firstToken no longer cuts off a slow answer.",
      "Set the route's timeout to limit the whole answer, or to avoid the stream."),
  LINK_NEEDS_ASSETS(
      "The personal links of these channels now open the console's form. Without its scripts, the page cannot edit a call.",
      "Let a proxy that exposes /v1/links/ also expose /assets/."),
  REVIEW_HAS_HOLES(
      "These workflows seem to be the compliance review. Its file from before 0.7 has security holes, such as authors who decide their own changes.",
      "Deploy the new review.yaml after finalizing, and list differing GitHub logins under people in team.yaml."),
  TELEMETRY_VARIABLES_APPLY(
      "These environment variables were ignored, and now change the export of telemetry.",
      "Remove those that are meant for another program."),
  TELEMETRY_HEADER_KEEPS_PLUS(
      "A plus sign in the headers for telemetry is no longer read as a space.",
      "Write a space as %20."),
  MODEL_CALLS_QUEUE_LONGER(
      "This gateway serves model calls. A busy node now queues one for up to 10 s, instead of refusing it after 400 ms.",
      "If clients must fail over sooner, set this to 400ms, and signalbox.http.admission.min-rate to 100."),

  // The changes of release 0.8, beginning with those at its finalization
  WRITE_IN_FLIGHT_UNDONE(
      "Finalizing changes these tasks. A run that ends early then waits for a write in flight, and compensates it. A run that is cancelled after a failed compensation ends as faulted.",
      "Before you finalize, check that each compensation may run for a write that was still in flight. Resolve such a write if its outcome is unknown."),
  CREW_TRUSTS_INPUT(
      "Finalizing changes which calls taint tracking holds here. A crew then trusts the data of its starter, and a topic that a workflow takes from its definition or its trusted input. The starter's answers are trusted from the upgrade on.",
      "Before you finalize, put an outsider's text in a quoted block or in a file."),
  IDLE_JOB_UNFINISHED(
      "Finalizing changes these jobs, which seem to have protected functions. A job that idles without an end then stays unfinished, instead of completing.",
      "Before you finalize, let the program end its jobs. Upgrade its SDK if it uses keep_open."),
  LOCAL_DECISION_BINDS_THREAD(
      "Finalizing changes these rules. Outside a job, a local call that equals a rejected or edited one of its thread then needs the approval decided-before.",
      "Tell the approvers that they decide such repeats."),
  RULES_SEE_REVEALED_VALUES(
      "For the tools that these guardrails list in reveal, rules, facts, identities and approvers now see the real values instead of pseudonyms. Spans omit the content of these calls.",
      "Write the rules for the real values."),
  YAML_TAG_REFUSED(
      "The files of these workflows are now refused, because an unquoted value begins with ! or a key with a no-break space. The stored versions keep running without that tag.",
      "Put the value in quotes, check its meaning, and deploy the file again."),
  CODEX_SCRIPT_UNCOVERED(
      "These rules do not see the commands and patches in Codex's scripts. A literal script is no longer opaque, so a rule for opaque commands no longer holds it.",
      "Add exec to the rule's localTools."),
  FACT_OUTAGE_DELAYS(
      "If the service of a fact is down, these policies now delay a call, and then fail it with 503 instead of 403. Only readers with the permission for the fact's tool see its whole result.",
      "Retry or repair such runs, and grant that permission to those who read histories."),
  RETRY_FINDS_MOVED_WRITES(
      "These tasks retry a loop, an agent or a child. A write that equals an earlier one at another position can now ask a person, instead of being sent.",
      "Declare the action.identity of the tools."),
  STOPPED_CREW_ANSWERS_DIFFERENTLY(
      "If a limit stops one of these crews, its manager now gets a last turn, and the result has no text that was rejected or not yet accepted.",
      "Check the result's field stopped, or set onLimit: fault after finalizing. Record a suite's case again if its manager reached a limit."),
  CREW_FILLS_PLACEHOLDERS(
      "The tasks of these crews now fill {{data.PATH}} from the run's data.",
      "Reword a placeholder that a member must see as it is."),
  LOOPS_NOT_STOPPED(
      "With stopLoops: false, these agents and crews may now also repeat a call in a crew or in a message.",
      "Remove the field to keep the refusal."),
  SLACK_CANNOT_APPROVE(
      "The Slack messages of these approvals no longer have an Approve button, because they show none of the task's data.",
      "Give the task details, or the channel showUserRequest: true."),
  ESCALATION_STAYS_IN_TEAM(
      "A team or a member owns these tools. Their escalate no longer adds approvers to the requests of a company's policy or of a steered call.",
      "Put escalate on that rule after finalizing."),
  HOOK_KEEPS_REPLAYS(
      "At these hooks, a delivery with a new ID and an earlier signature now becomes a dead letter, instead of being dropped.",
      "Resend such a letter only when every node is upgraded. Set scheme.uniqueSignature to false if the sender can repeat a body."),
  LINEAR_TOLERANCE_RISES(
      "These hooks now accept a delivery for eight hours after it was signed, instead of five minutes.",
      "Set scheme.tolerance to keep the old limit.");

  private final String detail;
  private final String remedy;

  UpgradeFinding(String detail, String remedy) {
    this.detail = detail;
    this.remedy = remedy;
  }

  /** Returns the entry of a report for the affected definitions, keys or settings. */
  public UpgradeReport.Item toItem(List<String> subjects) {
    return new UpgradeReport.Item(name().toLowerCase(Locale.ROOT), detail, remedy, subjects);
  }
}
