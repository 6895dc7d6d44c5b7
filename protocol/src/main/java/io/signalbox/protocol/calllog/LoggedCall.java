package io.signalbox.protocol.calllog;

import java.util.Optional;

/**
 * An entry of the call log: a model call that has no run.
 *
 * @param end absent while the call is in flight
 */
public record LoggedCall(CallStart start, Optional<CallEnd> end) {}
