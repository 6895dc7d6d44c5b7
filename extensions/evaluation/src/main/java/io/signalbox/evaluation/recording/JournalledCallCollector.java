package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.CallTimeline.Call;
import io.signalbox.protocol.run.CallTimeline.Recorded;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects the calls of one run from its events. It has no side effects. */
final class JournalledCallCollector {
  private final RunId run;
  private final CallTimeline timeline = new CallTimeline();
  private final TreeMap<Long, RunId> owners = new TreeMap<>();
  private final Map<Long, Long> parents = new HashMap<>();
  private final Map<Long, String> askedAs = new HashMap<>();
  private final Map<Long, List<Long>> localCalls = new HashMap<>();
  private final Map<String, ToolDefinition> tools = new LinkedHashMap<>();
  private final BranchTracker branches = new BranchTracker();

  private Optional<RunEvent.RunStarted> start = Optional.empty();
  private Optional<JsonNode> output = Optional.empty();
  private Optional<WorkflowError> error = Optional.empty();
  private boolean isErased;

  JournalledCallCollector(RunId run) {
    this.run = run;
  }

  RunId run() {
    return run;
  }

  Optional<RunEvent.RunStarted> start() {
    return start;
  }

  Optional<JsonNode> output() {
    return output;
  }

  Optional<WorkflowError> error() {
    return error;
  }

  boolean isErased() {
    return isErased || start.filter(it -> ContentRestorer.isErased(it.input())).isPresent();
  }

  Collection<ToolDefinition> tools() {
    return tools.values();
  }

  Optional<JournalledCall> find(long id) {
    return timeline.find(id).map(this::view);
  }

  /** Returns the calls of this task execution and of all below it, except local calls. */
  List<JournalledCall> callsBelow(long root) {
    return timeline.calls().stream()
        .filter(it -> it.local().isEmpty() && isBelow(it.id(), root))
        .map(this::view)
        .flatMap(it -> Stream.concat(Stream.of(it), it.asMessage().stream()))
        .toList();
  }

  /** Returns the local calls of a model's reply that were held or denied, by their ids. */
  Map<String, JournalledCall> localCallsOf(long modelCall) {
    return localCalls.getOrDefault(modelCall, List.of()).stream()
        .flatMap(id -> find(id).stream())
        .collect(
            Collectors.toMap(
                it -> it.call().local().orElseThrow().callId(),
                it -> it,
                (first, later) -> first.outcome().isPresent() ? first : later));
  }

  /** Returns the concurrent branches that contain a call, by the executions of their forks. */
  Map<Long, Long> branchesOf(long id) {
    return branches.find(id);
  }

  private JournalledCall view(Call call) {
    RunId owner = Objects.requireNonNull(owners.floorEntry(call.request().seq())).getValue();
    return JournalledCall.of(owner, call, Optional.ofNullable(askedAs.get(call.id())));
  }

  private boolean isBelow(long id, long root) {
    long current = id;
    while (root != RunState.ROOT && current > root) {
      current = parents.getOrDefault(current, 0L);
    }
    return root == RunState.ROOT || current == root;
  }

  void add(RunEventBatch batch) {
    owners.put(
        batch.firstSeq(), batch.copiedFrom().map(it -> new RunId(run.tenant(), it)).orElse(run));
    for (Recorded<RunEvent> it : CallTimeline.eventsOf(batch)) {
      timeline.add(it);
      branches.add(it.event());
      add(it.event());
    }
  }

  private void add(RunEvent event) {
    switch (event) {
      case RunEvent.RunStarted it -> start = Optional.of(it);
      case RunEvent.RunCompleted it -> {
        output = Optional.of(it.output());
        error = Optional.empty();
      }
      case RunEvent.RunFaulted it -> error = Optional.of(it.error());
      case RunEvent.RunErased _ -> isErased = true;
      case RunEvent.ToolRequested it -> link(it.id(), it.parent(), it.callId(), it.local());
      case RunEvent.ToolRefused it -> link(it.id(), it.parent(), it.callId(), it.local());
      case RunEvent.CallDispatched it -> it.tool().ifPresent(this::addTool);
      case RunEvent.CallHeld it when it.approvals().isPresent() ->
          it.tool().ifPresent(this::addTool);
      default -> {} // The timeline has the rest.
    }
  }

  /** Links a call to the message or the model call whose reply asked for it. */
  private void link(long id, long parent, String callId, Optional<LocalCallFacts> local) {
    parents.put(id, parent);
    var dispatched = timeline.find(parent).flatMap(it -> it.last(RunEvent.CallDispatched.class));
    dispatched.ifPresent(it -> askedAs.put(id, it.event().key() + " " + callId));
    local.ifPresent(
        it -> localCalls.computeIfAbsent(it.modelCall(), _ -> new ArrayList<>()).add(id));
  }

  private void addTool(ToolDefinition tool) {
    if (!tool.kind().equals(ClientTool.ANSWER_KIND) && !CallerAction.isAction(tool)) {
      tools.put(tool.name(), tool);
    }
  }

  /**
   * Follows the tree of task executions. A map that runs several items at once counts as a fork.
   */
  private static final class BranchTracker {
    private final Map<Long, Long> parents = new HashMap<>();
    private final Map<Long, String> forkTasks = new HashMap<>();
    private final Map<Long, Long> firstItems = new HashMap<>();
    private final Set<Long> branches = new HashSet<>();

    void add(RunEvent event) {
      switch (event) {
        case RunEvent.TaskStarted it -> onTaskStarted(it);
        case RunEvent.ItemStarted it -> onItemStarted(it);
        case RunEvent.ItemCompleted it -> onItemEnded(it.id());
        case RunEvent.ItemFaulted it -> onItemEnded(it.id());
        case RunEvent.ToolRequested it -> parents.put(it.id(), it.parent());
        case RunEvent.ToolRefused it -> parents.put(it.id(), it.parent());
        default -> {} // Other events start no branch.
      }
    }

    private void onTaskStarted(RunEvent.TaskStarted task) {
      parents.put(task.id(), task.parent());
      if (task.shape() == RunEvent.Shape.FORK) {
        forkTasks.put(task.id(), task.task());
      }
      // The tasks of an extension are also children of a fork, but run before or after it.
      String fork = forkTasks.get(task.parent());
      if (fork != null && task.task().startsWith(fork + "/fork/")) {
        branches.add(task.id());
      }
    }

    private void onItemStarted(RunEvent.ItemStarted item) {
      parents.put(item.id(), item.parent());
      Long first = firstItems.putIfAbsent(item.parent(), item.id());
      if (first != null) {
        branches.addAll(List.of(first, item.id()));
      }
    }

    /** An item that ran alone precedes the next one. */
    private void onItemEnded(long id) {
      if (!branches.contains(id)) {
        firstItems.remove(parents.get(id));
      }
    }

    Map<Long, Long> find(long id) {
      Map<Long, Long> found = new TreeMap<>();
      for (long it = id; parents.containsKey(it); it = parents.get(it)) {
        if (branches.contains(it)) {
          found.put(parents.get(it), it);
        }
      }
      return found;
    }
  }
}
