/** Tests of reading definitions. */
@NullMarked
package io.signalbox.engine.definition;

import org.jspecify.annotations.NullMarked;
