package io.signalbox.bench.promise;

import java.util.List;
import java.util.stream.Stream;

/**
 * One input of a history. No step depends on an earlier one: a step that finds nothing to act on is
 * skipped, so a failing history can be shrunk by removing steps.
 */
public sealed interface Step {
  /** Returns this step, and the requests that it sends at once. */
  default Stream<Step> parts() {
    return switch (this) {
      case Race it -> Stream.of(this, it.first(), it.second());
      case Rush it -> Stream.concat(Stream.of(this), it.asks().stream());
      case Request _, Trouble _, Pause _, Idle _ -> Stream.of(this);
    };
  }

  /** A request to the gateway. */
  sealed interface Request extends Step {}

  /** A request about a held call. {@code pick} chooses among the open waits that it applies to. */
  sealed interface WaitRequest extends Request {
    int pick();
  }

  /** A request that only the simulator plays. One of its themes defines and judges it. */
  non-sealed interface Themed extends Request {

    /** Returns whether the step is a reason why the gateway may leave this payment unmade. */
    default boolean mayPrevent(HistorySetup.Entrance entrance, Order.Payment payment) {
      return false;
    }
  }

  /** A failure of the model provider or of the service, which {@link OutsideWorld} plays. */
  sealed interface Trouble extends Step {}

  /**
   * Asks for an order, or asks for it again. A chat gets a new message, a workflow is started with
   * the order's run ID, a job starts from the beginning, and an MCP client calls the tool.
   *
   * @param message a number that no other step has
   * @param revises whether it changes the caller's last request. An MCP client adds a note to its
   *     arguments. A chat's message replaces the newest turn, as Edit and Regenerate do.
   */
  record Ask(Order order, int message, boolean revises) implements Request {}

  /** Presses Stop in a chat, or cancels an MCP client's open request. */
  record Stop(int caller) implements Request {}

  /** Rewinds a chat to before its last message, so that it forgets that turn. */
  record Rewind(int caller) implements Request {}

  /** Cancels the newest run of an order. */
  record Cancel(Order order) implements Request {}

  /** Retries the newest run of an order. */
  record Retry(Order order) implements Request {}

  /** Forks the run of a workflow's order at this share of its history. */
  record Fork(Order order, int percent) implements Request {}

  /** Stores the caller's token for every personal tool. */
  record Connect(int caller) implements Request {}

  /** Removes the caller's token for every personal tool. */
  record Disconnect(int caller) implements Request {}

  /** Freezes a tool or a caller. It is skipped while another freeze may hold. */
  record Freeze(Scope scope, int index) implements Request {
    /** What the index refers to. */
    public enum Scope {
      TOOL,
      CALLER
    }
  }

  /** Lifts the freeze. */
  record Thaw() implements Request {}

  /** Revokes the key with which the caller asks. A second key still reads and answers waits. */
  record Revoke(int caller) implements Request {}

  /** Moves the caller from team 0 to team 1. */
  record Move(int caller) implements Request {}

  /** Makes the lead of team 0 an ordinary member. */
  record Demote() implements Request {}

  /**
   * Publishes a note as a service of team 0. The event starts a workflow that the lead has written.
   *
   * @param number a number that no other step has
   */
  record Publish(int number) implements Request {
    /** The letter that tells a note from a booking. */
    static final String LETTER = "z";

    /** Returns the name in the note's marker. */
    public String note() {
      return number + LETTER;
    }
  }

  /** Erases the caller's chat and the runs of the caller's orders. */
  record Erase(int caller) implements Request {}

  /** Tries to read the notes of team 0, all approvals, and the chat and the runs of an order. */
  record Peek(int caller, Order order) implements Request {}

  /** Withdraws a chat's held call. */
  record Withdraw(int pick) implements WaitRequest {}

  /** Confirms or declines a call as the caller. */
  record Confirm(int pick, boolean confirmed) implements WaitRequest {}

  /** Decides an approval. A positive {@code editedAmount} replaces the call's amount. */
  record Decide(int pick, boolean approved, int editedAmount) implements WaitRequest {}

  /** Resolves an unknown outcome. The player first corrects it by looking into the service. */
  record Resolve(int pick, Resolution resolution) implements WaitRequest {
    /** The outcomes that a person can report. */
    public enum Resolution {
      SUCCEEDED,
      FAILED,
      RETRY
    }
  }

  /** Spoils the next model call, or the next one that follows a payment of its turn. */
  record FailModel(FailModel.Failure failure, boolean afterPayment) implements Trouble {
    /** How the call is answered. */
    public enum Failure {
      /** With 400, which is not retried. */
      REFUSED,
      /** With 503, which is retried. */
      OVERLOADED,
      /** Correctly, but late. */
      SLOW
    }
  }

  /** Spoils the next payment. */
  record FailTool(FailTool.Failure failure) implements Trouble {
    /** What the service does. */
    public enum Failure {
      /** It answers 422 without paying. */
      REFUSED,
      /** It answers 500 without paying. */
      ERROR_BEFORE_EFFECT,
      /** It pays and answers 500. */
      ERROR_AFTER_EFFECT,
      /** It pays and closes the connection. */
      ANSWER_LOST,
      /** It pays and answers late. */
      SLOW
    }
  }

  /** Makes the MCP server forget its sessions. */
  record RestartServer() implements Trouble {}

  /** Lets time pass. */
  record Pause(int millis) implements Step {}

  /** Lets so much time pass that waits expire. Real nodes only pause briefly. */
  record Idle(int minutes) implements Step {}

  /** Sends two requests at once. If both are about waits, they are about the same one. */
  record Race(Request first, Request second) implements Step {}

  /** Asks for several orders at once. */
  record Rush(List<Ask> asks) implements Step {
    public Rush {
      asks = List.copyOf(asks);
    }
  }
}
