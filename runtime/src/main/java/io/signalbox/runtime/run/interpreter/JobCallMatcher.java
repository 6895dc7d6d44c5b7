package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.runtime.run.state.JobCallRequests;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Matches a request to one of a job's calls (decision 28). Each call has a name. A request that
 * resolves to an existing name gets the journalled result, and any other request starts a new call.
 * All methods are pure.
 *
 * <p>A model call is named by the digest of its request. A tool call is named {@code DIGEST.N.M}:
 *
 * <ul>
 *   <li>{@code DIGEST} is the digest of the tool and its arguments.
 *   <li>{@code N} counts the results of identical calls in the transcript that led the model to
 *       request this one, plus the identical calls earlier in the same response.
 *   <li>{@code M} is the attempt, counted from 0. It increases when the model requests the call
 *       again after it saw a failure.
 * </ul>
 *
 * <p>For example, a model requests {@code refund(order=7)}, which becomes the call {@code d.0.0}.
 * If the agent restarts and repeats its requests, the transcript still holds no result, so the name
 * is {@code d.0.0} again and no second refund is made. If the refund failed and the model requests
 * it again, the name is {@code d.0.1}. If the model saw a successful result and still requests the
 * same refund, the name is {@code d.1.0}, which is a new call.
 *
 * <p>A call with a key from the caller is named {@code DIGEST.KEY_DIGEST}. If no model response
 * requested a call, it is named {@code DIGEST.0.0}, or {@code DIGEST.rID} for a read-only tool,
 * where {@code ID} is the latest model call.
 *
 * <p>Longer than 300 lines because all matching rules read the same transcript positions.
 *
 * @param calls the job's calls, oldest first
 */
record JobCallMatcher(RunState state, List<TaskExecution> calls) {
  private static final String AFTER = "after";
  private static final String SHOWN = "shown";

  static JobCallMatcher of(RunState state, TaskExecution job) {
    return new JobCallMatcher(state, job.children().stream().map(state::get).toList());
  }

  /** Returns the newest call with that name. */
  Optional<TaskExecution> findByName(String call) {
    return calls.reversed().stream()
        .filter(it -> it.asked().orElseThrow().callId().equals(call))
        .findFirst();
  }

  static boolean hasFailed(TaskExecution execution) {
    return execution.work() instanceof TaskState.Returned(Outcome.Failed _);
  }

  private static JobCallRequests requestsOf(TaskExecution execution) {
    return JobEventApplier.delivery(execution).orElseThrow();
  }

  /** Returns the model calls, most recently requested first. */
  private Stream<TaskExecution> modelCalls() {
    return calls.stream()
        .filter(it -> requestsOf(it).about().has(AFTER))
        .sorted(Comparator.comparingLong(it -> -requestsOf(it).lastSeq()));
  }

  private static List<ModelToolCall> toolCallsOf(TaskExecution reply) {
    return reply.work() instanceof TaskState.Returned(Outcome.Succeeded ok)
        ? ModelToolCall.fromMessage(ok.result().at(ChatFormat.MESSAGE_POINTER))
        : List.of();
  }

  /**
   * Returns the response that a transcript continues from (0 for none), and what the transcript
   * shows for each of that response's tool calls.
   */
  JsonNode transcriptPosition(List<JobRequest.TranscriptCall> transcript) {
    ObjectNode position = Json.object().put(AFTER, 0);
    if (transcript.isEmpty()) {
      return position;
    }
    JobRequest.TranscriptCall last = transcript.getLast();
    // Some clients rewrite the arguments, and some rewrite the ids.
    findReplyRequesting(it -> it.id().equals(last.id()) && it.digest().equals(last.print()))
        .or(() -> findReplyRequesting(it -> it.id().equals(last.id())))
        .or(() -> findReplyRequesting(it -> it.digest().equals(last.print())))
        .ifPresent(
            reply ->
                position
                    .put(AFTER, reply.id())
                    .set(
                        SHOWN,
                        Json.tree(
                            toolCallsOf(reply).stream()
                                .map(it -> shownResult(transcript.reversed(), it))
                                .toList())));
    return position;
  }

  private Optional<TaskExecution> findReplyRequesting(Predicate<ModelToolCall> filter) {
    return modelCalls().filter(it -> toolCallsOf(it).stream().anyMatch(filter)).findFirst();
  }

  private static JobRequest.TranscriptResult shownResult(
      List<JobRequest.TranscriptCall> newestFirst, ModelToolCall toolCall) {
    String digest = toolCall.digest();
    return Stream.concat(
            newestFirst.stream().filter(it -> it.id().equals(toolCall.id())),
            newestFirst.stream().filter(it -> it.print().equals(digest)))
        .findFirst()
        .map(JobRequest.TranscriptCall::shows)
        .orElse(JobRequest.TranscriptResult.NOTHING);
  }

  /** A tool call of an earlier response, and the kind of result that the model saw. */
  private record TranscriptStep(ModelToolCall toolCall, JobRequest.TranscriptResult result) {}

  /** Returns the steps that led to a response, oldest first. */
  private List<TranscriptStep> stepsBefore(TaskExecution reply) {
    List<TranscriptStep> steps = new ArrayList<>();
    JsonNode position = requestsOf(reply).about();
    while (position.path(AFTER).asLong() > 0) {
      TaskExecution earlier = state.get(position.get(AFTER).asLong());
      List<ModelToolCall> toolCalls = toolCallsOf(earlier);
      for (int i = toolCalls.size() - 1; i >= 0; i--) {
        steps.add(
            new TranscriptStep(
                toolCalls.get(i),
                JobRequest.TranscriptResult.valueOf(position.path(SHOWN).path(i).asText())));
      }
      position = requestsOf(earlier).about();
    }
    return steps.reversed();
  }

  /**
   * Returns the name of the call that the request refers to. The job may not have that call yet.
   */
  String resolveCallName(JobRequest.Tool request, boolean readOnly) {
    String prefix = JsonDigest.of(Json.object().set(request.tool(), request.arguments())) + ".";
    if (request.key().isPresent()) {
      return prefix + JsonDigest.of(TextNode.valueOf(request.key().get()));
    }
    return findReplyRequesting(it -> it.matches(request.called(), request.arguments()))
        .map(reply -> nameForReply(prefix, reply, request, readOnly))
        .or(() -> openCallNames(prefix).findFirst())
        // No model response contains this tool call, for example because the model requested it in
        // plain text. A read-only tool then runs again after each response; any other runs once.
        .orElseGet(
            () ->
                prefix
                    + (readOnly
                        ? "r" + modelCalls().findFirst().map(TaskExecution::id).orElse(0L)
                        : "0.0"));
  }

  private Stream<String> openCallNames(String prefix) {
    return calls.stream()
        .filter(AgentMessageTree::isOpen)
        .map(it -> it.asked().orElseThrow().callId())
        .filter(it -> it.startsWith(prefix));
  }

  private static ModelToolCall closest(TaskExecution reply, JobRequest.Tool request) {
    return toolCallsOf(reply).stream()
        .filter(it -> it.matches(request.called(), request.arguments()))
        .min(
            Comparator.<ModelToolCall>comparingInt(it -> -it.arguments().size())
                .thenComparingInt(it -> it.name().length()))
        .orElseThrow();
  }

  private String nameForReply(
      String prefix, TaskExecution reply, JobRequest.Tool request, boolean readOnly) {
    List<ModelToolCall> toolCalls = toolCallsOf(reply);
    ModelToolCall closest = closest(reply, request);
    String digest = closest.digest();
    int results = 0;
    int failures = 0;
    for (TranscriptStep step : stepsBefore(reply)) {
      if (step.toolCall().name().equals(closest.name())
          && step.toolCall().digest().equals(digest)) {
        switch (step.result()) {
          case RESULT -> {
            results++;
            failures = 0;
          }
          case FAILURE -> failures++;
          case NOTHING -> {}
        }
      }
    }
    List<String> names = new ArrayList<>();
    for (ModelToolCall toolCall : toolCalls) {
      if (toolCall.digest().equals(digest)) {
        names.add(attemptName(prefix + (results + names.size()), failures, readOnly));
      }
    }
    long since = requestsOf(reply).lastSeq();
    Optional<String> unrequested =
        names.stream()
            .filter(
                it -> findByName(it).filter(call -> requestsOf(call).lastSeq() > since).isEmpty())
            .findFirst();
    // Whatever the transcript says, the client cannot have seen the result of a call that is still
    // open.

    return unrequested
        .filter(it -> findByName(it).isPresent())
        .or(
            () ->
                openCallNames(prefix)
                    .filter(it -> unrequested.isEmpty() || !names.contains(it))
                    .findFirst())
        .or(() -> unrequested)
        .orElseGet(names::getLast);
  }

  /**
   * Appends the attempt number to a call name. A failure in the transcript counts only if the
   * journal also records that attempt as failed, because a client may report a timeout for a call
   * that succeeded. For a read-only tool, any attempt that has ended counts, because repeating it
   * is harmless.
   *
   * @param failures the number of failures that the transcript shows since the last result
   */
  private String attemptName(String name, int failures, boolean readOnly) {
    int attempt = 0;
    while (attempt < failures
        && findByName(name + "." + attempt)
            .filter(it -> hasFailed(it) || (readOnly && !AgentMessageTree.isOpen(it)))
            .isPresent()) {
      attempt++;
    }
    return name + "." + attempt;
  }

  /**
   * Returns the calls of the same tool that may have taken effect and that neither the model nor
   * the process has seen.
   */
  List<TaskExecution> unseenCalls(JobRequest.Tool request, String process) {
    List<TaskExecution> others =
        calls.stream()
            .filter(
                it ->
                    it.asked().orElseThrow().tool().equals(request.tool())
                        && !hasFailed(it)
                        && !requestsOf(it).includes(process))
            .toList();
    if (others.isEmpty()
        || request.key().isPresent()
        || (process.isEmpty() && modelCalls().findAny().isEmpty())) {
      return List.of();
    }
    List<ModelToolCall> known =
        findReplyRequesting(it -> it.matches(request.called(), request.arguments())).stream()
            .flatMap(
                reply -> {
                  String name = closest(reply, request).name();
                  return Stream.concat(
                          toolCallsOf(reply).stream(),
                          stepsBefore(reply).stream().map(TranscriptStep::toolCall))
                      .filter(it -> it.name().equals(name));
                })
            .toList();
    Set<JsonNode> exact = known.stream().map(ModelToolCall::arguments).collect(Collectors.toSet());

    return others.stream()
        .filter(
            it -> {
              JsonNode sent = it.asked().orElseThrow().arguments();
              return !exact.contains(sent)
                  && known.stream().noneMatch(toolCall -> toolCall.matches(request.called(), sent));
            })
        .toList();
  }

  /**
   * Returns whether an older process has sent a request since this one arrived. One process may
   * have several MCP sessions, so sessions only count as two processes if both requested the same
   * call.
   */
  boolean isCompetingProcess(String process) {
    if (process.isEmpty()) {
      return false;
    }
    Map<String, LongSummaryStatistics> requestRanges =
        calls.stream()
            .flatMap(it -> requestsOf(it).requests().stream())
            .collect(
                Collectors.groupingBy(
                    JobCallRequests.Request::process,
                    Collectors.summarizingLong(JobCallRequests.Request::seq)));
    LongSummaryStatistics own = requestRanges.get(process);
    return own != null
        && requestRanges.entrySet().stream()
            .filter(
                it ->
                    it.getValue().getMin() < own.getMin() && it.getValue().getMax() > own.getMin())
            .map(Map.Entry::getKey)
            .anyMatch(
                other ->
                    (other.startsWith(JobRequest.PROCESS) && process.startsWith(JobRequest.PROCESS))
                        || calls.stream()
                            .anyMatch(
                                it ->
                                    requestsOf(it).includes(other)
                                        && requestsOf(it).includes(process)));
  }
}
