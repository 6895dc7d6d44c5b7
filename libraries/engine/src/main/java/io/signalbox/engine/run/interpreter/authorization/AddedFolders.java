package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.engine.policy.GrantFinder;
import io.signalbox.engine.policy.PolicyCheckResult;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.FolderGrants;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lets an approval add a folder to a thread's workspace. A folder answers a rule only if the
 * policies would permit the whole call in the larger workspace, and it never lifts a denial.
 *
 * @param judge decides the call with further folders in its workspace
 */
record AddedFolders(
    String thread,
    String caller,
    LocalToolCall call,
    CurrentConditions conditions,
    Function<List<String>, PolicyDecision> judge) {

  /** Returns a grant that stands in for the rule that holds the call. */
  Optional<StandingGrant> findGrant(PolicyDecision.Held held, GrantFinder grants) {
    var rule = held.approvals().stream().filter(it -> it.rule().equals(held.rule())).findFirst();
    if (rule.filter(AddedFolders::isOfPolicy).isEmpty()) {
      return Optional.empty();
    }
    List<String> key = List.of(keyOf(rule.get()));
    Map<String, StandingGrant> added = new LinkedHashMap<>();
    for (String folder : LocalCallViews.foldersToAdd(call)) {
      grants.findRepeat(key, folder).ifPresent(it -> added.put(folder, it));
    }
    return added.values().stream().findFirst().filter(_ -> permits(List.copyOf(added.keySet())));
  }

  /** Adds the folders to an approval's details, if they would have spared it. */
  void offer(List<PolicyCheckResult.RequireApproval> rules, ObjectNode details) {
    List<String> folders = LocalCallViews.foldersToAdd(call);
    var keys = rules.stream().filter(AddedFolders::isOfPolicy).map(this::keyOf).distinct().toList();
    if (!folders.isEmpty() && !keys.isEmpty() && permits(folders)) {
      details.set(FolderGrants.FOLDERS_FIELD, Json.tree(folders));
      details.set(FolderGrants.KEYS_FIELD, Json.tree(keys));
    }
  }

  /** Taint tracking asks by itself, whatever the workspace is. */
  private boolean permits(List<String> folders) {
    return switch (judge.apply(folders)) {
      case PolicyDecision.Allowed _ -> true;
      case PolicyDecision.Held it -> it.approvals().stream().noneMatch(AddedFolders::isOfPolicy);
      case PolicyDecision.Refused _ -> false;
    };
  }

  private String keyOf(PolicyCheckResult.RequireApproval rule) {
    var terms = conditions.of(rule.rule(), rule.approvers()).policy();
    return FolderGrants.keyOf(thread, caller, call, rule.rule(), rule.approvers(), terms);
  }

  private static boolean isOfPolicy(PolicyCheckResult.RequireApproval rule) {
    return GrantFinder.answers(rule.rule(), true);
  }
}
