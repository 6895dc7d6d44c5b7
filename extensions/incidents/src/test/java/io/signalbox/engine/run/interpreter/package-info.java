@NullMarked
package io.signalbox.engine.run.interpreter;

import org.jspecify.annotations.NullMarked;
