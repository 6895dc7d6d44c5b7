/** Retries the faulted runs of a problem, in the background and across restarts. */
@NullMarked
package io.signalbox.incidents.repair;

import org.jspecify.annotations.NullMarked;
