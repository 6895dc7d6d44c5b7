/** Tests of the cloud identities. */
@NullMarked
package io.signalbox.agents.model.identity;

import org.jspecify.annotations.NullMarked;
