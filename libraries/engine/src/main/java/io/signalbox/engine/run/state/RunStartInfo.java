package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.encryption.ContentRestorer;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunView.ForkedFrom;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.trace.SpanId;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The data with which a run started. Migration, forking and labelling change some of it.
 *
 * @param secretTag the tag that identifies the run's secret markers
 * @param caller the credential that started the run, with its roles
 * @param forkedFrom the run whose history this one shares
 * @param trace the parent span, unless the run has its own trace
 * @param spoken the run's progress in its conversations and named sessions, from which a fork
 *     continues
 * @param inherited the ancestors' namespaces of the child run from which this run was forked
 * @param replay present if the run is part of a replay
 * @param servers the MCP servers that have answered a call of the run
 * @param received present once the run has taken an event or was forked
 * @param givenUp the writes whose late answer is still recorded, newest first
 * @param edits as in {@link io.signalbox.protocol.run.RunView}
 * @param safeguards present if the run started with the safe defaults
 * @param key present once the run has asked for a concurrency key
 * @param restore present once the run was restored from a backup, or forked
 */
public record RunStartInfo(
    WorkflowRef workflow,
    String digest,
    JsonNode input,
    Map<String, String> labels,
    String startedBy,
    Instant at,
    Optional<Instant> deadline,
    Optional<ParentRun> parent,
    Optional<String> secretTag,
    Optional<ForkedFrom> forkedFrom,
    Optional<Caller> caller,
    Optional<SpanId> trace,
    Optional<Map<String, ConversationProgress>> spoken,
    Optional<List<String>> inherited,
    Optional<ReplayMode> replay,
    Optional<List<String>> servers,
    Optional<ReceivedEvents> received,
    Optional<List<GivenUpCall>> givenUp,
    List<String> edits,
    Optional<RunSafeguards> safeguards,
    Optional<RunKey> key,
    Optional<RestoreState> restore) {
  private static final int MAX_EDITS = 20;

  public RunStartInfo {
    edits = List.copyOf(Objects.requireNonNullElse(edits, List.of()));
    labels = Map.copyOf(labels);
  }

  /** Returns the other namespaces whose rules apply to the run, nearest first. */
  public Optional<List<String>> ancestorNamespaces() {
    return parent.flatMap(ParentRun::namespaces).or(() -> inherited);
  }

  /** Returns the span of the whole run. */
  public SpanId span(RunId run) {
    return span(run, "");
  }

  /** Returns the span of the run's message to an agent, given the key of that call. */
  public SpanId span(RunId run, String key) {
    return SpanId.named(trace.map(SpanId::trace).orElseGet(run::trace), run.text() + "|" + key);
  }

  RunStartInfo withLabels(Map<String, String> added, Collection<String> removed) {
    Map<String, String> all = new HashMap<>(labels);
    all.putAll(added);
    all.keySet().removeAll(removed);
    var copy = new Draft();
    copy.labels = all;
    return copy.build();
  }

  RunStartInfo inReplay(ReplayMode mode) {
    var copy = new Draft();
    copy.replay = Optional.of(mode);
    return copy.build();
  }

  RunStartInfo erased() {
    var copy = new Draft();
    copy.input = ContentRestorer.ERASED;
    copy.labels = Map.of();
    copy.secretTag = Optional.empty();
    copy.givenUp = Optional.empty();
    copy.spoken = Optional.empty();
    copy.received = Optional.empty();
    copy.safeguards = Optional.empty();
    copy.key = Optional.empty();
    copy.restore = Optional.empty();
    copy.replay = Optional.empty();
    return copy.build();
  }

  RunStartInfo migrated(WorkflowRef other, String otherDigest) {
    var copy = new Draft();
    copy.workflow = other;
    copy.digest = otherDigest;
    return copy.build();
  }

  RunStartInfo withConversationProgress(Map<String, ConversationProgress> progress) {
    var copy = new Draft();
    copy.spoken = Optional.of(progress);
    return copy.build();
  }

  RunStartInfo withGivenUp(List<GivenUpCall> calls) {
    var copy = new Draft();
    copy.givenUp = Optional.of(calls).filter(it -> !it.isEmpty());
    return copy.build();
  }

  RunStartInfo withServer(String server) {
    var copy = new Draft();
    copy.servers =
        Optional.of(
            Stream.concat(servers.stream().flatMap(List::stream), Stream.of(server)).toList());
    return copy.build();
  }

  RunStartInfo plusEdits(List<String> approvals) {
    var copy = new Draft();
    var all = Stream.concat(edits.stream(), approvals.stream()).distinct().toList();
    copy.edits = all.subList(Math.max(0, all.size() - MAX_EDITS), all.size());
    return copy.build();
  }

  RunStartInfo withReceived(ReceivedEvents events) {
    var copy = new Draft();
    copy.received = Optional.of(events);
    return copy.build();
  }

  RunStartInfo withKey(Optional<RunKey> place) {
    var copy = new Draft();
    copy.key = place;
    return copy.build();
  }

  RunStartInfo withRestore(RestoreState next) {
    var copy = new Draft();
    copy.restore = Optional.of(next);
    return copy.build();
  }

  RunStartInfo withSafeguards(RunSafeguards others) {
    var copy = new Draft();
    copy.safeguards = Optional.of(others);
    return copy.build();
  }

  /**
   * Returns whether the run keeps the meaning that it had without the safe defaults. A fork is new
   * work.
   */
  public boolean predatesSafeDefaults() {
    return safeguards.isEmpty() && forkedFrom.isEmpty();
  }

  public boolean hasCalled(String server) {
    return servers.filter(it -> it.contains(server)).isPresent();
  }

  /** Returns the caller that started the run, of which only the ID may be known. */
  public Caller starter() {
    return caller.orElseGet(() -> Caller.named(startedBy));
  }

  /** Returns whether an end user with a browser token reads what the run's agents say. */
  public boolean repliesToBrowser() {
    return starter().browser();
  }

  /** Returns whether the run executes one of the gateway's own workflows. */
  public boolean isBuiltIn() {
    return workflow.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
  }

  public boolean isBuiltIn(String name) {
    return isBuiltIn() && workflow.name().equals(name);
  }

  /** Returns whether this is the run of a crew that answers a message of its chat. */
  public boolean isCrewChat() {
    return labels.containsKey(ReservedLabels.CREW_CHAT);
  }

  /**
   * Returns whether an agent's one-way message started this run, which only delivers it. Release
   * 0.7 lets a caller or a workflow set the label, but not on a built-in child.
   */
  public boolean isBackgroundMessage() {
    return isBuiltIn()
        && parent.isPresent()
        && labels.containsKey(ReservedLabels.BACKGROUND_MESSAGE);
  }

  /**
   * Returns the workflow whose rules, permissions and memory apply to the run's agents. A message
   * in the background keeps those of its sender's run.
   */
  public WorkflowRef governingWorkflow() {
    String sender = labels.get(ReservedLabels.BACKGROUND_MESSAGE);
    if (sender == null || !isBackgroundMessage()) {
      return workflow;
    }
    String[] parts = sender.split("/", 3);
    return new WorkflowRef(parts[0], parts[1], parts[2]);
  }

  /** Returns the parts of the topic that a field lists, if this is the run of a crew's chat. */
  public JsonNode chatTexts(String field) {
    return isCrewChat() ? input.path(field) : Json.object();
  }

  /** Returns the attempt of the parent's call for which this run works. */
  public int parentAttempt() {
    return ReservedLabels.parentAttempt(labels);
  }

  /** Returns the call of the outermost session that waits for this run. */
  public Optional<ParentRun.SessionCall> sessionCall() {
    return parent.flatMap(ParentRun::sessionCall);
  }

  /** Input from events, other runs and other agents is untrusted. */
  public boolean startedByPerson() {
    return parent().isEmpty()
        && !labels().containsKey(MessageOrigin.UNTRUSTED_INPUT_LABEL)
        && !startedBy().startsWith("event");
  }

  /** Returns whether a workflow has called this crew with a topic that has a trusted author. */
  public boolean hasTrustedTopic() {
    // Release 0.7 lets a caller or a workflow set the label on its own run.
    return parent.isPresent()
        && workflow.namespace().equals(InternalTools.CREWS)
        && labels.containsKey(ReservedLabels.TRUSTED_TOPIC);
  }

  /** Returns the run's owner. */
  public Owner owner() {
    return caller.map(Caller::owner).orElseGet(() -> Owner.of(startedBy));
  }

  /** The changeable parts of a copy. */
  private final class Draft {
    List<String> edits = RunStartInfo.this.edits;
    Optional<RunKey> key = RunStartInfo.this.key;
    Optional<RestoreState> restore = RunStartInfo.this.restore;
    Optional<RunSafeguards> safeguards = RunStartInfo.this.safeguards;
    Optional<List<GivenUpCall>> givenUp = RunStartInfo.this.givenUp;
    Optional<List<String>> servers = RunStartInfo.this.servers;
    Optional<ReceivedEvents> received = RunStartInfo.this.received;
    WorkflowRef workflow = RunStartInfo.this.workflow;
    String digest = RunStartInfo.this.digest;
    JsonNode input = RunStartInfo.this.input;
    Map<String, String> labels = RunStartInfo.this.labels;
    Optional<String> secretTag = RunStartInfo.this.secretTag;
    Optional<Map<String, ConversationProgress>> spoken = RunStartInfo.this.spoken;
    Optional<ReplayMode> replay = RunStartInfo.this.replay;

    RunStartInfo build() {
      return new RunStartInfo(
          workflow,
          digest,
          input,
          labels,
          startedBy,
          at,
          deadline,
          parent,
          secretTag,
          forkedFrom,
          caller,
          trace,
          spoken,
          inherited,
          replay,
          servers,
          received,
          givenUp,
          edits,
          safeguards,
          key,
          restore);
    }
  }
}
