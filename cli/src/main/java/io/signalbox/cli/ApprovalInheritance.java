package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives the new write and destructive tools of a stored OpenAPI service the approval that all their
 * peers require. Peers are the existing tools of the same risk, or else the existing write tools.
 *
 * @param existing the previewed operations that are tools already
 */
record ApprovalInheritance(List<JsonNode> existing) {
  /** A line of output about one new tool. */
  record Note(String label, String text) {}

  ApprovalInheritance {
    existing = List.copyOf(existing);
  }

  /**
   * Adds inherited approvers to the rules, and returns a note for each new tool that is not a read.
   *
   * @param storedRules the overrides by operation id before this import
   * @param rules the overrides to be saved
   */
  List<Note> apply(List<JsonNode> chosen, JsonNode storedRules, ObjectNode rules) {
    List<String> existingIds = existing.stream().map(OpenApiSelection::id).toList();
    List<Note> notes = new ArrayList<>();
    for (JsonNode operation : chosen) {
      String id = OpenApiSelection.id(operation);
      String risk = operation.path("risk").asText();
      if (risk.equals("read") || existingIds.contains(id)) {
        continue;
      }
      List<JsonNode> peers = peers(risk).stream().map(storedRules::path).toList();
      if (!hasApprovers(rules.path(id))
          && !peers.isEmpty()
          && peers.stream().allMatch(ApprovalInheritance::hasApprovers)) {
        ObjectNode approval = peers.getFirst().deepCopy();
        rules.withObjectProperty(id).setAll(approval.retain("approvers", "approval"));
      }
      notes.add(note(operation, rules.path(id)));
    }
    return notes;
  }

  private List<String> peers(String risk) {
    var withRisk = existing.stream().filter(it -> it.path("risk").asText().equals(risk));
    List<String> same = withRisk.map(OpenApiSelection::id).toList();
    return same.isEmpty() && risk.equals("destructive") ? peers("write") : same;
  }

  private static Note note(JsonNode operation, JsonNode rule) {
    String subject = JsonText.fill(operation, "The new {risk} tool {tool}");
    if (!hasApprovers(rule)) {
      String remedy = JsonText.fill(operation, "Add them with --require-approval '{id}'.");
      return new Note("warning", subject + " has no approvers. " + remedy);
    }
    String approvers = DisplayFormat.list(rule.path("approvers"));
    return new Note("approval", subject + " needs approval by " + approvers + ".");
  }

  private static boolean hasApprovers(JsonNode rule) {
    return !rule.path("approvers").isEmpty();
  }
}
