/**
 * One quota entity per tenant. It batches the requests that arrive during a write, and journals
 * each reservation before it grants it.
 */
@NullMarked
package io.signalbox.runtime.quota;

import org.jspecify.annotations.NullMarked;
