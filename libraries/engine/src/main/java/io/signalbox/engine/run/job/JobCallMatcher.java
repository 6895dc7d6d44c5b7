package io.signalbox.engine.run.job;

import io.signalbox.engine.run.job.JobModelDetails.ShownResult;
import io.signalbox.engine.run.state.JobCallRequests.Request;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.JobRequest.TranscriptResult;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.job.ModelToolCall;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Matches a tool request to one of a job's calls (decision 28).
 *
 * <p>Each tool call in a model's response is a slot. A slot is due when the response has been
 * handed out, and the next request that fits it claims it. The journal records which call answers
 * the slot, so a replayed response leads to the same calls, while the slots of a new response lead
 * to new ones. A request that fits no due slot polls for a result or comes from code.
 */
public final class JobCallMatcher {
  private final JobHistory history;
  private final JobToolRequest request;
  private final JobRequest.Tool tool;
  private final Request sender;
  private final List<JobCall> equalCalls;
  private final JobCallVariants variants;

  public JobCallMatcher(JobHistory history, JobToolRequest request) {
    this.history = history;
    this.request = request;
    this.tool = request.tool();
    this.sender = request.sender();
    this.variants =
        new JobCallVariants(history, request, history.equalCalls(tool.tool(), tool.arguments()));
    this.equalCalls = variants.withTakenOver();
  }

  public JobCallMatch match() {
    JobCallMatch match = matchByName();
    return match instanceof JobCallMatch.Started it ? variants.withRenamed(it) : match;
  }

  /**
   * Returns whether a later request for the same step may have overtaken this one. Without a key or
   * a stable ID, it would then be taken for a new step.
   */
  public boolean mayBeLateCopy() {
    return request.isLate()
        && tool.key().isEmpty()
        && !sender.hasStableId()
        && !equalCalls.isEmpty();
  }

  private JobCallMatch matchByName() {
    if (tool.key().isPresent()) {
      return matchKey(JobCallNames.withKey(tool, tool.key().get()));
    }
    List<Slot> all = fittingSlots();
    List<Slot> fitting = withoutSpent(all);
    List<Slot> identified = fitting.stream().filter(this::hasCallId).toList();
    List<Slot> slots =
        prefer(
            identified.isEmpty() ? fitting : identified,
            it -> !history.get(it.reply()).lastRequest().isFromOtherProcess(sender));
    List<Slot> current = slots.stream().filter(it -> !hasContinued(it)).toList();
    boolean isAwaited = current.stream().anyMatch(history::isClaimed);
    List<Slot> due =
        slots.stream()
            .filter(
                it ->
                    !history.isClaimed(it) && (!hasContinued(it) || (isAwaited && isLeftOver(it))))
            .toList();
    return prefer(due, it -> variants.equalCalls().isEmpty() || !variants.isAnsweredByOther(it))
        .stream()
        .findFirst()
        .map(it -> claim(it, identified.size() == 1))
        .or(() -> poll(current.isEmpty() ? identified : current))
        .or(() -> variants.matchRetry(all.stream().filter(it -> !hasContinued(it)).toList()))
        .orElseGet(() -> matchDirectly());
  }

  private JobCallMatch matchDirectly() {
    List<JobCall> candidates =
        equalCalls.stream()
            .filter(this::stillCounts)
            .filter(it -> !request.isDistinctFrom(it) || history.precedesInterruption(it, sender))
            .toList();
    return new JobDirectCallMatcher(history, request, candidates).match();
  }

  /**
   * A withdrawn call may be requested anew. But once a task has gone on without a call that it
   * cancelled, its later attempts must take the same path, and so get that outcome.
   */
  private boolean stillCounts(JobCall call) {
    if (!call.isCancelled()) {
      return !call.isWithdrawn();
    }
    return !call.received().includes(sender.process())
        && call.received().requests().stream().skip(1).anyMatch(this::isFollowedByNewCall);
  }

  private boolean isFollowedByNewCall(Request request) {
    return history
        .calls()
        .anyMatch(it -> it.id() > request.seq() && it.firstRequest().isFromSameProcess(request));
  }

  /** The tool and the key name a step, so other arguments are a changed effect of that step. */
  private JobCallMatch matchKey(String name) {
    List<JobCall> step =
        history.toolCalls().stream()
            .filter(it -> JobCallNames.isOfStep(it, tool.tool(), name) && stillCounts(it))
            .toList();
    for (JobCall call : step.reversed()) {
      if (call.name().equals(name)) {
        return call.isOpen() ? new JobCallMatch.Polled(call) : JobCallMatch.Replayed.of(call);
      }
    }
    List<JobCall> earlier = step.stream().filter(it -> !it.hasFailed()).toList();
    JobToolDetails details =
        earlier.isEmpty()
            ? request.details(List.of(), List.of())
            : request.confirmedDetails(earlier);
    // The key identifies the call. Its slot gives it a place in the order of the reply's writes.
    return fittingSlots().stream()
        .filter(it -> history.bindings(it).isEmpty() && !hasContinued(it))
        .findFirst()
        .map(it -> new JobCallMatch.Started(name, List.of(it), details.withReply(it.reply())))
        .orElseGet(() -> new JobCallMatch.Started(name, List.of(), details));
  }

  private static <T> List<T> prefer(List<T> all, Predicate<T> filter) {
    List<T> preferred = all.stream().filter(filter).toList();
    return preferred.isEmpty() ? all : preferred;
  }

  /** Returns the slots that the request may stand for, most recently handed out first. */
  private List<Slot> fittingSlots() {
    List<Slot> slots = new ArrayList<>();
    for (JobCall reply : history.replies()) {
      List<ModelToolCall> requested =
          history.isSuperseded(reply) ? List.of() : history.requestedBy(reply);
      // A client adds defaults, so the request also fits calls with fewer arguments.
      requested.stream()
          .filter(it -> it.matches(tool.called(), tool.arguments()))
          .min(
              Comparator.<ModelToolCall>comparingInt(it -> -it.arguments().size())
                  .thenComparingInt(it -> it.name().length()))
          .ifPresent(
              closest ->
                  IntStream.range(0, requested.size())
                      .filter(i -> JobHistory.isSameRequest(requested.get(i), closest))
                      .forEach(i -> slots.add(new Slot(reply.id(), i))));
    }
    return slots;
  }

  /** Leaves out the slots that a request with other arguments has taken. */
  private List<Slot> withoutSpent(List<Slot> slots) {
    Predicate<Slot> isUnspent =
        slot ->
            history.latestBinding(slot).stream()
                .allMatch(it -> !history.isClaimed(slot) || equalCalls.contains(it.call()));
    List<Slot> unspent = slots.stream().filter(isUnspent).toList();
    List<Slot> open = unspent.stream().filter(it -> !hasContinued(it)).toList();
    int size =
        open.stream().mapToInt(it -> history.requestedAt(it).arguments().size()).max().orElse(0);
    return unspent.stream()
        .filter(it -> history.requestedAt(it).arguments().size() >= size)
        .toList();
  }

  private boolean hasCallId(Slot slot) {
    return request.hasCallId(history.requestedAt(slot).id());
  }

  private boolean hasContinued(Slot slot) {
    return history.hasContinued(history.get(slot.reply()));
  }

  /**
   * Returns whether the slot's conversation got an answer from the job. If the slot is not claimed,
   * that request claimed an equal slot of another conversation, whose own request is still to come.
   */
  private boolean isLeftOver(Slot slot) {
    return history.children(history.get(slot.reply())).stream()
        .anyMatch(it -> it.model().resultAt(slot.index()).answered());
  }

  private JobCallMatch claim(Slot slot, boolean isIdentified) {
    JobCall reply = history.get(slot.reply());
    JobTranscript transcript = new JobTranscript(history, slot, request.readOnly());
    List<Slot> slots = new ArrayList<>(List.of(slot));
    transcript.repeatedBy(slot).stream()
        .filter(it -> history.bindings(it).isEmpty())
        .forEach(slots::add);
    List<JobHistory.Binding> bindings =
        history.bindings(slot).stream().filter(it -> equalCalls.contains(it.call())).toList();
    Optional<JobCall> known =
        transcript
            .awaitedBy(slot)
            .filter(JobCall::isOwed)
            .or(
                () ->
                    bindings.stream()
                        .filter(it -> !isSpent(it, reply))
                        .map(JobHistory.Binding::call)
                        .findFirst())
            .or(() -> transcript.awaitedBy(slot).map(it -> isIdentified ? it : owedInsteadOf(it)))
            .or(() -> awaitedByUnlinked(reply));
    if (known.isPresent()) {
      return new JobCallMatch.Replayed(known.get(), slots, Optional.empty());
    }
    List<JobHistory.Binding> changed = bindings.isEmpty() ? variants.bindingsOf(slot) : List.of();
    Optional<JobCall> variant =
        prefer(changed, it -> !it.call().hasFailed()).stream()
            .filter(it -> !isSpent(it, reply))
            .map(JobHistory.Binding::call)
            .findFirst();
    if (variant.filter(it -> variants.standsFor(it, slot, isIdentified)).isPresent()) {
      return new JobCallMatch.Replayed(
          variant.orElseThrow(), slots, Optional.of(JobDelivery.Notice.METADATA));
    }
    JobRestartCheck check =
        new JobRestartCheck(history, tool.tool(), tool.arguments(), sender, Optional.of(reply));
    List<JobCall> unexplained = request.readOnly() ? List.of() : check.unexplained();
    List<JobCall> same =
        prefer(unexplained, check::isEqual).stream()
            .filter(it -> check.isEqual(it) || variants.answersSameRequest(it, slot))
            .filter(_ -> bindings.isEmpty() && changed.isEmpty())
            .toList();
    Optional<JobCall> beforeRestart = same.stream().filter(check::hasSameTask).findFirst();
    if (beforeRestart.isPresent()) {
      JobCall earlierCall = beforeRestart.get();
      var notice =
          Optional.of(JobDelivery.Notice.LEADING).filter(_ -> !check.hasSameRoot(earlierCall));
      return new JobCallMatch.Replayed(earlierCall, slots, notice);
    }
    Optional<JobCall> owed = same.stream().filter(check::isOwedToRequester).findFirst();
    if (owed.isPresent()) {
      return new JobCallMatch.Replayed(owed.get(), slots, Optional.empty());
    }
    // The same session has received this response again. That is a second conversation if the
    // first one has ended, and may otherwise be a new start of the first.
    List<JobCall> confirmed = new ArrayList<>(transcript.abandoned());
    variant.filter(it -> !it.hasFailed()).ifPresent(confirmed::add);
    if (!history.hasEnded(reply)) {
      Stream.concat(bindings.stream(), changed.stream())
          .map(JobHistory.Binding::call)
          .filter(it -> !it.hasFailed())
          .forEach(confirmed::add);
    }
    List<JobCall> polled = isIdentified ? List.of() : possiblyPolled(check, reply);
    if (wasStartedAgain(reply)) {
      confirmed.addAll(polled);
    }
    JobToolDetails details =
        confirmed.isEmpty()
            ? request.details(unexplained, polled)
            : request.confirmedDetails(confirmed);
    return new JobCallMatch.Started(
        JobCallNames.forSlot(history, tool, slot), slots, details.withReply(reply.id()));
  }

  /**
   * Returns whether the sender has already used this answer to the slot and gone on. A connection
   * is weaker evidence than a name or a session, so that conversation must also have ended.
   */
  private boolean isSpent(JobHistory.Binding binding, JobCall reply) {
    Request earlier = binding.claim().by();
    return binding.call().isTracked()
        && !binding.call().isOwed()
        && !history.wasInterrupted(reply)
        && earlier.isFromSameProcess(sender)
        && (history.hasEnded(reply)
            || (!sender.process().isEmpty()
                && sender.process().equals(earlier.process())
                && !history.children(reply).isEmpty()));
  }

  /** If the results of equal calls were exchanged, the awaited one went to another conversation. */
  private JobCall owedInsteadOf(JobCall awaited) {
    return awaited.isOwed() ? awaited : findOwedLike(awaited).orElse(awaited);
  }

  /** Finds an owed equal call that also came from a model response, or also did not. */
  private Optional<JobCall> findOwedLike(JobCall delivered) {
    return equalCalls.stream()
        .filter(it -> it.isOwed() && !it.lastRequest().isFromOtherProcess(sender))
        .filter(it -> it.claims().isEmpty() == delivered.claims().isEmpty() && !isOutdated(it))
        .findFirst();
  }

  /** A transcript in a form that hides its tool calls may be waiting for any owed call. */
  private Optional<JobCall> awaitedByUnlinked(JobCall reply) {
    return equalCalls.stream().filter(it -> reply.model().waiting() && it.isOwed()).findFirst();
  }

  /**
   * Returns the equal calls that the request may be polling for. A slot stays due if its response
   * never reached the agent, and a poll for the call of a later response then fits it.
   */
  private List<JobCall> possiblyPolled(JobRestartCheck check, JobCall reply) {
    Predicate<JobCall> mayHaveReplaced =
        owner ->
            owner.lastSeq() > reply.lastSeq()
                && !history.hasContinued(owner)
                && (owner.name().equals(reply.name()) || mayBeFromDifferentStarts(owner, reply));
    return equalCalls.stream()
        .filter(it -> !it.hasFailed() && !it.isFirstRequestHeld(request.now()))
        .filter(it -> !history.hasContinued(reply))
        .filter(it -> check.ownersOf(it).stream().anyMatch(mayHaveReplaced))
        .toList();
  }

  /** Returns whether a later conversation has the same task, as after a restart. */
  private boolean wasStartedAgain(JobCall reply) {
    return history.replies().stream()
        .filter(it -> it.lastSeq() > reply.lastSeq() && it.shares(JobModelDetails::task, reply))
        .filter(it -> !it.shares(JobModelDetails::opening, reply))
        .anyMatch(it -> mayBeFromDifferentStarts(it, reply));
  }

  /** The model requests of a client with sessions share only a connection, as behind a proxy. */
  private boolean mayBeFromDifferentStarts(JobCall later, JobCall reply) {
    return !later.lastRequest().isFromSameProcess(reply.lastRequest())
        || (sender.hasSession() && !later.lastRequest().isNamed());
  }

  /**
   * Returns whether the sender's code has called the tool with other arguments since it got this
   * result. A new call is then wanted, and is not a framework's retry of the model's call.
   */
  private boolean mayBeUndone(JobCall call) {
    return request.isDistinctFrom(call)
        && !call.isOwed()
        && history.toolCalls().stream()
            .filter(it -> it.target().equals(call.target()) && !equalCalls.contains(it))
            .filter(it -> it.claims().isEmpty() && !it.isOpen() && !it.hasFailed())
            .anyMatch(
                it -> it.lastSeq() > call.lastSeq() && it.lastRequest().isFromSameProcess(sender));
  }

  /** Polls without IDs are interchangeable, so none gets a read that was repeated after a write. */
  private boolean isOutdated(JobCall read) {
    return request.readOnly()
        && request.callId().isEmpty()
        && equalCalls.contains(read)
        && history.toolCalls().stream()
            .anyMatch(
                it ->
                    !it.tool().reads()
                        && it.id() > read.id()
                        && it.id() < equalCalls.getLast().id());
  }

  /** Matches a request that repeats one for a slot whose result the model has not received. */
  private Optional<JobCallMatch> poll(List<Slot> slots) {
    var bindings = slots.stream().flatMap(it -> history.latestBinding(it).stream()).toList();
    Predicate<JobHistory.Binding> isOwn =
        it -> it.claim().by().isFromSameProcess(sender) || sender.process().isEmpty();
    List<JobCall> calls =
        prefer(prefer(bindings, it -> !request.isDistinctFrom(it.call())), isOwn).stream()
            .map(JobHistory.Binding::call)
            .filter(it -> !mayBeUndone(it) && !isOutdated(it))
            .sorted(Comparator.comparingLong(JobCall::id))
            .toList();
    if (calls.isEmpty()) {
      return Optional.empty();
    }
    return calls.stream()
        .filter(JobCall::isOwed)
        .findFirst()
        // A call that may have begun as a poll is wanted only once the others have been taken.
        .map(it -> it.tool().mayBePoll() ? findOwedLike(it).orElse(it) : it)
        .or(() -> hasCallId(slots.getFirst()) ? Optional.empty() : findOwedLike(calls.getFirst()))
        .<JobCallMatch>map(JobCallMatch.Polled::new)
        .or(
            () ->
                calls.stream()
                    .filter(it -> !it.isDeliveredTo(sender))
                    .findFirst()
                    .or(() -> Optional.of(calls.getLast()).filter(_ -> !request.readOnly()))
                    .map(JobCallMatch.Replayed::of));
  }

  /**
   * Returns whether a restart has overtaken a request that was held since the given position. Its
   * sender is then gone, and the result is still owed to the new process.
   */
  public boolean isOvertaken(JobCall call, long since) {
    return history.requests().anyMatch(it -> it.seq() >= since && it.isFromOtherProcess(sender))
        || call.claims().stream()
            .flatMap(it -> history.path(history.get(it.slot().reply())).stream())
            .anyMatch(it -> it.lastSeq() >= since && it.firstRequest().seq() < since);
  }

  /** Returns the call for a request that waited for a result which another request has taken. */
  public Optional<JobCallMatch> findReplacement(JobCall taken) {
    if (taken.claims().stream().anyMatch(it -> hasCallId(it.slot()))) {
      return Optional.empty();
    }
    // The client may have given up on this request, so it never starts a call.
    // A call that the sender has requested under another ID is that of another step.
    Optional<JobCall> owed = findOwedLike(taken).filter(it -> !request.isDistinctFrom(it));
    if (owed.isPresent() || !taken.claims().isEmpty() || !taken.isDeliveredTo(sender)) {
      return owed.map(JobCallMatch.Polled::new);
    }
    JobCallMatch match = matchDirectly();
    return match instanceof JobCallMatch.Replayed other && !other.call().isDeliveredTo(sender)
        ? Optional.of(match)
        : Optional.empty();
  }

  /** Returns whether a result that another request has taken must say so. */
  public boolean needsNotice(JobCall taken) {
    return taken.claims().isEmpty()
        && !request.readOnly()
        && taken
            .delivery()
            .filter(it -> it.requestId().equals(Optional.of(request.requestId())))
            .filter(_ -> request.callId().isPresent())
            .isEmpty();
  }

  /** The calls of one tool in a conversation, and which of their results the model has not seen. */
  private static final class JobTranscript {
    private final JobHistory history;
    private final boolean readOnly;

    /** Maps a slot to the earlier one that it asks for again. */
    private final Map<Slot, Slot> repeats = new HashMap<>();

    private final List<Slot> unseen = new ArrayList<>();
    private long lastSuccess;

    /** Reads the conversation up to the response that contains the slot. */
    JobTranscript(JobHistory history, Slot slot, boolean readOnly) {
      this.history = history;
      this.readOnly = readOnly;
      String tool = history.requestedAt(slot).name();
      List<JobCall> path = history.path(history.get(slot.reply()));
      for (int step = 0; step < path.size(); step++) {
        List<Slot> round = new ArrayList<>();
        List<ModelToolCall> requested = history.requestedBy(path.get(step));
        for (int i = 0; i < requested.size(); i++) {
          if (requested.get(i).name().equals(tool)) {
            round.add(link(new Slot(path.get(step).id(), i)));
          }
        }
        if (step + 1 < path.size()) {
          JobModelDetails next = path.get(step + 1).model();
          round.forEach(it -> read(it, next.resultAt(it.index())));
        }
      }
    }

    private Slot link(Slot slot) {
      unseen.stream()
          .filter(
              it -> JobHistory.isSameRequest(history.requestedAt(it), history.requestedAt(slot)))
          .findFirst()
          .ifPresent(
              it -> {
                unseen.remove(it);
                repeats.put(slot, it);
              });
      return slot;
    }

    /** A client may report a timeout for a call that succeeded, so the journal must agree. */
    private void read(Slot slot, ShownResult shown) {
      if (shown.kind() == TranscriptResult.RESULT) {
        lastSuccess = slot.reply();
        return;
      }
      Predicate<JobCall> isOver = it -> it.hasFailed() || (readOnly && !it.isOpen());
      boolean failed =
          shown.kind() == TranscriptResult.FAILURE
              && (shown.seen() || callOf(slot).filter(isOver).isPresent());
      if (!failed) {
        unseen.add(slot);
      }
    }

    /** Returns the earlier slots that this one asks for again, nearest first. */
    List<Slot> repeatedBy(Slot slot) {
      List<Slot> earlier = new ArrayList<>();
      for (Slot it = repeats.get(slot); it != null; it = repeats.get(it)) {
        earlier.add(it);
      }
      return earlier;
    }

    /** Returns the call that a slot asks for again. */
    Optional<JobCall> awaitedBy(Slot slot) {
      return repeatedBy(slot).stream()
          .flatMap(it -> history.latestBinding(it).stream())
          .findFirst()
          .map(JobHistory.Binding::call);
    }

    private Optional<JobCall> callOf(Slot slot) {
      return history.latestBinding(slot).map(JobHistory.Binding::call).or(() -> awaitedBy(slot));
    }

    /**
     * Returns the calls that the model neither saw end nor asks for again. A call with other
     * arguments may be a rewording of one of them.
     */
    List<JobCall> abandoned() {
      return unseen.stream()
          .flatMap(
              slot ->
                  callOf(slot).filter(it -> it.isOpen() || slot.reply() >= lastSuccess).stream())
          .filter(it -> !it.hasFailed())
          .toList();
    }
  }
}
