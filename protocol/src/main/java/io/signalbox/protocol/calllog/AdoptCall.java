package io.signalbox.protocol.calllog;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Makes a run of a logged call that must wait. The run continues from the executor's answer, so the
 * model is not asked again. It replies like {@link RunCommand.Await}, and repeating it is harmless.
 */
@JsonTypeName("adoptCall")
public record AdoptCall(CallStart start, RunCommand.Performed answer, ActorRef<RunReply> replyTo)
    implements RunCommand {

  /** How long a node tries to hand a call over. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);
}
