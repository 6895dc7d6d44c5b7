/** Rules of the durable run, without actors. */
@NullMarked
package io.signalbox.engine.eventfilter;

import org.jspecify.annotations.NullMarked;
