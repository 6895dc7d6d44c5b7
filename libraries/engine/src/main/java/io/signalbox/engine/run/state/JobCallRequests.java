package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.job.ActionLease;
import io.signalbox.protocol.job.JobNotice;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.JobRequestFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The requests that a job received for one call.
 *
 * @param about the call's details, as in {@code RunEvent.JobAsked}
 * @param requests the first request and the latest of each of a few processes, oldest first
 * @param tracking absent if only earlier versions have handled the call
 * @param lease the latest lease, if the call is an action
 */
public record JobCallRequests(
    JsonNode about,
    List<Request> requests,
    Optional<Tracking> tracking,
    Optional<ActionLease> lease) {
  private static final int MAX_REQUESTS = 16;

  public JobCallRequests {
    requests = List.copyOf(requests);
  }

  /** One request and its history number. The process is empty if it is unknown. */
  public record Request(
      long seq, String process, Optional<String> connection, Optional<String> ticket) {

    /** Returns whether the process has a name of its own, and not only an MCP session. */
    public boolean isNamed() {
      return process.startsWith(JobRequest.PROCESS);
    }

    /** Returns whether the client sends all requests for one call, and no others, with this ID. */
    public boolean hasStableId() {
      return ticket.filter(it -> it.startsWith(JobRequest.STABLE_TICKET)).isPresent();
    }

    /** Returns whether only an MCP session identifies the process. */
    public boolean hasSession() {
      return !process.isEmpty() && !isNamed();
    }

    /** Returns whether both requests name their processes, and the names differ. */
    public boolean isFromOtherProcess(Request other) {
      return isNamed() && other.isNamed() && !process.equals(other.process);
    }

    /**
     * Returns whether both requests have the same process name, MCP session or connection. Two
     * sessions on one connection indicate a proxy, so that connection does not count.
     */
    public boolean isFromSameProcess(Request other) {
      return (!process.isEmpty() && process.equals(other.process))
          || (connection.isPresent()
              && connection.equals(other.connection)
              && (process.isEmpty() || other.process.isEmpty() || isNamed() != other.isNamed()));
    }
  }

  /**
   * The use that clients made of a call.
   *
   * @param claims the tool calls of model responses that this call answers
   * @param delivery the latest time that a client received the result
   * @param approvalAsked whether the call has waited for a person
   * @param mayRepeat whether the call was executed although it may repeat an equal one
   * @param noticed the ticket of the latest request that was told that the result is a replay
   */
  public record Tracking(
      List<Claim> claims,
      Optional<Delivery> delivery,
      boolean approvalAsked,
      boolean mayRepeat,
      Optional<String> noticed) {
    static final Tracking NONE =
        new Tracking(List.of(), Optional.empty(), false, false, Optional.empty());

    public Tracking {
      claims = List.copyOf(claims);
    }

    Tracking claimedBy(Request request, List<JobRequestFacts.Slot> slots) {
      List<Claim> all = new ArrayList<>(claims);
      all.removeIf(it -> slots.contains(it.slot()));
      slots.forEach(it -> all.add(new Claim(it, request)));
      return new Tracking(all, delivery, approvalAsked, mayRepeat, noticed);
    }

    Tracking delivered(Delivery latest) {
      return new Tracking(claims, Optional.of(latest), approvalAsked, mayRepeat, noticed);
    }

    Tracking withApprovalAsked() {
      return new Tracking(claims, delivery, true, mayRepeat, noticed);
    }

    Tracking withNotice(JobNotice notice, String ticket) {
      return switch (notice) {
        case MAY_REPEAT -> new Tracking(claims, delivery, approvalAsked, true, noticed);
        case REPLAYED ->
            new Tracking(claims, delivery, approvalAsked, mayRepeat, Optional.of(ticket));
      };
    }
  }

  /** The latest request that was matched to a tool call of a model response. */
  public record Claim(JobRequestFacts.Slot slot, Request by) {}

  /**
   * The receipt of a result by a client.
   *
   * @param requestId the client's id for its request; absent if a transcript showed the result
   */
  public record Delivery(Request to, Optional<String> requestId) {}

  JobCallRequests plus(Request next) {
    List<Request> all = new ArrayList<>(requests);
    all.subList(1, all.size()).removeIf(it -> it.process().equals(next.process()));
    all.add(next);
    if (all.size() > MAX_REQUESTS) {
      all.remove(1);
    }
    return new JobCallRequests(about, all, tracking, lease);
  }

  JobCallRequests track(UnaryOperator<Tracking> change) {
    return new JobCallRequests(
        about, requests, Optional.of(change.apply(tracking.orElse(Tracking.NONE))), lease);
  }

  public long lastSeq() {
    return requests.getLast().seq();
  }

  /** Returns whether the process has requested the call, or may have been forgotten. */
  public boolean mayInclude(String process) {
    return includes(process) || requests.size() == MAX_REQUESTS;
  }

  public boolean includes(String process) {
    return !process.isEmpty() && requests.stream().anyMatch(it -> it.process().equals(process));
  }
}
