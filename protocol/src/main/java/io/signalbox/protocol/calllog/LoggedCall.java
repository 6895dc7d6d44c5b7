package io.signalbox.protocol.calllog;

import io.signalbox.protocol.Stored;
import java.util.Optional;

/**
 * An entry of the call log: a model call that has no run.
 *
 * @param end absent while the call is in flight
 */
public record LoggedCall(CallStart start, Optional<CallEnd> end) implements Stored {}
