package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * An approval that must be given again, because a migration has changed writes that it covered.
 * Format level 9.
 *
 * @param rule the rule of the new request, which is unique among a run's renewals
 * @param request the arguments of the approval task, which say who decides
 * @param tasks the changed tasks, none of which writes before its change is approved
 */
public record ApprovalRenewal(String rule, JsonNode request, List<String> tasks) {
  public ApprovalRenewal {
    tasks = tasks.stream().distinct().sorted().toList();
  }

  public ApprovalRenewal without(String task) {
    return new ApprovalRenewal(
        rule, request, tasks.stream().filter(it -> !it.equals(task)).toList());
  }

  public ApprovalRenewal plus(List<String> more) {
    return new ApprovalRenewal(
        rule, request, Stream.concat(tasks.stream(), more.stream()).toList());
  }
}
