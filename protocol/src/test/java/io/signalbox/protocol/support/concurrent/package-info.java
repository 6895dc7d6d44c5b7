@NullMarked
package io.signalbox.protocol.support.concurrent;

import org.jspecify.annotations.NullMarked;
