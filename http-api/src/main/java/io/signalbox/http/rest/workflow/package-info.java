/** REST routes for workflow definitions, events and schedules. */
@NullMarked
package io.signalbox.http.rest.workflow;

import org.jspecify.annotations.NullMarked;
