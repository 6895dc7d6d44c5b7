/**
 * Jobs, which are runs that an external agent drives through a model endpoint and a tool endpoint.
 */
@NullMarked
package io.signalbox.http.jobs;

import org.jspecify.annotations.NullMarked;
