package io.signalbox.runtime.catalog;

import io.signalbox.protocol.cluster.UpgradeReport;
import java.util.List;
import java.util.Locale;

/** The changes of behaviour that the upgrade check reports. The names are stable codes. */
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
      "Take the steps for your release in docs/reference/releases.md. To have them checked, upgrade to 0.7 first, and run the check again before you finalize."),
  DEFINITION_UNREADABLE(
      "This release cannot read these definitions, so they stop working. An unreadable rule freezes its tenant.",
      "Save a corrected version of each one, or delete it."),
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
      "Turn the setting off unless the collector may hold those prompts.");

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
