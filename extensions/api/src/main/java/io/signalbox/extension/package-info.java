/** The interface through which features outside the core join a gateway. */
@NullMarked
package io.signalbox.extension;

import org.jspecify.annotations.NullMarked;
