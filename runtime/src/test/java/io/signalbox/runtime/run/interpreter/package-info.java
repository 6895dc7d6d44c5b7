/** Rules of the durable run, without actors. */
@NullMarked
package io.signalbox.runtime.run.interpreter;

import org.jspecify.annotations.NullMarked;
