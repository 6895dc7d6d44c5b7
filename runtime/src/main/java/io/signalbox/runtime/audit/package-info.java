/**
 * The implementation of the audit trail: audit log entities, checkpoints, the search view and
 * verification.
 */
@NullMarked
package io.signalbox.runtime.audit;

import org.jspecify.annotations.NullMarked;
