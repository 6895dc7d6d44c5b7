/** A tenant's tools, agents, policies and access rules, as one decision sees them. */
@NullMarked
package io.signalbox.engine.policy.tenant;

import org.jspecify.annotations.NullMarked;
