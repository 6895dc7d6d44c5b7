package io.signalbox.protocol.audit;

import java.util.Optional;

/**
 * Something that a principal has done at least once, according to the audit log.
 *
 * @param runStarter the principal that started the run, if the actor controlled another's run
 */
public record AuditActivity(
    String actor, String action, String target, Optional<String> runStarter) {}
