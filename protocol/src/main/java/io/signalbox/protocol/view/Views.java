package io.signalbox.protocol.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * The queries of the node's views. Views are derived from the journal and lag slightly behind it.
 * No method blocks. A query is refused as too busy if its tenant has too many queries waiting, or
 * if the database is unavailable.
 */
public interface Views {
  /** Returns the same views for a client with this timeout and form of refusals. */
  Views withPolicy(ClientPolicy policy);

  /** Lists the runs that match the filter, newest first. */
  default CompletionStage<Page<RunRow>> listRuns(
      RunFilter filter, int limit, Optional<String> cursor) {
    return listRuns(filter, List.of("*"), ListRequest.of(limit, cursor));
  }

  /**
   * Lists and counts the runs that match the filter, by {@code startedAt}, {@code duration} or
   * {@code costMicros}.
   *
   * @param namespaces the patterns of the only namespaces to list
   */
  CompletionStage<Page<RunRow>> listRuns(
      RunFilter filter, List<String> namespaces, ListRequest page);

  /**
   * Lists the approvals of the runs that a principal may read and those that ask it, newest first.
   */
  CompletionStage<Page<ApprovalView>> listApprovals(
      Principal by,
      Optional<String> status,
      Optional<String> run,
      int limit,
      Optional<String> cursor);

  /** Lists the approvals that a principal can decide now, or those on which it has voted. */
  CompletionStage<ApprovalInbox> listInbox(Principal by, Instant now, ApprovalInbox.Query query);

  /** Returns when a key was last revoked that the requester had at the start of the run. */
  CompletionStage<Optional<Instant>> findKeyRevocation(RunId run, String requester);

  /** Finds an open or closed approval. */
  CompletionStage<Optional<ApprovalView>> findApproval(String tenant, String id);

  /**
   * Returns the run of the task that has been ready for the longest time. For a few seconds, no
   * other caller gets that run.
   */
  CompletionStage<Optional<String>> takeReadyTask(
      String tenant, String scope, List<String> entryPoints);

  /** Returns a principal's overview. */
  CompletionStage<Summary> summarize(Principal by, Instant now);

  /** Reads a run's events with numbers above {@code after}, directly from its journal. */
  CompletionStage<Events> history(RunId run, long after, int limit);

  /** Returns a task of the run or of its unfinished children whose write a retry could repeat. */
  CompletionStage<Optional<String>> findUnknownWrite(RunId run);

  /** Returns the root of the run's span tree, in the API's format. */
  CompletionStage<JsonNode> trace(RunId run);

  /**
   * Lists the changes since a position in the change stream, or only returns the current position.
   */
  CompletionStage<Changed> listChanges(Principal by, Optional<String> after);

  /**
   * Lists scheduled workflows, most recently deployed first.
   *
   * @param workflows the only workflows to list, as {@code NAMESPACE/NAME}
   */
  CompletionStage<Page<ScheduleRow>> listSchedules(
      String tenant, Optional<List<String>> workflows, int limit, Optional<String> cursor);

  /** Returns the latest runs of each schedule that the caller may list, newest first. */
  CompletionStage<Map<WorkflowRef, List<ScheduledRun>>> listScheduledRuns(
      String tenant, Visibility visibility, List<WorkflowRef> schedules);

  /** Lists an agent's sessions, most recently active first. */
  CompletionStage<Sessions> listSessions(SessionFilter filter, int limit, Optional<String> cursor);

  /** Lists a principal's saved searches, ordered by title. */
  CompletionStage<List<Search>> listSearches(Principal by);

  /** Saves a search, replacing the one with the same id. */
  CompletionStage<?> saveSearch(Principal by, Search search);

  /** Deletes a saved search if it exists. */
  CompletionStage<?> deleteSearch(Principal by, String id);

  /** Finds the owners of the runs and sessions that hold a large value. */
  CompletionStage<List<Owner>> findBlobOwners(String tenant, String digest);

  /** Finds the workflow and the owner of each run. Unknown runs are omitted. */
  CompletionStage<Namespaces> findNamespaces(String tenant, List<String> runs);

  /**
   * Lists the runs that lost rows in a database failover, newest first.
   *
   * @param before the cursor of the page
   */
  CompletionStage<Page<AffectedRun>> listAffectedRuns(
      String tenant, boolean includeClosed, long before, int limit);

  /**
   * Closes the entries of all or the given affected runs that cannot be resumed or cancelled, and
   * returns their number.
   */
  CompletionStage<Integer> dismissAffectedRuns(String tenant, boolean all, List<String> runs);

  /** Returns the lag of the views, for the readiness check. It never waits for other queries. */
  CompletionStage<Backlog> backlog();

  /**
   * The conditions that a listed run meets. The {@code label} has the form {@code key=value}, and
   * {@code waitingFor} is a kind of wait.
   *
   * @param trials whether the runs of evaluations and model comparisons are included
   */
  record RunFilter(
      String tenant,
      Visibility visibility,
      Optional<String> status,
      Optional<String> namespace,
      Optional<String> workflow,
      Optional<String> label,
      Optional<String> text,
      Optional<Instant> from,
      Optional<Instant> to,
      Optional<String> waitingFor,
      boolean hidden,
      boolean trials,
      Optional<String> problem) {
    /** Selects every run that has the label, even a hidden one. */
    public static RunFilter labelled(String tenant, Visibility visibility, String label) {
      Optional<String> any = Optional.empty();
      Optional<Instant> anyTime = Optional.empty();
      var labelled = Optional.of(label);
      return new RunFilter(
          tenant, visibility, any, any, any, labelled, any, anyTime, anyTime, any, true, true, any);
    }
  }

  /**
   * The conditions that a listed session meets.
   *
   * @param owner the one owner whose sessions are listed, if the request names one
   */
  record SessionFilter(
      String tenant,
      Visibility visibility,
      String agent,
      Optional<Owner> owner,
      boolean withReplays) {}

  /** A page of a list, and the ids of the items that could not be read. */
  record Page<T>(
      List<T> items,
      Optional<String> nextCursor,
      List<String> unreadable,
      Optional<ListTotal> total) {
    public Page(List<T> items, Optional<String> nextCursor, List<String> unreadable) {
      this(items, nextCursor, unreadable, Optional.empty());
    }

    public Page {
      items = List.copyOf(items);
      unreadable = List.copyOf(unreadable);
    }
  }

  /**
   * Counts of the work that is in progress or needs attention.
   *
   * @param approvals the number that the caller can decide, up to one page
   * @param runs counts by status and namespace; {@code faulted} covers the last day, and {@code
   *     unknownOutcomes} counts runs that wait for a person to resolve an outcome
   * @param spent today's usage by agent
   * @param models today's usage by model, of all calls whose usage the caller may read
   */
  record Summary(
      int approvals,
      Map<String, Map<String, Long>> runs,
      List<Spent> spent,
      List<ModelSpent> models) {
    public Summary {
      models = List.copyOf(models);
      runs = Map.copyOf(runs);
      spent = List.copyOf(spent);
    }
  }

  /** A page of sessions. */
  record Sessions(List<SessionRow> items, Optional<String> nextCursor) {
    public Sessions {
      items = List.copyOf(items);
    }
  }

  /**
   * The current state of each changed item, listed once.
   *
   * @param position the position from which to continue
   */
  record Changed(List<Change> items, String position) {
    public Changed {
      items = List.copyOf(items);
    }
  }

  /** Maps run ids to their workflows and owners. */
  record Namespaces(Map<String, WorkflowRef> workflows, Map<String, Owner> owners) {
    public Namespaces {
      workflows = Map.copyOf(workflows);
      owners = Map.copyOf(owners);
    }
  }

  /**
   * A page of a run's history.
   *
   * @param more whether further events already exist; a page is also limited in bytes
   * @param ended whether the run has ended and these are its last events
   */
  record Events(List<HistoryEvent> items, boolean more, boolean ended) {
    public Events {
      items = List.copyOf(items);
    }
  }

  /**
   * The backlog across all tenants.
   *
   * @param rows the journal rows that the views have not processed
   * @param unsettled the runs that wait for a person to resolve an unknown outcome
   * @param age the age of the first of those rows, or zero
   * @param read the transaction of the last row that the views have processed
   * @param written the transaction of the newest row; both are 0 if an older node has reported
   */
  record Backlog(long rows, long unsettled, Duration age, long read, long written) {}

  /**
   * A changed item.
   *
   * @param kind {@code run}, {@code approval} or {@code agent}
   * @param namespace its namespace, if it has one
   */
  record Change(String kind, String id, String status, Optional<String> namespace) {}

  /** The model usage of an agent. */
  record Spent(String agent, Usage usage) {}

  /** The usage of a model. */
  record ModelSpent(String model, Usage usage) {}

  /** A session and the time of its last activity. */
  record SessionRow(String session, Instant lastAt, Optional<String> replay, Owner owner) {}

  /** A saved search for runs. The {@code query} holds the parameters of the run list. */
  record Search(String id, String title, Map<String, String> query) {
    public Search {
      query = Map.copyOf(query);
    }

    /** Returns the entity tag of this version. */
    public String etag() {
      return Precondition.tagOf(title, new TreeMap<>(query));
    }
  }

  /**
   * A row in the list of runs.
   *
   * @param startedBy absent if a node of an earlier version answered
   * @param costMicros the cost of the run's own entries in the call log, if any of them has a price
   */
  record RunRow(
      String id,
      String namespace,
      String workflow,
      String version,
      String status,
      Map<String, String> labels,
      Instant startedAt,
      Optional<Instant> endedAt,
      List<String> waitingFor,
      Optional<String> startedBy,
      Optional<Long> costMicros,
      Owner owner,
      RunSubject subject) {
    public RunRow {
      labels = Map.copyOf(labels);
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * A scheduled workflow.
   *
   * @param kind {@code cron}, {@code every} or {@code after}
   * @param expression the cron expression or ISO 8601 duration
   * @param nextAt absent for {@code after} while the previous run is active
   * @param lastAt the scheduled time of the last start, whose run is {@code lastRun}
   * @param runsFor the person who deployed it, or the principal that has adopted it
   * @param pausedAt the time at which an offboarding paused it
   * @param pause present while a user has paused it
   */
  record ScheduleRow(
      WorkflowRef workflow,
      String kind,
      String expression,
      Optional<Instant> nextAt,
      Optional<Instant> lastAt,
      Optional<String> lastRun,
      Optional<String> runsFor,
      Optional<Instant> pausedAt,
      Optional<SchedulePause> pause) {}

  /** The time at which a principal paused a schedule. */
  record SchedulePause(Instant at, String by) {}

  /** A run that a schedule has started. */
  record ScheduledRun(String id, String status, Instant startedAt, List<String> waitingFor) {
    public ScheduledRun {
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * One event of a run's history.
   *
   * @param callState the state of the event's call after it
   */
  record HistoryEvent(
      long seq, Instant time, String type, String task, JsonNode data, Optional<String> callState) {
    /** The field with which the outcome of a fact's lookup names its tool. */
    public static final String FACT_TOOL_FIELD = "factTool";

    /**
     * Returns this event of a fact's lookup for a reader who may not call its tool. A lookup has
     * the rights of its policy's author.
     */
    public HistoryEvent withoutResultOf(String tool) {
      if (!data.path("outcome").has("result")) {
        return this;
      }
      ObjectNode copy = data.deepCopy();
      String reason = "Reading it needs the permission tool:" + tool + ":call.";
      copy.withObjectProperty("outcome").putObject("result").put("withheld", reason);
      return new HistoryEvent(seq, time, type, task, copy, callState);
    }
  }
}
