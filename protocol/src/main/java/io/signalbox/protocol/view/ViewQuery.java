package io.signalbox.protocol.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Usage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/** What the node's views can be asked; read from the journal, a moment behind it. */
public sealed interface ViewQuery {
  /**
   * Runs, newest first; every given condition must hold. {@code label} is {@code key=value}, {@code
   * waitingFor} a kind of what runs wait for.
   */
  record ListRuns(
      String tenant,
      Optional<String> status,
      Optional<String> namespace,
      Optional<String> workflow,
      Optional<String> label,
      Optional<String> text,
      Optional<Instant> from,
      Optional<Instant> to,
      Optional<String> waitingFor,
      boolean hidden,
      int limit,
      Optional<String> cursor,
      ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /** Approvals, newest first. */
  record ListApprovals(
      String tenant,
      Optional<String> status,
      int limit,
      Optional<String> cursor,
      ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /** The open approvals that somebody can decide at this moment, the first to end first. */
  record ListDecidable(
      Principal by, Instant now, int limit, Optional<String> cursor, ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /** What somebody finds when they come in; answered {@code Summary}. */
  record Summarize(Principal by, Instant now, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** One approval, open or settled; answered with a page of it or an empty one. */
  record GetApproval(String tenant, String id, ActorRef<Reply> replyTo) implements ViewQuery {}

  /**
   * History events of one run with numbers above {@code after}, in order, straight from its
   * journal.
   */
  record History(RunId run, long after, int limit, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** Why the run is as it is at this moment; answered {@code Diagnosed}. */
  record Diagnose(RunId run, Instant now, ActorRef<Reply> replyTo) implements ViewQuery {}

  /**
   * What has changed since a place in the stream of changes, or just where it is now; answered
   * {@code Changed}.
   */
  record ListChanges(String tenant, Optional<String> after, ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /** The run's spans as one tree. */
  record Trace(RunId run, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** Workflows started by time, the last deployed first. */
  record ListSchedules(String tenant, int limit, Optional<String> cursor, ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /**
   * An agent's conversations, the one spoken in last first.
   *
   * @param ending what the names of somebody's private ones end with; empty for those of everybody
   */
  record ListSessions(
      String tenant,
      String agent,
      String ending,
      int limit,
      Optional<String> cursor,
      ActorRef<Reply> replyTo)
      implements ViewQuery {}

  /** The searches that somebody has saved; answered {@code Searches}. */
  record ListSearches(Principal by, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** Saves one, in the place of that with its id; answered {@code Searches}. */
  record SaveSearch(Principal by, Search search, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** Forgets one, if it is there; answered {@code Searches}. */
  record ForgetSearch(Principal by, String id, ActorRef<Reply> replyTo) implements ViewQuery {}

  /** In which namespace each of these runs lies; those that are not known are left out. */
  record Places(String tenant, List<String> runs, ActorRef<Reply> replyTo) implements ViewQuery {
    public Places {
      runs = List.copyOf(runs);
    }
  }

  /** How far the views are behind, for readiness. */
  record Lag(ActorRef<Reply> replyTo) implements ViewQuery {}

  /** The views' answers. */
  sealed interface Reply {
    record Runs(List<RunRow> items, Optional<String> nextCursor) implements Reply {
      public Runs {
        items = List.copyOf(items);
      }
    }

    record Approvals(List<ApprovalView> items, Optional<String> nextCursor) implements Reply {
      public Approvals {
        items = List.copyOf(items);
      }
    }

    /**
     * Counts of what is under way and what needs somebody.
     *
     * @param approvals that the asker can decide; counting stops where a page is full
     * @param runs by status and namespace; {@code faulted} of the last day, and {@code
     *     unknownOutcomes} for those that wait for somebody to settle one
     * @param spent today
     */
    record Summary(int approvals, Map<String, Map<String, Long>> runs, List<Spent> spent)
        implements Reply {
      public Summary {
        runs = Map.copyOf(runs);
        spent = List.copyOf(spent);
      }
    }

    /** A page of conversations. */
    record Sessions(List<SessionRow> items, Optional<String> nextCursor) implements Reply {
      public Sessions {
        items = List.copyOf(items);
      }
    }

    /** All that the asker has saved, by title. */
    record Searches(List<Search> items) implements Reply {
      public Searches {
        items = List.copyOf(items);
      }
    }

    record Diagnosed(Diagnosis diagnosis) implements Reply {}

    /**
     * Each thing once, as it is now.
     *
     * @param position the place to go on from
     */
    record Changed(List<Change> items, String position) implements Reply {
      public Changed {
        items = List.copyOf(items);
      }
    }

    /** Namespaces by run. */
    record Placed(Map<String, String> namespaces) implements Reply {
      public Placed {
        namespaces = Map.copyOf(namespaces);
      }
    }

    /**
     * A page of a run's history.
     *
     * @param more whether others follow that are there already: a page is bounded in bytes too
     * @param ended whether the run has ended and these are the last events
     */
    record Events(List<HistoryEvent> items, boolean more, boolean ended) implements Reply {
      public Events {
        items = List.copyOf(items);
      }
    }

    record Schedules(List<ScheduleRow> items, Optional<String> nextCursor) implements Reply {
      public Schedules {
        items = List.copyOf(items);
      }
    }

    /** The root of the span tree, as served. */
    record Spans(JsonNode root) implements Reply {}

    /**
     * What is not done yet, of all tenants.
     *
     * @param rows of the journal that are not in the views
     * @param unsettled runs that wait for somebody to settle a call of unknown outcome
     */
    record Behind(long rows, long unsettled) implements Reply {}

    record Refused(Refusal refusal) implements Reply {}
  }

  /**
   * Something that changed.
   *
   * @param kind {@code run}, {@code approval} or {@code agent}
   * @param namespace in which it lies, if in any
   */
  record Change(String kind, String id, String status, Optional<String> namespace) {}

  /** What an agent's models drew. */
  record Spent(String agent, Usage usage) {}

  /** A conversation, and when something happened in it last. */
  record SessionRow(String session, Instant lastAt) {}

  /** A search for runs under a title; {@code query} has the parameters of their list. */
  record Search(String id, String title, Map<String, String> query) {
    public Search {
      query = Map.copyOf(query);
    }
  }

  /** A line of the list of runs. */
  record RunRow(
      String id,
      String namespace,
      String workflow,
      String version,
      String status,
      Map<String, String> labels,
      Instant startedAt,
      Optional<Instant> endedAt,
      List<String> waitingFor) {
    public RunRow {
      labels = Map.copyOf(labels);
      waitingFor = List.copyOf(waitingFor);
    }
  }

  /**
   * A workflow that is started by time.
   *
   * @param kind {@code cron}, {@code every} or {@code after}
   * @param expression the cron expression, or the duration in ISO 8601
   * @param nextAt absent while the run before has not ended ({@code after})
   * @param lastAt for which moment it was started last, and {@code lastRun} the run
   */
  record ScheduleRow(
      WorkflowRef workflow,
      String kind,
      String expression,
      Optional<Instant> nextAt,
      Optional<Instant> lastAt,
      Optional<String> lastRun) {}

  /** One event of a run's history. */
  record HistoryEvent(long seq, Instant time, String type, String task, JsonNode data) {}
}
