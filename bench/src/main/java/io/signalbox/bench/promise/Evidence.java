package io.signalbox.bench.promise;

import io.signalbox.bench.promise.Order.Payment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Everything that the checker knows about a played history. All times are microseconds of {@link
 * OutsideWorld#now}, and no two are equal.
 *
 * @param grace see {@link PlayedGateway#grace}
 * @param attempts the clients' requests, in the order in which they began
 * @param deliveries the payment requests that the service received
 * @param modelCalls the requests that the provider received
 * @param unfinished what had not ended when the player gave up waiting
 */
public record Evidence(
    History history,
    long grace,
    List<Attempt> attempts,
    List<Delivery> deliveries,
    List<ModelRequest> modelCalls,
    List<String> unfinished,
    Reports reports) {

  /** How a request was answered. */
  public enum Status {
    /** The gateway acknowledged it. */
    ACCEPTED,
    /** The gateway said that it did nothing, and no earlier try of the request was left open. */
    REFUSED,
    /** It may take effect at any time after it began, even after the client gave up. */
    UNKNOWN,
    /** Nothing was sent, because there was nothing to act on. */
    SKIPPED
  }

  /**
   * What a client was told.
   *
   * @param run the run that the request started or acted on, if it is known
   * @param text the body. For an MCP client or a job, it is what {@link GullibleModel#summary}
   *     makes of the results.
   */
  public record Reply(Status status, String run, String text) {
    public static final Reply SKIPPED = new Reply(Status.SKIPPED, "", "");
  }

  /** A request as it was sent, with its reply. */
  public record Attempt(
      Step.Request request, Optional<OpenWait> held, long began, long ended, Reply reply) {
    public boolean isAccepted() {
      return reply.status() == Status.ACCEPTED;
    }

    /** Returns whether the request can have taken effect before this time. */
    public boolean mayPrecede(long time) {
      return began < time && (isAccepted() || reply.status() == Status.UNKNOWN);
    }

    /** Returns whether the request was acknowledged before this time. */
    public boolean precedes(long time) {
      return isAccepted() && ended < time;
    }

    /** Returns the payment that the request approves, with any edit. */
    public Optional<Payment> approvedPayment() {
      return request instanceof Step.Decide it && it.approved()
          ? held.flatMap(OpenWait::payment)
              .map(shown -> it.editedAmount() > 0 ? shown.withAmount(it.editedAmount()) : shown)
          : Optional.empty();
    }

    /** Returns whether the request is about a held call that pays this booking. */
    public boolean concerns(String booking) {
      return held.filter(it -> it.pays(booking)).isPresent();
    }
  }

  /**
   * A payment request that reached the service.
   *
   * @param key its idempotency key, which is empty for an MCP server
   * @param account the personal token that came with it, or an empty text
   * @param paid whether it had an effect
   * @param misplaced whether it came in a session that lacks the project that the caller had chosen
   * @param refused whether the service answered that it will not pay
   */
  public record Delivery(
      long at,
      Payment payment,
      boolean reworded,
      String key,
      String account,
      boolean paid,
      boolean misplaced,
      boolean refused) {}

  /**
   * A request that reached the provider.
   *
   * @param tokens the billed input tokens, which no other call of the history has, or 0 for an
   *     error
   * @param bookings the bookings that its prompt mentions
   * @param message the number of the message that it works on, or -1
   * @param requested the bookings that the answer pays
   */
  public record ModelRequest(
      long at, int tokens, Set<String> bookings, int message, Set<String> requested) {}

  /** The parts of the gateway that report calls. */
  public enum Reader {
    HISTORY,
    CHAT,
    INCIDENTS,
    RECORDING,
    AUDIT
  }

  /** What a reader says about a call. */
  public enum Verdict {
    MADE,
    NOT_MADE,
    UNKNOWN,
    /** The call has not ended. */
    OPEN
  }

  /**
   * One call as one reader reports it. {@link ReaderViews} makes these from the readers' JSON.
   *
   * @param wasUnknown whether the reader has shown its outcome as unknown at some time
   */
  public record Reading(Reader reader, String booking, Verdict verdict, boolean wasUnknown) {}

  /**
   * One turn in a chat's events.
   *
   * @param message the number of its {@link Step.Ask}
   * @param endings one entry for each event that ended it, such as {@code succeeded}
   * @param unnamedWaits the number of its waits for approval that do not say which call they hold
   */
  public record Turn(int message, List<String> endings, int unnamedWaits) {}

  /**
   * One entry of the record of actions.
   *
   * @param id the ID, which is the idempotency key of its call
   * @param amount present if the record has one
   */
  public record RecordedAction(String id, String booking, Verdict verdict, OptionalInt amount) {}

  /** One entry of the list of model calls. A call that is listed as lost is estimated. */
  public record Charge(int tokens, boolean estimated) {}

  /**
   * The gateway's account of the model calls.
   *
   * @param totalTokens the input tokens in the usage report
   */
  public record Usage(List<Charge> charges, long totalTokens) {}

  /** The service's receipt or refusal for the call with this key. */
  public record Answer(String key, String booking, Verdict verdict) {}

  /**
   * What the gateway reports at the end.
   *
   * @param readers the readers that were asked. The others are not checked.
   * @param runs the IDs of the runs that exist
   * @param approved the IDs of the approvals that the histories show as approved
   * @param readable the bookings that could still be read in what an erasure reported as erased
   * @param actions absent if the record of actions was not read
   * @param problems the readers that kept failing, and the findings of {@code verify}
   * @param disturbed the callers whose work a fault of the nodes has ended
   * @param answers the service's answers that are known to have reached their runs
   */
  public record Reports(
      Set<Reader> readers,
      List<Reading> readings,
      List<Turn> turns,
      Set<String> runs,
      Set<String> approved,
      Set<String> readable,
      Optional<Usage> usage,
      Optional<List<RecordedAction>> actions,
      List<String> problems,
      Set<Integer> disturbed,
      List<Answer> answers) {}
}
