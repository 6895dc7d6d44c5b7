package io.signalbox.engine.run.action;

import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionCorrection;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One row of the record of actions. All methods are pure. */
public record ActionRow(Call call, Progress progress, Delivery delivery) {
  /**
   * What a run knows of its call when it decides it.
   *
   * @param request the topmost run above it
   * @param delegates the calls of the agents above it that another agent has asked
   */
  public record Call(
      String run,
      long number,
      String tool,
      String agent,
      Owner owner,
      String request,
      Optional<ActionScope> conversation,
      List<Long> delegates,
      Content content) {
    public Call {
      delegates = List.copyOf(delegates);
    }

    public String id() {
      return run + "-" + number;
    }

    /** Returns a copy with another digest of its arguments. */
    public Call withArguments(String digest) {
      Content other = content.withArguments(digest);
      return new Call(run, number, tool, agent, owner, request, conversation, delegates, other);
    }

    /** Returns whose history the call belongs to. An end user's name is private to a team. */
    public String subject() {
      return owner
          .endUser()
          .map(it -> owner.team().orElse("") + "|" + it)
          .orElse(owner.principal());
    }

    /**
     * Returns the person against whom the call counts too. The customers of a service are not those
     * of the lead who issued its key. {@code ActionStore} has the same rule in SQL.
     */
    public Optional<String> person() {
      return owner.causedBy().stream()
          .findFirst()
          .filter(it -> it.via() != CausingPerson.Via.KEY || owner.endUser().isEmpty())
          .map(CausingPerson::person)
          .or(() -> Optional.of(owner.principal()))
          .filter(CausingPerson::isIndividual);
    }
  }

  /**
   * The keyed digests of the arguments and of the identity, and the amount.
   *
   * @param arguments empty in a claim after a wait, because the requested arguments stay
   * @param unit absent if the tool declared no amount, and empty if the amount has no unit
   * @param aliases the digests of the identity under every declaration; the first names its
   *     approval
   */
  public record Content(
      String arguments,
      Optional<String> identity,
      Optional<BigDecimal> amount,
      Optional<String> unit,
      List<String> aliases) {
    public static final Content NONE = new Content("", Optional.empty(), Optional.empty());

    public Content {
      aliases = aliases.isEmpty() ? identity.stream().toList() : List.copyOf(aliases);
    }

    public Content(String arguments, Optional<String> identity, Optional<BigDecimal> amount) {
      this(arguments, identity, amount, Optional.empty(), List.of());
    }

    public Content withArguments(String digest) {
      return new Content(digest, identity, amount, unit, aliases);
    }

    /**
     * Returns what the action adds to a sum in this unit, if that is known. An invalid amount adds
     * nothing, because it passes no limit by itself. {@code ActionStore} has the same rule in SQL.
     */
    Optional<BigDecimal> amountIn(String wanted) {
      boolean isOtherUnit =
          !wanted.isEmpty() && unit.filter(it -> !it.isEmpty() && !it.equals(wanted)).isPresent();
      return amount.filter(_ -> !isOtherUnit).or(() -> unit.map(_ -> BigDecimal.ZERO));
    }
  }

  /**
   * What follows from the run's events.
   *
   * @param state absent while no event has named the call, as after a batch that was lost
   * @param at the time at which the call was last released to its executor, or until then requested
   * @param cleared whether the policies have let it pass, even if it has waited since
   * @param abandoned whether one of its delegates has failed
   * @param correction overrules the state until that changes
   */
  public record Progress(
      Optional<CallState> state,
      Instant at,
      boolean cleared,
      boolean abandoned,
      Optional<ActionCorrection> correction) {
    public Progress(Optional<CallState> state, Instant at, boolean cleared, boolean abandoned) {
      this(state, at, cleared, abandoned, Optional.empty());
    }
  }

  /** Whether the conversation has the action's outcome. */
  public enum Report {
    /** The requester still waits for it. */
    PENDING,
    /** The requester has gone. */
    UNREPORTED,
    /** The conversation has heard of the action, but an equal call is still owed its outcome. */
    MENTIONED,
    REPORTED
  }

  /**
   * What the conversation has been told.
   *
   * @param toldIn the turn that was told in the requester's place
   * @param runEnded whether the action's own run is known to have ended
   */
  public record Delivery(
      Report report, Optional<String> toldIn, boolean runEnded, McpReceipt receipt) {
    public Delivery(Report report, Optional<String> toldIn, boolean runEnded) {
      this(report, toldIn, runEnded, McpReceipt.NONE);
    }

    /** Returns the delivery of an action that this turn's prompt names. */
    public static Delivery of(ActionLog.Mention mention, String turn) {
      return switch (mention) {
        case FAILED -> new Delivery(Report.MENTIONED, Optional.of(turn), false);
        case EDITED -> new Delivery(Report.MENTIONED, Optional.empty(), false);
        case REGENERATED -> new Delivery(Report.UNREPORTED, Optional.of(turn), false);
      };
    }

    public Delivery with(Report other) {
      return new Delivery(other, toldIn, runEnded, receipt);
    }

    public Delivery with(McpReceipt other) {
      return new Delivery(report, toldIn, runEnded, other);
    }

    public Delivery offering(String run, ActionNews news) {
      return with(receipt.withOffer(Optional.of(new McpReceipt.Offer(run, news))));
    }

    /**
     * A model may have sent an equal call at the same time, so only that call uses up an outcome.
     */
    public Delivery after(ActionNews news) {
      Delivery mentioned = report == Report.UNREPORTED ? with(Report.MENTIONED) : this;
      return switch (news) {
        case NONE -> this;
        case PROGRESS, OUTCOME -> mentioned;
        case RESULT -> with(Report.REPORTED);
        case RESULT_ELSEWHERE -> with(receipt.withToldElsewhere(true));
      };
    }
  }

  public ActionRow with(Delivery other) {
    return new ActionRow(call, progress, other);
  }

  /** Returns whether the row stands for a whole MCP request, and so is no action. */
  public boolean isRequest() {
    return call.number() == 0;
  }

  /** Returns the row of a call that is in no journal yet. */
  public static ActionRow requested(Call call, Instant at) {
    Report report = call.conversation().isPresent() ? Report.PENDING : Report.REPORTED;
    return new ActionRow(
        call,
        new Progress(Optional.empty(), at, false, false),
        new Delivery(report, Optional.empty(), false));
  }

  /**
   * Returns the row of a call that its run has sent without a claim.
   *
   * @param inherited the content of the source's call, if a fork has sent that call again
   */
  public static ActionRow unclaimed(
      String run,
      Owner owner,
      RunEvent.CallDispatched sent,
      Optional<Content> inherited,
      Instant at) {
    Content content = inherited.orElse(Content.NONE);
    var call =
        new Call(
            run, sent.id(), sent.target(), "", owner, run, Optional.empty(), List.of(), content);
    return new ActionRow(
        call,
        new Progress(Optional.empty(), at, inherited.isPresent(), false),
        new Delivery(Report.REPORTED, Optional.empty(), false));
  }

  /** Returns the run that an action's id or a call's key names. */
  public static String runOf(String id) {
    return id.substring(0, Math.max(0, id.lastIndexOf('-')));
  }

  /** Returns the row after the next events of its run. */
  public ActionRow after(List<RunEvent> events, Instant at) {
    Optional<CallState> state = progress.state();
    boolean cleared = progress.cleared();
    boolean abandoned = progress.abandoned();
    boolean isReleased = false;
    boolean hasChanged = false;
    for (RunEvent event : events) {
      boolean wasUnsent = isUnsent(state);
      state = next(state, event);
      hasChanged |= !state.equals(progress.state());
      isReleased |= wasUnsent && state.equals(Optional.of(CallState.SENT));
      cleared |= state.filter(CallState::mayHaveTakenEffect).isPresent();
      abandoned |=
          event instanceof RunEvent.CallSettled it
              && call.delegates().contains(it.id())
              && !(it.outcome() instanceof Outcome.Succeeded);
    }
    Instant since = cleared == progress.cleared() && !isReleased ? progress.at() : at;
    Optional<ActionCorrection> correction = hasChanged ? Optional.empty() : progress.correction();
    return new ActionRow(
        call, new Progress(state, since, cleared, abandoned, correction), delivery);
  }

  private static boolean isUnsent(Optional<CallState> state) {
    return state.filter(it -> !it.isFinal() && !it.mayHaveTakenEffect()).isPresent();
  }

  /** Returns whether the policies have let it pass, and a budget or a guardrail holds it now. */
  boolean isDelayed() {
    return progress.cleared() && isUnsent(progress.state());
  }

  /**
   * A retried task continues a call under its key, and is then no action of its own. A fork that
   * sends its source's call again has an action, because the source never learns that outcome.
   */
  private Optional<CallState> next(Optional<CallState> state, RunEvent event) {
    Optional<String> key =
        switch (event) {
          case RunEvent.CallHeld it -> Optional.of(it.key());
          case RunEvent.CallDispatched it -> Optional.of(it.key());
          case RunEvent.CallSettled it -> Optional.of(it.key());
          default -> Optional.empty();
        };
    boolean hasOwnKey = key.filter(call.id()::equals).isPresent();
    if (!hasOwnKey && CallTimeline.callId(event).filter(it -> it == call.number()).isEmpty()) {
      return state;
    }
    if (!hasOwnKey
        && key.filter(it -> !progress.cleared() || runOf(it).equals(call.run())).isPresent()) {
      return state.map(_ -> CallState.WITHDRAWN);
    }
    // After a lost batch, the number may belong to another task.
    if (state.isEmpty()
        && CallTimeline.request(event).filter(it -> it.target().equals(call.tool())).isPresent()) {
      return Optional.of(CallState.REQUESTED.after(event));
    }
    return state.map(it -> it.after(event));
  }

  /**
   * Returns the row with what the ends of runs mean for its report.
   *
   * @param own the status of its run
   * @param requester the status of the run that {@link #requester} names
   */
  public ActionRow resolve(RunStatus own, RunStatus requester) {
    Report report = delivery.report();
    if (report == Report.REPORTED || progress.state().isEmpty() || isRequest()) {
      return this;
    }
    // An MCP caller reads the error of its own call's run.
    boolean isDirect =
        call.agent().isEmpty()
            && call.run().equals(call.request())
            && call.conversation().filter(ActionScope::isMcpCaller).isPresent();
    boolean isTold = delivery.toldIn().isPresent();
    McpReceipt receipt = delivery.receipt();
    if (!mayTakeEffect()) {
      report = receipt.invitation().isPresent() ? report : Report.REPORTED;
    } else if (report == Report.PENDING && receipt.offer().isPresent()) {
      report = own == RunStatus.CANCELLED ? Report.UNREPORTED : report;
    } else if (report == Report.PENDING && !isTold && isDirect && own == RunStatus.FAULTED) {
      report = Report.REPORTED;
    } else if (report == Report.PENDING && !isTold && (progress.abandoned() || hasFailed(own))) {
      report = Report.UNREPORTED;
    } else if (report == Report.UNREPORTED && isTold) {
      report = requester == RunStatus.COMPLETED ? Report.MENTIONED : report;
    } else if ((report == Report.PENDING || isTold) && requester.ended()) {
      boolean isComplete = !hasFailed(requester) && hasEnded(own.ended());
      boolean staysMentioned = isTold && !hasFailed(requester);
      report = isComplete ? Report.REPORTED : staysMentioned ? report : Report.UNREPORTED;
    }
    return with(new Delivery(report, delivery.toldIn(), own.ended(), receipt));
  }

  private static boolean hasFailed(RunStatus status) {
    return status == RunStatus.FAULTED || status == RunStatus.CANCELLED;
  }

  /** Returns the run that is to pass the outcome on. */
  public String requester() {
    return delivery.toldIn().orElse(call.request());
  }

  /** Returns whether the action took effect or still may. */
  public boolean mayTakeEffect() {
    if (progress.correction().isPresent()) {
      return progress.correction().get().outcome().counts();
    }
    return progress.state().filter(it -> !it.isFinal() || it == CallState.SUCCEEDED).isPresent();
  }

  /** Returns whether the action certainly took effect. */
  boolean hasTakenEffect() {
    if (progress.correction().isPresent()) {
      return progress.correction().get().outcome().counts();
    }
    return progress
        .state()
        .filter(it -> it == CallState.SUCCEEDED || it == CallState.RESULT_HELD)
        .isPresent();
  }

  /** Returns whether later events of its run can still change the row. */
  public boolean isOpen() {
    return progress.state().filter(CallState::isFinal).isEmpty()
        || (delivery.report() == Report.PENDING && !call.delegates().isEmpty());
  }

  /** Returns whether no better outcome is to be expected. */
  boolean hasEnded() {
    return hasEnded(delivery.runEnded());
  }

  private boolean hasEnded(boolean runEnded) {
    boolean isCorrected = progress.correction().isPresent();
    return progress
        .state()
        .filter(it -> it.isFinal() || (it == CallState.UNKNOWN && runEnded) || isCorrected)
        .isPresent();
  }

  /** Returns the action of a row that has a state. */
  public Action toAction() {
    return new Action(
        call.run(),
        call.number(),
        call.tool(),
        call.agent(),
        call.owner().withoutCauses(),
        call.request(),
        progress.correction().map(ActionCorrection::state).or(progress::state).orElseThrow(),
        delivery.report() == Report.UNREPORTED
            && mayTakeEffect()
            && !delivery.receipt().toldElsewhere(),
        progress.at(),
        call.content().amount(),
        call.content().unit().filter(it -> !it.isEmpty()),
        progress.correction());
  }

  /** Returns the corrected row, or nothing if the call was never sent or is still in flight. */
  public Optional<ActionRow> corrected(ActionCorrection correction) {
    var next =
        new Progress(
            progress.state(), progress.at(), true, progress.abandoned(), Optional.of(correction));
    return progress
        .state()
        .filter(Set.of(CallState.SUCCEEDED, CallState.FAILED, CallState.UNKNOWN)::contains)
        .filter(_ -> progress.cleared())
        .map(_ -> new ActionRow(call, next, delivery));
  }
}
