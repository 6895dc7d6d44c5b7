package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.jobs.JobService;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.CallerAction;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.CancelledCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Reads and writes the MCP messages about a function that a job's caller executes. Methods block.
 */
record JobActionProtocol(JobService jobs, ApiCall call) {
  /** The field of {@code _meta} that makes a call an action. */
  static final String FIELD = "io.signalbox/action";

  private static final int MAX_DESCRIPTION_LENGTH = 16 * 1024;
  private static final int MAX_VALUE_LENGTH = LocalToolCall.MAX_ARGUMENT_CHARS;
  private static final int MAX_ERROR_LENGTH = 4_000;
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);

  /** A repeated report renews the lease, so this is shorter than the shortest one. */
  private static final Duration CHECK_WAIT = Duration.ofSeconds(3);

  /** Returns the request as an action, or throws a refusal. */
  JobRequest.Tool read(JobRequest.Tool request, JsonNode description) {
    require(call.header("Signalbox-Process").isPresent(), "the header Signalbox-Process");
    require(
        CallerAction.NAME.matcher(request.tool()).matches(),
        "a name that matches " + CallerAction.NAME);
    require(
        description.toString().length() <= MAX_DESCRIPTION_LENGTH,
        "a description of at most 16 KiB");
    require(
        request.arguments().toString().length() <= MAX_VALUE_LENGTH, "arguments of at most 1 MiB");
    CallerAction action = CallerAction.parse(description);
    require(
        action.readOnly().stream().allMatch(request.arguments()::has),
        "every argument that readOnly names");
    require(
        action.action().flatMap(ActionDeclaration::name).isEmpty(),
        "an identity of its own, without action.name");
    return request.withAction(description);
  }

  private static void require(boolean condition, String need) {
    if (!condition) {
      throw McpRequestException.invalid("A protected function needs " + need + ".");
    }
  }

  /**
   * Returns the answer that tells the caller to execute the call, if this request has its lease.
   */
  Optional<JsonNode> findExecution(JobRequest.Tool request, RunReply.IsCall status) {
    String holder =
        ActionLease.holderOf(
            JobService.processId(call), request.client().orElseThrow().requestId());
    return status
        .lease()
        .filter(it -> it.holder().equals(holder))
        .map(
            lease -> {
              ObjectNode result = McpResults.failure("Execute the call.").put("isError", false);
              ObjectNode execute = result.putObject("_meta").putObject("io.signalbox/execute");
              execute.put("idempotencyKey", lease.key()).put("leaseSeconds", lease.seconds());
              execute.set("arguments", lease.arguments().orElseThrow());
              execute.putObject("lease").put("call", status.call()).put("attempt", lease.attempt());
              return result;
            });
  }

  /** Adds the outcome to a result in the form from which a wrapper returns or throws. */
  static void addOutcome(JsonNode result, Outcome outcome) {
    ObjectNode meta = result.withObjectProperty("_meta");
    if (outcome instanceof Outcome.Succeeded it) {
      meta.set("io.signalbox/result", it.result());
      if (HeldResults.isWithheld(it.result())) {
        meta.put("io.signalbox/withheld", true);
      }
      return;
    }
    String kind = outcome instanceof Outcome.Failed it ? kindOf(it) : "unknown";
    String detail =
        outcome instanceof Outcome.Failed it ? it.detail() : result.at("/content/0/text").asText();
    // A model may repeat the message to a customer, so it has no person's name or comment.
    String earlier =
        detail
            .lines()
            .limit(1)
            .filter(it -> it.startsWith(JobDelivery.EARLIER_CALL))
            .map(" "::concat)
            .collect(Collectors.joining());
    String message =
        kind.equals("rejected") ? "This call was rejected, so it was not made." + earlier : detail;
    meta.putObject("io.signalbox/failure")
        .put("kind", kind)
        .put("message", message)
        .put("detail", detail)
        .set("code", meta.get(McpResults.CODE));
  }

  private static String kindOf(Outcome.Failed failure) {
    if (failure.error().flatMap(WorkflowError::rule).equals(Optional.of("tool-approvers"))) {
      return "rejected";
    }
    if (CancelledCall.matches(failure)) {
      return "cancelled";
    }
    return failure.status() == 500 ? "failed" : "denied";
  }

  /** Renews a lease or reports an outcome, and answers whether the report must be sent again. */
  JsonNode report(JsonNode id, JsonNode params) {
    JobRequest.Report report =
        JsonFieldReader.bind(
            params,
            fields -> {
              fields.ignore("_meta");
              JsonFieldReader lease = fields.nestedObject("lease");
              return new JobRequest.Report(
                  lease.integer("call", 0, 1, Integer.MAX_VALUE),
                  lease.integer("attempt", 0, 1, Integer.MAX_VALUE),
                  JsonDigest.of(id),
                  readOutcome(fields).map(Json::tree));
            });
    RunReply.IsCall status = jobs.submit(call, report, REPORT_TIMEOUT);
    boolean isPending =
        !status.recalled()
            && jobs.modules()
                .runs()
                .askCall(
                    JobService.runId(call),
                    CHECK_WAIT,
                    to -> new RunCommand.Follow(status.call(), 0, true, to))
                .isEmpty();
    return Json.object().put("pending", isPending);
  }

  private static Optional<Outcome> readOutcome(JsonFieldReader fields) {
    List<Outcome> given = new ArrayList<>();
    fields
        .any("result")
        .ifPresent(
            it ->
                given.add(
                    it.toString().length() <= MAX_VALUE_LENGTH
                        ? new Outcome.Succeeded(it, new Usage(1, 0, 0, 0))
                        : new Outcome.Unknown(
                            "The function returned more than 1 MiB of JSON.",
                            Optional.empty(),
                            true)));
    fields
        .text("error")
        .map(JobActionProtocol::shorten)
        .ifPresent(
            it ->
                given.add(
                    new Outcome.Failed("runtime", 500, it, Optional.empty())
                        .withCode(ErrorCode.TOOL_ERROR)));
    fields.text("unknown").ifPresent(it -> given.add(new Outcome.Unknown(shorten(it))));
    require(given.size() <= 1, "a report with at most one of result, error and unknown");
    return given.stream().findFirst();
  }

  private static String shorten(String text) {
    return text.substring(0, Math.min(text.length(), MAX_ERROR_LENGTH));
  }
}
