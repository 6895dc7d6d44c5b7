@NullMarked
package io.signalbox.protocol.quota;

import org.jspecify.annotations.NullMarked;
