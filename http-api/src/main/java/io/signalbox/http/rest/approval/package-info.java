/** REST routes for approvals, standing grants and notification channels. */
@NullMarked
package io.signalbox.http.rest.approval;

import org.jspecify.annotations.NullMarked;
