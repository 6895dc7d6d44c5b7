package io.signalbox.engine.run.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.run.state.JobCallRequests;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.JobRequest.TranscriptResult;
import io.signalbox.protocol.job.JobRequestFacts.Slot;
import io.signalbox.protocol.job.ModelToolCall;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Names a job's tool calls. Only a call with a key is found by its name, {@code DIGEST.KEY}.
 *
 * <p>Earlier versions found every call by the name {@code DIGEST.N.M}, where {@code N} counts the
 * equal calls with a result in the conversation and {@code M} counts the failures since then. New
 * calls keep that name, so that such a version can continue the job during a rolling upgrade.
 */
final class JobCallNames {
  static String prefix(String tool, JsonNode arguments) {
    return JsonDigest.of(Json.object().set(tool, arguments)) + ".";
  }

  static String withKey(JobRequest.Tool request, String key) {
    return prefix(request.tool(), request.arguments()) + JsonDigest.of(TextNode.valueOf(key));
  }

  /** Returns whether the call was made for the same tool and key, with whatever arguments. */
  static boolean isOfStep(JobCall call, String tool, String nameWithKey) {
    return call.target().equals(tool)
        && call.name().endsWith(nameWithKey.substring(nameWithKey.indexOf('.')));
  }

  static String withoutReply(JobRequest.Tool request) {
    return prefix(request.tool(), request.arguments()) + "0.0";
  }

  static boolean hasKey(JobCall call) {
    String name = call.name();
    return name.length() == 2 * name.indexOf('.') + 1;
  }

  static String forSlot(JobHistory history, JobRequest.Tool request, Slot slot) {
    return prefix(request.tool(), request.arguments()) + position(history, slot);
  }

  /** Returns {@code N.M}. */
  private static String position(JobHistory history, Slot slot) {
    ModelToolCall wanted = history.requestedAt(slot);
    List<JobCall> path = history.path(history.get(slot.reply()));
    int results = 0;
    int failures = 0;
    for (int step = 0; step < path.size(); step++) {
      List<ModelToolCall> requested = history.requestedBy(path.get(step));
      boolean isLast = step == path.size() - 1;
      for (int i = 0; i < (isLast ? slot.index() : requested.size()); i++) {
        if (!JobHistory.isSameRequest(requested.get(i), wanted)) {
          continue;
        }
        TranscriptResult shown =
            isLast ? TranscriptResult.NOTHING : path.get(step + 1).model().resultAt(i).kind();
        if (isLast) {
          results++;
        } else if (shown == TranscriptResult.RESULT) {
          results++;
          failures = 0;
        } else if (shown == TranscriptResult.FAILURE
            && history
                .latestBinding(new Slot(path.get(step).id(), i))
                .filter(it -> it.call().hasFailed())
                .isPresent()) {
          failures++;
        }
      }
    }
    return results + "." + failures;
  }

  /** Finds the slots that the calls of an earlier version answer, which it did not journal. */
  static void inferClaims(JobHistory history, BiConsumer<JobCall, JobCallRequests.Claim> bind) {
    List<JobCall> unbound =
        history.toolCalls().stream()
            .filter(it -> it.tool().called().isEmpty() || !it.isTracked())
            .toList();
    List<JobCall> oldestFirst =
        history.replies().stream().sorted(Comparator.comparingLong(JobCall::id)).toList();
    for (JobCall reply : oldestFirst) {
      List<ModelToolCall> requested = history.requestedBy(reply);
      for (int i = 0; i < requested.size(); i++) {
        Slot slot = new Slot(reply.id(), i);
        ModelToolCall wanted = requested.get(i);
        List<JobCall> candidates =
            history.bindings(slot).isEmpty()
                ? unbound.stream()
                    .filter(it -> it.lastSeq() > reply.id() && !hasKey(it) && answers(it, wanted))
                    .toList()
                : List.of();
        if (candidates.isEmpty()) {
          continue;
        }
        String suffix = "." + position(history, slot);
        candidates.stream()
            .filter(it -> it.name().endsWith(suffix))
            .findFirst()
            .ifPresent(it -> bind.accept(it, new JobCallRequests.Claim(slot, it.lastRequest())));
      }
    }
  }

  /** Returns whether a client may have derived the call from the model's. */
  static boolean answers(JobCall call, ModelToolCall wanted) {
    return wanted.matches(call.tool().called().orElse(call.target()), call.arguments());
  }
}
