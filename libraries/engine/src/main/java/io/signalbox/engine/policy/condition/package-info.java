/**
 * Compiles the CEL conditions of policies and evaluates which rules apply to a call. All code is
 * pure.
 */
@NullMarked
package io.signalbox.engine.policy.condition;

import org.jspecify.annotations.NullMarked;
