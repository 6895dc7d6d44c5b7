package io.signalbox.engine.run.interpreter.decision;

import io.signalbox.engine.run.state.CallEventApplier;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConnectedAccounts;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionLoan;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the upstream account of a call: that of the run's owner or, if the owner has no
 * connection, that of the oldest loan that covers the call. It is pure.
 */
public record AccountSelector(DecisionContext context, TaskExecution execution) {
  /** Returns the tool with its current account. A tool that needs none is returned as it is. */
  public ToolDefinition bind(ToolDefinition tool) {
    return select(tool).map(it -> it.applyTo(tool)).orElse(tool);
  }

  /** Returns the account under which the tool would be called now, if it needs one. */
  public Optional<ActingAccount> select(ToolDefinition tool) {
    Optional<ConnectedAccounts> accounts = context.rules().accounts();
    return ConnectionTarget.of(tool)
        .filter(it -> it.needsConnection() && !context.isReplay())
        .flatMap(target -> accounts.map(it -> select(it, target, tool.name())));
  }

  /** Returns whether a tool that was bound earlier would now be called under another account. */
  public boolean hasChanged(ToolDefinition bound) {
    return select(bound)
        .flatMap(now -> ActingAccount.of(bound).filter(earlier -> !now.continues(earlier)))
        .isPresent();
  }

  private ActingAccount select(ConnectedAccounts accounts, ConnectionTarget target, String tool) {
    String owner = context.state().startInfo().owner().principal();
    Optional<String> agent =
        Optional.of(FreezeRules.requestingAgent(execution)).filter(it -> !it.isEmpty());
    Optional<ConnectionLoan> loan =
        findConsent(accounts, target, owner).isPresent()
            ? Optional.empty()
            : accounts.loans().stream()
                .filter(it -> it.covers(agent.orElse(owner), target.name(), tool, context.now()))
                .findFirst();
    String principal = loan.map(ConnectionLoan::lender).orElse(owner);
    var consent = findConsent(accounts, target, principal);
    var client = context.state().startInfo().starter().client();
    var approvers = approvers().distinct().toList();
    return new ActingAccount(
        target.name(), principal, consent, loan.map(ConnectionLoan::id), client, agent, approvers);
  }

  private Optional<ActingAccount.Consent> findConsent(
      ConnectedAccounts accounts, ConnectionTarget target, String principal) {
    var key = new ConnectionKey(context.run().tenant(), principal, target.name());
    return Optional.ofNullable(accounts.connections().get(key))
        .map(
            it ->
                new ActingAccount.Consent(
                    it.id(), it.account(), it.connectedAt(), !it.serves(target)));
  }

  /** Each approval or hold of a call passes its approvers on to the next. */
  private Stream<String> approvers() {
    if (execution.work() instanceof TaskState.Approving(ApprovalView approval)) {
      return Stream.concat(
          ActingAccount.of(approval).stream().flatMap(it -> it.approvedBy().stream()),
          approval.decisions().stream()
              .filter(it -> it.argumentsHash().equals(approval.argumentsHash()))
              .map(ApprovalView.Vote::by));
    }
    return CallEventApplier.currentCall(context.state(), execution.id())
        .flatMap(TaskState.Calling::tool)
        .flatMap(ActingAccount::of)
        .stream()
        .flatMap(it -> it.approvedBy().stream());
  }
}
