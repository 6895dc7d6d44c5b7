/**
 * The check of required suites. It is part of the core and reads only stored results, so a
 * requirement still holds on a gateway without the evaluation extension.
 */
@NullMarked
package io.signalbox.runtime.catalog.publication;

import org.jspecify.annotations.NullMarked;
