package io.signalbox.http.rest.ops;

import java.util.List;

/**
 * One way in which a gateway is open, and the step that closes it.
 *
 * @param code a stable name of the kind of state
 * @param subjects the first of the definitions or settings that are in this state
 * @param omitted the number of further subjects
 */
public record UnsafeState(
    String code, String detail, String remedy, List<String> subjects, int omitted) {
  private static final int MAX_SUBJECTS = 200;

  public UnsafeState {
    subjects = List.copyOf(subjects);
  }

  /** Creates a state that lists a bounded number of the subjects, and counts the others. */
  public static UnsafeState of(String code, String detail, String remedy, List<String> subjects) {
    int listed = Math.min(subjects.size(), MAX_SUBJECTS);
    return new UnsafeState(
        code, detail, remedy, subjects.subList(0, listed), subjects.size() - listed);
  }
}
