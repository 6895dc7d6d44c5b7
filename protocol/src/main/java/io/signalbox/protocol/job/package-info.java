/**
 * The requests that external agents send to their jobs, and the means to recognise a repeated
 * request.
 */
@NullMarked
package io.signalbox.protocol.job;

import org.jspecify.annotations.NullMarked;
