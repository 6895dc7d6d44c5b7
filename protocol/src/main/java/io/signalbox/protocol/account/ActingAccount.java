package io.signalbox.protocol.account;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The upstream account under which one call is made. A run writes it into its copy of the tool's
 * config, so it is journalled, held and sent together with the call. It never contains a token.
 *
 * @param principal the run's owner, or the person who lent the connection
 * @param consent absent if that principal has no connection
 * @param loan the id of the loan, if the connection is borrowed
 * @param client the MCP client that signed in and started the run
 * @param agent the hosted agent that requested the call
 * @param approvedBy the people who approved the call for this account
 */
public record ActingAccount(
    String server,
    String principal,
    Optional<Consent> consent,
    Optional<String> loan,
    Optional<String> client,
    Optional<String> agent,
    List<String> approvedBy) {
  /** The field of a tool's config and of an approval's details. */
  public static final String FIELD = "actingAs";

  public ActingAccount {
    approvedBy = List.copyOf(approvedBy);
  }

  /**
   * A connection as its latest consent left it.
   *
   * @param connection the connection's id, which changes whenever its account may have changed
   */
  public record Consent(String connection, String account, Instant at, boolean expired) {}

  /** Returns the account that a run selected for a tool that needs a connection. */
  public static Optional<ActingAccount> of(ToolDefinition tool) {
    return tool.config().has(FIELD)
        ? ConnectionTarget.of(tool)
            .filter(ConnectionTarget::needsConnection)
            .flatMap(_ -> read(tool.config()))
        : Optional.empty();
  }

  /** Returns the account that the approval of a call names. An approval task names none. */
  public static Optional<ActingAccount> of(ApprovalView approval) {
    return approval.tool().flatMap(_ -> read(approval.details()));
  }

  private static Optional<ActingAccount> read(JsonNode parent) {
    return Optional.ofNullable(parent.get(FIELD)).map(it -> Json.fromTree(it, ActingAccount.class));
  }

  /** Returns the tool with this account, which replaces any that its config names. */
  public ToolDefinition applyTo(ToolDefinition tool) {
    return tool.withConfig(tool.config().<ObjectNode>deepCopy().set(FIELD, Json.tree(this)));
  }

  /** Returns whether the principal must connect before a call can be sent. */
  public boolean needsConsent() {
    return consent.map(Consent::expired).orElse(true);
  }

  /** Returns whether this is the earlier account, or the first one that its principal connected. */
  public boolean continues(ActingAccount earlier) {
    return principal.equals(earlier.principal)
        && (earlier.consent.isEmpty()
            || earlier.consent.map(Consent::connection).equals(consent.map(Consent::connection)));
  }

  /** Returns whether the principal is the same and has not consented again. */
  public boolean hasSameConsent(ActingAccount earlier) {
    return principal.equals(earlier.principal)
        && consent.map(Consent::at).equals(earlier.consent.map(Consent::at));
  }

  /** Names the account for an approver. */
  public String describe() {
    String verb = loan.isPresent() ? "lent" : "connected";
    return consent
        .map(it -> "%s at %s, %s by %s".formatted(it.account(), server, verb, principal))
        .orElse("the account at %s that %s has yet to connect".formatted(server, principal));
  }
}
