/** Tests of the frame readers. */
@NullMarked
package io.signalbox.agents.model.provider.transport;

import org.jspecify.annotations.NullMarked;
