package io.signalbox.bench.simulation;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.action.ActionLedger.Facts;
import io.signalbox.engine.run.action.ActionLineage;
import io.signalbox.engine.run.action.ActionQuery;
import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.engine.run.action.ActionRow.Report;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionCorrection;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.claim.ActionTable;
import io.signalbox.runtime.run.claim.McpRequestRecorder;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Stands in for the table of actions. It has the claimed rows, and applies the real rules to them
 * and to the runs' journals. The rows that the views derive are only listed, because no decision
 * reads them, except those of the calls that forks have sent again.
 */
public final class SimulatedActions implements ActionLog {
  private final SimulatedCluster cluster;
  private final Set<ActionLineage.Version> declared = new LinkedHashSet<>();
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final Map<String, McpRequestQueue> queues = new LinkedHashMap<>();

  /**
   * A row as it is stored.
   *
   * @param seen the number of its run's journal rows that it reflects
   * @param claimedRow the journal row for which it was last claimed, with {@code claimedState}
   */
  private record Entry(ActionRow row, int seen, int claimedRow, Optional<CallState> claimedState) {
    Entry with(ActionRow other, int rows) {
      return new Entry(other, rows, claimedRow, claimedState);
    }
  }

  SimulatedActions(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns an action that puts back the rows as they are now. */
  Runnable backUp() {
    var storedEntries = new LinkedHashMap<>(entries);
    var storedQueues = new LinkedHashMap<>(queues);
    return () -> {
      entries.clear();
      entries.putAll(storedEntries);
      queues.clear();
      queues.putAll(storedQueues);
    };
  }

  /** Returns the ledger for a run's next batch, which has all that the batch can ask for. */
  public ActionLedger ledger(RunId run) {
    catchUp();
    List<ActionRow> rows =
        entries.values().stream()
            .map(it -> it.row().call().run().equals(run.id()) ? resolve(it.row()) : withClaim(it))
            .toList();
    // The details are read from the journals only if the batch asks for them.
    Map<String, Action.Details> details =
        Maps.asMap(
            Sets.filter(entries.keySet(), it -> rowOf(it).progress().state().isPresent()),
            it -> withDetails(run.tenant(), List.of(rowOf(it).toAction())).getFirst());
    return new ActionLedger(
        run.id(), new Facts(Facts.NONE.key(), rows, Map.of(), Set.of(), details, lineage()));
  }

  /** Returns every declaration under which a batch has been decided. */
  private ActionLineage lineage() {
    cluster
        .rules()
        .tools()
        .values()
        .forEach(it -> ActionLineage.Version.of(it, false).ifPresent(declared::add));
    return new ActionLineage(List.copyOf(declared));
  }

  private ActionRow rowOf(String id) {
    return resolve(Objects.requireNonNull(entries.get(id)).row());
  }

  /** Returns whether a claim has no journal row. */
  boolean hasUnwrittenClaim() {
    catchUp();
    return entries.values().stream().anyMatch(it -> it.claimedRow() > it.seen());
  }

  /** A claim whose row is not written yet counts until it expires. */
  private ActionRow withClaim(Entry entry) {
    ActionRow row = resolve(entry.row());
    ActionRow.Progress it = row.progress();
    boolean isInFlight =
        entry.claimedRow() > entry.seen()
            && it.at().plus(ActionTable.CLAIM_LIFETIME).isAfter(cluster.queue.instant());
    var claimed =
        new ActionRow.Progress(entry.claimedState(), it.at(), it.cleared(), it.abandoned());
    return isInFlight ? new ActionRow(row.call(), claimed, row.delivery()) : row;
  }

  /** Stores the claims of the batch that is to become this journal row. */
  public void claim(ActionLedger ledger, int journalRow) {
    for (ActionRow offered : ledger.offers()) {
      boolean hasGone = offered.delivery().report() == ActionRow.Report.UNREPORTED;
      change(
          offered.call().id(),
          it ->
              it.with(it.receipt().withOffer(offered.delivery().receipt().offer()))
                  .with(
                      hasGone && it.report() == ActionRow.Report.PENDING
                          ? ActionRow.Report.UNREPORTED
                          : it.report()));
    }
    for (ActionRow claimed : ledger.claims()) {
      ActionRow.Call call = claimed.call();
      ActionRow.Progress next = claimed.progress();
      ActionRow old =
          Optional.ofNullable(entries.get(call.id()))
              .map(Entry::row)
              .orElseGet(
                  () ->
                      new ActionRow(
                          call,
                          ActionRow.requested(call, next.at()).progress(),
                          claimed.delivery()));
      boolean renews = call.content().arguments().isEmpty();
      var content =
          call.content().withArguments((renews ? old.call() : call).content().arguments());
      var progress =
          new ActionRow.Progress(
              old.progress().state(),
              next.cleared() || !renews ? next.at() : old.progress().at(),
              next.cleared() || (renews && old.progress().cleared()),
              old.progress().abandoned());
      var stored =
          new ActionRow.Call(
              call.run(),
              call.number(),
              call.tool(),
              call.agent(),
              call.owner(),
              call.request(),
              call.conversation(),
              call.delegates(),
              content);
      entries.put(
          call.id(),
          new Entry(
              new ActionRow(stored, progress, old.delivery()),
              journalRow - 1,
              journalRow,
              next.state()));
    }
  }

  /** Returns a run's actions, including those that it has sent without a claim. */
  List<Action> ofRun(SimulatedRun run) {
    Map<Long, ActionRow> rows = new LinkedHashMap<>();
    String id = run.id.id();
    current()
        .filter(it -> it.call().run().equals(id))
        .forEach(it -> rows.put(it.call().number(), it));
    Map<Long, ActionRow> derived = new LinkedHashMap<>();
    for (RunEventBatch batch : run.batches()) {
      for (RunEvent event : batch.facts()) {
        if (event instanceof RunEvent.CallDispatched it
            && batch.copiedFrom().isEmpty()
            && it.attempt() == 1
            && !rows.containsKey(it.id())) {
          Owner owner = run.state().startInfo().owner();
          derived.putIfAbsent(
              it.id(), ActionRow.unclaimed(id, owner, it, Optional.empty(), batch.at()));
        }
      }
      derived.replaceAll((_, it) -> it.after(batch.facts(), batch.at()));
    }
    rows.putAll(derived);
    return rows.values().stream()
        .filter(it -> it.progress().state().isPresent())
        .map(ActionRow::toAction)
        .toList();
  }

  /** Stores what a written batch has told its callers. */
  public void markTold(ActionLedger ledger) {
    ledger
        .told()
        .forEach(
            told ->
                change(
                    told.call().id(), it -> it.report() == Report.REPORTED ? it : told.delivery()));
  }

  private void change(String id, UnaryOperator<ActionRow.Delivery> change) {
    entries.computeIfPresent(
        id, (_, it) -> it.with(it.row().with(change.apply(it.row().delivery())), it.seen()));
  }

  private List<RunEventBatch> journal(String run) {
    return cluster.run(run).batches();
  }

  private RunStatus status(String run) {
    var rows = cluster.run(run).rows();
    return rows.isEmpty() ? RunStatus.RUNNING : rows.getLast().batch().status();
  }

  /** Adds the rows of the calls that a fork has sent under the keys of its source. */
  private void addInherited(SimulatedRun fork) {
    String run = fork.id.id();
    List<RunEventBatch> batches = fork.batches();
    for (int row = 0; row < batches.size(); row++) {
      RunEventBatch batch = batches.get(row);
      for (RunEvent event : batch.facts()) {
        if (event instanceof RunEvent.CallDispatched it
            && batch.copiedFrom().isEmpty()
            && !ActionRow.runOf(it.key()).equals(run)) {
          var content =
              Optional.ofNullable(entries.get(it.key()))
                  .map(source -> source.row().call().content())
                  .or(() -> Optional.of(ActionRow.Content.NONE));
          ActionRow sent =
              ActionRow.unclaimed(run, fork.state().startInfo().owner(), it, content, batch.at());
          entries.putIfAbsent(sent.call().id(), new Entry(sent, row, 0, Optional.empty()));
        }
      }
    }
  }

  private void catchUp() {
    cluster.runs().stream()
        .filter(it -> it.state().startInfo().forkedFrom().isPresent())
        .forEach(this::addInherited);
    entries.replaceAll(
        (_, entry) -> {
          var rows = cluster.run(entry.row().call().run()).rows();
          ActionRow row = entry.row();
          for (var next : rows.subList(entry.seen(), rows.size())) {
            row = row.after(next.batch().facts(), next.batch().at());
          }
          return entry.with(row, rows.size());
        });
  }

  private Stream<ActionRow> current() {
    catchUp();
    return entries.values().stream()
        .map(Entry::row)
        .filter(it -> it.progress().state().isPresent() && !it.isRequest())
        .map(this::resolve);
  }

  private ActionRow resolve(ActionRow row) {
    return row.resolve(status(row.call().run()), status(row.requester()));
  }

  @Override
  public List<Action> ofConversation(String tenant, ActionScope conversation, int limit) {
    List<Action> all =
        current()
            .filter(it -> it.call().conversation().equals(Optional.of(conversation)))
            .map(ActionRow::toAction)
            .toList();
    return all.subList(Math.max(0, all.size() - limit), all.size());
  }

  @Override
  public List<Action.Details> withDetails(String tenant, List<Action> actions) {
    return actions.stream()
        .flatMap(
            it -> {
              var timeline = new CallTimeline();
              journal(it.run()).forEach(timeline::add);
              return timeline.find(it.call()).stream()
                  .map(call -> ActionTable.details(it, call, false));
            })
        .toList();
  }

  @Override
  public void markMentioned(String tenant, Collection<String> ids, String turn, Mention mention) {
    ids.forEach(id -> change(id, _ -> ActionRow.Delivery.of(mention, turn)));
  }

  @Override
  public void markUnreported(RunId job, long call) {
    change(
        job.id() + "-" + call,
        _ -> new ActionRow.Delivery(Report.UNREPORTED, Optional.empty(), false));
  }

  @Override
  public McpRequestLog mcpRequests() {
    return new McpRequestRecorder(new RequestRows(), cluster.queue);
  }

  /** Stands in for the statements that read and write the rows of MCP requests. */
  private final class RequestRows implements McpRequestRecorder.Rows {
    @Override
    public String digest(String key) {
      return key;
    }

    @Override
    public Optional<ActionRow> findOrClaim(
        String tenant,
        ActionQuery.Owed query,
        Function<List<ActionRow>, Optional<ActionRow>> choose,
        Optional<ActionRow> claim) {
      Optional<ActionRow> chosen = choose.apply(stored().toList());
      claim.filter(_ -> chosen.isEmpty()).ifPresent(this::store);
      return chosen;
    }

    @Override
    public void change(RunId request, UnaryOperator<List<ActionRow>> change) {
      List<String> told =
          stored()
              .filter(
                  row ->
                      row.delivery()
                          .receipt()
                          .offer()
                          .filter(it -> it.run().equals(request.id()))
                          .isPresent())
              .map(it -> it.call().request())
              .toList();
      List<ActionRow> before =
          stored()
              .filter(
                  it ->
                      it.call().request().equals(request.id())
                          || told.contains(it.call().request()))
              .toList();
      List<ActionRow> after = change.apply(before);
      before.stream().filter(ActionRow::isRequest).forEach(it -> entries.remove(it.call().id()));
      after.forEach(this::store);
    }

    @Override
    public List<ActionRow> findSince(String tenant, ActionRow.Call call, Instant since) {
      catchUp();
      return stored()
          .filter(
              it ->
                  it.call().conversation().equals(call.conversation())
                      && it.call().tool().equals(call.tool()))
          .filter(it -> it.call().run().equals(call.run()) || !it.progress().at().isBefore(since))
          .toList()
          .reversed();
    }

    @Override
    public List<ActionRow> findDifferentSince(String tenant, ActionRow earlier) {
      return current()
          .filter(it -> it.call().tool().equals(earlier.call().tool()))
          .filter(it -> !it.progress().at().isBefore(earlier.progress().at()))
          .toList();
    }

    @Override
    public McpRequestQueue changeQueue(
        String tenant, String digest, UnaryOperator<McpRequestQueue> change) {
      McpRequestQueue next =
          change.apply(queues.getOrDefault(digest, new McpRequestQueue(List.of())));
      queues.put(digest, next);
      return next;
    }

    @Override
    public void changeQueueOf(RunId request, UnaryOperator<McpRequestQueue> change) {
      queues.replaceAll((_, it) -> it.indexOf(request.id()) < 0 ? it : change.apply(it));
    }

    private Stream<ActionRow> stored() {
      return entries.values().stream()
          .map(Entry::row)
          .filter(it -> it.call().conversation().isPresent());
    }

    private void store(ActionRow row) {
      entries.merge(
          row.call().id(),
          new Entry(row, 0, 0, Optional.empty()),
          (old, _) -> old.with(row, old.seen()));
    }
  }

  @Override
  public Page list(
      String tenant, Visibility visibility, Filter filter, int limit, Optional<String> cursor) {
    throw new UnsupportedOperationException("Views are not simulated.");
  }

  @Override
  public List<Action> findRelated(String tenant, String id, Visibility visibility, int limit) {
    throw new UnsupportedOperationException("Views are not simulated.");
  }

  @Override
  public List<Action> findRejected(String tenant, String id, int limit) {
    throw new UnsupportedOperationException("Views are not simulated.");
  }

  @Override
  public Optional<Action> find(String tenant, String id) {
    return current().filter(it -> it.call().id().equals(id)).map(ActionRow::toAction).findFirst();
  }

  @Override
  public List<Action> findUnknown(RunId run) {
    throw new UnsupportedOperationException("Views are not simulated.");
  }

  @Override
  public Action correct(String tenant, Action seen, ActionCorrection correction, AuditNote entry) {
    catchUp();
    entries.computeIfPresent(
        seen.id(), (_, it) -> it.with(it.row().corrected(correction).orElseThrow(), it.seen()));
    return rowOf(seen.id()).toAction();
  }
}
