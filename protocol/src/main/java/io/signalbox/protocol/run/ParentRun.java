package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.SessionId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The run whose {@code run: workflow} task started this run.
 *
 * @param run the parent's id, in the same tenant
 * @param task the JSON pointer of the parent's task
 * @param key the key under which the parent waits for the result, unique within the parent
 * @param awaited whether the parent waits for the result and cancels this run when it ends
 * @param depth the number of ancestors, at least 1
 * @param namespaces the namespaces of the ancestors, nearest first; absent in old journals
 * @param root the topmost ancestor; absent in old journals
 * @param sessionCall the outermost agent's call that waits for this run, and so for all that it
 *     holds
 * @param conversation the conversation for which the parent works
 * @param safeguards present if the parent started with the safe defaults
 */
public record ParentRun(
    String run,
    String task,
    String key,
    boolean awaited,
    int depth,
    Optional<List<String>> namespaces,
    Optional<String> root,
    Optional<SessionCall> sessionCall,
    Optional<ActionScope> conversation,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Safeguards> safeguards) {
  /**
   * What a child takes over from its ancestors.
   *
   * @param eventsSince the start of the topmost one
   * @param neverBy the people who may not decide their approvals
   * @param approvedTools the digests of the tools that their latest approval task covers
   */
  public record Safeguards(
      Instant eventsSince, List<String> neverBy, Optional<Map<String, String>> approvedTools) {
    public Safeguards {
      neverBy = List.copyOf(neverBy);
    }
  }

  /** Describes a parent without the safe defaults. */
  public ParentRun(
      String run,
      String task,
      String key,
      boolean awaited,
      int depth,
      Optional<List<String>> namespaces,
      Optional<String> root,
      Optional<SessionCall> sessionCall,
      Optional<ActionScope> conversation) {
    this(
        run,
        task,
        key,
        awaited,
        depth,
        namespaces,
        root,
        sessionCall,
        conversation,
        Optional.empty());
  }

  /**
   * A tool call of the session's message with this key.
   *
   * @param answerable whether the message's sender can confirm a call
   */
  public record SessionCall(SessionId session, String key, String callId, boolean answerable) {}

  @JsonCreator
  public ParentRun {
    namespaces = namespaces.map(List::copyOf);
  }
}
