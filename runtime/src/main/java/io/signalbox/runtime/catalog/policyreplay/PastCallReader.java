package io.signalbox.runtime.catalog.policyreplay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.run.state.JobActions;
import io.signalbox.engine.run.state.JobCallCaller;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.TaskCall;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a run's tool calls and their policy decisions from its journal. It has no side effects. */
final class PastCallReader {
  private final String run;
  private final Map<Long, Call> calls = new LinkedHashMap<>();
  private final Map<Long, String> decidingRules = new LinkedHashMap<>();
  private final Map<Long, RunEvent.ToolRequested> lookups = new HashMap<>();
  private final ListMultimap<Long, CallFacts.Result> results = ArrayListMultimap.create();
  private final Map<Long, CallFacts> facts = new HashMap<>();
  private final Map<Long, JsonNode> shownFacts = new HashMap<>();
  private final ListMultimap<Long, Revision> revisions = ArrayListMultimap.create();
  private final Set<Long> undecidedEdits = new HashSet<>();
  private RunState state = RunState.UNSTARTED;

  /** The rule that the previous event answered with a standing grant. */
  private Optional<String> grantedRule = Optional.empty();

  private PastCallReader(String run) {
    this.run = run;
  }

  /**
   * One call with its first decision.
   *
   * @param decision {@code allow}, {@code ask} or {@code deny}
   * @param rules the journalled rules that led to the decision
   * @param start the start of the run, which names the client tools of its message
   * @param facts the facts that were read for that decision
   */
  record Call(
      PolicyRequest.Run run,
      String task,
      Optional<String> agent,
      String tool,
      JsonNode arguments,
      Instant at,
      String decision,
      List<String> rules,
      Optional<LocalCallFacts> local,
      Optional<Requester> requester,
      Optional<RunStartInfo> start,
      CallFacts facts) {

    /** Returns why the journal lacks the whole arguments, if it does. */
    Optional<String> omitted() {
      return local.flatMap(LocalCallFacts::omitted);
    }

    Call withDecision(String newDecision, List<String> newRules) {
      return new Call(
          run,
          task,
          agent,
          tool,
          arguments,
          at,
          newDecision,
          newRules,
          local,
          requester,
          start,
          facts);
    }

    /** Rules name an action as they name any local tool. */
    Call asAction() {
      var function =
          new LocalCallFacts(
              "",
              0,
              "",
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              false,
              Optional.empty());
      return new Call(
          run,
          task,
          agent,
          tool,
          arguments,
          at,
          decision,
          rules,
          Optional.of(function),
          requester,
          start,
          facts);
    }

    Call withRequester(Requester known) {
      return new Call(
          run,
          task,
          agent,
          tool,
          arguments,
          at,
          decision,
          rules,
          local,
          Optional.of(known),
          start,
          facts);
    }

    private Call revised(Revision it) {
      return new Call(
          run,
          task,
          agent,
          tool,
          it.edit.orElse(arguments),
          at,
          it.refusedBy.isPresent() ? "deny" : decision,
          it.refusedBy.map(List::of).orElse(rules),
          local,
          requester,
          start,
          it.facts);
    }

    Call with(Optional<RunStartInfo> known, CallFacts read) {
      return new Call(
          run, task, agent, tool, arguments, at, decision, rules, local, requester, known, read);
    }
  }

  /**
   * A call as it was first decided, and as it was decided again after an edit or with new facts.
   */
  record Decisions(Call first, List<Call> later) {}

  /** What had changed when a call was decided again. */
  private record Revision(Optional<JsonNode> edit, CallFacts facts, Optional<String> refusedBy) {}

  /** The run as the policies saw it when one event batch was decided. */
  private record Moment(PolicyRequest.Run run, Instant at) {
    /** Creates the call of a gateway tool. The agent is empty if no agent requested it. */
    Call call(
        String task,
        String agent,
        String tool,
        JsonNode arguments,
        String decision,
        List<String> rules) {
      return new Call(
          run,
          task,
          Optional.of(agent).filter(it -> !it.isEmpty()),
          tool,
          arguments,
          at,
          decision,
          rules,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          CallFacts.UNREAD);
    }
  }

  /** The agent call that requested a tool, and the run as it was just before the request. */
  record Requester(RunState state, TaskExecution agent) {}

  /**
   * Returns the run's calls in order.
   *
   * @param withRequesters whether to keep what the agents had read
   */
  static List<Decisions> of(String run, List<RunEventBatch> batches, boolean withRequesters) {
    PastCallReader reader = new PastCallReader(run);
    for (RunEventBatch batch : batches) {
      RunState before = reader.state;
      reader.state = before.after(batch);
      // The first batch starts the run. Later batches use the usage from before the batch.
      reader.read(batch, before.begun().isPresent() ? before : reader.state);
      if (withRequesters && before.begun().isPresent()) {
        reader.readRequesters(batch, before);
      }
    }
    List<Decisions> found = new ArrayList<>();
    reader.calls.forEach(
        (id, call) -> {
          Call first =
              call.with(reader.state.begun(), reader.facts.getOrDefault(id, CallFacts.UNREAD));
          found.add(
              new Decisions(first, reader.revisions.get(id).stream().map(first::revised).toList()));
        });
    return found;
  }

  private void readRequesters(RunEventBatch batch, RunState start) {
    RunState before = start;
    for (RunEvent event : batch.facts()) {
      RunState after = before.after(event, batch.at());
      Call call = calls.get(before.nextSeq());
      TaskExecution requested = after.live().get(before.nextSeq());
      if (call != null && call.agent().isPresent() && requested != null) {
        calls.put(
            requested.id(),
            call.withRequester(new Requester(before, before.get(requested.parent()))));
      }
      before = after;
    }
  }

  private void read(RunEventBatch batch, RunState known) {
    Optional<RunStartInfo> startInfo = known.begun();
    if (startInfo.isEmpty()) {
      return;
    }
    var start = startInfo.get();
    var runInfo =
        new PolicyRequest.Run(run, start.workflow(), start.starter(), start.labels(), known.usage())
            .below(start.ancestorNamespaces());
    Moment moment = new Moment(runInfo, batch.at());
    for (RunEvent event : batch.facts()) {
      if (readLookup(event) || readLocal(event, runInfo, batch.at())) {
        continue;
      }
      if (event instanceof RunEvent.ToolRequested it) {
        String agent = it.session().agent();
        List<String> rules = List.of(it.rule());
        calls.put(
            it.id(), moment.call(it.task(), agent, it.tool(), it.arguments(), "allow", rules));
      } else if (event instanceof RunEvent.ToolRefused it) {
        String agent = it.session().agent();
        List<String> rules = List.of(it.rule());
        calls.put(it.id(), moment.call(it.task(), agent, it.tool(), it.arguments(), "deny", rules));
      } else if (event instanceof RunEvent.JobAsked it && it.about().has(JobActions.FIELD)) {
        calls.computeIfPresent(it.id(), (_, call) -> call.asAction());
      } else if (event instanceof RunEvent.CallJudged it) {
        readRevision(it);
        readDecision(it, moment, startInfo.get());
      } else if (event instanceof RunEvent.ApprovalDecided it && it.arguments().isPresent()) {
        undecidedEdits.add(it.id());
        revisions.put(it.id(), new Revision(it.arguments(), CallFacts.UNREAD, Optional.empty()));
      } else if (event instanceof RunEvent.ApprovalRequested it && it.tool().isPresent()) {
        readApproval(it, moment);
      } else if (event instanceof RunEvent.CallHeld it && !it.approvalRules().isEmpty()) {
        calls.computeIfPresent(it.id(), (_, call) -> call.withDecision("ask", it.approvalRules()));
      } else if (event instanceof RunEvent.CallDispatched it
          && (it.kind() == CallKind.TOOL || TaskCall.of(it).isPresent())
          && it.attempt() == 1) {
        List<String> rules = Optional.ofNullable(decidingRules.get(it.id())).stream().toList();
        String name = TaskCall.of(it).map(TaskCall::name).orElse(it.target());
        calls.putIfAbsent(
            it.id(), moment.call(it.task(), "", name, it.arguments(), "allow", rules));
      }
    }
  }

  /** Reads a further decision on a call, if it follows an edit or has read the facts again. */
  private void readRevision(RunEvent.CallJudged event) {
    long id = event.id();
    List<Revision> earlier = revisions.get(id);
    Optional<JsonNode> edit = earlier.isEmpty() ? Optional.empty() : earlier.getLast().edit;
    boolean followsEdit = undecidedEdits.remove(id);
    Optional<JsonNode> shown = event.facts().map(it -> shownFacts.put(id, it));
    boolean hasNewFacts =
        shown.isPresent() && (results.containsKey(id) || !shown.equals(event.facts()));
    if (followsEdit) {
      earlier.removeLast();
    }
    if (followsEdit || hasNewFacts) {
      var refusedBy = Optional.of(event.rule()).filter(_ -> event.verdict().equals("refused"));
      var read =
          new CallFacts.Read(facts.containsKey(id) ? results.removeAll(id) : results.get(id));
      revisions.put(id, new Revision(edit, read, refusedBy));
    }
  }

  /** Collects the results for each call, and returns whether the event is about a lookup. */
  private boolean readLookup(RunEvent event) {
    if (event instanceof RunEvent.ToolRequested it
        && PlanningCalls.isPlanning(it.session(), it.tool(), it.callId())) {
      lookups.put(it.id(), it);
    } else if (event instanceof RunEvent.CallHeld it) {
      results.removeAll(it.id());
    }
    Optional<RunEvent.ToolRequested> lookup = CallTimeline.callId(event).map(lookups::get);
    if (lookup.isPresent() && event instanceof RunEvent.CallSettled settled) {
      CallFacts.Result.of(
              new CallFacts.Lookup(lookup.get().tool(), lookup.get().arguments()),
              settled.outcome())
          .ifPresent(it -> results.put(lookup.get().parent(), it));
    }
    return lookup.isPresent();
  }

  /** Reads the first decision on a local call, and returns whether the event is about one. */
  private boolean readLocal(RunEvent event, PolicyRequest.Run runInfo, Instant at) {
    Optional<LocalEvent> found = LocalEvent.of(event);
    if (event instanceof RunEvent.GrantUsed it) {
      grantedRule = Optional.of(it.rule());
    }
    found
        .filter(it -> !it.facts().reviewed() && it.facts().isError().isEmpty())
        .ifPresent(it -> calls.computeIfAbsent(it.id(), _ -> localCall(it, runInfo, at)));
    if (!(event instanceof RunEvent.GrantUsed)) {
      grantedRule = Optional.empty();
    }
    return found.isPresent();
  }

  /** The policies asked about a call that a grant covered, as they do for a gateway tool. */
  private Call localCall(LocalEvent event, PolicyRequest.Run run, Instant at) {
    var modelCall = Optional.ofNullable(state.live().get(event.facts().modelCall()));
    Caller caller = modelCall.flatMap(JobCallCaller::of).orElse(run.startedBy());
    return new Call(
        new PolicyRequest.Run(run.id(), run.workflow(), caller, run.labels(), run.usage()),
        event.task(),
        Optional.empty(),
        event.tool(),
        event.arguments(),
        at,
        grantedRule.isPresent() ? "ask" : event.decision(),
        List.of(grantedRule.orElse(event.rule())),
        Optional.of(event.facts()),
        Optional.empty(),
        Optional.empty(),
        CallFacts.UNREAD);
  }

  private record LocalEvent(
      long id,
      String task,
      String tool,
      JsonNode arguments,
      String decision,
      String rule,
      LocalCallFacts facts) {
    static Optional<LocalEvent> of(RunEvent event) {
      if (event instanceof RunEvent.ToolRequested it) {
        return it.local()
            .map(
                facts ->
                    new LocalEvent(
                        it.id(), it.task(), it.tool(), it.arguments(), "ask", it.rule(), facts));
      }
      if (event instanceof RunEvent.ToolRefused it) {
        return it.local()
            .map(
                facts ->
                    new LocalEvent(
                        it.id(), it.task(), it.tool(), it.arguments(), "deny", it.rule(), facts));
      }
      if (!(event instanceof RunEvent.CallJudged it)) {
        return Optional.empty();
      }
      JsonNode arguments = it.arguments().orElseGet(Json::object);
      return it.local()
          .map(
              facts ->
                  new LocalEvent(
                      it.id(), it.task(), it.tool(), arguments, "allow", it.rule(), facts));
    }
  }

  /**
   * Reads a refused call of a workflow task. Old journals only have the arguments of direct calls.
   */
  private void readDecision(RunEvent.CallJudged it, Moment moment, RunStartInfo startInfo) {
    if (!it.rule().equals(HoldReason.FACTS_RULE)) {
      decidingRules.putIfAbsent(it.id(), it.rule());
    }
    if (it.facts().isPresent() && !facts.containsKey(it.id())) {
      facts.put(it.id(), new CallFacts.Read(results.removeAll(it.id())));
      if (it.verdict().equals("refused")) {
        calls.computeIfPresent(
            it.id(),
            (_, call) ->
                call.decision().equals("allow")
                    ? call.withDecision("deny", List.of(it.rule()))
                    : call);
      }
    }
    boolean direct = startInfo.isBuiltIn("call-tool");
    Optional<JsonNode> arguments =
        it.arguments()
            .or(() -> Optional.of(startInfo.input().path("arguments")).filter(_ -> direct));
    if (it.verdict().equals("refused") && arguments.isPresent()) {
      calls.putIfAbsent(
          it.id(),
          moment.call(it.task(), "", it.tool(), arguments.get(), "deny", List.of(it.rule())));
    }
  }

  /** Only the first approval counts, because later ones follow from its decision. */
  private void readApproval(RunEvent.ApprovalRequested it, Moment moment) {
    List<String> rules = it.terms().map(terms -> terms.rules()).orElseGet(List::of);
    if (it.concernsLocalCall()) {
      calls.computeIfPresent(
          it.id(),
          (_, call) ->
              call.withDecision(
                  "ask", Stream.concat(call.rules().stream(), rules.stream()).distinct().toList()));
      return;
    }
    Call known = calls.get(it.id());
    if (known == null) {
      calls.put(
          it.id(),
          moment.call(
              it.task(), "", it.tool().orElseThrow(), it.arguments().orElseThrow(), "ask", rules));
    } else if (known.decision().equals("allow")) {
      calls.put(it.id(), known.withDecision("ask", rules));
    }
  }
}
