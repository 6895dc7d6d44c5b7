@NullMarked
package io.signalbox.boot.connector;

import org.jspecify.annotations.NullMarked;
