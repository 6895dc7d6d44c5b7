@NullMarked
package io.signalbox.protocol;

import org.jspecify.annotations.NullMarked;
