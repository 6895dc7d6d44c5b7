package io.signalbox.protocol.event;

import java.time.Instant;

/** Says when and why a hook refused a delivery. It contains nothing from the request. */
public record HookRefusal(Instant at, String code, String detail) {}
