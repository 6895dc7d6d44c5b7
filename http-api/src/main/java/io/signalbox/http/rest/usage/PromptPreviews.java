package io.signalbox.http.rest.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Adds one line of the prompt to the items of a list whose threads the caller could read without an
 * audit. Methods block.
 */
record PromptPreviews(CallLog log, ApiCall call) {
  private static final String PERMISSION = "thread:read";
  private static final int MAX_LENGTH = 120;

  /** A credential that begins in the preview ends within this many characters. */
  private static final int MASKED_LENGTH = 8_192;

  private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}\\p{Zl}\\p{Zp}]+");

  /** A call that only adds tool results has the line with which its thread began. */
  void addToCalls(List<ObjectNode> items) {
    List<ObjectNode> shown = readable(items).stream().filter(it -> it.has("thread")).toList();
    add(shown, "id", log.findPromptsOfCalls(call.tenant(), ids(shown, "id")));
    List<ObjectNode> rest = shown.stream().filter(it -> !it.has("preview")).toList();
    add(rest, "thread", log.findPromptsOfThreads(call.tenant(), ids(rest, "thread")));
  }

  void addToThreads(List<ObjectNode> items) {
    List<ObjectNode> shown = readable(items);
    add(shown, "id", log.findPromptsOfThreads(call.tenant(), ids(shown, "id")));
  }

  private List<ObjectNode> readable(List<ObjectNode> items) {
    Principal caller = call.caller();
    if (caller.scopes().filter(it -> !it.allowsInAnyNamespace(PERMISSION)).isPresent()) {
      return List.of();
    }
    Visibility content =
        caller.rights().allowsIn(MessageOrigin.SYSTEM_NAMESPACE, PERMISSION)
            ? Visibility.of(caller)
            : Visibility.ownOnly(caller);
    return items.stream().filter(it -> content.listsContentOf(ownerOf(it))).toList();
  }

  private static Owner ownerOf(ObjectNode item) {
    return new Owner(
        item.path("caller").asText(),
        Optional.ofNullable(item.path("team").textValue()),
        Optional.ofNullable(item.path("endUser").textValue()));
  }

  private static List<String> ids(List<ObjectNode> items, String field) {
    return items.stream().map(it -> it.path(field).asText()).distinct().toList();
  }

  private static void add(List<ObjectNode> items, String field, Map<String, String> prompts) {
    for (ObjectNode item : items) {
      Optional.ofNullable(prompts.get(item.path(field).asText()))
          .ifPresent(it -> item.put("preview", toLine(it)));
    }
  }

  private static String toLine(String prompt) {
    String masked =
        CredentialMasker.mask(prompt.substring(0, Math.min(prompt.length(), MASKED_LENGTH)));
    String line = SPACE.matcher(masked).replaceAll(" ").strip();
    return line.codePointCount(0, line.length()) <= MAX_LENGTH
        ? line
        : line.substring(0, line.offsetByCodePoints(0, MAX_LENGTH - 1)) + "…";
  }
}
