package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.view.AffectedRun;
import io.signalbox.protocol.view.ApprovalInbox;
import io.signalbox.protocol.view.RunSubject;
import io.signalbox.protocol.view.Views;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A stand-in for the views, which answers with fixed rows and the histories of the fake runs. */
record FakeViews(FakeBackendState world) implements Views {
  @Override
  public Views withPolicy(ClientPolicy policy) {
    return this;
  }

  @Override
  public CompletionStage<Page<RunRow>> listRuns(
      RunFilter filter, List<String> namespaces, ListRequest request) {
    return completedStage(
        page(
            List.of(
                new RunRow(
                    "r1",
                    "acme",
                    "hello",
                    "1.0.0",
                    filter.status().orElse("running"),
                    Map.of(),
                    FakeBackendState.T,
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    Owner.ADMINISTRATORS,
                    RunSubject.of("acme", "hello", Optional.empty()))),
            Optional.of("c2")));
  }

  @Override
  public CompletionStage<Page<ApprovalView>> listApprovals(
      Principal by,
      Optional<String> status,
      Optional<String> run,
      int limit,
      Optional<String> cursor) {
    return completedStage(page(List.of(), Optional.empty()));
  }

  @Override
  public CompletionStage<ApprovalInbox> listInbox(
      Principal by, Instant now, ApprovalInbox.Query query) {
    return completedStage(new ApprovalInbox(page(List.of(), query.page().cursor())));
  }

  @Override
  public CompletionStage<Optional<Instant>> findKeyRevocation(RunId run, String requester) {
    return completedStage(Optional.empty());
  }

  @Override
  public CompletionStage<Optional<ApprovalView>> findApproval(String tenant, String id) {
    return completedStage(Optional.empty());
  }

  @Override
  public CompletionStage<Summary> summarize(Principal by, Instant now) {
    return completedStage(
        new Summary(
            2,
            Map.of("running", Map.of("acme", 3L, "shop", 4L)),
            List.of(new Spent("ada", new Usage(1, 20, 30, 1_250_000))),
            List.of(new ModelSpent("openai/m", new Usage(2, 40, 30, 1_500_000)))));
  }

  @Override
  public CompletionStage<Events> history(RunId run, long after, int limit) {
    List<HistoryEvent> all = world.histories.getOrDefault(run, List.of());
    List<HistoryEvent> wanted = all.stream().filter(it -> it.seq() > after).limit(limit).toList();
    boolean ended =
        wanted.size() < limit
            && !all.isEmpty()
            && all.getLast().type().equals("workflow.completed");
    return completedStage(new Events(wanted, wanted.size() >= limit, ended));
  }

  @Override
  public CompletionStage<Optional<String>> findUnknownWrite(RunId run) {
    return completedStage(Optional.empty());
  }

  @Override
  public CompletionStage<JsonNode> trace(RunId run) {
    return completedStage(Json.object().put("name", "run"));
  }

  @Override
  public CompletionStage<Changed> listChanges(Principal by, Optional<String> after) {
    return completedStage(
        new Changed(
            after.equals(Optional.of("1-1"))
                ? List.of(
                    new Change("run", "r1", "faulted", Optional.of("acme")),
                    new Change("agent", "ada", "idle", Optional.empty()))
                : List.of(),
            "1-2"));
  }

  @Override
  public CompletionStage<Page<ScheduleRow>> listSchedules(
      String tenant, Optional<List<String>> workflows, int limit, Optional<String> cursor) {
    return completedStage(
        page(
            List.of(
                new ScheduleRow(
                    new WorkflowRef("acme", "hello", "1.0.0"),
                    "cron",
                    "0 0 * * *",
                    Optional.of(FakeBackendState.T),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty())),
            cursor));
  }

  @Override
  public CompletionStage<Map<WorkflowRef, List<ScheduledRun>>> listScheduledRuns(
      String tenant, Visibility visibility, List<WorkflowRef> schedules) {
    return completedStage(Map.of());
  }

  @Override
  public CompletionStage<Sessions> listSessions(
      SessionFilter filter, int limit, Optional<String> cursor) {
    return completedStage(new Sessions(List.of(), Optional.empty()));
  }

  @Override
  public CompletionStage<List<Search>> listSearches(Principal by) {
    return completedStage(List.of());
  }

  @Override
  public CompletionStage<?> saveSearch(Principal by, Search search) {
    return completedStage(search);
  }

  @Override
  public CompletionStage<?> deleteSearch(Principal by, String id) {
    return completedStage(id);
  }

  @Override
  public CompletionStage<List<Owner>> findBlobOwners(String tenant, String digest) {
    return completedStage(List.of());
  }

  @Override
  public CompletionStage<Namespaces> findNamespaces(String tenant, List<String> runs) {
    return completedStage(new Namespaces(Map.of(), Map.of()));
  }

  @Override
  public CompletionStage<Page<AffectedRun>> listAffectedRuns(
      String tenant, boolean includeClosed, long before, int limit) {
    return completedStage(page(List.of(), Optional.empty()));
  }

  @Override
  public CompletionStage<Integer> dismissAffectedRuns(
      String tenant, boolean all, List<String> runs) {
    return completedStage(0);
  }

  @Override
  public CompletionStage<Optional<String>> takeReadyTask(
      String tenant, String scope, List<String> entryPoints) {
    return completedStage(Optional.empty());
  }

  @Override
  public CompletionStage<Backlog> backlog() {
    return completedStage(new Backlog(0, 0, Duration.ZERO, 0, 0));
  }

  private static <T> Page<T> page(List<T> items, Optional<String> next) {
    return new Page<>(items, next, List.of());
  }
}
