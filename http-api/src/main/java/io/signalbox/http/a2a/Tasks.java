package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.view.ViewQuery;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Presents one caller's runs as A2A tasks. Other callers' tasks are reported as not found. Methods
 * block.
 */
record Tasks(Rooms rooms, Call call) {
  static final String OWNER = "a2a.owner";
  static final String CONTEXT = "a2a.context";
  static final String SKILL = "a2a.skill";
  private static final int PAGE = 500;

  /** A listing covers at most this many of the newest runs. */
  private static final int MOST = 5_000;

  RunId id(RunView run) {
    return new RunId(call.tenant(), run.id());
  }

  RunView find(JsonNode id) {
    if (id.asText("").isEmpty()) {
      throw A2aFault.invalid("A task ID is required.");
    }
    A2aFault missing = A2aFault.Kind.TASK_NOT_FOUND.because("The task does not exist.");
    try {
      return Optional.of(get(Names.seek("task", id.asText())))
          .filter(it -> call.by().id().equals(it.labels().get(OWNER)))
          .orElseThrow(() -> missing);
    } catch (Problem e) {
      throw e.status() == 404 ? missing : e;
    }
  }

  RunView get(String id) {
    return Patiently.get(rooms.runs().get(new RunId(call.tenant(), id)));
  }

  static String context(RunView run) {
    return run.labels().getOrDefault(CONTEXT, "");
  }

  /**
   * Returns the approval that the run is waiting for, or else that of the first run it is waiting
   * for.
   */
  Optional<ApprovalView> question(RunView run) {
    try {
      return awaited(run, "approval")
          .map(
              it ->
                  Patiently.get(
                      rooms.runs().approval(id(run), to -> new RunCommand.GetApproval(it, to))))
          .or(() -> awaited(run, "run").flatMap(it -> question(get(it))));
    } catch (Problem e) {
      if (e.status() != 404) {
        throw e;
      }
      return Optional.empty(); // The approval was just decided, or the run has not started yet.
    }
  }

  private static Optional<String> awaited(RunView run, String kind) {
    return run.waitingFor().stream()
        .filter(it -> it.kind().equals(kind))
        .flatMap(it -> it.id().stream())
        .findFirst();
  }

  /**
   * Converts the run to a task with the last {@code historyLength} messages given in {@code
   * options}, or with all messages.
   */
  ObjectNode shown(RunView light, JsonNode options) {
    int most = count(options, "historyLength", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
    RunView run = Patiently.get(rooms.runs().whole(id(light), light));
    Optional<ApprovalView> asks = question(run);
    ObjectNode task = Json.object().put("id", run.id()).put("contextId", context(run));
    ObjectNode status =
        task.putObject("status")
            .put("state", A2a.state(run.status(), asks.isPresent()))
            .put(
                "timestamp",
                run.endedAt()
                    .or(() -> asks.map(ApprovalView::requestedAt))
                    .orElse(run.startedAt())
                    .truncatedTo(ChronoUnit.MILLIS)
                    .toString());
    asks.map(
            it ->
                A2a.message("AGENT", it.id(), it.title())
                    .<ObjectNode>set("metadata", Json.object().put("approvalId", it.id())))
        .or(
            () ->
                run.error()
                    .map(
                        it ->
                            A2a.message(
                                "AGENT", run.id() + "-error", it.detail().orElse(it.title()))))
        .ifPresent(it -> status.set("message", within(run, it)));
    run.output()
        .ifPresent(
            it ->
                task.putArray("artifacts")
                    .addObject()
                    .put("artifactId", "result")
                    .set("parts", parts(it)));
    if (most > 0) {
      List<ObjectNode> history = history(run);
      task.putArray("history")
          .addAll(history.subList(Math.max(0, history.size() - most), history.size()));
    }
    return task;
  }

  private static ObjectNode within(RunView run, ObjectNode message) {
    return message.put("taskId", run.id()).put("contextId", context(run));
  }

  /**
   * Converts an output to parts. The output may already consist of parts, and that of an agent or
   * crew has text and data.
   */
  private static JsonNode parts(JsonNode output) {
    if (output.path("parts") instanceof ArrayNode given && isParts(given)) {
      return given;
    }
    ArrayNode parts = Json.MAPPER.createArrayNode();
    Stream.of(output, output.path("message"))
        .filter(JsonNode::isTextual)
        .forEach(it -> parts.addObject().set("text", it));
    JsonNode data =
        output.has("message") && (output.has("usage") || output.has("ended"))
            ? output.path("data")
            : output;
    if (parts.isEmpty() || !data.isEmpty()) {
      parts.addObject().set("data", data.isNull() || data.isMissingNode() ? Json.object() : data);
    }
    return parts;
  }

  static boolean isParts(JsonNode parts) {
    return parts.isArray()
        && !parts.isEmpty()
        && parts
            .valueStream()
            .allMatch(
                part ->
                    part.has("data")
                        || Stream.of("text", "raw", "url")
                            .anyMatch(it -> part.path(it).isTextual()));
  }

  private List<ObjectNode> history(RunView run) {
    List<ObjectNode> all = new ArrayList<>();
    if (run.input().path(Skill.MESSAGE) instanceof ObjectNode first) {
      all.add(first.deepCopy());
    }
    for (ViewQuery.HistoryEvent it :
        Patiently.get(
                rooms
                    .views()
                    .ask(
                        ViewQuery.Reply.Events.class,
                        to -> new ViewQuery.History(id(run), 0, PAGE, to)))
            .items()) {
      String approval = it.data().path("approvalId").asText();
      if (it.type().equals("approval.requested")) {
        all.add(A2a.message("AGENT", approval, it.data().path("title").asText()));
      } else if (it.data().at("/vote/via").asText().equals(Skill.MESSAGE)) {
        all.add(A2a.message("USER", approval + "-answer", it.data().at("/vote/reason").asText()));
      }
    }
    return all.stream().map(it -> within(run, it)).toList();
  }

  /** Lists tasks (section 3.1.4) from the run list view, which lags slightly behind. */
  JsonNode list(JsonNode params) {
    int size = count(params, "pageSize", 50, 1, 100);
    String state = params.path("status").asText("").replace(A2a.STATE + "UNSPECIFIED", "");
    if (!state.isEmpty() && !state.startsWith(A2a.STATE)) {
      throw A2aFault.invalid("status must be a task state.");
    }
    Instant after;
    try {
      after = Instant.parse(params.path("statusTimestampAfter").asText(Instant.EPOCH.toString()));
    } catch (DateTimeException _) {
      throw A2aFault.invalid("statusTimestampAfter must be an RFC 3339 timestamp.");
    }
    Function<ViewQuery.RunRow, Instant> changed = it -> it.endedAt().orElse(it.startedAt());
    String context = params.path("contextId").asText("");
    List<String> ids =
        rows(context.isEmpty() ? OWNER + "=" + call.by().id() : CONTEXT + "=" + context).stream()
            .filter(
                it ->
                    call.by().id().equals(it.labels().get(OWNER))
                        && !changed.apply(it).isBefore(after))
            .filter(
                it ->
                    !call.path().containsKey("skill")
                        || call.path("skill").equals(it.labels().get(SKILL)))
            .filter(
                it ->
                    state.isEmpty()
                        || state.equals(
                            A2a.state(
                                RunStatus.parse(it.status()),
                                it.waitingFor().stream()
                                    .anyMatch(kind -> kind.startsWith("approval")))))
            .sorted(Comparator.comparing(changed).reversed())
            .map(ViewQuery.RunRow::id)
            .toList();
    String token = params.path("pageToken").asText("");
    int from = ids.indexOf(token) + 1;
    if (from == 0 && !token.isEmpty()) {
      throw A2aFault.invalid("The pageToken does not belong to this list.");
    }
    List<String> page = ids.subList(from, Math.min(ids.size(), from + size));
    ObjectNode result =
        Json.object()
            .put("pageSize", size)
            .put("totalSize", ids.size())
            .put("nextPageToken", from + size < ids.size() ? page.getLast() : "");
    ObjectNode options =
        Json.object().put("historyLength", count(params, "historyLength", 0, 0, Integer.MAX_VALUE));
    result
        .putArray("tasks")
        .addAll(
            page.stream()
                .map(
                    it ->
                        shown(get(it), options)
                            .remove(
                                params.path("includeArtifacts").asBoolean()
                                    ? List.of()
                                    : List.of("artifacts")))
                .toList());
    return result;
  }

  private List<ViewQuery.RunRow> rows(String label) {
    List<ViewQuery.RunRow> rows = new ArrayList<>();
    Optional<String> next = Optional.empty();
    do {
      Optional<String> cursor = next;
      var page =
          Patiently.get(
              rooms
                  .views()
                  .ask(
                      ViewQuery.Reply.Runs.class,
                      to ->
                          new ViewQuery.ListRuns(
                              call.tenant(),
                              Optional.empty(),
                              Optional.empty(),
                              Optional.empty(),
                              Optional.of(label),
                              Optional.empty(),
                              Optional.empty(),
                              Optional.empty(),
                              Optional.empty(),
                              true,
                              PAGE,
                              cursor,
                              to)));
      rows.addAll(page.items());
      next = page.nextCursor();
    } while (next.isPresent() && rows.size() < MOST);
    return rows;
  }

  static int count(JsonNode params, String name, int otherwise, int least, int most) {
    int count = params.hasNonNull(name) ? params.get(name).asInt(-1) : otherwise;
    if (count < least || count > most) {
      throw A2aFault.invalid(name + " must be from " + least + " to " + most + ".");
    }
    return count;
  }
}
