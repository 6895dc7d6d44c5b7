package io.signalbox.engine.run.state;

import com.google.common.collect.Maps;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.ListenSpec;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a run that started with the safe defaults remembers for them. It is folded from the run's
 * events. All methods are pure.
 *
 * @param neverBy the people whose events the run has taken, and those whom its ancestors bar
 * @param editors the people who have changed the data of each approval task
 * @param requestedTools the tools that each open approval task would cover, by its execution
 * @param approvedTools the digests of the tools that the latest granted approval task covers
 * @param firstListens the time from which each listen task gets its events
 */
public record RunSafeguards(
    Set<String> neverBy,
    Map<String, Set<String>> editors,
    Map<Long, Map<String, String>> requestedTools,
    Optional<Map<String, String>> approvedTools,
    Map<String, Instant> firstListens) {
  public RunSafeguards {
    neverBy = Set.copyOf(neverBy);
    editors = Map.copyOf(editors);
    requestedTools = Map.copyOf(requestedTools);
    firstListens = Map.copyOf(firstListens);
  }

  static Optional<RunSafeguards> atStart(RunEvent.RunStarted event) {
    Optional<ParentRun.Safeguards> inherited = event.parent().flatMap(ParentRun::safeguards);
    Set<String> neverBy =
        Set.copyOf(inherited.map(ParentRun.Safeguards::neverBy).orElse(List.of()));
    var tools = inherited.flatMap(ParentRun.Safeguards::approvedTools);
    return event.safeDefaults()
        ? Optional.of(new RunSafeguards(neverBy, Map.of(), Map.of(), tools, Map.of()))
        : Optional.empty();
  }

  /**
   * Returns who may not decide an approval of this task. An editor may review that task's next
   * item.
   */
  public List<String> barredFrom(String task) {
    var ofOtherTasks =
        editors.entrySet().stream()
            .filter(it -> !it.getKey().equals(task))
            .flatMap(it -> it.getValue().stream());
    return Stream.concat(neverBy.stream(), ofOtherTasks).distinct().sorted().toList();
  }

  /** Returns what the children of the run take over. */
  public ParentRun.Safeguards forChildOf(RunStartInfo run) {
    return new ParentRun.Safeguards(
        inheritedStart(run).orElse(run.at()), barredFrom(""), approvedTools);
  }

  /** Returns the start of the topmost ancestor from which a child counts its events. */
  public static Optional<Instant> inheritedStart(RunStartInfo run) {
    return run.parent().flatMap(ParentRun::safeguards).map(ParentRun.Safeguards::eventsSince);
  }

  /** Adds its editors and its tools to an approval that passes to the child after this run. */
  public static CallSummary forSuccessor(RunStartInfo run, CallSummary call) {
    if (!call.target().equals(CallSummary.APPROVAL) || call.review().isPresent()) {
      return call;
    }
    // The new child gets what its parent has approved from the parent, which may have asked again.
    var inherited =
        run.parent().flatMap(ParentRun::safeguards).flatMap(ParentRun.Safeguards::approvedTools);
    return call.withReview(
        run.safeguards()
            .map(
                it ->
                    new CallSummary.Review(
                        it.editors.getOrDefault(call.task(), Set.of()).stream().sorted().toList(),
                        it.approvedTools.filter(_ -> !it.approvedTools.equals(inherited)))));
  }

  RunSafeguards inFork(boolean restarts) {
    return new RunSafeguards(
        neverBy, editors, Map.of(), approvedTools.filter(_ -> !restarts), firstListens);
  }

  /** Updates the record in the state that an event has led to. */
  static RunState apply(RunState before, RunEvent event, RunState after) {
    return after
        .begun()
        .flatMap(RunStartInfo::safeguards)
        .flatMap(it -> it.after(event, before))
        .map(it -> after.with(after.startInfo().withSafeguards(it)))
        .orElse(after);
  }

  private Optional<RunSafeguards> after(RunEvent event, RunState before) {
    return switch (event) {
      case RunEvent.EventReceived it -> {
        Set<String> people = new HashSet<>(neverBy);
        it.event().causedBy().forEach(cause -> people.add(cause.person()));
        yield Optional.of(
            new RunSafeguards(people, editors, requestedTools, approvedTools, firstListens));
      }
      case RunEvent.ListenStarted it ->
          it.listening()
              .flatMap(ListenSpec::since)
              .map(
                  since ->
                      new RunSafeguards(
                          neverBy,
                          editors,
                          requestedTools,
                          approvedTools,
                          plus(firstListens, it.task(), since)));
      case RunEvent.ApprovalRequested it ->
          it.toolDigests()
              .map(
                  tools -> {
                    var open = Maps.filterKeys(requestedTools, before.live()::containsKey);
                    return new RunSafeguards(
                        neverBy, editors, plus(open, it.id(), tools), approvedTools, firstListens);
                  });
      case RunEvent.ApprovalDecided it
          when before.get(it.id()).work() instanceof TaskState.Approving(ApprovalView approval)
              && approval.tool().isEmpty()
              && HoldReason.of(approval) != HoldReason.Review.QUESTION ->
          Optional.of(afterVote(it));
      case RunEvent.CallSettled it when it.settledBy().equals(CallSummary.SETTLED_BY) ->
          AttemptHistory.find(before, it.id(), it.key())
              .flatMap(earlier -> earlier.call().review())
              .map(review -> afterReview(it.task(), review.editors(), review.approvedTools()));
      default -> Optional.empty(); // No other event concerns the safe defaults.
    };
  }

  private RunSafeguards afterVote(RunEvent.ApprovalDecided event) {
    boolean isGranted = event.settled() && event.vote().decision().equals("approve");
    return afterReview(
        event.task(),
        event.arguments().isPresent()
            ? List.of(event.vote().by(), event.vote().approver())
            : List.of(),
        Optional.ofNullable(requestedTools.get(event.id())).filter(_ -> isGranted));
  }

  private RunSafeguards afterReview(
      String task, List<String> newEditors, Optional<Map<String, String>> grantedTools) {
    Set<String> people = new HashSet<>(editors.getOrDefault(task, Set.of()));
    people.addAll(newEditors);
    return new RunSafeguards(
        neverBy,
        people.isEmpty() ? editors : plus(editors, task, Set.copyOf(people)),
        requestedTools,
        grantedTools.or(() -> approvedTools),
        firstListens);
  }

  private static <K, V> Map<K, V> plus(Map<K, V> map, K key, V value) {
    Map<K, V> all = new HashMap<>(map);
    all.put(key, value);
    return all;
  }
}
