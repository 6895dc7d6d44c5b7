@NullMarked
package io.signalbox.runtime.event.lifecycle;

import org.jspecify.annotations.NullMarked;
