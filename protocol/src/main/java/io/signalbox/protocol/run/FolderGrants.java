package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.local.LocalToolCall;
import java.time.Instant;
import java.util.List;

/**
 * Derives the standing grants with which one approval adds a folder to the workspace of a thread.
 * They are {@linkplain RepeatGrants grants for repeats} whose key stands for the folder, and they
 * count only for the rules of one policy that have the same approvers and terms.
 */
public final class FolderGrants {
  /** The field of an approval's details with the folders that it can add. */
  public static final String FOLDERS_FIELD = "folders";

  /** The field of an approval's details with a key for each rule that it answers. */
  public static final String KEYS_FIELD = "folderKeys";

  private FolderGrants() {}

  /** Returns the key of a caller's workspace in a thread, as this rule of a policy sees it. */
  public static String keyOf(
      String thread,
      String caller,
      LocalToolCall call,
      String rule,
      List<String> approvers,
      ApprovalPolicy terms) {
    String policy = rule.substring(0, rule.lastIndexOf('/') + 1);
    String deciders = String.join("\n", approvers.stream().sorted().toList());
    return RepeatGrants.digest(
        thread,
        caller,
        call.workingDirectory().orElse(""),
        policy,
        deciders,
        Json.tree(terms).toString());
  }

  /** Returns the grants that add the folder, or none if the approval does not offer it. */
  public static List<StandingGrant> of(
      ApprovalView approval, String folder, String approver, Instant now) {
    JsonNode details = approval.details();
    if (!approval.concernsLocalCall()
        || details.path(FOLDERS_FIELD).valueStream().noneMatch(it -> it.asText().equals(folder))) {
      return List.of();
    }
    String reason =
        "Adds the folder %s to the workspace of %s in one thread. Approval %s shows the call."
            .formatted(folder, approval.requestedBy(), approval.id());
    return details
        .path(KEYS_FIELD)
        .valueStream()
        .map(key -> RepeatGrants.nameOf(key.asText(), folder))
        .distinct()
        .map(name -> RepeatGrants.grant(name, approval, reason, approver, now))
        .toList();
  }
}
