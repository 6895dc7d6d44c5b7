package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the standing grants with which one approval covers the repeats of a local call in its
 * thread. Only its name ties such a grant to the call, so it stores none of the call's content.
 */
public final class RepeatGrants {
  /** The field of an approval's details that identifies its call among the calls of all threads. */
  public static final String KEY_FIELD = "repeatKey";

  /** The field of an approval's details with the keys of the subjects of its taint findings. */
  public static final String SUBJECTS_FIELD = "repeatSubjects";

  /** The rule whose answer also covers other calls with the same subjects. */
  public static final String STEERED_RULE = "taint-steered";

  /** Begins the name of each such grant. */
  public static final String NAME_PREFIX = "repeat-";

  /** The number of characters that follow {@link #NAME_PREFIX}. */
  public static final int DIGEST_LENGTH = 32;

  /** No gateway tool has such a name, so earlier versions apply these grants to nothing. */
  private static final String TOOL_PREFIX = "repeat:";

  private static final Duration LIFETIME = Duration.ofHours(24);

  /** The shell tools of coding agents. Any argument of another tool may change its effect. */
  private static final Set<String> SHELL_TOOLS =
      Set.of("Bash", "bash", "shell", "shell_command", "exec_command", "run_shell_command");

  /** A model words these arguments of a shell tool anew each time, and they change no effect. */
  private static final List<String> REMARKS =
      List.of(
          "description",
          "justification",
          "timeout",
          "timeout_ms",
          "yield_time_ms",
          "max_output_tokens");

  private RepeatGrants() {}

  /** Returns a key that is equal for the same call by the same caller in the same thread. */
  public static String keyOf(String thread, String caller, LocalToolCall call) {
    ObjectNode arguments = call.arguments().deepCopy();
    if (SHELL_TOOLS.contains(call.qualifiedName())) {
      arguments.remove(REMARKS);
    }
    String directory = call.workingDirectory().orElse("");
    return digest(thread, caller, call.qualifiedName(), directory, JsonDigest.of(arguments));
  }

  /**
   * Returns the key under which a thread keeps an objection to the call. It has only one caller.
   */
  public static String objectionKeyOf(String thread, LocalToolCall call) {
    return keyOf(thread, "", call);
  }

  /** Returns a key for each host, file or command about which taint tracking asks. */
  public static List<String> subjectKeysOf(String thread, String caller, LocalToolCall call) {
    return call.taint().map(TaintEvidence::subjects).orElse(List.of()).stream()
        .map(it -> digest(thread, caller, it))
        .toList();
  }

  /** Returns the name of the grant that answers one rule for the calls with this key. */
  public static String nameOf(String key, String rule) {
    return NAME_PREFIX + digest(key, rule);
  }

  /** Returns whether a grant with this {@code tool} covers repeats. */
  public static boolean isRepeat(String tool) {
    return tool.startsWith(TOOL_PREFIX);
  }

  /**
   * Returns the grants for the rules that the approval answers, or none if it cannot cover repeats.
   */
  public static List<StandingGrant> of(ApprovalView approval, String approver, Instant now) {
    String key = approval.details().path(KEY_FIELD).asText();
    List<String> rules = approval.termsOrDefault().rules();
    if (key.isEmpty()
        || !approval.concernsLocalCall()
        || !rules.stream().allMatch(RepeatGrants::answers)) {
      return List.of();
    }
    List<StandingGrant> grants = new ArrayList<>();
    for (String rule : rules) {
      List<String> subjects =
          approval.details().path(SUBJECTS_FIELD).valueStream().map(JsonNode::asText).toList();
      for (String covered :
          rule.equals(STEERED_RULE) && !subjects.isEmpty() ? subjects : List.of(key)) {
        String reason =
            "Covers repeats of one call by %s in its thread, under the rule %s. Approval %s shows the call."
                .formatted(approval.requestedBy(), rule, approval.id());
        grants.add(grant(nameOf(covered, rule), approval, reason, approver, now));
      }
    }
    return grants;
  }

  static StandingGrant grant(
      String name, ApprovalView approval, String reason, String approver, Instant now) {
    return new StandingGrant(
        name,
        TOOL_PREFIX + approval.tool().orElseThrow(),
        Optional.empty(),
        Map.of(),
        now.plus(LIFETIME),
        Optional.of(reason),
        approver,
        false,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns whether one approval can answer this rule for later calls too. */
  public static boolean answers(String rule) {
    return rule.startsWith("policy:") || rule.equals(STEERED_RULE) || rule.equals("rule-of-two");
  }

  static String digest(String... parts) {
    return JsonDigest.of(Json.tree(List.of(parts)));
  }
}
