/** Rules of the durable run, without actors. */
@NullMarked
package io.signalbox.engine.run.interpreter;

import org.jspecify.annotations.NullMarked;
