package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Caller;
import java.util.Optional;

/**
 * The parameters for starting a run as a copy of another run of the same tenant.
 *
 * @param from the id of the source run
 * @param atSeq the history is shared up to the end of the event batch with this history number
 * @param digest the digest of a replacement definition, if any
 * @param input a replacement input, if any
 * @param context a replacement for {@code $context}, if any
 * @param by the id of the principal, who becomes the requester of the run's approvals
 * @param caller the requesting credential, with its roles
 */
public record ForkRun(
    String from,
    long atSeq,
    Optional<String> digest,
    Optional<JsonNode> input,
    Optional<JsonNode> context,
    String by,
    Optional<Caller> caller) {
  /** Returns the id of the source run. */
  public RunId source(RunId fork) {
    return new RunId(fork.tenant(), from);
  }
}
