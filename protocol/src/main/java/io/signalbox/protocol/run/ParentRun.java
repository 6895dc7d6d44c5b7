package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.List;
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
 */
public record ParentRun(
    String run,
    String task,
    String key,
    boolean awaited,
    int depth,
    Optional<List<String>> namespaces,
    Optional<String> root) {
  @JsonCreator
  public ParentRun {
    namespaces = namespaces.map(List::copyOf);
  }
}
