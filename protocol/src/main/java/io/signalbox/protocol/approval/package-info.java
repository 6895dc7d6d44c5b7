/** Approval policies, standing grants and notification channels. */
@NullMarked
package io.signalbox.protocol.approval;

import org.jspecify.annotations.NullMarked;
