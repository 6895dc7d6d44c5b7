package io.signalbox.protocol.job;

import java.util.List;
import java.util.Optional;

/**
 * The journalled facts about one request to a job, by which later requests are matched.
 *
 * @param connection the client's connection, if it is known
 * @param slots the tool calls of model responses that the requested call answers
 * @param shown the tool calls whose recorded results the request's transcript contains
 * @param deliveredTo present if the event only records that the result was handed to a client; it
 *     is the client's id for the request
 * @param notice present if the event only records that the result carries this notice
 */
public record JobRequestFacts(
    Optional<String> connection,
    List<Slot> slots,
    List<Long> shown,
    Optional<String> deliveredTo,
    Optional<JobNotice> notice) {
  public JobRequestFacts {
    slots = List.copyOf(slots);
    shown = List.copyOf(shown);
  }

  /** Returns the facts of a request that was matched to a call. */
  public static JobRequestFacts matched(
      Optional<String> connection, List<Slot> slots, List<Long> shown) {
    return new JobRequestFacts(connection, slots, shown, Optional.empty(), Optional.empty());
  }

  /** Returns the facts of handing a result to the request with this id. */
  public static JobRequestFacts delivered(Optional<String> connection, String requestId) {
    return new JobRequestFacts(
        connection, List.of(), List.of(), Optional.of(requestId), Optional.empty());
  }

  /** Returns the facts of a notice. */
  public static JobRequestFacts of(JobNotice notice) {
    return new JobRequestFacts(
        Optional.empty(), List.of(), List.of(), Optional.empty(), Optional.of(notice));
  }

  /**
   * The place of one tool call in a model response.
   *
   * @param reply the number of the model call in the job
   */
  public record Slot(long reply, int index) {}
}
