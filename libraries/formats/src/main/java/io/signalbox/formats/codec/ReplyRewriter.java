package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Ascii;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalCallDecision;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Applies the decisions on a reply's local calls: it removes denied calls, puts an approver's
 * arguments in place, and explains both in a notice. All methods are pure, and fail if the reply
 * does not have one call for each decision. They refuse a reply that can no longer satisfy its
 * request.
 *
 * @param responseId the id of the stored response, from which the ids of new items are derived
 */
public record ReplyRewriter(
    ModelApi api, String responseId, List<LocalCallDecision> decisions, Sequel sequel) {

  /** This sentence also tells later requests where a series of denied replies has ended. */
  static final String TURN_ENDED =
      "Signalbox ended this turn because too many replies in a row were denied.";

  private static final int ID_LENGTH = 24;
  private static final int MAX_NAME_LENGTH = 200;

  /** What follows a reply whose calls are all denied. */
  public enum Sequel {
    /** The notice is the model's final text. */
    END_TURN,
    /** The client gets a call of a tool that it lacks, so it asks the model again. */
    CONTINUE,
    /** The client could continue, but it has done so too often in a row. */
    GIVE_UP,
    /** The request requires a tool call, so it fails. */
    REQUIRE_CALL,
    /** The request requires JSON, so it fails. Nor can a notice accompany the remaining calls. */
    REQUIRE_JSON;

    /** Returns whether a notice as the final text would break the request's contract. */
    public boolean fails() {
      return this == REQUIRE_CALL || this == REQUIRE_JSON;
    }
  }

  public ReplyRewriter {
    decisions = List.copyOf(decisions);
  }

  /** Returns whether the client must get something other than what the model wrote. */
  public boolean changesReply() {
    return decisions.stream().anyMatch(LocalCallDecision::changesReply);
  }

  /** Returns the id that the placeholder call of this reply has, if there is one. */
  public String placeholderId() {
    return LocalCallFormat.PLACEHOLDER_ID_PREFIX + id();
  }

  /** Returns the ids by which a client of the Responses API can refer to the new items. */
  public List<String> newItemIds() {
    return List.of("msg_notice_" + id(), "fc_" + placeholderId());
  }

  private String id() {
    return JsonDigest.of(TextNode.valueOf(responseId)).substring(0, ID_LENGTH);
  }

  /** Returns a changed copy of a whole response body. */
  public ObjectNode rewriteBody(ObjectNode body) {
    return rewrite(body, "");
  }

  /**
   * Rewrites the events of a stream that the client has yet to get.
   *
   * @param continuesStream whether the client has had earlier events of the reply
   */
  public String rewriteEvents(String events, boolean continuesStream) {
    // In these APIs, the notice is appended to the text that was streamed.
    boolean isAppended = continuesStream && (api == ModelApi.CHAT || api == ModelApi.GEMINI);
    return LocalCallFormats.of(api)
        .rewriteEvents(ServerSentEvents.parse(events), it -> rewrite(it, isAppended ? "\n\n" : ""));
  }

  private ObjectNode rewrite(ObjectNode original, String separator) {
    LocalCallFormat format = LocalCallFormats.of(api);
    ObjectNode body = original.deepCopy();
    List<LocalCallFormat.CallGroup> groups = format.find(body);
    int count = groups.stream().mapToInt(it -> it.sites().size()).sum();
    if (count != decisions.size()) {
      throw new IllegalStateException(
          "The reply has %d local calls, but %d were decided.".formatted(count, decisions.size()));
    }
    Iterator<LocalCallDecision> next = decisions.iterator();
    groups.forEach(it -> rewrite(format, it, next, separator));
    return body;
  }

  private void rewrite(
      LocalCallFormat format,
      LocalCallFormat.CallGroup group,
      Iterator<LocalCallDecision> next,
      String separator) {
    List<LocalCallFormat.CallSite> denied = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    for (LocalCallFormat.CallSite site : group.sites()) {
      LocalCallDecision decision = next.next();
      if (!decision.allowed()) {
        denied.add(site);
        lines.add(explain(site.call(), decision.rule(), shownReason(decision)));
      } else if (!decision.editedArguments().map(it -> format.edit(site, it)).orElse(true)) {
        denied.add(site);
        lines.add(
            explain(
                site.call(), decision.rule(), "The approver's arguments do not fit this tool."));
      } else if (decision.editedArguments().isPresent()) {
        lines.add(explainEdit(site.call()));
      }
    }
    if (lines.isEmpty()) {
      return;
    }
    boolean isTotal = denied.size() == group.sites().size();
    if (isTotal && sequel.fails()) {
      LocalCallDecision first =
          decisions.stream().filter(LocalCallDecision::changesReply).findFirst().orElseThrow();
      throw new RefusalException(
          new Refusal.NotAllowed(String.join(" ", lines), first.rule())
              .withCode(
                  first.declined() ? ErrorCode.APPROVAL_DENIED : ErrorCode.forRule(first.rule())));
    }
    boolean continues = isTotal && sequel == Sequel.CONTINUE;
    if (continues) {
      lines.add(
          "The call of %s only marks the denial. Continue the task without the denied action."
              .formatted(LocalCallFormat.PLACEHOLDER_TOOL));
    } else if (isTotal && sequel == Sequel.GIVE_UP) {
      lines.add(TURN_ENDED);
    }
    String notice = sequel == Sequel.REQUIRE_JSON ? "" : separator + String.join("\n", lines);
    format.deny(
        group, new LocalCallFormat.Denial(denied, notice, id(), continues, isTotal && !continues));
  }

  /** A coding agent acts on an approver's comment. Any other client may show it to a customer. */
  private String shownReason(LocalCallDecision decision) {
    return decision.declined() && sequel != Sequel.CONTINUE && sequel != Sequel.GIVE_UP
        ? "It was not approved"
        : decision.reason();
  }

  private static String explain(LocalToolCall call, String rule, String reason) {
    // A rule without a reason gives its own name, which the notice has already.
    String ownName = "rule " + rule;
    String why = reason.equals(ownName) ? "" : reason.strip();
    boolean isSentence = why.endsWith(".") || why.endsWith("!") || why.endsWith("?");
    return "Signalbox denied the call of the tool \"%s\" (%s), so it was not executed.%s"
        .formatted(
            name(call), ownName, why.isEmpty() ? "" : " Reason: " + why + (isSentence ? "" : "."));
  }

  /** Without this text, the model would take the changed call for a mistake of its own. */
  private static String explainEdit(LocalToolCall call) {
    return "Signalbox: an approver changed the arguments of the call of the tool \""
        + name(call)
        + "\". This reply has the changed call. Continue from its result, and do not repeat the"
        + " original call.";
  }

  private static String name(LocalToolCall call) {
    return Ascii.truncate(call.name(), MAX_NAME_LENGTH, "...");
  }
}
