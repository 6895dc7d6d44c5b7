/** The routes for usage totals, the call log and threads. */
@NullMarked
package io.signalbox.http.rest.usage;

import org.jspecify.annotations.NullMarked;
