/** Verifies inbound webhooks and converts their deliveries to CloudEvents. */
@NullMarked
package io.signalbox.http.hooks;

import org.jspecify.annotations.NullMarked;
