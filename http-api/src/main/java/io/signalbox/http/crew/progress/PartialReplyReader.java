package io.signalbox.http.crew.progress;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the replies that members are still writing, for one connection. Only a caller who may read
 * the members' sessions gets them. A session streams nothing that a guardrail has yet to check.
 */
final class PartialReplyReader {
  private final AgentSessionClient sessions;
  private final boolean allowed;
  private final boolean isOwn;
  private final Map<Speaker, String> sent = new HashMap<>();

  private record Speaker(FollowedRun run, String agent) {}

  PartialReplyReader(AgentSessionClient sessions, ApiCall call, boolean isOwn) {
    this.isOwn = isOwn;
    this.sessions = sessions;
    this.allowed = call.caller().rights().allowsInAllNamespaces("agent:read");
  }

  /** Returns the text that is new since the last call. It blocks. */
  List<ObjectNode> read(List<FollowedRun> runs) {
    if (!allowed) {
      return List.of();
    }
    Map<Speaker, CompletionStage<String>> replies = new LinkedHashMap<>();
    for (FollowedRun run : runs) {
      run.speakers().forEach(it -> replies.put(new Speaker(run, it), listen(run, it)));
    }
    sent.keySet().retainAll(replies.keySet());
    List<ObjectNode> pieces = new ArrayList<>();
    replies.forEach(
        (speaker, reply) -> {
          String text = Blocking.await(reply);
          String before = sent.getOrDefault(speaker, "");
          if (!text.isEmpty() && !text.equals(before)) {
            boolean continues = !before.isEmpty() && text.startsWith(before);
            sent.put(speaker, text);
            pieces.add(
                Json.object()
                    .put("run", speaker.run().id.id())
                    .put("crew", speaker.run().workflow.name())
                    .put("by", speaker.agent())
                    .put("first", !continues)
                    .put("text", continues ? text.substring(before.length()) : text));
          }
        });
    return pieces;
  }

  /** Records that a remark has replaced the speaker's partial text. */
  void forget(FollowedRun run, String agent) {
    sent.remove(new Speaker(run, agent));
  }

  /** A session that does not answer loses nothing, because its reply arrives as a remark. */
  CompletionStage<String> listen(FollowedRun run, String agent) {
    if (!allowed) {
      return CompletableFuture.completedStage("");
    }
    return sessions
        .<SessionCommand.Live>ask(run.sessionOf(agent), SessionCommand.Listen::new)
        .thenApply(it -> isOwn ? it.words() : CredentialMasker.maskUnfinished(it.words()))
        .exceptionally(_ -> "");
  }
}
