@NullMarked
package io.signalbox.protocol.support.cluster;

import org.jspecify.annotations.NullMarked;
