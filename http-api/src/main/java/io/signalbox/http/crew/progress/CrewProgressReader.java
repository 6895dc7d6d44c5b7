package io.signalbox.http.crew.progress;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the members who are working on one message of a crew's chat, at any depth, for one
 * connection. Their unfinished words are given only to a caller who may read their sessions, which
 * a browser token never may. Reads block and must not overlap.
 */
public final class CrewProgressReader {
  private static final int MAX_OPEN_RUNS = 50;
  private static final int MAX_TEXT_LENGTH = 2_000;

  private final FollowedRun root;
  private final PartialReplyReader partialReplies;

  /**
   * A member who has a turn.
   *
   * @param text the end of what the member has written so far
   */
  public record Speaker(String member, Optional<String> text) {}

  /**
   * Creates a reader for the message that this run has sent.
   *
   * @param isOwn whether the session is the caller's, who then sees credentials unmasked
   */
  public CrewProgressReader(
      ModuleClients modules, AgentSessionClient sessions, ApiCall call, RunId run, boolean isOwn) {
    var workflow = new WorkflowRef(MessageOrigin.SYSTEM_NAMESPACE, "ask-agent", "");
    this.root = new FollowedRun(modules, run, workflow, "");
    this.partialReplies = new PartialReplyReader(sessions, call, isOwn);
  }

  /** Returns the members who have a turn now. */
  public List<Speaker> read() {
    List<FollowedRun> open = new ArrayList<>(List.of(root));
    for (int i = 0; i < open.size() && i < MAX_OPEN_RUNS; i++) {
      FollowedRun run = open.get(i);
      run.readHistory();
      run.children.removeIf(FollowedRun::hasStopped);
      while (!run.starts.isEmpty()) {
        run.open(run.starts.removeFirst());
      }
      open.addAll(run.children);
    }
    return open.stream()
        .flatMap(run -> run.speakers().stream().sorted().map(it -> speaker(run, it)))
        .toList();
  }

  private Speaker speaker(FollowedRun run, String member) {
    String text = Blocking.await(partialReplies.listen(run, member));
    int length = text.codePointCount(0, text.length());
    String end = text.substring(text.offsetByCodePoints(0, Math.max(0, length - MAX_TEXT_LENGTH)));
    return new Speaker(member, Optional.of(end).filter(it -> !it.isEmpty()));
  }
}
