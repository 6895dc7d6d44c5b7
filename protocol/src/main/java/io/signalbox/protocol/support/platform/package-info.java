/** The operating system and processor of a node, and the optional parts of its installation. */
@NullMarked
package io.signalbox.protocol.support.platform;

import org.jspecify.annotations.NullMarked;
