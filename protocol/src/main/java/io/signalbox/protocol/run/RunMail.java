package io.signalbox.protocol.run;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sent;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;

/**
 * A command that a leaving node, which hosts no shards any more, sends to a run through another
 * node. The actor registered under the service key forwards it.
 */
public record RunMail(RunId run, RunCommand command) implements Sent {
  public static final ServiceKey<RunMail> KEY = ServiceKey.create(RunMail.class, "run-mail");
}
