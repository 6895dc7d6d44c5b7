/** Decides whether a workflow stays within the rights that its author could delegate to it. */
@NullMarked
package io.signalbox.engine.policy.delegation;

import org.jspecify.annotations.NullMarked;
