package io.signalbox.runtime.run.action;

import io.signalbox.protocol.run.ActionScope;
import io.signalbox.runtime.policy.condition.ActionHistory;
import java.time.Instant;
import java.util.Optional;

/** A set of earlier actions on which a decision depends. */
public sealed interface ActionQuery {
  /** Returns the name under which the decisions that read this set are serialized. */
  String lock();

  boolean matches(ActionRow row);

  /** The actions with this keyed digest of their tool and identity. */
  record Identity(String digest) implements ActionQuery {
    @Override
    public String lock() {
      return digest;
    }

    @Override
    public boolean matches(ActionRow row) {
      return row.call().content().identity().equals(Optional.of(digest));
    }
  }

  /**
   * A subject's actions in a window that ends at this time. A delayed action is in every window,
   * because it is sent without another approval.
   *
   * @param ofPerson whether the subject is a person, with all that they caused for any end user
   */
  record History(String subject, boolean ofPerson, ActionHistory.Window window, Instant until)
      implements ActionQuery {
    public Instant since() {
      return until.minus(window.duration());
    }

    /** One lock covers all tools, because the rules of two tools may read each other's actions. */
    @Override
    public String lock() {
      return subject;
    }

    @Override
    public boolean matches(ActionRow row) {
      return row.call().tool().equals(window.tool())
          && (ofPerson
              ? row.call().person().equals(Optional.of(subject))
              : row.call().subject().equals(subject))
          && (row.progress().at().isAfter(since()) || row.isDelayed());
    }
  }

  /**
   * A conversation's actions of a tool that a call with this digest of arguments may be owed.
   *
   * @param knownUntil the time after which the caller has not learned of new actions, even if the
   *     conversation has
   */
  record Owed(ActionScope conversation, String tool, String arguments, Optional<Instant> knownUntil)
      implements ActionQuery {
    @Override
    public String lock() {
      return conversation.text() + "|" + tool;
    }

    @Override
    public boolean matches(ActionRow row) {
      return row.call().tool().equals(tool)
          && row.call().conversation().equals(Optional.of(conversation))
          && row.mayTakeEffect()
          && (isOvertaken(row)
              || switch (row.delivery().report()) {
                case UNREPORTED -> true;
                case MENTIONED -> isEqual(row);
                case PENDING -> isEqual(row) && conversation.isSession();
                case REPORTED -> isEqual(row) && isNewer(row);
              });
    }

    /** An MCP client's later call may be a revision of this one, with any arguments. */
    private boolean isOvertaken(ActionRow row) {
      return conversation.isMcpCaller() && isNewer(row);
    }

    private boolean isNewer(ActionRow row) {
      return knownUntil.filter(row.progress().at()::isAfter).isPresent();
    }

    public boolean isEqual(ActionRow row) {
      return row.call().content().arguments().equals(arguments);
    }
  }
}
